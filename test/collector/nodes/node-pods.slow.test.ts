import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodePod } from '../../../lab/clients/kubernetes-nodes.ts';
import { makeMember } from '../../../lab/samples/samples.ts';
import type { ReadValues } from '../../../src/collector/nodes/node-keys.ts';
import { createNodePods, type PodUpdate } from '../../../src/collector/nodes/node-pods.ts';
import { findEtcdTrouble, podScanBudget } from '../../../src/collector/nodes/pod-scan.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';

const cordonedAt = Date.UTC(2100, 0);
const nodes = new Set(['cp-1', 'cp-2']);
const unpaced = { ...podScanBudget, podsPerSecond: Infinity, bytesPerSecond: Infinity, busyShare: Infinity };

/** Pods in an in-memory etcd, and the reader that follows cp-1 and cp-2. */
function setUp(budget = unpaced, hasWal = false) {
  const store = new Map<string, { value: Uint8Array; modRevision: bigint }>();
  const sent = { requests: 0, values: 0 };
  const faults = { afterRequests: Infinity, losesWrites: false };
  let revision = 0n;
  const read = (async ({ key, end, limit, minModRevision = 0n }: Parameters<ReadValues>[0]) => {
    if (sent.requests >= faults.afterRequests) throw new Error('connection reset');
    const [from, to] = [Buffer.from(key).toString(), end && Buffer.from(end).toString()];
    const found = [...store].filter(([name]) => (to === undefined ? name === from : name >= from && name < to));
    const kvs = found
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .filter(([, { modRevision }]) => modRevision >= minModRevision)
      .slice(0, limit)
      .map(([name, stored]) => ({ key: Buffer.from(name), ...stored }));
    sent.requests += 1;
    sent.values += kvs.length;
    return { count: found.length, kvs, more: found.length > limit };
  }) as unknown as ReadValues;
  const pods = createNodePods('/registry', budget);
  const put = (name: string, value: Uint8Array) => {
    revision += 1n;
    store.set(`/registry/pods/shop/${name}`, { value, modRevision: revision });
    if (hasWal && !faults.losesWrites) pods.onPut(`/registry/pods/shop/${name}`, value);
  };
  return {
    sent,
    faults,
    put,
    getProgress: pods.getProgress,
    fill(count: number) {
      for (let index = 0; index < count; index += 1) put(`other-${index}`, encodePod('other', 'worker'));
    },
    remove: (name: string) => store.delete(`/registry/pods/shop/${name}`),
    async sample(at: number, names = ['cp-1'], overrides: Partial<PodUpdate> = {}) {
      const cordoned = new Map(names.map((name) => [name, { cordoned: true, cordonedAt }]));
      const wal = hasWal && !faults.losesWrites ? 'complete' : 'incomplete';
      await pods.update({ at, nodes, cordoned, wal, read, ...overrides });
      return pods.getProgress(names[0] ?? 'cp-1');
    },
  };
}

const encodePodJson = (metadata: object, phase = 'Running') =>
  Buffer.from(JSON.stringify({ kind: 'Pod', metadata, spec: { nodeName: 'cp-1' }, status: { phase } }));

test('counts an unchanged pod, such as one held by a disruption budget, until it is deleted', async () => {
  const etcd = setUp();
  for (const name of ['held', 'evicted']) etcd.put(name, encodePod(name, 'cp-1'));
  etcd.put('daemon', encodePod('daemon', 'cp-1', { owner: 'DaemonSet' }));
  etcd.fill(120);
  expect(await etcd.sample(1)).toEqual({ podsLeft: 2, hasAllPods: true, lastPods: ['shop/evicted', 'shop/held'] });

  Object.assign(etcd.sent, { requests: 0, values: 0 });
  etcd.put('evicted', encodePod('evicted', 'cp-1', { evicted: true }));
  expect(await etcd.sample(2)).toMatchObject({ podsLeft: 2, evictedAt: 2 });
  expect(etcd.sent).toEqual({ requests: 2, values: 1 });
  etcd.remove('evicted');
  expect(await etcd.sample(3)).toMatchObject({ podsLeft: 1, evictedAt: 3 });
  expect(await etcd.sample(60)).toMatchObject({ podsLeft: 1, evictedAt: 3 });
  etcd.put('held', encodePod('held', 'cp-2'));
  expect(await etcd.sample(61)).toMatchObject({ podsLeft: 0, hasAllPods: true });
  expect(await etcd.sample(62, [])).toEqual({});
});

