import { isJoining } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import { type PeerPortSample, servesPeersOnly } from '../sample/peer-port-sample.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';

/** Whether a member that does not respond has started and is waiting for its peers. */
export function isWaitingForPeers(moment: Moment, member: MemberSample): boolean {
  if (!isTimingOut(moment.sample, member) || isJoining(moment, member.id)) return false;
  // A member that is connected to all peers is replaying its WAL, or has run out of file descriptors.
  if (isConnectedToAllPeers(moment.sample, member)) return false;
  return isPeerPortWaiting(member.peerPort) || areAllEndpointsWaiting(moment.sample) || hasNeverSeenLeader(member);
}

/** Whether the member behind this peer port serves no clients yet, and has peers to wait for. */
export const isPeerPortWaiting = (port: PeerPortSample | undefined): boolean =>
  servesPeersOnly(port) && port?.members?.length !== 1;

/** Without a member list, a metrics page cannot be matched to its endpoint, so any endpoint's timeout counts. */
const isTimingOut = ({ clusterId, endpoints }: ClusterSample, { statusError }: MemberSample): boolean =>
  statusError?.kind === 'timeout' ||
  (clusterId === undefined && statusError !== undefined && endpoints.some(({ error }) => error.kind === 'timeout'));

/** Without a member list: whether there is a waiting endpoint for every member known from a metrics page. */
const areAllEndpointsWaiting = ({ clusterId, members, endpoints }: ClusterSample): boolean =>
  clusterId === undefined && members.length <= endpoints.filter(({ peerPort }) => isPeerPortWaiting(peerPort)).length;

function isConnectedToAllPeers({ members }: ClusterSample, { id }: MemberSample): boolean {
  const links = members.flatMap(({ id: peerId, metrics, status }) =>
    peerId !== id && metrics && status
      ? [sumSeries(metrics.set, 'etcd_network_active_peers', { Remote: id }) ?? 0]
      : [],
  );
  return links.length > 0 && !links.includes(0);
}

/** A member counts the first leader after its start as a change. */
export const hasNeverSeenLeader = ({ metrics }: MemberSample): boolean =>
  metrics !== undefined &&
  sumSeries(metrics.set, 'etcd_server_has_leader') === 0 &&
  sumSeries(metrics.set, 'etcd_server_leader_changes_seen_total') === 0;
