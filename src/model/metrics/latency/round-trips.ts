import type { Reading } from '../../core/reading.ts';
import { computeBucketIncrease } from '../../history/increase.ts';
import type { Moment } from '../../history/moment.ts';
import { getLocalStartTime } from '../../history/process-start.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { sumSeries, toSumFamily } from '../../sample/series-index.ts';
import { roundTripFamily } from '../evaluate-round-trip.ts';
import { computeQuantile } from '../quantile.ts';
import { metricRegistry } from '../registry.ts';
import { peerFactor, usualFactor } from './allowance.ts';

/** The RTT of a link from the member's start (`since`, wall ms) to its first page with a record, in seconds. */
type UsualLink = { readonly mean: number; readonly p90: number; readonly since: number };

/** By the id of the peer. */
export type UsualLinks = ReadonlyMap<string, UsualLink>;

/** etcd records an RTT only twice a minute, which is too rare to separate faults from it. So a link keeps its entry. */
export function addUsualLinks(links: UsualLinks, member: MemberSample, moment: Moment): UsualLinks {
  let result = links;
  for (const { id } of moment.sample.members) {
    const link = id === member.id || links.has(id) ? undefined : readUsualLink(member, id, moment);
    if (link) result = new Map([...result, [id, link]]);
  }
  return result;
}

/** `fastest` is the lowest usual p90 of all links. A link far slower than that is a problem, even if usual. */
export function judgeRoundTrip(reading: Reading, link: UsualLink | undefined, fastest: number): Reading {
  const { value, level } = reading;
  if (link === undefined || value === undefined || level === 'ok') return reading;
  const critical = metricRegistry.peerRttP99.levels?.critical ?? 0;
  const isUsual = value <= Math.min(critical, usualFactor * link.p90, peerFactor * fastest);
  return isUsual ? { ...reading, level: 'ok', usual: link.mean } : { ...reading, usual: link.mean };
}

function readUsualLink({ metrics }: MemberSample, To: string, { at }: Moment): UsualLink | undefined {
  const set = metrics?.set;
  const buckets = set && computeBucketIncrease({ from: set, to: set, restarted: true }, roundTripFamily, { To });
  if (!set || !buckets) return undefined;
  // A prober records 0 until its peer has responded.
  const counts = buckets.counts.map((count, index) => ((buckets.bounds[index] ?? 0) <= 0.0001 ? 0 : count));
  const [median, p90] = [0.5, 0.9].map((q) => computeQuantile({ ...buckets, counts }, q));
  if (!median || !p90) return undefined;
  const mean = (sumSeries(set, toSumFamily(roundTripFamily), { To }) ?? 0) / p90.observations;
  // After an outage, etcd records RTTs as long as the outage.
  return { mean: Math.min(mean, median.bucket[1]), p90: p90.value, since: getLocalStartTime(metrics) ?? at };
}
