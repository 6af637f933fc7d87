import { clamp, sumBy } from '../../util/math.ts';
import { timings } from '../core/timings.ts';
import type { LoggedRun, LoggedRuns } from '../sample/log-sample.ts';

/** A series of short runs at the end of a server log. */
export type LoggedLoop = {
  /** The kubelet's restart count, or else the number of runs in the series. */
  readonly restarts: number;
  /** The runs of the series that the log still has, oldest first. */
  readonly runs: readonly LoggedRun[];
  readonly longestSeconds: number;
  /** The loop is over if nothing happens until then, in wall ms. */
  readonly expiresAt: number;
};

/** The kubelet's restart backoff is capped at five minutes. */
export const maxBackoffSeconds = 330;
/** Two restarts in a row are part of many upgrades. */
export const crashLoopExits = 3;
/** kubeadm's startup probe gives etcd four minutes, and its liveness probe up to three. */
export const maxLoopRunSeconds = 360;
/** An exit after a longer run can be intentional, and counts half. */
export const weighRun = (seconds: number): number => (seconds < 20 ? 1 : 0.5);

/** A process is expected to fail again until it has run twice as long as before. */
export const estimateNextExitSeconds = (longestSeconds: number): number =>
  clamp(2 * longestSeconds, timings.startSeconds, maxLoopRunSeconds);

export function findLoggedLoop(history: LoggedRuns | undefined): LoggedLoop | undefined {
  const runs = history === undefined ? [] : listShortRuns(history);
  const last = runs.at(-1);
  if (history === undefined || last === undefined || !isLoop(history, runs)) return undefined;
  const { startedAt, containerRestarts } = history;
  const longestSeconds = Math.max(...runs.map(({ seconds = 0 }) => seconds));
  const expiresAt =
    startedAt === undefined
      ? last.endedAt + maxBackoffSeconds * 1000
      : startedAt + estimateNextExitSeconds(longestSeconds) * 1000;
  return { restarts: containerRestarts ?? runs.length, runs, longestSeconds, expiresAt };
}

/** Returns the loop only while another exit is expected. */
export function findOngoingLoop(history: LoggedRuns | undefined, now: number): LoggedLoop | undefined {
  const loop = findLoggedLoop(history);
  return loop !== undefined && now < loop.expiresAt ? loop : undefined;
}

/** The last runs since the host booted that each ended early and were followed promptly by the next. */
function listShortRuns({ runs, startedAt, bootedAt = 0 }: LoggedRuns): readonly LoggedRun[] {
  const series: LoggedRun[] = [];
  let nextStart = startedAt;
  for (const run of runs.toReversed()) {
    const { endedAt, seconds = Number.POSITIVE_INFINITY } = run;
    const waitSeconds = ((nextStart ?? endedAt) - endedAt) / 1000;
    nextStart = endedAt - seconds * 1000;
    if (seconds >= maxLoopRunSeconds || waitSeconds > maxBackoffSeconds || nextStart < bootedAt) break;
    series.unshift(run);
  }
  return series;
}

/** The kubelet starts its pods within this time after a boot. */
const bootSeconds = 180;
/** The kubelet restarts a container at once after its first exit, and waits at least this long after the next. */
const minBackoffSeconds = 9;

function isLoop({ containerRestarts, startedAt, bootedAt = 0 }: LoggedRuns, runs: readonly LoggedRun[]): boolean {
  const hasFailed = ({ kind }: LoggedRun) => kind !== undefined && kind !== 'stopped';
  if (containerRestarts === undefined)
    return sumBy(runs, (run) => (hasFailed(run) ? 1 : weighRun(run.seconds ?? 0))) >= crashLoopExits;
  // A changed manifest makes a new pod, whose count starts at 0. Earlier runs ended because of that change.
  const ofPod = startedAt === undefined ? containerRestarts + 1 : containerRestarts;
  const [only] = runs;
  if (ofPod < 2 || only === undefined) return false;
  if (runs.length > 1) return true;
  // The kubelet soon deletes all but the last log. The count includes every reboot, so it proves nothing by itself.
  const wasRestart = only.endedAt - (only.seconds ?? 0) * 1000 > bootedAt + bootSeconds * 1000;
  if (startedAt !== undefined) return wasRestart || startedAt - only.endedAt >= minBackoffSeconds * 1000;
  return hasFailed(only) || (wasRestart && containerRestarts >= crashLoopExits);
}
