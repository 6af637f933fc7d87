import { setTimeout as sleep } from 'node:timers/promises';
import { createMonitor, type MonitorOptions } from '../model/monitor.ts';
import type { ClusterSample } from '../model/sample/sample.ts';
import type { ClusterView } from '../model/view/view.ts';
import { waitAtMost } from '../system/deadline.ts';
import { formatErrorLine } from '../text/errors.ts';
import type { Feed, OpenFeed } from './feed.ts';
import { runLoop } from './loop.ts';

type MeasureOptions = MonitorOptions & {
  /** How many samples to take; undefined takes all until the source ends. */
  readonly samples: number | undefined;
  /** Extends sampling beyond `samples`. */
  readonly extension?: SamplingExtension | undefined;
  /** How long to wait for the samples in ms; undefined waits until the source ends. */
  readonly timeoutMs: number | undefined;
  /** Whether waiting for the next sample is pointless. It is then taken early, to confirm this one. */
  readonly isFutile?: ((view: ClusterView) => boolean) | undefined;
  /** Called after each sample with the count so far, and whether sampling is being extended. */
  readonly onSample?: ((samples: number, isExtended: boolean) => void) | undefined;
};

export type SampledView = {
  readonly view: ClusterView | undefined;
  readonly samples: number;
  /** Why a recording lacks samples. */
  readonly gaps?: readonly string[] | undefined;
};

export type SamplingExtension = {
  readonly isNeeded: (view: ClusterView) => boolean;
  /** Adds outside data to a view before `isNeeded` sees it. It can request the next sample early. */
  readonly refine?: ((view: ClusterView, sampleNow: () => void) => ClusterView) | undefined;
  readonly maxMs: number;
  /** The user asked for `maxMs`, so it is granted even if the regular samples are late. */
  readonly isRequested?: boolean | undefined;
  /** Whether a view lacks a result that is on its way. That also grants `maxMs` to late samples. */
  readonly isIncomplete?: ((view: ClusterView) => boolean) | undefined;
  /** The interval during the extension. Unchanged by default. */
  readonly intervalSeconds?: number | undefined;
};

/** Leaves time for the probes of the peer ports, which run between samples. */
const confirmAfterMs = 500;

/** How much longer than `timeoutMs` the first sample can take, as a multiple of it. */
const lateSampleFactor = 2;

/** Samples a feed and returns the last view, or undefined if no sample arrived in time. */
export async function sampleFeed(open: OpenFeed, options: MeasureOptions): Promise<ClusterView | undefined> {
  const monitor = createMonitor(options);
  const done = new AbortController();
  const onError = (step: string, error: unknown) =>
    process.stderr.write(formatErrorLine(new Error(`${step}: ${String(error)}`)));
  let samples = 0;
  let wasFutile = false;
  let latest: ClusterView | undefined;
  let feed: Feed | undefined;
  const firstSample = Promise.withResolvers<void>();
  const hasEnough = () => samples >= (options.samples ?? Number.POSITIVE_INFINITY);
  const waitForTimeout = async (ms: number) => {
    await sleep(ms, undefined, { ref: false });
    // Each request has its own deadline, so a late sample still arrives, and it says more than a timeout.
    await waitAtMost(firstSample.promise, lateSampleFactor * ms);
    const { extension } = options;
    if (extension && (hasEnough() || extension.isRequested || (latest && extension.isIncomplete?.(latest))))
      await sleep(extension.maxMs, undefined, { ref: false });
  };
  const addSample = (sample: ClusterSample) => {
    const rawView = monitor.push(sample);
    const isFutile = options.isFutile?.(rawView) === true;
    // If the cluster responds after all, the window starts now.
    samples = wasFutile && !isFutile ? 1 : samples + 1;
    wasFutile = isFutile;
    if (isFutile && !hasEnough()) setTimeout(() => feed?.sampleNow(), confirmAfterMs).unref();
    const view = (hasEnough() && options.extension?.refine?.(rawView, () => feed?.sampleNow())) || rawView;
    latest = view;
    firstSample.resolve();
    const extension = hasEnough() && options.extension?.isNeeded(view) === true ? options.extension : undefined;
    options.onSample?.(samples, extension !== undefined);
    // An unresponsive member can delay a sample past its interval, so the next one would miss the time limit.
    const isOverdue =
      options.timeoutMs !== undefined && performance.now() > sample.mono + sample.intervalSeconds * 1000;
    if (hasEnough()) extendOrStop(extension);
    else if (isOverdue && !isFutile) feed?.sampleNow();
  };
  const extendOrStop = (extension: SamplingExtension | undefined) => {
    if (extension === undefined) done.abort();
    else if (extension.intervalSeconds !== undefined) feed?.setInterval(extension.intervalSeconds);
  };
  const run = async () => {
    feed = await open();
    if (done.signal.aborted) return feed.close();
    await runLoop(feed.source, { steps: [{ name: 'derive', run: addSample }], onError, signal: done.signal });
  };
  try {
    await Promise.race([run(), ...(options.timeoutMs === undefined ? [] : [waitForTimeout(options.timeoutMs)])]);
  } finally {
    done.abort();
    firstSample.resolve();
    feed?.close();
  }
  return latest;
}
