import { describe, expect, test } from 'vitest';
import { type Buckets, makePage, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { screenOptions } from '../../../src/model/monitor.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { type MemberPlans, planAll, simulateView } from '../causes/views.ts';

function readLine(seconds: number, plans: MemberPlans): string {
  const { badge, headline } = getDiagnosis(simulateView(seconds, plans, undefined, screenOptions));
  return `${badge.label} ${headline}`;
}

const healthy = 'HEALTHY 3/3 members up. Tolerates 1 failure.';
const megabyte = 2 ** 20;

describe('the link to c', () => {
  const fast: Buckets = { 0.0016: 200, 0.0512: 0, 0.1024: 0, 0.2048: 0, 3.2768: 0, Infinity: 0 };
  const plan =
    (records: Buckets, statusSeconds: number, readSeconds = 0.002): MemberPlans =>
    (seconds) => {
      const toPage = (from: string) =>
        ['a', 'b', 'c']
          .filter((to) => to !== from)
          .flatMap((to) => {
            const buckets = [from, to].includes('c') ? { ...fast, ...records } : fast;
            return [[`etcd_network_peer_round_trip_time_seconds{To="${toMemberId(to)}"}`, buckets]];
          });
      const [a, b, c] = ['a', 'b', 'c'].map((name) => ({ page: makePage(seconds, Object.fromEntries(toPage(name))) }));
      const linearizable = { at: startTimeMs + seconds * 1000, seconds: statusSeconds + readSeconds };
      return { a: a ?? {}, b: b ?? {}, c: { ...c, status: { rttSeconds: statusSeconds }, linearizable } };
    };

  test.each([
    ['has always been slow', plan({ 0.0016: 0, 0.2048: 200 }, 0.19, 0.19)],
    ['has always been slow, but only between the peers', plan({ 0.0016: 0, 0.2048: 200 }, 0.002, 0.19)],
    ['became slow a few minutes ago', plan({ 0.2048: 10 }, 0.19, 0.19)],
  ])('is named in the second sample if it %s', (_, plans) => {
    expect(readLine(2, plans)).toBe('UNHEALTHY The network to and from c is slow.');
  });

  test.each([
    ['was slow, but is fast now', plan({ 0.0016: 20, 0.2048: 200 }, 0.002)],
    ['had an outage, and reads are slow for another reason', plan({ 0.2048: 4, 3.2768: 4 }, 0.002, 0.19)],
    ['is fast, and only etcdoc is far from c', plan({}, 0.19)],
  ])('is not blamed if it %s', (_, plans) => {
    expect(readLine(10, plans)).toBe(healthy);
  });
});

describe('a growing database', () => {
  const grow = (getMegabytes: (seconds: number) => number) =>
    planAll((seconds) => {
      const bytes = getMegabytes(seconds) * megabyte;
      return { page: makePage(seconds), status: { dbSizeBytes: bytes, dbInUseBytes: bytes } };
    });

  test('is named within 15 seconds if it is minutes from its quota', () => {
    expect(
      readLine(
        10,
        grow((seconds) => 500 + 4 * seconds),
      ),
    ).toBe('DEGRADED At this rate, the database is full in 6 min: it grows by 240M/min.');
  });

  test('is named soon after it starts to grow, however long it was calm', () => {
    expect(
      readLine(
        730,
        grow((seconds) => 500 + 4 * Math.max(0, seconds - 700)),
      ),
    ).toContain('full in 5 min');
  });

  test.each([
    ['has an hour to go', (seconds: number) => 500 + 0.4 * seconds],
    ['grew in one step', (seconds: number) => (seconds < 6 ? 500 : 700)],
  ])('is healthy if it %s', (_, getMegabytes) => {
    expect(readLine(14, grow(getMegabytes))).toBe(healthy);
  });
});

test.each([
  ['has grown as fast since the start', 200, /^NOTICE Steady growth of resident memory/],
  ['has taken days to get there', 200_000, /^HEALTHY/],
])('rising memory that %s', (_, uptimeSeconds, expected) => {
  const plans = planAll((seconds) => ({
    page: makePage(seconds, {
      process_start_time_seconds: startTimeMs / 1000 - uptimeSeconds,
      process_resident_memory_bytes: (800 + 4 * seconds) * megabyte,
    }),
  }));
  expect(readLine(6, plans)).toMatch(expected);
});
