import { formatCount, formatSeconds } from '../basics/format.ts';
import type { Moment } from '../history/moment.ts';
import { evaluateHostRate } from '../metrics/evaluate-host.ts';
import { metricContextAt } from '../metrics/evaluation.ts';
import type { MemberView } from '../view/view.ts';
import { lastFound, type Shortage } from './shortage.ts';

/** That the CPU limit of its control group stops a member, as the kernel of its host has counted. */
export function limitShortage(moment: Moment, member: MemberView): Shortage | undefined {
  const some = member.sample.host && lastStops(moment, member.id);
  if (some === undefined) return undefined;
  const many = lastManyStops(moment, member.id);
  // The last seconds of many stops look like a few.
  const isMany = many !== undefined && (many.endedSeconds ?? 0) - (some.endedSeconds ?? 0) < 3 * recentSeconds;
  const last = isMany ? many : some;
  const { stops, wait } = last.found;
  return {
    what: 'its CPU limit is too low',
    lacks: 'cpu',
    evidence: [
      `the kernel throttles ${member.label} at its CPU limit ${formatCount(stops)} times per second`,
      ...(wait === undefined ? [] : [`it waits ${formatSeconds(wait)} for a CPU each time it is runnable`]),
    ],
    steps: [takeLimitOff],
    looksLikeSlowDisk: accountsForDisk(member, wait ?? 0),
    isSlight: !isMany,
    needsNoFinding: isMany,
    endedSeconds: last.endedSeconds,
  };
}

const takeLimitOff = "Remove etcd's CPU limit (resources.limits.cpu, CPUQuota or --cpus)";

/** Whether this wait for each turn on a processor accounts for the times that etcd measures of its disk. */
export const accountsForDisk = ({ readings }: MemberView, waitSeconds: number): boolean =>
  (readings.walFsyncP99.value ?? 0) <= Math.max(fastFsyncSeconds, waitSeconds * waitsInSlowestWrite) &&
  (readings.hostDiskWaitSeconds.value ?? 0) < fastFsyncSeconds;

/** The slowest of a hundred writes may wait for a processor so many times as long as the average turn. */
const waitsInSlowestWrite = 20;
/** A disk that takes longer for the average request is slow by itself. */
export const fastFsyncSeconds = 0.01;

/** Of ten periods a second. */
const leastStopsPerSecond = 2.5;
const manyStopsPerSecond = 5;
/** All waits of a member in a second, so that a few turns of an idle or stopped process prove nothing. */
export const leastWaitedSeconds = 0.2;

/** Short: a member that is stopped has few turns, and the many of the time before would outweigh them. */
const recentSeconds = 4;

/** How long the threads of a member wait for a processor in a second, just now. */
export const waitedNow = (moment: Moment, { sample }: MemberView): number =>
  evaluateHostRate('etcdWaitSeconds', metricContextAt(moment, sample, recentSeconds)).value ?? 0;

const lastStops = lastFound((then, id) => stopsAt(then, id, leastStopsPerSecond));
const lastManyStops = lastFound((then, id) => stopsAt(then, id, manyStopsPerSecond));

function stopsAt(then: Moment, id: string, least: number) {
  const member = then.member(id);
  if (!member?.host?.etcdThrottles) return undefined;
  const context = metricContextAt(then, member, recentSeconds);
  const [stops = 0, waited, turns] = (['etcdThrottles', 'etcdWaitSeconds', 'etcdTurns'] as const).map(
    (counter) => evaluateHostRate(counter, context).value,
  );
  if (stops < least || (waited !== undefined && waited < leastWaitedSeconds)) return undefined;
  return { stops, wait: waited !== undefined && turns ? waited / turns : undefined };
}
