import { describe, expect, test } from 'vitest';
import { createCommitStallDetector } from '../../../src/model/history/write-availability.ts';
import { simulateView } from '../causes/views.ts';
import { makePage, sampleCluster, startTimeMs } from '../samples.ts';

describe('a commit stall on the leader', () => {
  /** For each one-second sample, the second at which the commit stall began, or undefined if there is no stall. */
  const listStallStarts = (course: readonly (readonly [index: number, pending: number] | 'down')[]) => {
    const since = createCommitStallDetector();
    return course.map((one, second) => {
      const leader =
        one === 'down'
          ? one
          : {
              page: makePage(second, { etcd_server_proposals_pending: one[1] }),
              status: { raftIndex: BigInt(one[0]) },
            };
      const at = since(sampleCluster(second, { a: leader }));
      return at === undefined ? undefined : (at - startTimeMs) / 1000;
    });
  };
  const no = undefined;
  test('is reported when proposals wait three seconds without progress', () => {
    expect(
      listStallStarts([
        [7, 0],
        [7, 1],
        [7, 1],
        [7, 2],
        [7, 2],
        [7, 2],
      ]),
    ).toEqual([no, no, no, no, 1, 1]);
    expect(
      listStallStarts([
        [7, 1],
        [8, 1],
        [9, 1],
        [10, 1],
        [11, 1],
        [12, 1],
      ]),
    ).toEqual([no, no, no, no, no, no]);
    expect(
      listStallStarts([
        [7, 1],
        [7, 0],
        [7, 1],
        [7, 0],
        [7, 1],
        [7, 0],
      ]),
    ).toEqual([no, no, no, no, no, no]);
  });
  test('lasts until the next commit, even if clients give up or the leader is unresponsive', () => {
    expect(listStallStarts([[7, 1], [7, 1], [7, 1], [7, 1], [7, 0], 'down', [7, 0], [8, 0]])).toEqual([
      no,
      no,
      no,
      0,
      0,
      0,
      0,
      no,
    ]);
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
