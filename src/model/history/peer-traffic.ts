import { dropUnlistedIds } from '../../util/collections.ts';
import { timings } from '../core/timings.ts';
import { peerTrafficStates } from '../sample/field-values.ts';
import { listSeries } from '../sample/metric-set.ts';
import { getPeerLinkState, listMetricSets, peerBytesFamilies } from '../sample/peer-link-state.ts';
import type { MemberSample, MetricsSample, PeerTraffic } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';

/** Returns how long members must be observed to tell missing link heartbeats from delayed ones. */
export const getLinkDetectionSeconds = (members: number): number => 2 * Math.max(0, members - 1);

/** If this share of one peer's link heartbeats is missing, they are not merely delayed. */
export const missingShare = 0.7;

/** Each connection carries exactly six link heartbeats in this time. */
const windowSeconds = 10;
/** The leader and a follower exchange several messages in this time. */
const recentSeconds = 2;

/**
 * Returns a function that takes samples in order, and tells from the other members' counters whether a member still
 * sends. Followers send each other only link heartbeats, which the receiver counts together as From="0".
 */
export function createTrafficTracker(): (members: readonly MemberSample[]) => (id: string) => PeerTraffic {
  /** The recent pages of each member, oldest first. They all have the same leader and the same connections. */
  const windows = new Map<string, MetricsSample[]>();

  function addPage(id: string, page: MetricsSample): readonly MetricsSample[] {
    const pages = windows.getOrInsert(id, []);
    const last = pages.at(-1);
    if (last?.mono === page.mono) return pages;
    if (last && (last.mono > page.mono || toEpoch(last) !== toEpoch(page))) pages.length = 0;
    pages.push(page);
    pages.splice(0, pages.indexOf(findStart(pages, windowSeconds) ?? (pages[0] as MetricsSample)));
    return pages;
  }

  return (members) => {
    dropUnlistedIds(windows, members);
    const observers = members.flatMap((member) =>
      member.metrics ? { member, pages: addPage(member.id, member.metrics) } : [],
    );
    return (id) => {
      const others = observers.filter(({ member }) => member.id !== id);
      // A relayed page can be older than a failure or a return, so it counts only if there is no other.
      const direct = others.filter(({ member }) => member.metrics?.relay === undefined);
      const asked = direct.length > 0 ? direct : others;
      if (getPeerLinkState(id, listMetricSets(asked.map(({ member }) => member))) === 'lost') return 'disconnected';
      const results = asked.map(({ member, pages }) => classifyTraffic(id, member, pages));
      return peerTrafficStates.find((state) => results.includes(state)) ?? 'unclear';
    };
  };
}

const epochFamilies = [
  'process_start_time_seconds',
  'etcd_server_leader_changes_seen_total',
  'etcd_network_active_peers',
  'etcd_network_disconnected_peers_total',
];

const toEpoch = ({ set }: MetricsSample): string => epochFamilies.map((family) => sumSeries(set, family)).join();

/** The newest page that is at least this much older than the last one. Polls are not exactly one interval apart. */
const findStart = (pages: readonly MetricsSample[], seconds: number): MetricsSample | undefined =>
  pages.findLast(({ mono }) => (pages.at(-1)?.mono ?? 0) - mono >= seconds * 1000 - 100);

function classifyTraffic(id: string, observer: MemberSample, pages: readonly MetricsSample[]): PeerTraffic {
  const [first, last] = [pages[0], pages.at(-1)];
  if (first === undefined || last === undefined) return 'unclear';
  const increase = (from: MetricsSample, family: string, where: Readonly<Record<string, string>>) =>
    (sumSeries(last.set, family, where) ?? 0) - (sumSeries(from.set, family, where) ?? 0);
  const received = (from: MetricsSample, peerId: string) =>
    increase(from, peerBytesFamilies.received, { From: peerId });
  const recent = findStart(pages, recentSeconds) ?? first;
  if (received(recent, id) > 0) return 'heard';

  const earlier = findStart(pages, timings.electionSeconds);
  if (earlier === undefined || received(earlier, id) > 0) return 'unclear';
  const isLeaderLink = sumSeries(last.set, 'etcd_server_is_leader') === 1 || observer.status?.leaderId === id;
  if (isLeaderLink || received(earlier, '0') === 0) return 'silent';
  // The observer asks for votes, and a peer ignores that only if it still has a leader.
  if (sumSeries(last.set, 'etcd_server_has_leader') !== 1) return 'suspect';

  const peers = listSeries(last.set, 'etcd_network_active_peers').flatMap(({ value, labels }) =>
    value > 0 && labels.Remote ? labels.Remote : [],
  );
  const shortest = findStart(pages, Math.min(windowSeconds, getLinkDetectionSeconds(peers.length + 1)));
  if (shortest === undefined) return 'unclear';
  // What the observer sends to another follower is one peer's share.
  const countMissing = (from: MetricsSample) =>
    peers.length - received(from, '0') / increase(from, peerBytesFamilies.sent, { To: id });
  const missing = countMissing(first);
  if (Number.isFinite(missing) && missing < 0.5) return 'heard';
  const silentPeers = Math.min(missing, countMissing(shortest));
  if (!(silentPeers >= missingShare)) return 'unclear';
  const quiet = peers.filter((peer) => received(recent, peer) === 0);
  return silentPeers >= quiet.length - 1 + missingShare ? 'silent' : 'suspect';
}