test('names no pod while more than two are left', async () => {
  const etcd = setUp();
  for (const name of ['a', 'b', 'c']) etcd.put(name, encodePod(name, 'cp-1'));
  expect(await etcd.sample(1)).toEqual({ podsLeft: 3, hasAllPods: true });
});

test('one encrypted pod makes the result unknown, and the scan is not repeated', async () => {
  const etcd = setUp();
  etcd.put('secret', Buffer.from('k8s:enc:aescbc:v1:key1:xxxx'));
  const unknown = { podScan: { read: 1, total: 1, problem: expect.stringContaining('encrypted') } };
  expect([await etcd.sample(1), await etcd.sample(2), etcd.sent.requests]).toEqual([unknown, unknown, 1]);
});

test('paces the scan after the first pods, and meanwhile gives a lower bound and the evictions in the WAL', async () => {
  const etcd = setUp({ ...unpaced, exemptPods: 20, podsPerSecond: 0.001 }, true);
  etcd.put('a', encodePod('a', 'cp-1'));
  etcd.put('z', encodePod('z', 'cp-1'));
  etcd.fill(100);
  expect(await etcd.sample(1)).toEqual({ podsLeft: 1, podScan: { read: 41, total: 102 } });
  etcd.put('z', encodePod('z', 'cp-1', { evicted: true }));
  expect(await etcd.sample(2)).toEqual({ podsLeft: 2, podScan: { read: 41, total: 102 }, evictedAt: 2 });
});

test('pauses while etcd is in trouble, and continues after a failure without reading a pod twice', async () => {
  const etcd = setUp({ ...unpaced, exemptPods: 10 });
  etcd.fill(100);
  const paused = { podScan: { read: 16, total: 100, pause: 'cp-3 lags' } };
  for (const at of [1, 2]) expect(await etcd.sample(at, ['cp-1'], { trouble: 'cp-3 lags' })).toEqual(paused);
  etcd.faults.afterRequests = 2;
  expect(await etcd.sample(3)).toEqual({ podScan: { read: 41, total: 100, pause: 'a read failed: connection reset' } });
  etcd.faults.afterRequests = Infinity;
  expect(await etcd.sample(4)).toEqual({ podsLeft: 0, hasAllPods: true });
  expect(etcd.sent.values).toBe(100);
});

test.each([
  ['with the WAL', true, 1],
  ['without the WAL', false, 2],
])('counts a pod that moved to the next node after the scan, %s', async (_, hasWal, scans) => {
  const etcd = setUp(unpaced, hasWal);
  etcd.fill(100);
  for (const name of ['stays', 'ends']) etcd.put(name, encodePod(name, 'cp-2'));
  await etcd.sample(1);
  etcd.put('moved', encodePod('moved', 'cp-2'));
  etcd.remove('ends');
  await etcd.sample(2, []);
  await etcd.sample(3, ['cp-2']);
  const left = { podsLeft: 2, hasAllPods: true, lastPods: ['shop/moved', 'shop/stays'] };
  expect(await etcd.sample(4, ['cp-2'])).toEqual(left);
  expect(Math.floor(etcd.sent.values / 100)).toBe(scans);
});

