import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { makePage, startTimeMs } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { describeLastIncident } from '../../../src/model/summary/recent-past.ts';
import { type MemberPlans, simulateSamples, simulateView } from '../causes/views.ts';
import { expectConsistentDurations } from './durations.ts';
import { listTimeline } from './replay-timeline.ts';

/** Formats each entry as "FROM-TO text", in seconds. Also asserts that the durations are consistent in every view. */
function listEntries(seconds: number, plans: MemberPlans): string[] {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (const sample of simulateSamples(seconds, plans)) expectConsistentDurations(monitor.push(sample));
  const toSecond = (at: number | undefined) => (at === undefined ? '' : (at - startTimeMs) / 1000);
  return listTimeline(monitor.latest).map(({ at, endedAt, text }) => `${toSecond(at)}-${toSecond(endedAt)} ${text}`);
}

/** Each member is down in its ranges of seconds. Without a majority, the others see no leader. */
const planOutages =
  (ranges: Readonly<Record<string, readonly (readonly [number, number])[]>>): MemberPlans =>
  (at) => {
    const names = Object.keys(ranges);
    const down = names.filter((name) => ranges[name]?.some(([from, to]) => at >= from && at < to));
    const leaderless = { status: { leaderId: undefined }, page: makePage(at, { etcd_server_has_leader: 0 }) };
    const up = down.length * 2 > names.length ? leaderless : {};
    return Object.fromEntries(names.map((name) => [name, down.includes(name) ? 'down' : up]));
  };

test('a quorum loss has its own start and duration, and the longer downtime is named separately', () => {
  const plans = planOutages({ a: [], b: [[10, 130]], c: [[40, 100]] });
  expect(listEntries(70, plans)).toEqual([
    '10- b down',
    '40- quorum lost: no writes, b and c unavailable',
    '40- c down',
  ]);
  expect(listEntries(110, plans)).toContain('40-100 quorum lost for 1m00s; b still down, c down 1m00s; writes stopped');
  expect(listEntries(140, plans)).toContain('40-100 quorum lost for 1m00s; b down 2m00s, c down 1m00s; writes stopped');
});

test('the time between two quorum losses is not counted', () => {
  const planTwoOutages = (second: number) =>
    planOutages({
      a: [],
      b: [[10, 130]],
      c: [
        [20, 30],
        [second, second + 10],
      ],
    });
  const listOutages = (second: number) =>
    listEntries(140, planTwoOutages(second)).flatMap((line) => line.match(/^\S+ quorum[^;]*/) ?? []);
  expect(listOutages(50)).toEqual(['20-60 quorum lost 2 times, for 20s in total']);
  expect(listOutages(100)).toEqual(['20-30 quorum lost for 10s', '100-110 quorum lost for 10s']);
});

test('members that were only out of sight are not said to have been down', () => {
  const plans = planOutages({ a: [[60, 80]], b: [[10, 80]], c: [[60, 80]] });
  expect(listEntries(90, plans)).toEqual([
    '10-80 b was down: lasted 1m10s',
    '60-80 cluster unreachable for 20s; b down 1m10s',
  ]);
});

test('each absence of a seeded history is listed with its own member and times, and the row has the last', () => {
  const absence = fc.tuple(fc.constantFrom('b', 'c'), fc.integer({ min: 2, max: 20 }), fc.integer({ min: 1, max: 20 }));
  const property = fc.property(fc.array(absence, { minLength: 1, maxLength: 4 }), (absences) => {
    let now = 0;
    const truth = absences.map(([name, pause, length]) => {
      now += 2 * (pause + length);
      return { name, from: now - 2 * length, to: now };
    });
    const getRanges = (member: string) =>
      truth.flatMap(({ name, from, to }) => (name === member ? [[from, to] as const] : []));
    const view = simulateView(now + 4, planOutages({ a: [], b: getRanges('b'), c: getRanges('c') }));
    const toSecond = (at = 0) => (at - startTimeMs) / 1000;
    const listed = listTimeline(view)
      .flatMap((entry) => entry.absences ?? [])
      .map(({ name, at, endedAt }) => ({ name, from: toSecond(at), to: toSecond(endedAt) }));
    expect(listed.sort((a, b) => a.from - b.from)).toEqual(truth);
    const { name, from = 0, to = 0 } = truth.at(-1) ?? {};
    const times = getRanges(name ?? '').length;
    const expected =
      times < 3 ? `${name} was down for ${to - from}s, until 4s ago` : `${name} was down ${times} times, last 4s ago`;
    expect(describeLastIncident(view)?.text.slice(9).split('. ')[0]).toBe(expected);
  });
  return fc.assert(property, { numRuns: 15 });
});

const withAlarm =
  (isActive: (at: number) => boolean, dbSizeBytes: (at: number) => number): MemberPlans =>
  (at) => {
    const errors = isActive(at) ? ['memberID:10276657743932975425 alarm:NOSPACE '] : [];
    const member = { status: { errors, dbSizeBytes: dbSizeBytes(at), dbInUseBytes: dbSizeBytes(at) } };
    return { a: member, b: member, c: member };
  };

test('a full database starts with its alarm, not with the warnings before it', () => {
  const entries = listEntries(
    50,
    withAlarm(
      (at) => at >= 40,
      (at) => (at < 20 ? 2e7 : 2.14e9),
    ),
  );
  expect(entries).toContain('40- database full: no writes (alarm NOSPACE)');
});

test('a problem that came and went says so', () => {
  const entries = listEntries(
    70,
    withAlarm(
      (at) => (at >= 20 && at < 30) || (at >= 50 && at < 60),
      () => 2e7,
    ),
  );
  expect(entries).toEqual(['20-60 database full: no writes (alarm NOSPACE) (on and off)']);
});
