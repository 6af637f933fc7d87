import type { MetricSet } from './metric-set.ts';
import type { MemberSample } from './sample.ts';
import { sumSeries } from './series-index.ts';

/**
 * A member's state as its peers report it. A frozen member still counts as connected on etcd 3.5 and later, until
 * 3.5.37, 3.6.18 and 3.7.5. Since those releases, its peers close the connection after 5 seconds without data.
 */
export type PeerLinkState = 'connected' | 'lost' | 'unknown';

export const peerBytesFamilies = {
  sent: 'etcd_network_peer_sent_bytes_total',
  received: 'etcd_network_peer_received_bytes_total',
} as const;

export const listMetricSets = (members: readonly MemberSample[]): readonly MetricSet[] =>
  members.flatMap(({ metrics }) => metrics?.set ?? []);

/**
 * A peer that was never connected has no series, and counts as lost. A member that joined the cluster can count a
 * connection twice, and then reports a dead peer as active until it restarts.
 * The state is therefore unknown if the peers disagree.
 */
export function getPeerLinkState(id: string, pages: readonly MetricSet[]): PeerLinkState {
  if (pages.length === 0) return 'unknown';
  const links = pages.map((page) => sumSeries(page, 'etcd_network_active_peers', { Remote: id }));
  if (!links.some(Boolean)) return 'lost';
  return links.includes(0) ? 'unknown' : 'connected';
}

export const hasConnectedPeer = (members: readonly MemberSample[], id: string): boolean =>
  getPeerLinkState(id, listMetricSets(members)) === 'connected';

/** Whether a peer failed to send to this member between two samples, even if it reports an active connection. */
export const hasNewSendFailures = (
  id: string,
  before: readonly MemberSample[],
  now: readonly MemberSample[],
): boolean =>
  now.some(({ id: peerId, metrics }) => {
    const earlier = before.find((peer) => peer.id === peerId)?.metrics;
    return metrics && earlier && countSendFailures(metrics.set, id) > countSendFailures(earlier.set, id);
  });

const countSendFailures = (page: MetricSet, id: string): number =>
  sumSeries(page, 'etcd_network_peer_sent_failures_total', { To: id }) ?? 0;
