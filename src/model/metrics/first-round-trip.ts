import { computeBucketIncrease } from '../history/increase.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import type { MemberSample } from '../sample/sample.ts';
import { sumSeries, toSumFamily } from '../sample/series-index.ts';
import { computeQuantile, countAbove } from './quantile.ts';

/** etcd smooths this RTT: each new probe has a weight of 1/8 (rafthttp/probing_status.go, xiang90/probing). */
export const roundTripFamily = 'etcd_network_peer_round_trip_time_seconds';

/** The RTT of a link since the member's start, in seconds. */
export type TotalRoundTrip = Readonly<Record<'mean' | 'p90' | 'sum' | 'observations', number>>;

export function readTotalRoundTrip({ metrics }: MemberSample, To: string): TotalRoundTrip | undefined {
  const buckets = readBuckets(metrics, To);
  const [median, p90] = [0.5, 0.9].map((q) => buckets && computeQuantile(buckets, q));
  if (!metrics || !median || !p90) return undefined;
  const { observations } = p90;
  const sum = sumSeries(metrics.set, toSumFamily(roundTripFamily), { To }) ?? 0;
  // After an outage, etcd records RTTs as long as the outage.
  return { mean: Math.min(sum / observations, median.bucket[1]), p90: p90.value, sum, observations };
}

function readBuckets(page: MemberSample['metrics'], To: string) {
  const set = page?.set;
  const buckets = set && computeBucketIncrease({ from: set, to: set, restarted: true }, roundTripFamily, { To });
  if (!buckets) return undefined;
  // A prober records 0 until its peer has responded.
  return {
    ...buckets,
    counts: buckets.counts.map((count, index) => ((buckets.bounds[index] ?? 0) <= 0.0001 ? 0 : count)),
  };
}

/** Two records, each from two probers. */
const minObservations = 4;
/** A faster link needs no estimate, because it is measured within a minute. */
const minSlowSeconds = 0.05;
const windowSeconds = 10;

type Estimate = { readonly seconds: number; readonly observations: number };

/**
 * The RTT of a link before etcdoc has watched two records of it, if the member has a slow one. Its fast links are then
 * estimated too, because they show that the fault is at the other end.
 */
export function estimateRoundTrip(moment: Moment, member: MemberSample, peerId: string): Estimate | undefined {
  const slow = estimateSlowLink(moment, member, peerId);
  if (slow !== undefined || !moment.sample.members.some(({ id }) => estimateSlowLink(moment, member, id))) return slow;
  const { mean = Infinity, observations = 0 } = readTotalRoundTrip(member, peerId) ?? {};
  return mean <= minSlowSeconds ? { seconds: mean, observations } : undefined;
}

/** The totals show which link was slow, but not when. So etcdoc's own requests must take that long in every poll. */
function estimateSlowLink(moment: Moment, member: MemberSample, peerId: string): Estimate | undefined {
  const buckets = readBuckets(member.metrics, peerId);
  if (buckets === undefined || countAbove(buckets, minSlowSeconds) < minObservations) return undefined;
  const ends = [member.id, peerId];
  const [own, peer] = ends.map((id) => findFastest(moment, statusColumn, id));
  // By the triangle inequality, the link is at least as slow as the difference between our RTTs to its ends.
  const difference = own === undefined || peer === undefined ? 0 : Math.abs(own - peer);
  const read = Math.max(...ends.map((id) => measureQuorumWait(moment, id) ?? 0));
  const { mean = 0, observations = 0 } = readTotalRoundTrip(member, peerId) ?? {};
  const usual = Math.min(mean, Math.max(difference, read));
  if (usual > minSlowSeconds) return { seconds: Math.max(usual, Math.min(difference, 2 * mean)), observations };
  // A link that became slow only recently has few such records. A slow disk delays reads too, so those do not count.
  const similar = countAbove(buckets, difference / 2) - countAbove(buckets, 4 * difference);
  const isConfirmed = difference > minSlowSeconds && similar >= minObservations;
  return isConfirmed ? { seconds: difference, observations: similar } : undefined;
}

/** An upper bound for the RTT of the member's fastest link, because a linearizable read needs a round trip. */
export const measureQuorumWait = (moment: Moment, id: string): number | undefined =>
  findFastest(moment, readColumn, id);

function findFastest(moment: Moment, definition: ColumnDefinition, id: string): number | undefined {
  const column = moment.column(definition, id);
  const values = moment.past(windowSeconds).flatMap(({ sampleNumber }) => column.at(sampleNumber) ?? []);
  return values.length < 2 ? undefined : Math.min(...values);
}

const statusColumn: ColumnDefinition = (moment, id) => moment.member(id)?.status?.rttSeconds;

/** The part of a linearizable read that the member spends waiting for the leader and its quorum. */
const readColumn: ColumnDefinition = (moment, id) => {
  const { linearizable, status } = moment.member(id) ?? {};
  // Samples repeat a read until the next one ends.
  if (linearizable?.at === moment.previous?.member(id)?.linearizable?.at) return undefined;
  return linearizable?.seconds === undefined || status === undefined
    ? undefined
    : linearizable.seconds - status.rttSeconds;
};
