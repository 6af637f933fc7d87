import { formatSeconds, joinLabels } from '../../util/format.ts';
import { findCheck } from '../checks/custom-thresholds.ts';
import type { CheckId } from '../core/check-id.ts';
import { timings } from '../core/timings.ts';
import { rttAssessmentSeconds } from '../metrics/evaluate-round-trip.ts';
import { getMetricLevels } from '../metrics/thresholds.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { assessCluster } from './verdict.ts';

/** A possible problem that needs a longer window to confirm. */
export type UnconfirmedProblem = { readonly check: CheckId; readonly text: string; readonly windowSeconds: number };

/** Omits disabled checks. */
export function listUnconfirmed(view: ClusterView): readonly UnconfirmedProblem[] {
  const text = view.unmeasured?.some(({ check }) => check === 'peer-rtt-p99') ? describeSlowNetwork(view) : undefined;
  const network: UnconfirmedProblem[] = text
    ? [{ check: 'peer-rtt-p99', windowSeconds: rttAssessmentSeconds, text }]
    : [];
  return [...network, ...listSlowWatches(view)];
}

function listSlowWatches({ members, findings, disabledChecks, historySeconds }: ClusterView): UnconfirmedProblem[] {
  const check = 'slow-watchers';
  const isJudged = historySeconds >= timings.slowWatchSeconds || findings.some((finding) => finding.check === check);
  const affected = members.filter(({ readings }) => (readings.slowWatchers.value ?? 0) > 0);
  if (isJudged || affected.length === 0 || disabledChecks?.includes(check) !== false) return [];
  return [
    { check, windowSeconds: timings.slowWatchSeconds + 5, text: `watches on ${joinLabels(affected)} are behind` },
  ];
}

/** The titles of the checks that need more history. */
export function listPendingChecks({ unmeasured = [] }: ClusterView): readonly string[] {
  const ids = new Set(unmeasured.flatMap(({ check, secondsLeft }) => (secondsLeft === undefined ? [] : check)));
  return [...ids].map((id) => findCheck(id)?.title ?? id);
}

/** etcd records peer RTT only every 30 s. Until then, use a linearizable read, which takes at most two RTTs. */
function describeSlowNetwork(view: ClusterView): string | undefined {
  const collecting = view.members.filter(({ readings }) => readings.peerRttP99.unknown?.reason === 'collecting');
  const singleRtt = findMax(collecting, ({ peerRttP99: { level, value } }) =>
    level === 'unknown' ? value : undefined,
  );
  if (singleRtt !== undefined) return `one peer round trip took ${formatSeconds(singleRtt)}`;
  const threshold = getMetricLevels(view, 'peerRttP99')?.warning ?? Number.POSITIVE_INFINITY;
  const read = findMax(collecting, ({ linearizableReadSeconds, statusRttSeconds }) =>
    (linearizableReadSeconds.value ?? 0) - (statusRttSeconds.value ?? 0) > 2 * threshold
      ? linearizableReadSeconds.value
      : undefined,
  );
  // A slow disk or high load also slows reads, but those have their own findings.
  if (read === undefined || assessCluster(view).verdict !== 'healthy') return undefined;
  return `one read took ${formatSeconds(read)}`;
}

function findMax(members: readonly MemberView[], select: (readings: MemberView['readings']) => number | undefined) {
  const values = members.flatMap(({ readings }) => select(readings) ?? []);
  return values.length === 0 ? undefined : Math.max(...values);
}
