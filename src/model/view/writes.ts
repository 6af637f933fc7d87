import { usualWindow } from '../basics/screen-options.ts';
import type { Moment } from '../history/moment.ts';
import { answered } from '../sample/access.ts';
import { alarmsIn } from '../sample/alarms.ts';
import { furthestStatus } from '../sample/furthest-status.ts';
import type { ClusterSample } from '../sample/sample.ts';
import { sumWrites } from './sum-writes.ts';
import type { WritesView } from './writes-view.ts';

/**
 * Kubernetes renews leases every ten seconds: over twice that time an idle cluster looks the same at each moment, and who has begun or stopped is
 * seen soon.
 */
export const recentSeconds = 20;

/** Over how many seconds who writes is told: the last ones, unless a person has chosen a longer window than the usual one. */
export const writesSeconds = (windowSeconds: number): number =>
  windowSeconds > usualWindow ? windowSeconds : Math.min(windowSeconds, recentSeconds);

/** The writes of the last seconds; undefined when no log is read. */
export function writesOver(moment: Moment, seconds: number): WritesView | undefined {
  const { sample } = moment;
  if (sample.writes === undefined) return undefined;
  // A sample tells what was written before it: the one from just so many seconds ago does not count.
  const samples = moment.past(seconds - 0.001).map((then) => then.sample);
  const { unread, ...rates } = sumWrites(samples.flatMap(({ writes }) => writes ?? []));
  return { memberId: sample.writes.memberId, ...rates, problem: problemOf(sample, samples, unread) };
}

/** The log of a member that is cut off from the leader ends; more entries than this are more than a delay. */
const mostBehind = 1000;

function problemOf(sample: ClusterSample, samples: readonly ClusterSample[], unread: number): string | undefined {
  const { writes } = sample;
  if (writes?.problem !== undefined) return writes.problem;
  // The log has what was proposed; a full database refuses that before, and this alarm behind it.
  if (alarmsIn(sample).some(({ type }) => type === 'CORRUPT'))
    return 'these are only attempts: etcd rejects all writes while the CORRUPT alarm is active';
  const behind = reachedIn(sample) - (writes?.index ?? reachedIn(sample));
  if (behind > mostBehind) return `the local WAL lags the cluster by ${behind} entries`;
  // Of a member that answers it may only be a pause.
  const owner = sample.members.find(({ id }) => id === writes?.memberId);
  const isAway = owner !== undefined && !answered(owner);
  if (standsStill(isAway ? samples.slice(-2) : samples))
    return 'the local WAL has no new entries: its member is down or cut off';
  return unread > 0 ? `${unread} more entries were counted but not decoded, because they arrived too fast` : undefined;
}

const reachedIn = (sample: ClusterSample) => Number(furthestStatus(sample, 'raftIndex')?.raftIndex ?? 0n);

/** Whether the log ended where it does in all samples, while the cluster was further on already in the one before the last. */
function standsStill(samples: readonly ClusterSample[]): boolean {
  const [before, last] = samples.slice(-2);
  const index = last?.writes?.index;
  if (before === undefined || index === undefined) return false;
  return samples.every(({ writes }) => writes?.index === index) && reachedIn(before) > index;
}
