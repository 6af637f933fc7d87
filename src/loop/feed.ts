import type { PollerOptions } from '../collector/poll/poller.ts';
import type { Connection } from '../etcd/transport/connection.ts';
import type { ClusterSample, Source } from '../model/sample/sample.ts';
import { runDeferredReads } from '../system/guarded-fs/deferred-fs.ts';
import { withUsageErrors } from '../text/errors.ts';
import { toRecordingError } from './read-recording.ts';

/** A source and its controls. Controls that do not apply to the source do nothing. */
export type Feed = {
  readonly source: Source;
  readonly setInterval: (seconds: number) => void;
  readonly sampleNow: () => void;
  readonly isReplay?: boolean;
  readonly close: () => void;
};

/** Opening loads the network code, so it is deferred to let the screen draw its first frame. */
export type OpenFeed = () => Promise<Feed>;

/** Called when the feed opens. It can look up SRV records. */
type Connect = () => Promise<Connection>;

/** Adds data from a higher layer to each sample. The poller uses the `connection` that it returns. */
export type OpenEnricher = (connection: Connection) => Promise<{
  readonly connection: Connection;
  readonly add: (sample: ClusterSample) => Promise<ClusterSample>;
  readonly close: () => void;
}>;

type FeedOptions = PollerOptions & { readonly enrich?: OpenEnricher | undefined };

/** Polls once per interval, and sooner when a member exits. */
export const createLiveFeed = (
  connect: Connect,
  intervalSeconds: number,
  options?: Pick<FeedOptions, 'followsPods' | 'enrich' | 'tunnelWaitMs'>,
): OpenFeed => createPollerFeed(connect, { intervalSeconds, sampleOnDisconnect: true, ...options });

/** An unusable certificate is a usage error. */
const createPollerFeed =
  (connect: Connect, { enrich, ...options }: FeedOptions): OpenFeed =>
  async () => {
    const [{ createPoller }, connection] = await Promise.all([import('../collector/poll/poller.ts'), connect()]);
    const enricher = await enrich?.(connection);
    const open = () => createPoller(enricher?.connection ?? connection, options);
    const poller = await runDeferredReads(() => withUsageErrors(open));
    if (enricher === undefined) return { source: poller, ...poller };
    const source = {
      async *[Symbol.asyncIterator]() {
        for await (const sample of poller) yield await enricher.add(sample);
      },
    };
    const close = () => {
      enricher.close();
      poller.close();
    };
    return { ...poller, source, close };
  };

/** For a few samples. Even at a short interval, members get `maxResponseMs`, capped at half the command timeout. */
export const createWindowFeed = (
  connect: Connect,
  intervalSeconds: number,
  commandTimeoutMs: number,
  enrich?: OpenEnricher,
): OpenFeed =>
  createPollerFeed(connect, {
    intervalSeconds,
    enrich,
    minDeadlineMs: Math.min(maxResponseMs, commandTimeoutMs / 2),
    tunnelWaitMs: getTunnelWaitMs(intervalSeconds),
  });

/** Waiting for a port-forward in the first sample does not delay the second one. */
export const getTunnelWaitMs = (intervalSeconds: number): number => Math.min(maxResponseMs, intervalSeconds * 500);

/** Polls no metrics, so there are no rates. */
export const createStatusFeed = (connect: Connect, options?: Pick<FeedOptions, 'waitsForReads'>): OpenFeed =>
  createPollerFeed(connect, { intervalSeconds: 1, statusOnly: true, ...options });

/** Even a member on a busy machine responds within this time. */
export const maxResponseMs = 2000;

/** A file is read as fast as possible. */
export const createReplayFeed =
  (recording: string | Source, close: () => void = () => {}, onGap?: (text: string) => void): OpenFeed =>
  async () => {
    const { readSamples } = await import('../collector/recording/read-samples.ts');
    const replay = typeof recording === 'string' ? readSamples(recording, undefined, onGap) : recording;
    return {
      source: { [Symbol.asyncIterator]: () => readWithUsageErrors(replay) },
      setInterval: () => {},
      sampleNow: () => {},
      isReplay: true,
      close,
    };
  };

async function* readWithUsageErrors(source: Source): AsyncGenerator<ClusterSample> {
  try {
    yield* source;
  } catch (error) {
    throw toRecordingError(error, '--replay');
  }
}
