import type { PollerOptions } from '../collector/poll/poller.ts';
import type { ReplayOptions } from '../collector/recording/replay.ts';
import type { Connection } from '../collector/wire/connection.ts';
import type { ClusterSample, Source } from '../model/sample/sample.ts';
import { asUsage, errorMessage, UsageError } from '../text/errors.ts';

/** A source and the functions that control it. Those that make no sense for the source do nothing. */
export type Feed = {
  readonly source: Source;
  readonly setInterval: (seconds: number) => void;
  readonly sampleNow: () => void;
  /** Only for a replay: the speed as a multiple of real time. */
  readonly setSpeed?: ((speed: number) => void) | undefined;
  readonly close: () => void;
};

/** Opens a feed. It loads the network code, so the screen draws its first frame before. */
export type OpenFeed = () => Promise<Feed>;

/** Gives the connection when the feed is opened. It may look up SRV records for that. */
type Connect = () => Promise<Connection>;

/** Adds data from a higher layer to each sample. The poller uses the `connection` that it returns. */
export type OpenEnricher = (connection: Connection) => Promise<{
  readonly connection: Connection;
  readonly add: (sample: ClusterSample) => Promise<ClusterSample>;
  readonly close: () => void;
}>;

type FeedOptions = PollerOptions & { readonly enrich?: OpenEnricher | undefined };

/** Polls the cluster once an interval, and sooner when a member ends. */
export const liveFeed = (
  connect: Connect,
  intervalSeconds: number,
  options?: Pick<FeedOptions, 'followsPods' | 'enrich'>,
): OpenFeed => pollerFeed(connect, { intervalSeconds, sampleAfterLoss: true, ...options });

/** Polls the cluster. A certificate that cannot be used is a usage error. */
const pollerFeed =
  (connect: Connect, { enrich, ...options }: FeedOptions): OpenFeed =>
  async () => {
    const [{ createPoller }, connection] = await Promise.all([import('../collector/poll/poller.ts'), connect()]);
    const enricher = await enrich?.(connection);
    const poller = asUsage(() => createPoller(enricher?.connection ?? connection, options));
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

/** Polls the cluster for a few samples. Also with a short interval the members have time to answer, twice within the command timeout. */
export const windowFeed = (
  connect: Connect,
  intervalSeconds: number,
  commandTimeoutMs: number,
  enrich?: OpenEnricher,
): OpenFeed =>
  pollerFeed(connect, {
    intervalSeconds,
    enrich,
    leastDeadlineMs: Math.min(longestAnswerMs, commandTimeoutMs / 2),
  });

/** Polls the cluster for one look: no metrics, so that there are no rates. */
export const quickFeed = (connect: Connect): OpenFeed => pollerFeed(connect, { intervalSeconds: 1, statusOnly: true });

/** In this time also a member on a busy machine answers. */
export const longestAnswerMs = 2000;

export const replayFeed =
  (file: string, options: ReplayOptions): OpenFeed =>
  async () => {
    const { createReplay } = await import('../collector/recording/replay.ts');
    const replay = createReplay(file, options);
    return {
      source: { [Symbol.asyncIterator]: () => withUsageErrors(replay) },
      setInterval: () => {},
      sampleNow: () => {},
      setSpeed: replay.setSpeed,
      close: replay.close,
    };
  };

async function* withUsageErrors(source: Source): AsyncGenerator<ClusterSample> {
  try {
    yield* source;
  } catch (error) {
    throw new UsageError('--replay', errorMessage(error));
  }
}
