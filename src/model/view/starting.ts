import { isJoining } from '../history/member-state.ts';
import type { Moment } from '../history/moment.ts';
import { type PeerPortSample, servesPeersOnly } from '../sample/peer-port-sample.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';

/** Why a member that gives no answer is taken for one that has started and waits for its peers; undefined for any other. */
export function whyStarting(moment: Moment, member: MemberSample): string | undefined {
  if (!isSilent(moment.sample, member) || isJoining(moment, member.id)) return undefined;
  // Who is connected to all does not wait for them: it reads its log, or has no file descriptor left for a client.
  if (isConnected(moment.sample, member)) return undefined;
  if (waitsForPeers(member.peerPort) || isBesideWaiting(moment.sample))
    return `${waits}: its peer port answers, its client port not yet`;
  return neverSawLeader(member) ? `${waits}: its metrics answer, and it has seen no leader yet` : undefined;
}

const waits = 'has started and waits for its peers';

/** Whether a peer port is that of a member that serves no client yet, and has peers to wait for. */
export const waitsForPeers = (port: PeerPortSample | undefined): boolean =>
  servesPeersOnly(port) && port?.members?.length !== 1;

/** Without a member list it is not known which endpoint belongs to a metrics page. */
const isSilent = ({ clusterId, endpoints }: ClusterSample, { statusError }: MemberSample): boolean =>
  statusError?.kind === 'timeout' ||
  (clusterId === undefined && statusError !== undefined && endpoints.some(({ error }) => error.kind === 'timeout'));

/** Whether there are as many endpoints that wait as members that are known by their metrics pages alone. */
const isBesideWaiting = ({ clusterId, members, endpoints }: ClusterSample): boolean =>
  clusterId === undefined && members.length <= endpoints.filter(({ peerPort }) => waitsForPeers(peerPort)).length;

function isConnected({ members }: ClusterSample, { id }: MemberSample): boolean {
  const links = members.flatMap(({ id: own, metrics, status }) =>
    own !== id && metrics && status ? [total(metrics.set, 'etcd_network_active_peers', { Remote: id }) ?? 0] : [],
  );
  return links.length > 0 && !links.includes(0);
}

/** A member counts the first leader after its start as a change. */
const neverSawLeader = ({ metrics }: MemberSample): boolean =>
  metrics !== undefined &&
  total(metrics.set, 'etcd_server_has_leader') === 0 &&
  total(metrics.set, 'etcd_server_leader_changes_seen_total') === 0;
