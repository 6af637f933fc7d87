import { findOngoingEpisode, wasGone } from '../../history/episodes/episodes.ts';
import { isJoining } from '../../history/member-history.ts';
import type { Moment } from '../../history/moment.ts';
import { hasNeverJoined, isLearner, isUnstarted, seesLeader } from '../../sample/access.ts';
import { hasConnectedPeer } from '../../sample/peer-link-state.ts';
import { type PeerPortSample, servesPeersOnly } from '../../sample/peer-port-sample.ts';
import type { ClusterSample, MemberSample } from '../../sample/sample.ts';
import { sumSeries } from '../../sample/series-index.ts';

/** Whether a member that does not respond has started and is waiting for its peers. */
export function isWaitingForPeers(moment: Moment, member: MemberSample): boolean {
  if (!isTimingOut(moment.sample, member) || isJoining(moment, member.id)) return false;
  const { members } = moment.sample;
  const peers = members.filter(({ status, metrics }) => status !== undefined && metrics !== undefined);
  // A member that is connected to all peers is replaying its WAL, or has run out of file descriptors.
  if (peers.length > 0 && peers.every((peer) => hasConnectedPeer([peer], member.id))) return false;
  if (hasNeverSeenLeader(member)) return true;
  // A member with a hung disk also serves only its peers, but it keeps its leader and its connections.
  const isAlone = peers.length > 0 || !members.some(seesLeader);
  const servesOnlyPeers = isPeerPortWaiting(member.peerPort) || areAllEndpointsWaiting(moment.sample);
  return servesOnlyPeers && (isAlone || isNewProcess(moment, member));
}

/** Whether there is evidence that the member's process has not served clients yet. Silence is not enough. */
export function isNewProcess(moment: Moment, member: MemberSample): boolean {
  const episode = findOngoingEpisode(moment, member.id);
  const before = moment.earlier((episode?.start ?? moment).sampleNumber - 1)?.member(member.id) ?? member;
  if (isLearner(member) || hasNeverJoined(member) || isUnstarted(before)) return true;
  return episode !== undefined && (episode.outcome === 'restarted' || wasGone(episode));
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

/** A member counts the first leader after its start as a change. */
export const hasNeverSeenLeader = ({ metrics }: MemberSample): boolean =>
  metrics !== undefined &&
  sumSeries(metrics.set, 'etcd_server_has_leader') === 0 &&
  sumSeries(metrics.set, 'etcd_server_leader_changes_seen_total') === 0;
