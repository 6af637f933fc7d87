import { describe, expect, test } from 'vitest';
import {
  type MemberPlan,
  makeMember,
  makePage,
  makeSample,
  makeWrites,
  startTimeMs,
} from '../../../../lab/samples/samples.ts';
import { createRestartDetector } from '../../../../src/model/history/episodes/restart-detector.ts';
import { hasRestartedSince, readLeaseClock } from '../../../../src/model/history/episodes/restart-evidence.ts';
import type { MemberSample } from '../../../../src/model/sample/sample.ts';
import type { WritesSample } from '../../../../src/model/sample/writes-sample.ts';

type Poll = { second: number; plan: MemberPlan; extra?: Partial<MemberSample>; writes?: WritesSample };

const toMs = (second: number) => startTimeMs + second * 1000;
const makeProcessPage = (second: number, startedAt: number) =>
  makePage(second - startedAt, { process_start_time_seconds: startTimeMs / 1000 + startedAt });
const makeRunningPoll = (second: number, startedAt: number): Poll => ({
  second,
  plan: { page: makeProcessPage(second, startedAt) },
});
const makeStatusOnlyPoll = (second: number, status = {}): Poll => ({ second, plan: { status } });
const makeTimeoutPoll = (second: number): Poll => ({ second, plan: { status: false, error: 'timeout' } });
const makeRefusedPoll = (second: number): Poll => ({ second, plan: { status: false } });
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
    ['a start between two samples', [makeRunningPoll(0, -40), makeRunningPoll(2, 1)]],
    ['a start after the first sample, in which it was down', [makeRefusedPoll(0), makeRunningPoll(3, 1)]],
    ['a new version', [makeStatusOnlyPoll(0), makeStatusOnlyPoll(2, { version: '3.6.4' })]],
    ['an announcement', [withWal(5, makeStatusOnlyPoll(0)), makeRefusedPoll(1), withWal(1002, makeStatusOnlyPoll(3))]],
    [
      'an announcement and a new connection',
      [
        withWal(5, makeStatusOnlyPoll(0, { connectedMono: 1 })),
        withWal(1001, makeStatusOnlyPoll(2, { connectedMono: 2 })),
      ],
    ],
    [
      'an announcement after the first sample, in which it was down',
      [makeRefusedPoll(0), withWal(1002, makeStatusOnlyPoll(3))],
    ],
    [
      'a jump of the lease clock',
      [withLeaseClock(-40, makeStatusOnlyPoll(0)), makeTimeoutPoll(1), withLeaseClock(2, makeStatusOnlyPoll(3))],
    ],
    [
      'a first lease clock after the interruption',
      [makeStatusOnlyPoll(0), makeTimeoutPoll(1), withLeaseClock(18, makeStatusOnlyPoll(20))],
    ],
  ])('%s', (_, polls) => {
    expect(listOutcomes(polls)).toEqual(['restarted']);
  });

  test('a boot id that arrives later', () => {
    const polls = [
      withBootId('1', makeStatusOnlyPoll(0)),
      makeTimeoutPoll(1),
      withBootId('1', makeStatusOnlyPoll(50)),
      withBootId('2', makeStatusOnlyPoll(90)),
    ];
    expect(listOutcomes(polls)).toEqual(['unconfirmed', 'restarted']);
  });
});

test.each<[string, readonly string[], readonly Poll[]]>([
  ['a process that started shortly before the first sample', [], [makeRunningPoll(0, -40), makeRunningPoll(200, -40)]],
  ['a member that is still down', [], [makeRunningPoll(0, -40), makeRefusedPoll(1)]],
  [
    'a new boot id without an interruption',
    [],
    [withBootId('1', makeStatusOnlyPoll(0)), withBootId('2', makeStatusOnlyPoll(2))],
  ],
  [
    'the same process after a long silence',
    ['same-process'],
    [makeRunningPoll(0, -40), makeTimeoutPoll(1), makeRunningPoll(60, -40)],
  ],
  [
    'the same process after a closed port',
    ['same-process'],
    [makeRunningPoll(0, -40), makeRefusedPoll(1), makeRunningPoll(3, -40)],
  ],
  ['an old process after a first silence', ['same-process'], [makeTimeoutPoll(0), makeRunningPoll(30, -40)]],
  [
    'a WAL without a new announcement',
    ['same-process'],
    [makeStatusOnlyPoll(0), makeRefusedPoll(1), withWal(5, makeStatusOnlyPoll(30))],
  ],
  [
    'a WAL with a gap',
    ['unconfirmed'],
    [makeStatusOnlyPoll(0), makeRefusedPoll(1), withWal(5, makeStatusOnlyPoll(30), 1020)],
  ],
  [
    'a long silence without metrics',
    ['unconfirmed'],
    [makeStatusOnlyPoll(0), makeTimeoutPoll(1), makeTimeoutPoll(6), makeStatusOnlyPoll(600)],
  ],
  [
    'a closed port without metrics',
    ['unconfirmed'],
    [makeStatusOnlyPoll(0), makeRefusedPoll(1), makeStatusOnlyPoll(3)],
  ],
  [
    'a page that arrives later',
    ['unconfirmed', 'same-process'],
    [makeRunningPoll(0, -40), makeTimeoutPoll(1), makeStatusOnlyPoll(9), makeRunningPoll(11, -40)],
  ],
  [
    'a lease clock that 30,000 requests per second have advanced',
    ['unconfirmed'],
    [withLeaseClock(-40, makeStatusOnlyPoll(0)), makeTimeoutPoll(1), withLeaseClock(30, makeStatusOnlyPoll(600))],
  ],
])('there is no restart in %s', (_, expected, polls) => {
  expect(listOutcomes(polls)).toEqual(expected);
});

test.each<[string, readonly Poll[]]>([
  [
    'the WAL, the metrics and the boot id show it one after another',
    [
      withBootId('1', makeRunningPoll(0, -40)),
      makeTimeoutPoll(1),
      withBootId('1', withWal(1030, makeStatusOnlyPoll(40))),
      withBootId('1', withWal(1030, makeRunningPoll(60, 30))),
      withBootId('2', withWal(1030, makeRunningPoll(80, 30))),
    ],
  ],
  [
    'the metrics show it before the announcement',
    [
      makeRunningPoll(0, -40),
      makeRefusedPoll(1),
      { second: 3, plan: { status: false, page: makeProcessPage(3, 2) } },
      { second: 5, plan: { status: false, page: makeProcessPage(5, 2) } },
      withWal(1006, makeRunningPoll(7, 2)),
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
