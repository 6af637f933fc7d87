import { getMetricsRoute, getUniqueLabel, seesLeader } from './access.ts';
import type { ClusterSample, MemberSample, StatusSample } from './sample.ts';
import { sumSeries } from './series-index.ts';

/** The leader according to one sample. The state is `unknown` if no response identifies or rules out a leader. */
export type ReportedLeader =
  | { readonly state: 'leader'; readonly id: string; readonly name: string; readonly term?: bigint | undefined }
  | { readonly state: 'none' }
  | { readonly state: 'unknown' };

/** Picks the leader with the highest term, because a partitioned old leader still reports itself. */
export function findReportedLeader(sample: Pick<ClusterSample, 'members'>): ReportedLeader {
  let best: { id: string; term: bigint } | undefined;
  let hasResponse = false;
  for (const member of sample.members) {
    const hasLeader = seesLeader(member);
    if (hasLeader !== undefined) hasResponse = true;
    const { status } = member;
    if (!hasLeader || !status?.leaderId) continue;
    if (!best || status.term > best.term || (status.term === best.term && status.leaderId === member.id)) {
      best = { id: status.leaderId, term: status.term };
    }
  }
  if (best) return { state: 'leader', id: best.id, name: findMemberLabel(sample, best.id), term: best.term };
  const byMetrics = sample.members.find((member) => !member.status && claimsLeadership(member));
  if (byMetrics) return { state: 'leader', id: byMetrics.id, name: getUniqueLabel(sample.members, byMetrics) };
  const hasLeader = sample.members.some((member) => seesLeader(member));
  return hasResponse && !hasLeader ? { state: 'none' } : { state: 'unknown' };
}

export function claimsLeadership({ id, status, metrics }: MemberSample): boolean {
  if (status) return status.leaderId === id;
  return metrics !== undefined && (sumSeries(metrics.set, 'etcd_server_is_leader') ?? 0) > 0;
}

export function findLeaderSample(sample: ClusterSample): MemberSample | undefined {
  const leader = findReportedLeader(sample);
  return leader.state === 'leader' ? sample.members.find(({ id }) => id === leader.id) : undefined;
}

export function isSameLeader(a: ReportedLeader, b: ReportedLeader): boolean {
  if (a.state !== 'leader' || b.state !== 'leader') return a.state === b.state;
  return a.id === b.id && a.name === b.name && (a.term === b.term || a.term === undefined || b.term === undefined);
}

export function findMemberLabel(sample: Pick<ClusterSample, 'members'>, id: string): string {
  return getUniqueLabel(sample.members, sample.members.find((member) => member.id === id) ?? { id, name: '' });
}

/** Returns the Status with the highest value of `field`. */
export function findHighestStatus(
  { members }: Pick<ClusterSample, 'members'>,
  field: 'raftIndex' | 'revision' | 'term',
): StatusSample | undefined {
  let highest: StatusSample | undefined;
  for (const { status } of members) if (status && (!highest || status[field] > highest[field])) highest = status;
  return highest;
}

/** Reads the commit index from Status, or else from a metrics page. A daemon's page is too old for this. */
export function getCommitIndex({ status, metrics }: Pick<MemberSample, 'status' | 'metrics'>): number | undefined {
  if (status) return Number(status.raftIndex);
  return metrics && getMetricsRoute(metrics) !== 'daemon'
    ? sumSeries(metrics.set, 'etcd_server_proposals_committed_total')
    : undefined;
}

/** Reads the applied index from Status, or else from a metrics page, where it is 0 until etcd has loaded its WAL. */
export function getAppliedIndex({ status, metrics }: Pick<MemberSample, 'status' | 'metrics'>): number | undefined {
  if (status) return Number(status.appliedIndex) || undefined;
  return (metrics && sumSeries(metrics.set, 'etcd_server_proposals_applied_total')) || undefined;
}

export const countPendingProposals = ({ metrics }: MemberSample): number | undefined =>
  metrics && sumSeries(metrics.set, 'etcd_server_proposals_pending');

/** The lag, in entries, that still counts as caught up. Members are polled at slightly different times. */
export const maxCaughtUpLag = 1000;
