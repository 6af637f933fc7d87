import { timings } from '../core/timings.ts';
import { hasPlaceholderId, lacksAddress } from '../sample/access.ts';
import type { ClusterSample, MemberSample, MetricsSample, SampleError } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';

/** What earlier samples showed about a member. Times are monotonic ms. */
type Track = {
  /** Set from when the member appeared beside the known ones until its first page. */
  readonly addedAt?: number | undefined;
  readonly page?: MetricsSample | undefined;
  /** When it last served a page or sent to a peer. */
  readonly aliveAt?: number | undefined;
  /** The last sample since then that showed it as down. */
  readonly down?: { readonly at: number; readonly error: SampleError | undefined } | undefined;
};

/**
 * Returns a function that takes samples in order. If they come through a kubeconfig alone, it completes each member
 * without a page from the earlier samples and from the other members' pages.
 */
export function createTunnelGapFiller(): (sample: ClusterSample) => ClusterSample {
  let tracks = new Map<string, Track>();
  let wereAllIdentified = false;

  const hasSentToPeers = (id: string, members: readonly MemberSample[]): boolean =>
    members.some((peer) => {
      const before = tracks.get(peer.id)?.page;
      return before && peer.metrics && countBytesFrom(id, peer.metrics) > countBytesFrom(id, before);
    });

  function advance(member: MemberSample, { mono, members }: ClusterSample): Track {
    if (member.metrics) return { page: member.metrics, aliveAt: mono };
    const track = tracks.get(member.id) ?? { addedAt: wereAllIdentified ? mono : undefined };
    if (!lacksAddress(member)) return { ...track, down: { at: mono, error: member.statusError } };
    return hasSentToPeers(member.id, members) ? { ...track, aliveAt: mono, down: undefined } : track;
  }

  return (sample) => {
    if (sample.kubernetes === undefined) return sample;
    tracks = new Map(sample.members.map((member) => [member.id, advance(member, sample)]));
    const hasPage = sample.members.some(({ metrics }) => metrics);
    wereAllIdentified = hasPage && !sample.members.some(hasPlaceholderId);
    if (!hasPage) return sample;
    return { ...sample, members: sample.members.map((member) => fillGap(member, tracks.get(member.id), sample)) };
  };
}

const countBytesFrom = (id: string, { set }: MetricsSample): number =>
  sumSeries(set, 'etcd_network_peer_received_bytes_total', { From: id }) ?? 0;

function fillGap(member: MemberSample, track: Track | undefined, sample: ClusterSample): MemberSample {
  if (member.statusError === undefined || track === undefined) return member;
  const isWithin = (mono: number | undefined, seconds: number) =>
    mono !== undefined && sample.mono - mono <= seconds * 1000;
  // Only its own page shows a member's role. kubeadm, RKE2 and K3s all add members as learners.
  const learner = member.learner || isWithin(track.addedAt, timings.rebootSeconds);
  // The peers say nothing about a member while they elect a leader, or while the leader's page is late.
  if (isWithin(track.down?.at, timings.failoverSeconds)) return { ...member, learner, statusError: track.down?.error };
  // A member whose tunnel has never worked stays unknown, because that needs a fix.
  const isTunnelExpected = track.page !== undefined || learner || member.node?.cordoned;
  const isRunning = isWithin(track.aliveAt, timings.pauseSeconds + sample.intervalSeconds);
  if (!isTunnelExpected || !isRunning) return { ...member, learner };
  return { ...member, learner, statusError: { ...member.statusError, code: 'reconnecting' } };
}
