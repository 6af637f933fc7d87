import { describe, expect, test } from 'vitest';
import { createRestartDetector } from '../../../src/model/history/restart-detector.ts';
import { hasRestartedSince, readLeaseClock } from '../../../src/model/history/restart-evidence.ts';
import type { MemberSample } from '../../../src/model/sample/sample.ts';
import type { WritesSample } from '../../../src/model/sample/writes-sample.ts';
import { type MemberPlan, makeMember, makePage, makeSample, makeWrites, startTimeMs } from '../samples.ts';

type Poll = { second: number; plan: MemberPlan; extra?: Partial<MemberSample>; writes?: WritesSample };

const toMs = (second: number) => startTimeMs + second * 1000;
const pageOf = (second: number, startedAt: number) =>
  makePage(second - startedAt, { process_start_time_seconds: startTimeMs / 1000 + startedAt });
const running = (second: number, startedAt: number): Poll => ({ second, plan: { page: pageOf(second, startedAt) } });
const noMetrics = (second: number, status = {}): Poll => ({ second, plan: { status } });
const silent = (second: number): Poll => ({ second, plan: { status: false, error: 'timeout' } });
const closed = (second: number): Poll => ({ second, plan: { status: false } });
const withBootId = (bootId: string, poll: Poll): Poll => ({ ...poll, plan: { ...poll.plan, node: { bootId } } });
/** The raft index is 1000 plus the second. */
const withWal = (announcedIndex: number, poll: Poll, searchedFrom = 1): Poll => ({
  ...poll,
  extra: { announcedIndex },
  writes: makeWrites([], { searchedFrom, index: 2000 }),
});
const withLeaseClock = (clockSecond: number, poll: Poll): Poll => ({
  ...poll,
  extra: { leaseClock: { ms: toMs(clockSecond), at: toMs(poll.second) } },
});

function listOutcomes(polls: readonly Poll[]) {
  const detect = createRestartDetector();
  return polls.flatMap(({ second, plan, extra, writes }, number) => {
    const base = makeSample({ seconds: second, members: { a: plan, b: {} } });
    const member = { ...(base.members[0] ?? expect.fail()), ...extra };
    return detect(number, { ...base, members: base.members.with(0, member), writes }, member)?.outcome ?? [];
  });
}

describe('a restart is proven by', () => {
  test.each<[string, readonly Poll[]]>([
    ['a start between two samples', [running(0, -40), running(2, 1)]],
    ['a start after the first sample, in which it was down', [closed(0), running(3, 1)]],
    ['a new version', [noMetrics(0), noMetrics(2, { version: '3.6.4' })]],
    ['an announcement', [withWal(5, noMetrics(0)), closed(1), withWal(1002, noMetrics(3))]],
    [
      'an announcement and a new connection',
      [withWal(5, noMetrics(0, { connectedMono: 1 })), withWal(1001, noMetrics(2, { connectedMono: 2 }))],
    ],
    ['an announcement after the first sample, in which it was down', [closed(0), withWal(1002, noMetrics(3))]],
    ['a jump of the lease clock', [withLeaseClock(-40, noMetrics(0)), silent(1), withLeaseClock(2, noMetrics(3))]],
    ['a first lease clock after the interruption', [noMetrics(0), silent(1), withLeaseClock(18, noMetrics(20))]],
  ])('%s', (_, polls) => {
    expect(listOutcomes(polls)).toEqual(['restarted']);
  });

  test('a boot id that arrives later', () => {
    const polls = [
      withBootId('1', noMetrics(0)),
      silent(1),
      withBootId('1', noMetrics(50)),
      withBootId('2', noMetrics(90)),
    ];
    expect(listOutcomes(polls)).toEqual(['unconfirmed', 'restarted']);
  });
});

test.each<[string, readonly string[], readonly Poll[]]>([
  ['a process that started shortly before the first sample', [], [running(0, -40), running(200, -40)]],
  ['a member that is still down', [], [running(0, -40), closed(1)]],
  ['a new boot id without an interruption', [], [withBootId('1', noMetrics(0)), withBootId('2', noMetrics(2))]],
  ['the same process after a long silence', ['same-process'], [running(0, -40), silent(1), running(60, -40)]],
  ['the same process after a closed port', ['same-process'], [running(0, -40), closed(1), running(3, -40)]],
  ['an old process after a first silence', ['same-process'], [silent(0), running(30, -40)]],
  ['a WAL without a new announcement', ['same-process'], [noMetrics(0), closed(1), withWal(5, noMetrics(30))]],
  ['a WAL with a gap', ['unconfirmed'], [noMetrics(0), closed(1), withWal(5, noMetrics(30), 1020)]],
  ['a long silence without metrics', ['unconfirmed'], [noMetrics(0), silent(1), silent(6), noMetrics(600)]],
  ['a closed port without metrics', ['unconfirmed'], [noMetrics(0), closed(1), noMetrics(3)]],
  [
    'a page that arrives later',
    ['unconfirmed', 'same-process'],
    [running(0, -40), silent(1), noMetrics(9), running(11, -40)],
  ],
  [
    'a lease clock that 30,000 requests per second have advanced',
    ['unconfirmed'],
    [withLeaseClock(-40, noMetrics(0)), silent(1), withLeaseClock(30, noMetrics(600))],
  ],
])('there is no restart in %s', (_, expected, polls) => {
  expect(listOutcomes(polls)).toEqual(expected);
});

test.each<[string, readonly Poll[]]>([
  [
    'the WAL, the metrics and the boot id show it one after another',
    [
      withBootId('1', running(0, -40)),
      silent(1),
      withBootId('1', withWal(1030, noMetrics(40))),
      withBootId('1', withWal(1030, running(60, 30))),
      withBootId('2', withWal(1030, running(80, 30))),
    ],
  ],
  [
    'the metrics show it before the announcement',
    [
      running(0, -40),
      closed(1),
      { second: 3, plan: { status: false, page: pageOf(3, 2) } },
      { second: 5, plan: { status: false, page: pageOf(5, 2) } },
      withWal(1006, running(7, 2)),
    ],
  ],
])('a restart counts once if %s', (_, polls) => {
  expect(listOutcomes(polls)).toEqual(['restarted']);
});

describe('the lease clock', () => {
  const startMs = 1_798_642_800_123;
  const lease = (0x694dn << 48n) | (BigInt.asUintN(40, BigInt(startMs)) << 8n) | 5n;

  test("is the start time in a lease id with the member's prefix", () => {
    expect(readLeaseClock(lease, '8e9e05c52164694d', startMs + 9e9)?.ms).toBe(startMs);
    expect(readLeaseClock(lease, '8e9e05c52164e94d', startMs)?.ms).toBe(startMs);
    expect(readLeaseClock(lease, '8e9e05c52164694e', startMs)).toBeUndefined();
  });

  test("proves nothing by itself if the member's clock is ahead", () => {
    const member = { ...makeMember('a', {}, 0), leaseClock: { ms: toMs(3600), at: toMs(10) } };
    expect(hasRestartedSince({ since: toMs(0) }, member)).toBe(false);
  });
});
