import { expect, test } from 'vitest';
import type { ReadValues } from '../../../src/collector/nodes/node-keys.ts';
import { createNodePods } from '../../../src/collector/nodes/node-pods.ts';
import { encodePod } from '../../lab/kubernetes-nodes.ts';

const cordonedAt = Date.UTC(2100, 0);

/** Pods in an in-memory etcd, and the reader that follows cp-1. */
function setUp() {
  const store = new Map<string, { value: Uint8Array; modRevision: bigint }>();
  const sent = { requests: 0, values: 0 };
  let revision = 0n;
  const read = (async ({ key, end, limit, minModRevision = 0n }: Parameters<ReadValues>[0]) => {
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
  const pods = createNodePods('/registry');
  return {
    sent,
    put(name: string, value: Uint8Array) {
      revision += 1n;
      store.set(`/registry/pods/shop/${name}`, { value, modRevision: revision });
    },
    remove: (name: string) => store.delete(`/registry/pods/shop/${name}`),
    async sample(at: number, cordoned = true) {
      await pods.update(new Map(cordoned ? [['cp-1', { cordoned, cordonedAt }]] : []), read, at);
      return pods.getProgress('cp-1');
    },
  };
}

const encodePodJson = (metadata: object, phase = 'Running') =>
  Buffer.from(JSON.stringify({ kind: 'Pod', metadata, spec: { nodeName: 'cp-1' }, status: { phase } }));

test('counts an unchanged pod, such as one held by a disruption budget, until it is deleted', async () => {
  const etcd = setUp();
  for (const name of ['held', 'evicted']) etcd.put(name, encodePod(name, 'cp-1'));
  etcd.put('daemon', encodePod('daemon', 'cp-1', { owner: 'DaemonSet' }));
  for (let index = 0; index < 120; index += 1) etcd.put(`other-${index}`, encodePod('other', 'cp-2'));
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
  expect(await etcd.sample(62, false)).toEqual({});
});

test('names no pod while more than two are left', async () => {
  const etcd = setUp();
  for (const name of ['a', 'b', 'c']) etcd.put(name, encodePod(name, 'cp-1'));
  expect(await etcd.sample(1)).toEqual({ podsLeft: 3, hasAllPods: true });
});

test('one encrypted pod makes the result unknown, and the scan is not repeated', async () => {
  const etcd = setUp();
  etcd.put('secret', Buffer.from('k8s:enc:aescbc:v1:key1:xxxx'));
  expect([await etcd.sample(1), await etcd.sample(2), etcd.sent.requests]).toEqual([{}, {}, 1]);
});

test('reads only one page in a cluster with over 5,000 pods', async () => {
  const etcd = setUp();
  const value = encodePod('other', 'cp-2');
  for (let index = 0; index <= 5000; index += 1) etcd.put(`other-${index}`, value);
  expect([await etcd.sample(1), etcd.sent.requests]).toEqual([{}, 1]);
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
