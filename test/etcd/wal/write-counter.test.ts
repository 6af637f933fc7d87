import { expect, test } from 'vitest';
import { createWriteCounter } from '../../../src/etcd/wal/write-counter.ts';
import { sumWrites } from '../../../src/model/view/writes.ts';

function createCounter() {
  const { add, flush } = createWriteCounter();
  const remove = (key: string, times = 1) =>
    add({ writes: Array(times).fill({ kind: 'delete', key: Buffer.from(key), bytes: 10 }) });
  return { remove, flush, sum: () => sumWrites([{ seconds: 1, ...flush() }]) };
}

test('finds a heavy writer that starts after many light ones', () => {
  const { remove, sum } = createCounter();
  for (let app = 0; app < 1500; app += 1) remove(`/app-${app}/a/1`);
  remove('/registry/pods/late/web', 50);
  const { writers, total } = sum();
  expect(writers[0]).toMatchObject({ resource: 'pods', namespaces: ['late'], writesPerSecond: 50 });
  expect([writers.length, total.writesPerSecond]).toEqual([100, 1550]);
});

test.each([800, 2500])('counts all writes of a writer in %i namespaces', (count) => {
  const { remove, sum } = createCounter();
  remove('/registry/leases/kube-system/a', 200);
  for (let team = 0; team < count; team += 1) remove(`/registry/pods/team-${team}/web`);
  const { writers, others } = sum();
  expect(writers).toMatchObject([
    { resource: 'pods', writesPerSecond: count, namespaces: expect.arrayContaining(['(others)']) },
    { resource: 'leases', writesPerSecond: 200, namespaces: ['kube-system'] },
  ]);
  expect(others.writesPerSecond).toBe(0);
});

test('reports the nodes that do not fit in one sample in the next ones', () => {
  const { remove, flush } = createCounter();
  for (let node = 0; node < 2500; node += 1) remove(`/registry/minions/node-${node}`);
  const samples = [flush(), flush(), flush(), flush()];
  expect(samples.map(({ nodes }) => nodes?.length)).toEqual([1000, 1000, 500, undefined]);
  expect(samples[2]?.nodes?.at(-1)).toEqual({ name: 'node-2499', state: 'deleted' });
});

test("leaves out etcdoc's own keys, except those of a benchmark", () => {
  const { remove, sum } = createCounter();
  for (const key of ['reservation', 'waiting/a', 'write-test', 'no-such-key/a']) remove(`etcdoc/${key}`, 10);
  remove('etcdoc/perf/a');
  expect(sum().total.writesPerSecond).toBe(1);
});
