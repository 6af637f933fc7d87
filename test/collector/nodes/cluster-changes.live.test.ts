import { expect, test } from 'vitest';
import { createFakeKubernetes, encodeNode } from '../../../lab/clients/kubernetes-nodes.ts';
import { encodeEncryptedObject } from '../../../lab/clients/kubernetes-object.ts';
import { addUser } from '../../../lab/cluster/auth.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower, waitForLeader } from '../../../lab/cluster/leadership.ts';
import { openReadValues } from '../../../lab/cluster/read-values.ts';
import { readClientTraffic } from '../../../lab/cluster/scrape.ts';
import { pause, resume } from '../../../lab/inject/signals.ts';
import { readNodes, type StoredNodes } from '../../../src/collector/nodes/read-nodes.ts';
import { setUpPolling } from '../polling.ts';
import { createSampler, findSampledNode, waitUntilApplied } from './cluster-nodes.ts';

const { startTestCluster } = setUpPolling();
const names = ['cp-1', 'cp-2', 'cp-3'];

/** Counts the Range calls other than those of the lock during `seconds`, in which the control plane is not read. */
async function countRangeCalls(
  seconds: number,
  cluster: LabCluster,
  samples: ReturnType<typeof createSampler>,
): Promise<number> {
  const { until } = samples;
  const first = await until(({ members }) =>
    members.every(({ linearizable, isReadOverdue }) => linearizable && !isReadOverdue),
  );
  const before = await readClientTraffic(cluster);
  const lockReads = new Set<string>();
  const last = await until(({ mono, members }) => {
    for (const { id, linearizable } of members)
      if ((linearizable?.at ?? 0) > first.at) lockReads.add(`${id} ${linearizable?.at}`);
    return mono > first.mono + seconds * 1000 && !members.some(({ isReadOverdue }) => isReadOverdue);
  });
  for (const { id, linearizable } of first.members) lockReads.delete(`${id} ${linearizable?.at}`);
  if (last.controlPlane?.readAt !== first.controlPlane?.readAt) return countRangeCalls(seconds, cluster, samples);
  return (await readClientTraffic(cluster)).ranges - before.ranges - lockReads.size;
}

test('queries an idle etcd without Kubernetes once, and finds nodes added later', async () => {
  const cluster = await startTestCluster({ names });
  const samples = createSampler(toLabConnection(cluster));
  expect(Object.keys((await samples.next()).members[0] ?? {}).join()).not.toContain('node');
  expect(await countRangeCalls(9, cluster, samples)).toBe(0);
  await createFakeKubernetes(cluster).addNodes();
  await samples.until((sample) => findSampledNode(sample, 'cp-1'));
});

test("does not query nodes on a member's host until that member is partitioned", async () => {
  const cluster = await startTestCluster({ members: 3, names, version: '3.5', proxyPeers: true });
  const kubernetes = createFakeKubernetes(cluster);
  await kubernetes.addNodes();
  await waitUntilApplied(cluster);
  const local = await pickFollower(cluster);
  const samples = createSampler(toLabConnection(cluster, { dataDir: local.dataDir }));
  await samples.next();
  const renewedAt = Date.now();
  await kubernetes.renewLease('cp-2', renewedAt);
  await waitUntilApplied(cluster);
  expect(await countRangeCalls(7, cluster, samples)).toBe(0);
  expect(findSampledNode(await samples.next(), 'cp-2')?.kubeletAt).toBe(renewedAt);
  await kubernetes.putNode('cp-2', 'cordoned');
  await samples.until((sample) => findSampledNode(sample, 'cp-2')?.cordoned);
  cluster.links?.partition(
    [local],
    cluster.members.filter((member) => member !== local),
  );
  await kubernetes.putNode('cp-2', 'cordoned-lost');
  await samples.until((sample) => findSampledNode(sample, 'cp-2')?.ready === false);
});

