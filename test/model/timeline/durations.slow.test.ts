import { expect, test } from 'vitest';
import { makePage, startTimeMs } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { type MemberPlans, simulateSamples } from '../causes/views.ts';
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
    expect.stringMatching(/^40- quorum lost: b and c down, no writes, b down since [\d:]+10$/),
  ]);
  expect(listEntries(110, plans)).toEqual([
    expect.stringMatching(/^10- b down/),
    '40-100 quorum lost for 1m00s; writes stopped',
  ]);
  expect(listEntries(140, plans)).toEqual(['40-100 quorum lost for 1m00s; b down 2m00s, c down 1m00s; writes stopped']);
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
  expect(listEntries(140, planTwoOutages(50))).toEqual([
    expect.stringMatching(/^20-60 quorum lost 2 times, 20s in total; b down 2m00s/),
  ]);
  expect(listEntries(140, planTwoOutages(100)).map((line) => line.split(';')[0])).toEqual([
    '20-30 quorum lost for 10s',
    '100-110 quorum lost for 10s',
  ]);
});

test('an unreachable cluster does not inherit the downtime of one member', () => {
  const plans = planOutages({ a: [[60, 80]], b: [[10, 80]], c: [[60, 80]] });
  expect(listEntries(70, plans)).toEqual([expect.stringMatching(/^60- cluster unreachable: b down since/)]);
  expect(listEntries(90, plans)).toEqual(['60-80 cluster unreachable for 20s; b down 1m10s']);
});

test('two of five members each have their own downtime', () => {
  const plans = planOutages({ a: [], b: [[10, 70]], c: [[40, 90]], d: [], e: [] });
  expect(listEntries(60, plans)).toEqual([expect.stringMatching(/^40- b and c down: b down since/)]);
  expect(listEntries(80, plans)).toEqual([expect.stringMatching(/^40- c down/)]);
  expect(listEntries(100, plans)).toEqual(['10-90 downtime of b and c: b down 1m00s, c down 50s, writes continued']);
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
