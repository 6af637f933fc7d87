import { makeWrites, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import type { Past } from '../../../src/model/history/past/past.ts';
import type { LogEvent, PastSample, WalEvent, WalTick } from '../../../src/model/sample/past-sample.ts';
import { findMemberLabel } from '../../../src/model/sample/raft-status.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';

export const ago = (seconds: number) => startTimeMs - seconds * 1000;
export const [a, b, c] = ['a', 'b', 'c'].map(toMemberId);
export const term = 9;

export const logged = (
  ...events: (readonly [number, LogEvent['kind'], (string | undefined)?, number?])[]
): PastSample => ({
  memberId: c,
  log: {
    from: ago(900),
    events: events.map(([age, kind, memberId, term]) => ({ at: ago(age), kind, memberId, term })),
  },
});

/** Five writes per second for 15 minutes, except between the two ages of a pause. */
export function written(
  pause: readonly [number, number],
  ...events: (Omit<WalEvent, 'at'> & { age: number })[]
): PastSample {
  const ages = Array.from({ length: 900 }, (_, index) => 900 - index).filter(
    (age) => age >= pause[0] || age <= pause[1],
  );
  const ticks = ages.map((age): WalTick => [ago(age), 5, 3000]);
  const writers = [
    { ...makeWrites([{ resource: 'leases', writer: 'kubelet', puts: 50 }], { seconds: 10 }), at: ago(0) },
  ];
  return {
    memberId: c,
    wal: { ticks, writers, events: events.map(({ age, ...event }) => ({ ...event, at: ago(age) })) },
  };
}

/** Times are in seconds before the first sample. */
export function formatPast(
  { until, episodes, elections, electionsFrom, outages, notes, leaders }: Past,
  sample: ClusterSample,
) {
  const age = (at: number | undefined) => (at === undefined ? '?' : ((until - at) / 1000).toFixed(1));
  const name = (id: string | undefined) => (id === undefined ? '?' : findMemberLabel(sample, id));
  const flags = (item: object) => Object.entries(item).flatMap(([key, value]) => (value === true ? key : []));
  return [
    ...[...episodes].flatMap(([id, list]) =>
      list.map((one) => [
        name(id),
        one.kind,
        `${age(one.lastSeenAt)}..${age(one.end?.at)}`,
        one.outcome,
        ...one.restarts.map(({ at }) => age(at)),
        ...flags(one),
      ]),
    ),
    ...elections.map((one) =>
      ['election', age(one.at), `${name(one.fromId)}>${name(one.toId)}`, one.kind ?? []].flat(),
    ),
    ...outages.map((one) => ['outage', `${age(one.from)}..${age(one.to)}`, one.reason, ...flags(one)]),
    ...notes.map(({ kind, memberId, at }) => [name(memberId), kind, age(at)]),
    [
      'leaders since',
      age(electionsFrom),
      ...leaders.map(({ value }) => (value.state === 'leader' ? value.name || '?' : 'none')),
    ],
  ].map((words) => `  ${words.join(' ')}`);
}
