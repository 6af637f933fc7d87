import { setTimeout as pause } from 'node:timers/promises';
import { createMonitor, type MonitorOptions } from '../model/monitor.ts';
import type { ClusterSample } from '../model/sample/sample.ts';
import type { ClusterView } from '../model/view/view.ts';
import { errorLine } from '../text/errors.ts';
import type { Feed, OpenFeed } from './feed.ts';
import { runLoop } from './loop.ts';

type MeasureOptions = MonitorOptions & {
  /** How many samples to take; undefined takes all until the source ends. */
  readonly samples: number | undefined;
  /** After these samples, when to take more of them. */
  readonly more?: More | undefined;
  /** How long to wait for the samples in ms; undefined waits until the source ends. */
  readonly limitMs: number | undefined;
  /** Whether waiting for the next sample is pointless. It is then taken early, to confirm this one. */
  readonly isFutile?: ((view: ClusterView) => boolean) | undefined;
  /** Called after each sample with the number of samples so far, and whether the cluster is watched for longer than planned. */
  readonly taken?: ((samples: number, watches: boolean) => void) | undefined;
};

export type More = {
  /** Whether the latest view needs more samples. */
  readonly needed: (view: ClusterView) => boolean;
  /** Adds knowledge from outside the samples to a view. It is called before `needed`, and can ask for the next sample early. */
  readonly refine?: ((view: ClusterView, sampleNow: () => void) => ClusterView) | undefined;
  readonly ms: number;
  /** The interval of these samples; undefined keeps the interval. */
  readonly everySeconds?: number | undefined;
};

/** Leaves time for the probes of the peer ports, which run between samples. */
const confirmAfterMs = 500;

/** Takes samples of a feed and returns the last view; undefined when none came in time. */
export async function measure(open: OpenFeed, options: MeasureOptions): Promise<ClusterView | undefined> {
  const monitor = createMonitor(options);
  const enough = new AbortController();
  const failed = (what: string, error: unknown) =>
    process.stderr.write(errorLine(new Error(`${what}: ${String(error)}`)));
  let samples = 0;
  let wasFutile = false;
  let latest: ClusterView | undefined;
  let feed: Feed | undefined;
  const isMeasured = () => samples >= (options.samples ?? Number.POSITIVE_INFINITY);
  const limit = async (ms: number) => {
    await pause(ms, undefined, { ref: false });
    if (isMeasured() && options.more !== undefined) await pause(options.more.ms, undefined, { ref: false });
  };
  const take = (sample: ClusterSample) => {
    const pushed = monitor.push(sample);
    const isFutile = options.isFutile?.(pushed) === true;
    // If the cluster responds after all, the window starts now.
    samples = wasFutile && !isFutile ? 1 : samples + 1;
    wasFutile = isFutile;
    if (isFutile && !isMeasured()) setTimeout(() => feed?.sampleNow(), confirmAfterMs).unref();
    const view = (isMeasured() && options.more?.refine?.(pushed, () => feed?.sampleNow())) || pushed;
    latest = view;
    const more = isMeasured() && options.more?.needed(view) === true ? options.more : undefined;
    options.taken?.(samples, more !== undefined);
    // An unresponsive member can delay a sample past its interval. The next regular one would come after the time limit.
    const isOverdue = options.limitMs !== undefined && performance.now() > sample.mono + sample.intervalSeconds * 1000;
    if (isOverdue && !isFutile && !isMeasured()) feed?.sampleNow();
    if (!isMeasured()) return;
    if (more === undefined) enough.abort();
    else if (more.everySeconds !== undefined) feed?.setInterval(more.everySeconds);
  };
  const run = async () => {
    feed = await open();
    if (enough.signal.aborted) return feed.close();
    await runLoop(feed.source, { steps: [{ name: 'derive', take }], failed, signal: enough.signal });
  };
  try {
    await Promise.race([run(), ...(options.limitMs === undefined ? [] : [limit(options.limitMs)])]);
  } finally {
    enough.abort();
    feed?.close();
  }
  return latest;
}
