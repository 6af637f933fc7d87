import { createMonitor, type MonitorOptions } from '../model/monitor.ts';
import type { ClusterSample } from '../model/sample/sample.ts';
import type { Finding } from '../model/view/finding.ts';
import type { ClusterView } from '../model/view/view.ts';
import { canReadTwice } from '../system/regular-file.ts';
import { formatErrorLine, UsageError } from '../text/errors.ts';
import { formatIsoTime } from '../util/time.ts';
import { createReplayFeed } from './feed.ts';
import type { SampledView } from './measure.ts';
import { type ReadOptions, readRecording } from './read-recording.ts';

type ReplayOptions = MonitorOptions & ReadOptions;

/** An alert without a finding ends within a minute, and can return as the same alert for another 30 seconds. */
const settleMs = 120_000;
/** A runaway writer is the only finding that depends on its own alert, and does so for 15 minutes. */
export const alertMemoryMs = 15 * 60_000 + settleMs;

/**
 * Returns the last view of a recording. Its events and timeline can be incomplete.
 *
 * Every sample enters the history, but earlier views matter only for when an alert began. The checks therefore run on
 * the tail of the recording. They run on all of it if a current problem was already there when the tail began.
 */
export async function measureRecording(path: string, options: ReplayOptions): Promise<SampledView> {
  const measured = await replay(path, options, canReadTwice(path) ? alertMemoryMs : undefined);
  return measured.hasOlderProblem ? replay(path, options, undefined) : measured;
}

async function replay(path: string, options: ReplayOptions, checkedMs: number | undefined) {
  const monitor = createMonitor(options);
  const tail: ClusterSample[] = [];
  const add = (sample: ClusterSample, method: 'push' | 'append') => {
    try {
      monitor[method](sample);
    } catch (error) {
      process.stderr.write(formatErrorLine(new Error(`derive: ${String(error)}`)));
    }
  };
  const gaps: string[] = [];
  const { source } = await createReplayFeed(path, undefined, (text) => gaps.push(text))();
  const { count: samples, nextAt } = await readRecording(source, options, (sample) => {
    if (checkedMs === undefined) return add(sample, 'push');
    tail.push(sample);
    while (isLongEnough(tail, checkedMs)) add(tail.shift() as ClusterSample, 'append');
  });
  if (samples === 0 && nextAt !== undefined)
    throw new UsageError('--at', `the recording starts at ${formatIsoTime(nextAt)}`, 'choose a later time');
  const older = trackOlderProblems(tail[0]?.at ?? 0);
  await readRecording(tail, { onProgress: options.onProgress }, (sample) => {
    add(sample, 'push');
    if (tail.length < samples && monitor.latest) older.update(monitor.latest);
  });
  const view = monitor.latest;
  return { view, samples, gaps, hasOlderProblem: view !== undefined && listDatedProblems(view).some(older.has) };
}

/** Tracks the problems that were there when the tail began, until they have been absent for `settleMs`. */
function trackOlderProblems(startAt: number) {
  const lastSeenAt = new Map<string, number>();
  return {
    update(view: ClusterView): void {
      for (const key of listProblems(view).map(toProblemKey))
        if (view.at <= startAt + settleMs || lastSeenAt.has(key)) lastSeenAt.set(key, view.at);
      for (const [key, at] of lastSeenAt) if (view.at - at > settleMs) lastSeenAt.delete(key);
    },
    has: (key: string): boolean => lastSeenAt.has(key),
  };
}

/** Whether the tail covers `ms` without its first sample. Gaps and clock steps do not count. */
function isLongEnough(tail: readonly ClusterSample[], ms: number): boolean {
  const [second, last] = [tail[1], tail.at(-1)];
  if (second === undefined || last === undefined) return false;
  return last.at - second.at >= ms && (tail.length - 1) * last.intervalSeconds * 1000 >= ms;
}

/** The findings and alerts whose start a report can show. */
function listDatedProblems(view: ClusterView): readonly string[] {
  const supporting = new Set(view.causes.flatMap(({ because }) => because));
  return listProblems(view)
    .filter(({ check, severity }) => severity !== 'info' || supporting.has(check))
    .map(toProblemKey);
}

/** A usual latency is dated by the history, and not by its alert. */
const listProblems = ({ findings, alerts }: ClusterView) => [
  ...findings.filter(({ isUsual }) => !isUsual),
  ...alerts.filter(({ clearedAt, finding }) => clearedAt === undefined && !finding.isUsual),
];

const toProblemKey = ({ check, subject }: Pick<Finding, 'check' | 'subject'>): string => `${check} ${subject}`;
