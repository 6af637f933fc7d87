import { sumSeries } from '../sample/series-index.ts';
import { leaderChangeFamily } from './leadership.ts';
import { isVoter } from './quorum.ts';
import type { ClusterView, MemberView } from './view.ts';

/**
 * How long ago the current leader was elected. etcd does not report that, so it is `exact` only after an observed
 * election. Otherwise it is a lower bound, which was either `observed` or `estimated` from the members' uptimes.
 */
export type LeaderTenure = { readonly seconds: number; readonly basis: 'exact' | 'observed' | 'estimated' };

export function measureLeaderTenure(view: ClusterView): LeaderTenure | undefined {
  const { since, last } = view.leader;
  if (since === undefined) return undefined;
  const seconds = (view.at - since) / 1000;
  if (last !== undefined) return { seconds, basis: 'exact' };
  const estimate = estimateTenure(view);
  // A member needs a moment to find the leader after its start.
  return estimate > seconds + 60 ? { seconds: estimate, basis: 'estimated' } : { seconds, basis: 'observed' };
}

/**
 * A member that has counted one leader change has known only this leader. It has known it since about its start, unless
 * the leader or a quorum started later. A member that was partitioned at its start makes the estimate too high.
 */
function estimateTenure({ members, leader, quorum }: ClusterView): number {
  const getUptime = (member: MemberView | undefined) => member?.readings.uptimeSeconds.value ?? 0;
  const byUptime = members.filter(isVoter).toSorted((a, b) => getUptime(b) - getUptime(a));
  const witness = byUptime.find(
    ({ sample }) => sample.metrics && sumSeries(sample.metrics.set, leaderChangeFamily) === 1,
  );
  const current = members.find(({ id }) => id === leader.id);
  return Math.min(getUptime(witness), getUptime(current), getUptime(byUptime[quorum.needed - 1]));
}
