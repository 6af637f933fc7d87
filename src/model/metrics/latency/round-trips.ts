import type { Reading } from '../../core/reading.ts';
import { getLocalStartTime } from '../../history/episodes/process-start.ts';
import type { Moment } from '../../history/moment.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { readTotalRoundTrip, type TotalRoundTrip } from '../first-round-trip.ts';
import { metricRegistry } from '../registry.ts';
import { usualFactor } from './allowance.ts';
import { farFactor } from './limits.ts';

/** The RTT of a link from the member's start (`since`, wall ms) to its first page with a record, in seconds. */
type UsualLink = TotalRoundTrip & { readonly since: number };

/** By the id of the peer. */
export type UsualLinks = ReadonlyMap<string, UsualLink>;

/** etcd records an RTT only twice a minute, which is too rare to separate faults from it. So a link keeps its entry. */
export function addUsualLinks(links: UsualLinks, member: MemberSample, moment: Moment): UsualLinks {
  let result = links;
  for (const { id } of moment.sample.members) {
    const known = links.get(id);
    const total = id === member.id || (known && known.mean <= warning) ? undefined : readTotalRoundTrip(member, id);
    if (total === undefined) continue;
    const link = known
      ? adoptImprovement(known, total, moment.at)
      : { ...total, since: getLocalStartTime(member.metrics) ?? moment.at };
    if (link) result = new Map([...result, [id, link]]);
  }
  return result;
}

const { warning = 0, critical = 0 } = metricRegistry.peerRttP99.levels ?? {};

/** Two minutes of records. */
const minWatchedRecords = 8;

/** Records that etcdoc has watched replace a past that was far slower. */
function adoptImprovement(known: UsualLink, total: TotalRoundTrip, at: number): UsualLink | undefined {
  const observations = total.observations - known.observations;
  const mean = (total.sum - known.sum) / observations;
  if (observations < minWatchedRecords || mean < 0 || farFactor * mean > known.mean) return undefined;
  return { ...total, mean, p90: usualFactor * mean, since: at };
}

type Distances = {
  /** The lowest usual p90 of all links. */
  readonly fastest: number;
  /** The leader, if a write waits far longer for its quorum than it would with another leader. */
  readonly distantLeaderId: string | undefined;
};

export function measureDistances(
  members: ReadonlyMap<string, { readonly links: UsualLinks }>,
  leaderId = '',
): Distances {
  const measureQuorum = ({ links }: { readonly links: UsualLinks }) =>
    [...links.values()].map(({ mean }) => mean).sort((a, b) => a - b)[(members.size >> 1) - 1] ?? Infinity;
  const all = [...members.values()];
  const leader = members.get(leaderId);
  const wait = leader?.links.size === members.size - 1 ? measureQuorum(leader) : 0;
  const isDistant = wait > warning && wait > farFactor * Math.min(...all.map(measureQuorum));
  return {
    fastest: Math.min(...all.flatMap(({ links }) => [...links.values()].map(({ p90 }) => p90))),
    distantLeaderId: isDistant ? leaderId : undefined,
  };
}

/**
 * A link far slower than the fastest one is usual only if it has mostly been this slow, as the link to another region
 * is, and if writes do not needlessly wait for it.
 */
export function judgeRoundTrip(reading: Reading, link: UsualLink, fastest: number, delaysWrites: boolean): Reading {
  const distance = delaysWrites ? 0 : usualFactor * link.mean;
  const limit = Math.max(distance, Math.min(usualFactor * link.p90, farFactor * fastest));
  const isUsual = (reading.value ?? Infinity) <= Math.min(critical, limit);
  return isUsual ? { ...reading, level: 'ok', usual: link.mean } : { ...reading, usual: link.mean };
}
