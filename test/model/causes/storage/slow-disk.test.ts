import { describe, expect, test } from 'vitest';
import { makePage, startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { toStepTexts } from '../../steps.ts';
import {
  expectOnlyCause,
  listSeriousCauses,
  makeSlowPage,
  type OnlyCauseCase,
  planAll,
  simulateView,
  summarizeCauses,
} from '../views.ts';

test.each<OnlyCauseCase>([
  ['the slow disk of a follower', 20, (at) => ({ c: { page: makeSlowPage(at, 0.064, 0.128) } }), 'slow-disk c high'],
  ['the slow disk of the leader', 20, (at) => ({ a: { page: makeSlowPage(at, 0.064, 0.128) } }), 'slow-disk a high'],
  ['a disk slow only for the log', 20, (at) => ({ c: { page: makeSlowPage(at, 0.064, 0.004) } }), 'slow-disk c medium'],
  [
    'all disks slow at once',
    20,
    planAll((at) => ({ page: makeSlowPage(at, 0.128, 0.128) })),
    'slow-disk cluster medium',
  ],
])('the only serious cause of %s', (_, seconds, plans, wanted) =>
  expectOnlyCause(simulateView(seconds, plans), wanted),
);

describe('the causes in slow-disk.ts', () => {
  test('account for their resulting findings without duplicates', () => {
    const view = simulateView(20, (at) => ({
      c: {
        page: makeSlowPage(at, 0.064, 0.128, { etcd_server_slow_apply_total: at }),
        status: { appliedIndex: 0n },
      },
    }));
    const [cause] = view.causes;
    expect(cause?.because).toEqual(expect.arrayContaining(['wal-fsync-p99', 'backend-commit-p99']));
    expect(cause?.explains.map(({ check }) => check)).toContain('apply-backlog');
    expect(summarizeCauses(listSeriousCauses(view))).toEqual(['slow-disk c high']);
  });

  test('rank first a disk that is far slower than other slow disks', () => {
    const view = simulateView(20, (at) => ({
      a: { page: makeSlowPage(at, 0.128, 0.256) },
      b: { page: makeSlowPage(at, 0.128, 0.256) },
      c: { page: makeSlowPage(at, 1.024, 2.048) },
    }));
    expect(summarizeCauses(listSeriousCauses(view))).toEqual([
      'slow-disk c high',
      'slow-disk a high',
      'slow-disk b high',
    ]);
  });

  test("suggest a caught-up follower as the next leader if the leader's disk is slow", () => {
    const nextWhenBehind = (...behind: string[]) => {
      const status = (name: string, at: number) => {
        const raftIndex = BigInt((behind.includes(name) ? 3000 : 9000) + 4000 * at);
        return { raftIndex, appliedIndex: raftIndex };
      };
      const [cause] = simulateView(20, (at) => ({
        a: { page: makeSlowPage(at, 0.064, 0.128), status: status('a', at) },
        b: { page: makePage(at), status: status('b', at) },
        c: { page: makePage(at), status: status('c', at) },
      })).causes;
      expect(cause).toMatchObject({ cause: 'slow-disk', subjectName: 'a' });
      return cause?.do.flatMap((step) => (typeof step === 'object' && step.action?.member) || [])[0];
    };
    expect(nextWhenBehind()).toBe(toMemberId('b'));
    expect(nextWhenBehind('a')).toBe(toMemberId('b'));
    expect(nextWhenBehind('b')).toBe(toMemberId('c'));
    expect(nextWhenBehind('b', 'c')).toBeUndefined();
  });

  test('never move the leader to a slow disk, and warn that writes wait if quorum needs one', () => {
    const slow = (at: number) => ({ page: makeSlowPage(at, 0.128, 0.256) });
    const [ofLeader] = simulateView(20, (at) => ({ a: slow(at), b: slow(at), c: { page: makePage(at) } })).causes;
    expect(toStepTexts(ofLeader?.next).join()).toContain('etcdoc move-leader c  # keeps heartbeats off a slow disk');
    const [ofFollower] = simulateView(20, (at) => ({ a: { page: makePage(at) }, b: slow(at), c: slow(at) })).causes;
    expect(ofFollower?.effect).toBe('Reads and writes work, but every write is slow.');
  });

  test('account for the slow reads of that member', () => {
    const view = simulateView(20, (at) => ({
      c: { page: makeSlowPage(at, 0.064, 0.128), linearizable: { at: startTimeMs + at * 1000, seconds: 0.6 } },
    }));
    expect(view.findings.map(({ check }) => check)).toContain('linearizable-read');
    expect(getDiagnosis(view)).toMatchObject({ headline: 'c has a slow disk.', others: [] });
  });

  test('make no unsupported claims about a disk without metrics', () => {
    const upTo = (index: number) => ({ raftIndex: BigInt(index), appliedIndex: BigInt(index) });
    const view = simulateView(20, (at) => ({
      a: { page: makePage(at), status: upTo(9000 + 5000 * at) },
      b: { page: makePage(at), status: upTo(9000 + 5000 * at) },
      c: { page: false, status: upTo(1000 + 5000 * at) },
    }));
    expect(view.causes[0]).toMatchObject({
      cause: 'slow-disk',
      confidence: 'low',
      why: expect.arrayContaining([expect.stringContaining('unknown')]),
    });
  });

  test('are only a guess after a handful of writes', () => {
    const page = (at: number) =>
      makePage(at, { etcd_disk_wal_fsync_duration_seconds: { 0.032: 0, 0.064: Math.floor(at / 6), Infinity: 0 } });
    expect(simulateView(20, (at) => ({ c: { page: page(at) } })).causes).toMatchObject([
      { cause: 'slow-disk', headline: 'c has slow fsyncs.', confidence: 'low' },
    ]);
  });
});
