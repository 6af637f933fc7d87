import { listSeries } from '../../model/sample/metric-set.ts';
import { getPeerLinkState } from '../../model/sample/peer-link-state.ts';
import type { MetricsSample } from '../../model/sample/sample.ts';
import { sumSeries } from '../../model/sample/series-index.ts';

/**
 * What the other members' metrics say about a member. `silent`: they send to it and receive nothing, as from a frozen
 * process or a host without power, both of which stay connected for a while.
 */
export type PeerReport = 'running' | 'disconnected' | 'silent' | 'unknown';

/** The pages of one sample by member ID. */
type Pages = ReadonlyMap<string, MetricsSample>;

/**
 * How long a member in each role can send without a response: six heartbeats and two election timeouts on RKE2 and K3s,
 * which have the longest defaults. Followers send each other only link heartbeats, which get no response.
 */
const silenceMs = { leader: 3000, leaderless: 12_000, follower: Number.POSITIVE_INFINITY };

function getRole({ set }: MetricsSample): keyof typeof silenceMs {
  if (sumSeries(set, 'etcd_server_is_leader') === 1) return 'leader';
  return sumSeries(set, 'etcd_server_has_leader') === 0 ? 'leaderless' : 'follower';
}

/**
 * Returns a function that takes the pages of each sample. Its result reports on a member that has one of the given IDs,
 * and says that it is gone only if that holds for all of them.
 */
export function createPeerWitness(): (pages: Pages) => (ids: readonly string[]) => PeerReport {
  /** For each member: the other members' pages from when it was last known to run. */
  let baselines = new Map<string, Pages>();
  return (pages) => {
    const previous = baselines;
    baselines = new Map([...pages.keys()].map((id) => [id, pages]));
    const report = (id: string): PeerReport => {
      const baseline = previous.get(id) ?? pages;
      const traffic = compareTraffic(id, baseline, pages);
      const kept = [...baseline].filter(([peerId, page]) => getRole(page) === getRole(pages.get(peerId) ?? page));
      baselines.set(id, traffic === 'running' ? pages : new Map([...pages, ...kept]));
      const sets = [...pages.values()].map(({ set }) => set);
      return getPeerLinkState(id, sets) === 'lost' ? 'disconnected' : traffic;
    };
    return (ids) => {
      const reports = ids.map(report);
      if (pages.size === 0 || reports.includes('unknown')) return 'unknown';
      if (reports.every((other) => other === 'disconnected')) return 'disconnected';
      if (reports.every((other) => other === 'running')) return 'running';
      return reports.includes('running') ? 'unknown' : 'silent';
    };
  };
}

function compareTraffic(id: string, baseline: Pages, pages: Pages): PeerReport {
  let isSilent = false;
  for (const [peerId, page] of pages) {
    const before = baseline.get(peerId);
    if (before === undefined) continue;
    const hasChanged = (family: string, labels: Readonly<Record<string, string>>) =>
      sumSeries(page.set, family, labels) !== sumSeries(before.set, family, labels);
    if (hasChanged('etcd_network_peer_received_bytes_total', { From: id })) return 'running';
    const hasSent = sentFamilies.some((family) => hasChanged(family, { To: id }));
    const role = getRole(page);
    isSilent ||= hasSent && role === getRole(before) && page.mono - before.mono >= silenceMs[role];
  }
  return isSilent ? 'silent' : 'unknown';
}

const sentFamilies = ['etcd_network_peer_sent_bytes_total', 'etcd_network_peer_sent_failures_total'];

/** The member IDs that the pages mention. Without `isComplete`, a member that never connected is missing. */
type Peers = {
  readonly possible: readonly string[];
  readonly certain: readonly string[];
  readonly isComplete: boolean;
};

/** Only etcd 3.6 and later list their members. On older releases, an inactive peer could have been removed. */
export function listPeers(pages: readonly MetricsSample[]): Peers {
  const listIds = (family: string, minValue: number) => {
    const series = pages.flatMap(({ set }) => listSeries(set, family));
    return [...new Set(series.flatMap(({ labels, value }) => (value >= minValue ? (labels.Remote ?? []) : [])))];
  };
  const known = listIds('etcd_network_known_peers', 1);
  if (known.length > 0) return { possible: known, certain: known, isComplete: true };
  const family = 'etcd_network_active_peers';
  return { possible: listIds(family, 0), certain: listIds(family, 1), isComplete: false };
}
