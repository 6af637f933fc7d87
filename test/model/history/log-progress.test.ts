import { describe, expect, test } from 'vitest';
import { makePage, sampleCluster, startTimeMs } from '../../../lab/samples/samples.ts';
import { createCommitStallDetector } from '../../../src/model/history/commit-stall.ts';
import { simulateView } from '../causes/views.ts';

describe('a commit stall on the leader', () => {
  /** For each one-second sample, the second at which the commit stall began, or undefined if there is no stall. */
  const listStallStarts = (
    course: readonly (readonly [index: number, pending: number] | 'down')[],
    vary: (second: number) => { followerIndex?: number; pageSecond?: number; unapplied?: number } = () => ({}),
  ) => {
    const since = createCommitStallDetector();
    return course.map((one, second) => {
      const [index, pending] = one === 'down' ? [7, 0] : one;
      const { followerIndex = index, pageSecond = second, unapplied = 0 } = vary(second);
      const page = makePage(second, {
        etcd_server_proposals_pending: pending,
        etcd_server_proposals_committed_total: index,
        etcd_server_proposals_applied_total: index - unapplied,
      });
      const leader = { page, mono: 1_000_000 + 1000 * pageSecond, status: { raftIndex: BigInt(index) } };
      const follower = { status: { raftIndex: BigInt(followerIndex) } };
      const at = since(sampleCluster(second, { a: one === 'down' ? one : leader, b: follower, c: follower }));
      return at === undefined ? undefined : (at - startTimeMs) / 1000;
    });
  };
  const no = undefined;
  const noStall = Array(6).fill(no);
  const waiting = (count: number, pending = 1) => Array.from({ length: count }, () => [7, pending] as const);

  test('is reported when new proposals wait three seconds without progress', () => {
    expect(listStallStarts([[7, 0], ...waiting(2), ...waiting(3, 2)])).toEqual([no, no, no, no, 1, 1]);
    expect(listStallStarts([7, 8, 9, 10, 11, 12].map((index) => [index, index] as const))).toEqual(noStall);
    expect(listStallStarts([1, 0, 1, 0, 1, 0].map((pending) => [7, pending] as const))).toEqual(noStall);
  });

  test('lasts until the next commit, even if clients give up or the leader is unresponsive', () => {
    const course = [[7, 0], ...waiting(4), [7, 0], 'down', [7, 0], [8, 0]] as const;
    expect(listStallStarts(course)).toEqual([no, no, no, no, 1, 1, 1, 1, no]);
  });

  test('is not due to proposals that could have been lost in an election, until they have timed out', () => {
    expect(listStallStarts(waiting(19)).indexOf(15)).toBe(18);
  });

  test('needs that no member commits', () => {
    expect(listStallStarts([[7, 0], ...waiting(6)], (second) => ({ followerIndex: 7 + second }))).toEqual(
      Array(7).fill(no),
    );
  });

  test('needs a new page', () => {
    expect(listStallStarts([[7, 0], ...waiting(6)], (second) => ({ pageSecond: Math.min(second, 1) }))).toEqual(
      Array(7).fill(no),
    );
  });

  test('is not due to proposals that only wait to be applied', () => {
    expect(listStallStarts([[7, 0], ...waiting(6)], () => ({ unapplied: 1 }))).toEqual(Array(7).fill(no));
  });
});

describe('the time since a member last accepted an entry', () => {
  const readings = (index: (at: number) => number | 'down') => {
    const view = simulateView(20, (at) => {
      const own = index(at);
      return { c: own === 'down' ? own : { page: makePage(at), status: { raftIndex: BigInt(own) } } };
    });
    return view.members.find(({ label }) => label === 'c');
  };
  test('counts from the first sample in which others were ahead', () => {
    expect(readings((at) => 1000 + Math.min(at, 10))?.readings.standstillSeconds.value).toBe(8);
    expect(readings((at) => 1000 + Math.min(at, 10))?.health).toBe('STALLED');
    // Fsync latencies from before the stall do not describe the disk's current state.
    expect(readings((at) => 1000 + Math.min(at, 10))?.readings.walFsyncP99.value).toBeUndefined();
    expect(readings((at) => 1000 + at)?.readings.walFsyncP99.value).toBeDefined();
    expect(readings((at) => 1000 + at - (at % 4))?.readings.standstillSeconds.value).toBe(0);
    expect(readings((at) => 900 + at)?.readings.standstillSeconds.value).toBe(0);
  });
  test('is unknown while the member is unresponsive, and resumes afterwards', () => {
    expect(readings((at) => (at > 14 ? 'down' : 1005))?.readings.standstillSeconds.value).toBeUndefined();
    expect(readings((at) => (at === 14 ? 'down' : 1005))?.readings.standstillSeconds.value).toBe(14);
  });
});
