import { findStableSince } from '../history/past/elections.ts';
import type { ClusterView } from './view.ts';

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
  const estimate = (view.at - findStableSince({ members: view.members.map(({ sample }) => sample) })) / 1000;
  return estimate > seconds + 60 ? { seconds: estimate, basis: 'estimated' } : { seconds, basis: 'observed' };
}
