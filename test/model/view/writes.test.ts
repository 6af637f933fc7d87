import { describe, expect, test } from 'vitest';
import { makeSample, makeWrites, toMemberId } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { WriterSample, WritesSample } from '../../../src/model/sample/writes-sample.ts';
import { describeWriter } from '../../../src/model/view/writes.ts';

/** The view's writes after samples two seconds apart. `reached` is the cluster's raft index; `writes` has the WAL's. */
function simulateWrites(samples: readonly { reached?: number; isDown?: boolean; writes: WritesSample }[]) {
  const monitor = createMonitor({ windowSeconds: 60 });
  samples.forEach(({ reached = 1, isDown = false, writes }, index) => {
    const status = { raftIndex: BigInt(reached) };
    const members = {
      a: isDown ? ({ status: false, page: false } as const) : { status },
      b: { status },
      c: { status },
    };
    monitor.push({ ...makeSample({ seconds: index * 2, members }), writes });
  });
  return monitor.latest?.writes;
}
const makeWriter = (namespace: string, more: Partial<WriterSample> = {}) => ({
  ...{ resource: 'pods', writer: 'kubelet', namespace, puts: 10, objects: 4 },
  ...more,
});

test('sums objects across namespaces within a sample, not over time', () => {
  const writes = makeWrites([makeWriter('a'), makeWriter('b')]);
  expect(simulateWrites([{ writes }, { writes }])?.writers[0]?.objects).toBe(8);
});

test.each([
  ['ReplicaSet web-1', 'ReplicaSet web-1', 'ReplicaSet web-1'],
  ['ReplicaSet web-1', 'ReplicaSet web-2', 'ReplicaSet'],
  ['ReplicaSet web-1', 'Job sync', undefined],
])('pods of %s and of %s belong to %s', (one, other, both) =>
  expect(
    simulateWrites([{ writes: makeWrites([makeWriter('a', { owner: one }), makeWriter('b', { owner: other })]) }])
      ?.writers[0]?.owner,
  ).toBe(both),
);

test('rates from a sample of the entries are marked as estimates', () => {
  const found = simulateWrites([{ writes: makeWrites([makeWriter('a')], { isEstimate: true }) }]);
  expect(found?.writers.map(describeWriter)).toEqual([expect.stringContaining(' at about ')]);
  expect(found?.problem).toBe('estimated from a sample of the writes');
});

test('writes that etcd rejects after logging them count only as attempts', () => {
  const status = { errors: ['alarm:CORRUPT'] };
  const view = createMonitor({ windowSeconds: 60 }).push({
    ...makeSample({ seconds: 0, members: { a: { status } } }),
    writes: makeWrites([makeWriter('web')]),
  });
  expect(view.writes?.problem).toMatch(/^these are only attempts: .* the CORRUPT alarm is active$/);
});

describe('the WAL of a member that is down', () => {
  const at = (reached: number, index: number) => ({ reached, writes: makeWrites([], { index }) });
  test('stops advancing while the cluster continues', () =>
    expect(simulateWrites([at(50, 50), at(52, 50), at(54, 50)])?.problem).toMatch(/its member is down or cut off$/));
  test('is immediately reported as stale', () => {
    const makeMemberStep = (reached: number, index: number, isDown: boolean) => ({
      ...{ reached, isDown },
      writes: makeWrites([], { index, memberId: toMemberId('a') }),
    });
    const samples = [makeMemberStep(50, 50, false), makeMemberStep(52, 52, false), makeMemberStep(54, 52, true)];
    expect(simulateWrites(samples)?.problem).toBeUndefined();
    expect(simulateWrites([...samples, makeMemberStep(56, 52, true)])?.problem).toMatch(
      /its member is down or cut off$/,
    );
  });
  test('does not count the entries that it missed as new writes when it is back', () => {
    const makeWriteStep = (reached: number, index: number, puts: number) => ({
      reached,
      writes: makeWrites([makeWriter('a', { puts })], { index }),
    });
    const samples = [
      at(500, 50),
      at(510, 50),
      makeWriteStep(520, 300, 250),
      makeWriteStep(530, 530, 230),
      makeWriteStep(540, 540, 10),
    ];
    expect(simulateWrites(samples)?.total.writesPerSecond).toBe(5);
  });
  test.each([
    ['a moment behind', [at(50, 50), at(50, 50), at(52, 50)]],
    ['always somewhat behind', [at(50, 50), at(52, 50), at(54, 52)]],
    ['not written to', [at(50, 50), at(50, 50), at(50, 50)]],
  ])('is not confused with a WAL that is %s', (_, samples) => expect(simulateWrites(samples)?.problem).toBeUndefined());
});
