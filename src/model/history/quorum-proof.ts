import { timings } from '../core/timings.ts';
import { areMembersKnown, countVoters, getQuorumSize, isConnectionRejected, seesLeader } from '../sample/access.ts';
import { listSeries } from '../sample/metric-set.ts';
import { listMetricSets } from '../sample/peer-link-state.ts';
import { findHighestStatus, findLeaderSample, getCommitIndex } from '../sample/raft-status.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';

/**
 * What shows whether the cluster has quorum. A leader that a minority reports is no evidence: a leader that is stalled
 * does not step down, and its followers report it until their election timeout.
 *
 * `majority`: a majority of the voters respond, and follow a leader.
 * `confirmed`: they do not, but a linearizable read or a commit has just succeeded.
 * `refuted`: they do not, and the latest linearizable read failed at a member that reports a leader.
 */
export type QuorumProof = 'majority' | 'confirmed' | 'refuted' | 'none';

export const provesQuorum = (proof: QuorumProof | undefined): boolean => proof === 'majority' || proof === 'confirmed';

/** Returns a function that takes samples in order. Reads and commits count only after the majority was last seen. */
export function createQuorumTracker(): (sample: ClusterSample, isAfterGap: boolean) => QuorumProof {
  let previous: ClusterSample | undefined;
  /** The first sample without a majority, and a lower bound for the latest commit since then. Both are wall ms. */
  let minoritySince: number | undefined;
  let committedAt = Number.NEGATIVE_INFINITY;
  return (sample, isAfterGap) => {
    const before = isAfterGap ? undefined : previous;
    previous = sample;
    if (hasMajority(sample, before)) {
      minoritySince = undefined;
      return 'majority';
    }
    if (minoritySince === undefined || before === undefined) {
      minoritySince = sample.at;
      committedAt = Number.NEGATIVE_INFINITY;
    } else if (hasCommitted(before, sample)) committedAt = before.at;

    const { succeededAt, failedAt } = findLatestReads(sample, minoritySince);
    const provenAt = Math.max(succeededAt, committedAt);
    if (failedAt > provenAt) return 'refuted';
    const validFrom = Math.min(before?.at ?? sample.at, sample.at - timings.quorumProofSeconds * 1000);
    return provenAt >= validFrom ? 'confirmed' : 'none';
  };
}

function hasMajority(sample: ClusterSample, previous: ClusterSample | undefined): boolean {
  const { healthy, needed, polled, hasLeader } = countVoters(sample);
  if (!areMembersKnown(sample)) return healthy >= getQuorumSize(polled.length + countUnlistedPeers(sample));
  return hasLeader && healthy + countElecting(sample, previous) >= needed;
}

/** Without a member list, the metrics pages still name the peers to which they were connected. */
function countUnlistedPeers({ members }: ClusterSample): number {
  const links = listMetricSets(members).flatMap((page) => listSeries(page, 'etcd_network_active_peers'));
  const ids = new Set(links.map(({ labels }) => labels.Remote));
  return [...ids].filter((id) => !members.some((member) => member.id === id)).length;
}

/** During a leader transfer, a voter can respond in the few milliseconds between the old and the new leader. */
export function countElecting(sample: ClusterSample, previous: ClusterSample | undefined): number {
  const { polled, healthy, needed, hasLeader } = countVoters(sample);
  if (previous === undefined || healthy === polled.length) return 0;
  const getTerm = (cluster: ClusterSample) => findHighestStatus(cluster, 'term')?.term ?? 0n;
  // If a majority sees the leader, a voter that does not could be partitioned rather than electing.
  const hasNewTerm = hasLeader && healthy < needed && getTerm(sample) > getTerm(previous);
  if (!hasNewTerm && !hasLeaderJustStopped(sample, previous)) return 0;
  const sawLeader = ({ id }: MemberSample) => previous.members.some((member) => member.id === id && seesLeader(member));
  const electing = polled.filter((voter) => seesLeader(voter) === false && sawLeader(voter)).length;
  return healthy + electing >= needed ? electing : 0;
}

/** A leader closes its client port before it hands over, and the closed connection triggers a poll at that moment. */
function hasLeaderJustStopped(sample: ClusterSample, previous: ClusterSample): boolean {
  const former = findLeaderSample(previous);
  const isStopped = sample.members.some(
    (member) => member.id === former?.id && isConnectionRejected(member.statusError),
  );
  return isStopped && former?.status !== undefined && sample.mono - previous.mono <= timings.electionSeconds * 1000;
}

export const hasCommitted = (before: ClusterSample, { members }: ClusterSample): boolean =>
  members.some((member) => {
    const earlier = before.members.find(({ id }) => id === member.id);
    const earlierIndex = (earlier && getCommitIndex(earlier)) ?? Number.POSITIVE_INFINITY;
    return seesLeader(member) === true && (getCommitIndex(member) ?? 0) > earlierIndex;
  });

/** When the latest successful and the latest failed read began. A failure on etcdoc's side says nothing about etcd. */
function findLatestReads({ members }: ClusterSample, since: number) {
  const reads = members
    .flatMap((member) => (seesLeader(member) ? (member.linearizable ?? []) : []))
    .filter(({ at }) => at >= since);
  const succeeded = reads.filter(({ error }) => error === undefined);
  const failed = reads.filter(({ error }) => error?.kind === 'timeout' || error?.kind === 'rpc');
  return { succeededAt: Math.max(...succeeded.map(({ at }) => at)), failedAt: Math.max(...failed.map(({ at }) => at)) };
}
