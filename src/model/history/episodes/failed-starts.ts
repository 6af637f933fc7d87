import { hasConnectedPeer } from '../../sample/peer-link-state.ts';
import type { ClusterSample, MemberSample } from '../../sample/sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import { crashLoopExits } from './crash-loop.ts';
import type { Episode, MemberExit } from './episodes.ts';
import { getProcessAge } from './process-start.ts';

// A process that exits soon after its start never responds to a poll. Its peers still count each lost connection.

/** While a member starts, the leader can lose it twice more. Measured on etcd 3.4 and 3.5. */
const maxDisconnectsPerExit = 3;
/** Peers can still be counting the disconnects of an exit for this long after the member's last response failed. */
const settleMs = 3000;
/** At most this many failed starts are counted, because the counter is external input. */
const maxFailedStarts = 100;

type FailedStartDetector = (sample: ClusterSample, member: MemberSample, episode: Episode) => readonly MemberExit[];

/** Returns a function that takes the samples in which a member's port is closed, and reports the exits between them. */
export function createFailedStartDetector(): FailedStartDetector {
  /** The disconnect counts of the peers that have noticed the last exit, by peer id. */
  const counts = new Map<string, number>();
  return ({ at, members }, { id }, { exits, lastSeenAt }) => {
    const last = exits.at(-1);
    const settledAt = (last?.endedAt ?? at) + (lastSeenAt === undefined ? 0 : settleMs);
    if (last?.evidence === 'responses' && at <= settledAt) counts.clear();
    const increases = members.map((peer) => {
      if (peer.metrics === undefined || hasConnectedPeer([peer], id)) return 0;
      const count = countDisconnects(peer, id);
      const increase = count - (counts.get(peer.id) ?? count);
      counts.set(peer.id, count);
      return increase;
    });
    const length = Math.min(maxFailedStarts, estimateExits(increases));
    return Array.from({ length }, () => ({ endedAt: at, seconds: 0, evidence: 'peers' }));
  };
}

/** Returns the peer with the most disconnects from this member, if it has far fewer from every other member. */
export function findFrequentDisconnects({ at, members }: ClusterSample, id: string) {
  const counts = members.map((peer) => {
    const others = members.flatMap((other) => (other.id === id ? [] : countDisconnects(peer, other.id)));
    const times = peer.id === id ? 0 : countDisconnects(peer, id);
    return { peer, times, excess: times - Math.max(...others) };
  });
  const [most] = counts.toSorted((a, b) => b.excess - a.excess);
  if (most === undefined || estimateExits(counts.map(({ excess }) => excess)) < crashLoopExits) return undefined;
  const { peer, times } = most;
  return { peer, times, everySeconds: getProcessAge(peer.metrics, at) / times };
}

/** Converts each peer's disconnects to a lower bound for the exits. They count in full if a second peer agrees. */
function estimateExits(disconnects: readonly number[]): number {
  const [most = 0, second = 0] = disconnects.toSorted((a, b) => b - a);
  return Math.max(0, second, Math.ceil(most / maxDisconnectsPerExit));
}

const countDisconnects = ({ metrics }: MemberSample, id: string): number =>
  (metrics && sumSeries(metrics.set, 'etcd_network_disconnected_peers_total', { Remote: id })) ?? 0;