test('the sample that shows a frozen leader includes its cordon', async () => {
  const cluster = await startTestCluster({ members: 3, names });
  const kubernetes = createFakeKubernetes(cluster);
  await kubernetes.addNodes();
  const { next } = createSampler(toLabConnection(cluster));
  await next();
  const leader = await waitForLeader(cluster);
  await kubernetes.putNode(leader.name, 'cordoned');
  await waitUntilApplied(cluster);
  pause(leader);
  const { members } = await next().finally(() => resume(leader));
  expect(members.find(({ id }) => id === leader.id)).toMatchObject({
    statusError: { kind: 'timeout' },
    node: { cordoned: true },
  });
});

test.each(['3.4', '3.5'] as const)(
  'reports that a user on %s cannot read nodes, and stops querying',
  async (version) => {
    const cluster = await startTestCluster({ names, version, auth: { password: 'root' } });
    await createFakeKubernetes(cluster, '/kubernetes.io').addNodes();
    await addUser(cluster, 'monitor', 'secret');
    const connection = toLabConnection(cluster, { user: { name: 'monitor', password: 'secret' } });
    const samples = createSampler(connection);
    expect((await samples.next()).members[0]?.nodeProblem).toBe('this user is not allowed to read nodes');
    expect(await countRangeCalls(9, cluster, samples)).toBe(0);
    const { api } = await waitForLeader(cluster);
    await api.roleAdd('nodes');
    await api.grantKeys('nodes', '/kubernetes.io/minions/');
    await api.grantRole('monitor', 'nodes');
    expect(findSampledNode(await createSampler(connection).next(), 'cp-1')).toEqual({
      name: 'cp-1',
      addresses: ['192.0.2.2'],
      cordoned: false,
      ready: true,
    });
  },
);

test('reports an encrypted node', async () => {
  const cluster = await startTestCluster({ names });
  await cluster.members[0]?.api.put('/registry/minions/cp-1', encodeEncryptedObject(3000));
  expect((await createSampler(toLabConnection(cluster)).next()).members[0]?.nodeProblem).toBe(
    'its node is encrypted in etcd',
  );
});

test('matches a node by an address unique to one member and one node, and does not refetch unchanged nodes', async () => {
  const cluster = await startTestCluster();
  const kubernetes = createFakeKubernetes(cluster);
  const addNodes = (group: number) =>
    cluster.members[0]?.api.putAll(
      Array.from({ length: 120 }, (_, at) => [
        `/registry/minions/w-${group}-${at}`,
        encodeNode('w', 'ready', { address: '192.0.2.200' }),
      ]),
    );
  await Promise.all([1, 2].map(addNodes));
  const addresses = {
    z4: '192.0.2.1',
    z6: '2001:DB8:0::1',
    'z.example': '192.0.2.9',
    lo: '127.0.0.1',
    shared: '192.0.2.3',
  };
  for (const [name, address] of Object.entries(addresses)) await kubernetes.putNode(name, 'ready', { address });
  const hosts = ['192.0.2.1', '[2001:db8::1]', 'z.example', '127.0.0.1', '192.0.2.200', '192.0.2.7'];
  const members = hosts.map((id) => ({
    id,
    name: 'etcd',
    peerUrls: [`https://${id}:2380`],
    clientUrls: ['https://192.0.2.3:2379'],
  }));
  using values = openReadValues(cluster);
  let stored: StoredNodes | undefined;
  const found = async (now: number) => {
    do stored = await readNodes({ read: values.read, members, isFull: false, now }, stored);
    while (stored.search?.nextKey !== undefined);
    return hosts.map((id) => stored?.nodes.get(id)).map((node) => node?.name ?? node?.problem?.split(', and ')[1]);
  };
  const expected = [
    'z4',
    'z6',
    'z.example',
    'it has no unique address to search for',
    '240 nodes have its address',
    'no node has its address',
  ];
  expect(await found(0)).toEqual(expected);
  const before = await readClientTraffic(cluster);
  expect(await found(60_000)).toEqual(expected);
  expect((await readClientTraffic(cluster)).bytes - before.bytes).toBeLessThan(1000);
  await kubernetes.putNode('late', 'ready', { address: '192.0.2.7' });
  expect((await found(70_000)).at(-1)).toBe('late');
  await Promise.all([3, 4, 5, 6, 7, 8, 9].map(addNodes));
  expect((await found(140_000))[4]).toBe('clusters with more than 1000 nodes are not searched by address');
});
