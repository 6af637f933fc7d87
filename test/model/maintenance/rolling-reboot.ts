import {
  type MemberPlan,
  makePage,
  makeSample,
  startTimeMs,
  toMemberId,
  withRead,
} from '../../../lab/samples/samples.ts';
import type { MemberNode } from '../../../src/model/sample/kubernetes-sample.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';

/**
 * The second at which a node reaches each step of a reboot. An omitted step never happens. With `drained`, the samples
 * also report the node's pod evictions.
 */
export type RebootSchedule = Readonly<
  Partial<Record<'cordoned' | 'drained' | 'down' | 'back' | 'uncordoned', number>>
> & {
  readonly node?: (seconds: number) => Partial<MemberNode>;
  readonly hangs?: boolean;
  /** The host does not respond. By default it refuses connections, which shows that it is up. */
  readonly isOff?: boolean;
};

/** The reboot schedule of each member, by name. */
export type RebootSchedules = Readonly<Record<string, RebootSchedule>>;

export const toWallMs = (seconds: number): number => startTimeMs + seconds * 1000;

const scheduleReboot = (start: number): RebootSchedule => ({
  cordoned: start,
  drained: start + 14,
  down: start + 30,
  back: start + 80,
  uncordoned: start + 100,
});

/** Reboots all three members in turn, the leader last. */
export const rollingReboot = {
  b: scheduleReboot(20),
  c: scheduleReboot(200),
  a: scheduleReboot(600),
} satisfies RebootSchedules;

/**
 * Builds the samples from second `first` to second `last`, for a, b, c and any other scheduled member. The leader is
 * `a` until second `handsOver`, and then `b`.
 */
export function simulateReboots(
  last: number,
  schedules: RebootSchedules = rollingReboot,
  { first = 0, handsOver = 626 } = {},
): ClusterSample[] {
  const samples: ClusterSample[] = [];
  for (let seconds = first; seconds <= last; seconds += 2) {
    const status = seconds < handsOver ? {} : { leaderId: toMemberId('b'), term: 3n };
    const members = Object.entries({ a: {}, b: {}, c: {}, ...schedules }).map(([name, schedule]) => [
      name,
      { status, ...planMemberAt(seconds, schedule) },
    ]);
    samples.push(makeSample({ seconds, members: Object.fromEntries(members) }));
  }
  return samples.map(withRead);
}

function planMemberAt(seconds: number, schedule: RebootSchedule): MemberPlan {
  const isPast = (step: number | undefined): step is number => step !== undefined && seconds >= step;
  const { drained, back } = schedule;
  const cordoned = isPast(schedule.cordoned) && !isPast(schedule.uncordoned);
  const pods = cordoned &&
    drained !== undefined && {
      podsLeft: Math.max(0, drained - seconds),
      hasAllPods: true,
      evictedAt: toWallMs(Math.min(seconds, drained)),
    };
  const node = { cordoned, bootId: isPast(back) ? 'second' : 'first', ...pods, ...schedule.node?.(seconds) };
  if (isPast(back))
    return { node, page: makePage(seconds - back, { process_start_time_seconds: toWallMs(back) / 1000 }) };
  if (isPast(schedule.down) && schedule.isOff)
    return { node, status: false, error: 'timeout', errorCode: 'connect-timeout' };
  if (isPast(schedule.down)) return { node, status: false, error: schedule.hangs ? 'timeout' : 'refused' };
  return { node, page: makePage(seconds) };
}
