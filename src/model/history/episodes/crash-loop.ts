import { clamp, sumBy } from '../../../util/math.ts';
import { timings } from '../../core/timings.ts';
import type { LoggedRun, LoggedRuns } from '../../sample/log-sample.ts';

/** A series of short runs at the end of a server log. */
export type LoggedLoop = {
  /** The kubelet's restart count, or else the number of runs in the series. */
  readonly restarts: number;
  /** The runs of the series that the log still has, oldest first. */
  readonly runs: readonly LoggedRun[];
  /** The loop is over if nothing happens until then, in wall ms. */
  readonly expiresAt: number;
};

/** A longer pause between two runs ends a loop, because the kubelet's backoff is capped at five minutes. */
export const maxBackoffSeconds = 330;
/** A crash loop needs this many exits, because two restarts in a row are part of many upgrades. */
export const crashLoopExits = 3;
/** A longer run ends a loop. kubeadm's startup probe gives etcd four minutes, and its liveness probe up to three. */
export const maxLoopRunSeconds = 360;
const minWaitSeconds = 30;
/** The next exit is expected within this multiple of the last backoff, which the kubelet doubles each time. */
const backoffFactor = 2.5;

/** The one rule for a crash loop, whether the series of runs comes from a log or from a member's episodes. */
export const isCrashLoop = (runs: readonly LoggedRun[]): boolean => sumBy(runs, weighExit) >= crashLoopExits;

/** An exit without an error after a longer run can be intentional, and counts half. */
const weighExit = (run: LoggedRun): number => (hasFailed(run) || (run.seconds ?? 0) < 20 ? 1 : 0.5);

const hasFailed = ({ kind }: LoggedRun): boolean => kind !== undefined && kind !== 'stopped';

/** A loop is over once the process has run twice as long as before, or its supervisor has given up. Returns wall ms. */
export function estimateLoopExpiry({ runs, startedAt }: LoggedRuns, maxRunSeconds = maxLoopRunSeconds): number {
  const longestSeconds = Math.max(0, ...runs.map(({ seconds = 0 }) => seconds));
  if (startedAt !== undefined) return startedAt + clamp(2 * longestSeconds, timings.startSeconds, maxRunSeconds) * 1000;
  const lastAt = runs.at(-1)?.endedAt ?? 0;
  const backoffSeconds = (lastAt - (runs.findLast(({ endedAt }) => endedAt < lastAt)?.endedAt ?? 0)) / 1000;
  return lastAt + clamp(backoffSeconds * backoffFactor, minWaitSeconds, maxBackoffSeconds) * 1000;
}

export function findLoggedLoop(history: LoggedRuns | undefined, now?: number): LoggedLoop | undefined {
  const runs = history === undefined ? [] : listShortRuns(history);
  if (history === undefined || !isLoggedLoop(history, runs, now)) return undefined;
  const expiresAt = estimateLoopExpiry({ ...history, runs });
  return { restarts: history.containerRestarts ?? runs.length, runs, expiresAt };
}

/** Returns the loop only while another exit is expected. */
export function findOngoingLoop(history: LoggedRuns | undefined, now: number): LoggedLoop | undefined {
  const loop = findLoggedLoop(history, now);
  return loop !== undefined && now < loop.expiresAt ? loop : undefined;
}

/** The last runs since the host booted that each ended early and were followed promptly by the next. */
export function listShortRuns(
  { runs, startedAt, bootedAt = 0 }: LoggedRuns,
  maxRunSeconds = maxLoopRunSeconds,
): readonly LoggedRun[] {
  const series: LoggedRun[] = [];
  let nextStart = startedAt;
  for (const run of runs.toReversed()) {
    const { endedAt, seconds = Number.POSITIVE_INFINITY } = run;
    const waitSeconds = ((nextStart ?? endedAt) - endedAt) / 1000;
    nextStart = endedAt - seconds * 1000;
    if (seconds >= maxRunSeconds || waitSeconds > maxBackoffSeconds || nextStart < bootedAt) break;
    series.unshift(run);
  }
  return series;
}

/** The kubelet restarts a container at once after its first exit, and waits at least this long after the next. */
const minBackoffSeconds = 9;

/** The kubelet keeps too few logs for the rule, so its restart count stands in for the missing runs. */
function isLoggedLoop(
  { containerRestarts, startedAt, bootedAt = 0 }: LoggedRuns,
  runs: readonly LoggedRun[],
  now: number | undefined,
): boolean {
  if (containerRestarts === undefined) return isCrashLoop(runs);
  // A changed manifest makes a new pod, whose count starts at 0. Earlier runs ended because of that change.
  const ofPod = startedAt === undefined ? containerRestarts + 1 : containerRestarts;
  const [only] = runs;
  if (ofPod < 2 || only === undefined) return false;
  // The count includes every reboot, so two stops by a signal need another sign that there were more.
  if (runs.every(({ kind }) => kind === 'stopped')) {
    const isRapid = runs.every((run) => weighExit(run) === 1);
    return isCrashLoop(runs) || (ofPod >= crashLoopExits && (isRapid || hasLongBackoff(runs, startedAt ?? now)));
  }
  if (runs.length > 1) return true;
  // The kubelet soon deletes all but the last log. The count includes every reboot, so it proves nothing by itself.
  const wasRestart = only.endedAt - (only.seconds ?? 0) * 1000 > bootedAt + timings.bootSeconds * 1000;
  if (startedAt !== undefined) return wasRestart || startedAt - only.endedAt >= minBackoffSeconds * 1000;
  return hasFailed(only) || (wasRestart && containerRestarts >= crashLoopExits);
}

/** The backoff doubles with each exit, and the kubelet can add up to 15 seconds to it. */
const thirdBackoffSeconds = 3 * minBackoffSeconds;

const hasLongBackoff = (runs: readonly LoggedRun[], startedAt: number | undefined): boolean =>
  runs.some(({ endedAt }, index) => {
    const next = runs[index + 1];
    const nextStart = next ? next.endedAt - (next.seconds ?? 0) * 1000 : (startedAt ?? endedAt);
    return nextStart - endedAt >= thirdBackoffSeconds * 1000;
  });
