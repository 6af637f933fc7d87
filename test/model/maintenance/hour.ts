import type { MemberNode } from '../../../src/model/sample/kubernetes-sample.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { beginning, idOf, type MemberPlan, pageAfter, sampleOf } from '../samples.ts';

/** The seconds at which the steps of a node come; one that is not given never does. With `drained` the log shows its pods. */
export type Course = Readonly<Partial<Record<'cordoned' | 'drained' | 'down' | 'back' | 'uncordoned', number>>> & {
  readonly node?: (seconds: number) => Partial<MemberNode>;
  readonly hangs?: boolean;
};

/** By member; a leads until `handsOver`, then b. */
export type Hour = Readonly<Record<string, Course>>;

export const wallAt = (seconds: number): number => beginning + seconds * 1000;

const from = (start: number): Course => ({
  cordoned: start,
  drained: start + 14,
  down: start + 30,
  back: start + 80,
  uncordoned: start + 100,
});

/** All three in turn, the leader last. */
export const wholeHour = { b: from(20), c: from(200), a: from(600) } satisfies Hour;

/** The samples of members a, b, c and all others that are named, from second `first` to second `last`. */
export function hourUntil(last: number, hour: Hour = wholeHour, { first = 0, handsOver = 626 } = {}): ClusterSample[] {
  const samples: ClusterSample[] = [];
  for (let seconds = first; seconds <= last; seconds += 2) {
    const status = seconds < handsOver ? {} : { leaderId: idOf('b'), term: 3n };
    const members = Object.entries({ a: {}, b: {}, c: {}, ...hour }).map(([name, course]) => [
      name,
      { status, ...planAt(seconds, course) },
    ]);
    samples.push(sampleOf({ seconds, members: Object.fromEntries(members) }));
  }
  return samples;
}

function planAt(seconds: number, course: Course): MemberPlan {
  const isPast = (step: number | undefined): step is number => step !== undefined && seconds >= step;
  const { drained, back } = course;
  const cordoned = isPast(course.cordoned) && !isPast(course.uncordoned);
  const pods = cordoned &&
    drained !== undefined && {
      podsLeft: Math.max(0, drained - seconds),
      hasAllPods: true,
      evictedAt: wallAt(Math.min(seconds, drained)),
    };
  const node = { cordoned, bootId: isPast(back) ? 'second' : 'first', ...pods, ...course.node?.(seconds) };
  if (isPast(back))
    return { node, page: pageAfter(seconds - back, { process_start_time_seconds: wallAt(back) / 1000 }) };
  if (isPast(course.down)) return { node, status: false, error: course.hangs ? 'timeout' : 'refused' };
  return { node, page: pageAfter(seconds) };
}
