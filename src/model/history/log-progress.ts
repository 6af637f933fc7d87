import { reportedLeader } from '../sample/reported-leader.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';

/** Up to where a member knows the raft log to be committed: by its Status, else by a metrics page that was read now. */
export function committedIndex({ status, metrics }: MemberSample): number | undefined {
  if (status) return Number(status.raftIndex);
  return metrics && !metrics.relay ? total(metrics.set, 'etcd_server_proposals_committed_total') : undefined;
}

export const isDefragmenting = ({ metrics }: Pick<MemberSample, 'metrics'>): boolean =>
  metrics !== undefined && (total(metrics.set, 'etcd_disk_defrag_inflight') ?? 0) > 0;

/** A proposal waits for so long only when the log stands still. */
const stuckMs = 3000;

/**
 * Takes the samples one after the other, and tells since when (wall ms) the leader has had proposals in hand without committing any; undefined
 * while it commits. When the clients give up, writes still do not work: only the next commit shows that they do.
 */
export function createCommitWatch(): (sample: ClusterSample) => number | undefined {
  let log: { readonly leader: string; readonly index: number } | undefined;
  let first: ClusterSample | undefined;
  let isStuck = false;
  return (sample) => {
    const leader = reportedLeader(sample);
    const member = leader.state === 'leader' ? sample.members.find(({ id }) => id === leader.id) : undefined;
    const index = member && committedIndex(member);
    // While the leader does not answer, nothing is known of its log.
    if (member === undefined || index === undefined) return isStuck ? first?.at : undefined;
    if (log === undefined || log.index !== index || log.leader !== member.id || (first && sample.mono < first.mono)) {
      log = { leader: member.id, index };
      first = undefined;
      isStuck = false;
    }
    const pending = member.metrics && total(member.metrics.set, 'etcd_server_proposals_pending');
    // Proposals stay pending until they are applied, which a defragmentation blocks.
    if (pending && !isDefragmenting(member)) {
      first ??= sample;
      isStuck ||= sample.mono - first.mono >= stuckMs;
    } else if (pending === 0 && !isStuck) first = undefined;
    return isStuck ? first?.at : undefined;
  };
}
