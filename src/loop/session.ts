import type { Monitor } from '../model/monitor.ts';
import type { ClusterSample, Mark, Source } from '../model/sample/sample.ts';
import { createGarbageCollection } from '../system/garbage-collection.ts';
import { startMonitoring } from '../system/guarded-fs/deferred-fs.ts';
import { errorMessage } from '../text/errors.ts';
import type { Feed, OpenFeed } from './feed.ts';
import { runLoop } from './loop.ts';

export type SessionOptions = {
  readonly monitor: Pick<Monitor, 'push'>;
  readonly open: OpenFeed;
  /** The active recorder, if any, gets each sample first. */
  readonly getRecorder?: () =>
    | { readonly write: (sample: ClusterSample) => void; readonly flush?: () => unknown }
    | undefined;
  readonly onError?: ((step: string, error: unknown) => void) | undefined;
};

/** The retry delay for a failed live source. A replay is not retried. */
const retryMs = 1000;

/** Runs the loop: each sample of the feed goes into the monitor, and then the listeners are called. */
export type Session = {
  /** Opens the feed and takes samples until the feed ends or `stop` is called. To be called once. */
  readonly run: () => Promise<void>;
  readonly stop: () => void;
  /** The next sample waits for the promise that a listener returns. */
  readonly subscribe: (listener: () => void | Promise<void>) => () => void;
  /** Adds a mark to the next sample. */
  readonly mark: (mark: Mark) => void;
  /** Calls `command` with the feed, now or as soon as it is open. */
  readonly control: (command: (feed: Feed) => void) => void;
  /** The step that has failed since the last sample arrived, if any. */
  readonly problem: () => string | undefined;
};

export function createSession({ monitor, open, getRecorder, onError }: SessionOptions): Session {
  const listeners = new Set<() => void | Promise<void>>();
  const stopping = new AbortController();
  let feed: Feed | undefined;
  let queued: ((feed: Feed) => void)[] = [];
  let marks: Mark[] = [];
  let problem: string | undefined;
  let monitoring: Disposable | undefined;

  const notify = () => Promise.all([...listeners].map((listener) => listener()));
  const fail = (step: string, error: unknown) => {
    problem = `${step} failed: ${errorMessage(error)}`;
    onError?.(step, error);
    void notify();
  };
  const record = async (sample: ClusterSample) => {
    getRecorder?.()?.write(sample);
    // A replay can wait for the disk, and so loses no sample.
    if (feed?.isReplay) await getRecorder?.()?.flush?.();
  };
  const steps = [
    { name: 'recording', run: record },
    { name: 'deriving the view', run: (sample: ClusterSample) => void monitor.push(sample) },
    { name: 'drawing', run: async () => void (await notify()) },
    { name: 'collecting garbage', run: createGarbageCollection() },
  ];
  async function* withMarks(source: Source): AsyncGenerator<ClusterSample> {
    for await (const sample of source) {
      // Start-up ends with the first sample.
      monitoring ??= startMonitoring();
      problem = undefined;
      const added = marks;
      marks = [];
      yield added.length === 0 ? sample : { ...sample, marks: [...(sample.marks ?? []), ...added] };
    }
  }

  return {
    run: async () => {
      const opened = await open();
      feed = opened;
      if (stopping.signal.aborted) return opened.close();
      for (const command of queued) command(opened);
      queued = [];
      const source = { [Symbol.asyncIterator]: () => withMarks(opened.source) };
      const { isReplay } = opened;
      const options = { steps, onError: fail, signal: stopping.signal, retryMs: isReplay ? undefined : retryMs };
      await runLoop(source, options).finally(() => monitoring?.[Symbol.dispose]());
    },
    stop: () => {
      stopping.abort();
      feed?.close();
    },
    subscribe: (listener: () => void | Promise<void>) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    mark: (mark: Mark) => void marks.push(mark),
    control: (command: (feed: Feed) => void) => {
      if (feed) command(feed);
      else queued.push(command);
    },
    problem: () => problem,
  };
}