test('never claims all pods while one is missing, whatever the order of writes, cordons and faults', async () => {
  const node = fc.constantFrom(...nodes);
  const step = fc.record({
    puts: fc.array(fc.tuple(fc.nat(5), node), { maxLength: 2 }),
    removes: fc.array(fc.nat(5), { maxLength: 1 }),
    cordoned: fc.subarray([...nodes]),
    fault: fc.constantFrom('none', 'none', 'none', 'none', 'gap', 'trouble'),
  });
  let proofs = 0;
  await fc.assert(
    fc.property(fc.array(step, { minLength: 8, maxLength: 20 }), async (steps) => {
      const etcd = setUp({ ...unpaced, exemptPods: 0, podsPerPage: 2 }, true);
      const truth = new Map<number, string>();
      let before: string[] = [];
      for (const [at, { puts, removes, cordoned, fault }] of steps.entries()) {
        etcd.faults.losesWrites = fault === 'gap';
        // The scheduler puts no pod on a node that stays cordoned.
        for (const [id, name] of puts.filter(([, to]) => !(before.includes(to) && cordoned.includes(to)))) {
          etcd.put(`pod-${id}`, encodePod(`pod-${id}`, name));
          truth.set(id, name);
        }
        for (const id of removes) if (truth.delete(id)) etcd.remove(`pod-${id}`);
        await etcd.sample(at, cordoned, { trouble: fault === 'trouble' ? 'cp-3 lags' : undefined });
        for (const name of cordoned.filter((candidate) => etcd.getProgress(candidate).hasAllPods)) {
          expect(etcd.getProgress(name).podsLeft).toBe([...truth.values()].filter((on) => on === name).length);
          proofs += 1;
        }
        before = cordoned;
      }
    }),
  );
  expect(proofs).toBeGreaterThan(0);
});

test('a later drain waits for a pod that tolerated an earlier cordon', async () => {
  const etcd = setUp(unpaced, true);
  etcd.put('tolerant', encodePodJson({ creationTimestamp: new Date(cordonedAt + 60_000).toISOString() }));
  expect(await etcd.sample(1)).toMatchObject({ podsLeft: 0 });
  await etcd.sample(2, []);
  const cordoned = new Map([['cp-1', { cordoned: true, cordonedAt: cordonedAt + 120_000 }]]);
  await etcd.sample(3, ['cp-1'], { cordoned });
  expect(await etcd.sample(4, ['cp-1'], { cordoned })).toMatchObject({ podsLeft: 1, hasAllPods: true });
});

test.each([
  [{}, undefined],
  [{ leaderId: undefined }, 'b has no leader'],
  [{ raftIndex: 5000, appliedIndex: 100 }, 'b lags'],
  [{ rttSeconds: 2 }, 'b is slow'],
  [{ errors: ['memberID:1 alarm:NOSPACE'] }, 'an alarm is active'],
  [undefined, 'b does not respond'],
])('etcd is in trouble if a voter has the status %o: %s', (change, trouble) => {
  const [a, b] = [makeMember('a', {}, 0), makeMember('b', {}, 0)];
  const changed = { ...b, metrics: undefined, status: change && { ...b.status, ...change } };
  expect(findEtcdTrouble({ members: [a, changed] } as unknown as ClusterSample)).toBe(trouble);
});

test('does not wait for a running upgrade job or a pod created after the cordon', async () => {
  const etcd = setUp();
  etcd.put('upgrade', encodePodJson({ labels: { 'upgrade.cattle.io/plan': 'server-plan' } }));
  etcd.put('tolerant', encodePodJson({ creationTimestamp: new Date(cordonedAt + 60_000).toISOString() }));
  expect(await etcd.sample(1)).toEqual({ podsLeft: 0, hasAllPods: true, isUpgrading: true });
});

test('the finished job of an earlier upgrade is an ordinary pod', async () => {
  const etcd = setUp();
  etcd.put('upgrade', encodePodJson({ labels: { 'upgrade.cattle.io/plan': 'server-plan' } }, 'Succeeded'));
  expect(await etcd.sample(1)).toEqual({ podsLeft: 1, hasAllPods: true, lastPods: ['shop/upgrade'] });
});
