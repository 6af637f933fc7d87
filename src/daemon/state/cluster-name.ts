import { listPeers } from '../../collector/poll/peer-witness.ts';
import { seesLeader } from '../../model/sample/access.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';

/**
 * Returns a name that the daemons of one cluster share, and no others: the cluster ID. A metrics page lacks that ID but
 * lists the member's peers, so the lowest member ID stands in for it. `previous` is the result for the last sample.
 */
export function nameCluster({ clusterId, members }: ClusterSample, previous: string | undefined): string | undefined {
  if (clusterId !== undefined) return clusterId;
  // A member that has just started lists no peers yet.
  const readable = members.filter((member) => member.metrics && (previous === undefined || seesLeader(member)));
  const peerIds = listPeers(readable.flatMap(({ metrics }) => metrics ?? [])).possible;
  const [lowest] = [...readable.map(({ id }) => id), ...peerIds].sort();
  return lowest === undefined ? previous : `member-${lowest}`;
}
