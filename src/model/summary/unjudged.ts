import type { CheckId } from '../basics/check-id.ts';
import { formatSeconds } from '../basics/format.ts';
import { checkById } from '../checks/own-limits.ts';
import { judgedWithinSeconds } from '../metrics/evaluate-round-trip.ts';
import { boundsOf } from '../metrics/thresholds.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { judge } from './verdict.ts';

/** A possible problem that needs a longer window to confirm. */
export type Unjudged = { readonly check: CheckId; readonly text: string; readonly windowSeconds: number };

/** Omits disabled checks. */
export function unjudgedOf(view: ClusterView): readonly Unjudged[] {
  const text = view.unmeasured?.some(({ check }) => check === 'peer-rtt-p99') ? describeSlowNetwork(view) : undefined;
  return text === undefined ? [] : [{ check: 'peer-rtt-p99', windowSeconds: judgedWithinSeconds, text }];
}

/** The titles of the checks that need more history. */
export function tooYoungFor({ unmeasured = [] }: ClusterView): readonly string[] {
  const ids = new Set(unmeasured.flatMap(({ check, secondsLeft }) => (secondsLeft === undefined ? [] : check)));
  return [...ids].map((id) => checkById(id)?.title ?? id);
}

/** etcd records peer RTT only every 30 s. Until then, use a linearizable read, which takes at most two RTTs. */
function describeSlowNetwork(view: ClusterView): string | undefined {
  const collecting = view.members.filter(({ readings }) => readings.peerRttP99.unknown?.reason === 'collecting');
  const singleRtt = findMax(collecting, ({ peerRttP99: { level, value } }) =>
    level === 'unknown' ? value : undefined,
  );
  if (singleRtt !== undefined) return `one peer round trip took ${formatSeconds(singleRtt)}`;
  const threshold = boundsOf(view, 'peerRttP99')?.warning ?? Number.POSITIVE_INFINITY;
  const read = findMax(collecting, ({ linearizableReadSeconds, statusRttSeconds }) =>
    (linearizableReadSeconds.value ?? 0) - (statusRttSeconds.value ?? 0) > 2 * threshold
      ? linearizableReadSeconds.value
      : undefined,
  );
  // A slow disk or high load also slows reads, but those have their own findings.
  if (read === undefined || judge(view).verdict !== 'healthy') return undefined;
  return `one read took ${formatSeconds(read)}, possibly due to a slow network`;
}

function findMax(
  members: readonly MemberView[],
  select: (readings: MemberView['readings']) => number | undefined,
): number | undefined {
  const values = members.flatMap(({ readings }) => select(readings) ?? []);
  return values.length === 0 ? undefined : Math.max(...values);
}
