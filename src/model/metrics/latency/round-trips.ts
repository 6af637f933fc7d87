import type { Reading } from '../../core/reading.ts';
import type { Moment } from '../../history/moment.ts';
import { getLocalStartTime } from '../../history/process-start.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { readTotalRoundTrip } from '../first-round-trip.ts';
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
    const total = id === member.id || links.has(id) ? undefined : readTotalRoundTrip(member, id);
    if (total) result = new Map([...result, [id, { ...total, since: getLocalStartTime(member.metrics) ?? moment.at }]]);
  }
  return result;
}

/**
 * `fastest` is the lowest usual p90 of all links. A link far slower than that is usual only if it has mostly been this
 * slow, as the link to another region is.
 */
export function judgeRoundTrip(reading: Reading, link: UsualLink | undefined, fastest: number): Reading {
  const { value, level } = reading;
  if (link === undefined || value === undefined || level === 'ok') return reading;
  const critical = metricRegistry.peerRttP99.levels?.critical ?? 0;
  const limit = Math.max(usualFactor * link.mean, Math.min(usualFactor * link.p90, peerFactor * fastest));
  const isUsual = value <= Math.min(critical, limit);
  return isUsual ? { ...reading, level: 'ok', usual: link.mean } : { ...reading, usual: link.mean };
}
