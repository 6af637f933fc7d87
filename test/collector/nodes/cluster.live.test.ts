// @module-tag safety

import { expect, test } from 'vitest';
import { createFakeKubernetes, encodePod } from '../../../lab/clients/kubernetes-nodes.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import { pickFollower, waitForLeader } from '../../../lab/cluster/leadership.ts';
import { kill9 } from '../../../lab/inject/signals.ts';
import { watchCluster } from '../../../src/tools/actions/watch-cluster.ts';
import { setUpPolling } from '../polling.ts';
import { createSampler, findSampledNode, waitUntilApplied } from './cluster-nodes.ts';

const { startTestCluster } = setUpPolling();

test('the first sample includes nodes, and the one that shows a member down includes its cordon', async () => {
  const cluster = await startTestCluster({ members: 3, names: ['cp-1', 'cp-2-1a2b3c4d', 'cp-3'] });
  const kubernetes = createFakeKubernetes(cluster);
  await kubernetes.addNodes(['cp-1', 'cp-2', 'cp-3']);
  await kubernetes.renewLease('cp-2', 1_790_000_000_123);
  const leader = await waitForLeader(cluster);
  const before = await leader.api.status();
  const expected = {
    name: 'cp-2',
    addresses: ['192.0.2.2'],
    cordoned: false,
    ready: true,
    kubeletAt: 1_790_000_000_123,
  };
  expect(findSampledNode(await createSampler(toLabConnection(cluster), { statusOnly: true }).next(), 'cp-2')).toEqual(
    expected,
  );
  const watch = watchCluster(toLabConnection(cluster), new AbortController().signal);
  expect((await watch.sampleNow().finally(watch.close))?.members.map(({ sample }) => sample.node)).toContainEqual(
    expected,
  );
  const { next, until } = createSampler(toLabConnection(cluster));
  expect(findSampledNode(await next(), 'cp-2')).toEqual(expected);
  // Only an election is allowed to add a Raft entry.
  const after = await leader.api.status();
  expect(after.raftIndex - before.raftIndex).toBeLessThanOrEqual(after.term - before.term);

  const follower = await pickFollower(cluster);
  const name = follower.name.slice(0, 4);
  await kubernetes.putNode(name, 'cordoned', { cordonedAt: 1_790_000_001_000 });
  await waitUntilApplied(cluster);
  await kill9(follower);
  const node = findSampledNode(await next(), name);
  expect(node).toMatchObject({ cordoned: true, cordonedAt: 1_790_000_001_000 });
  expect(node?.podsLeft).toBeUndefined();

  await kill9(await waitForLeader(cluster));
  const lost = await until(({ members }) => members.every(({ status }) => status?.leaderId === undefined));
  expect(findSampledNode(lost, name)).toBe(node);
  expect(findSampledNode(await createSampler(toLabConnection(cluster)).next(), name)).toEqual(node);
});

test('keeps an unchanged node and reports a deleted one as gone', async () => {
  const cluster = await startTestCluster({ names: ['cp-1'] });
  const kubernetes = createFakeKubernetes(cluster, '/kubernetes.io');
  await kubernetes.addNodes(['cp-1', 'w-1']);
  const { now, until } = createSampler(toLabConnection(cluster));
  const node = findSampledNode(await now(), 'cp-1');
  expect(node?.ready).toBe(true);
  expect(findSampledNode(await now(), 'cp-1')).toBe(node);
  await kubernetes.deleteNode('cp-1');
  const { members } = await until((sample) => findSampledNode(sample, 'cp-1') === undefined);
  expect(members[0]?.nodeProblem).toBe("no node has this member's name, and it has no unique address to search for");
});

test('the WAL shows drain progress unless nodes are disabled', async () => {
  const cluster = await startTestCluster({ names: ['cp-1'] });
  const kubernetes = createFakeKubernetes(cluster);
  await kubernetes.addNodes();
  const connection = toLabConnection(cluster, { dataDir: cluster.members[0]?.dataDir });
  const { now } = createSampler(connection, { intervalSeconds: 30, followsPods: true });
  const off = createSampler({ ...connection, skipNodes: true }, { intervalSeconds: 30 });
  await Promise.all([now(), off.now()]);
  await kubernetes.putPod('a', 'cp-1');
  await kubernetes.putPod('proxy', 'cp-1', { owner: 'DaemonSet' });
  await kubernetes.putNode('cp-1', 'cordoned');
  await kubernetes.evictPod('b', 'cp-1');
  const startedAt = await now();
  expect(findSampledNode(startedAt, 'cp-1')).toMatchObject({
    cordoned: true,
    podsLeft: 2,
    hasAllPods: true,
    evictedAt: startedAt.at,
  });
  await Promise.all(['a', 'b'].map(kubernetes.deletePod));
  expect(findSampledNode(await now(), 'cp-1')?.podsLeft).toBe(0);
  const { members, writes } = await off.now();
  expect(writes?.writers.map(({ resource }) => resource)).toContain('nodes');
  expect([members[0]?.node, members[0]?.nodeProblem, writes?.nodes]).toEqual([undefined, undefined, undefined]);
});

test('a paced scan counts the pods of a larger cluster, and a pod that has moved to the next node', async () => {
  const cluster = await startTestCluster({ members: 3, names: ['cp-1', 'cp-2', 'cp-3'] });
  const kubernetes = createFakeKubernetes(cluster);
  await kubernetes.addNodes();
  const { api } = await waitForLeader(cluster);
  for (let batch = 0; batch < 12; batch += 1) {
    const toPod = (index: number) => encodePod(`p${index}`, index < 2 ? `cp-${index + 1}` : 'worker');
    await api.putAll(Array.from({ length: 100 }, (_, index) => [`/registry/pods/n${batch}/p${index}`, toPod(index)]));
  }
  const connection = toLabConnection(cluster, { dataDir: cluster.members[0]?.dataDir });
  const { until } = createSampler(connection, { intervalSeconds: 0.2, followsPods: true });
  const countPods = async (name: string) => {
    await kubernetes.putNode(name, 'cordoned');
    const scanned: number[] = [];
    const sample = await until((latest) => {
      const { podScan, hasAllPods = false } = findSampledNode(latest, name) ?? {};
      if (podScan?.total !== undefined) scanned.push(podScan.total);
      return hasAllPods;
    });
    return { podsLeft: findSampledNode(sample, name)?.podsLeft, scanned: scanned[0] };
  };
  expect(await countPods('cp-1')).toEqual({ podsLeft: 12, scanned: 1200 });
  await kubernetes.putPod('moved', 'cp-2');
  expect(await countPods('cp-2')).toMatchObject({ podsLeft: 13 });
});
