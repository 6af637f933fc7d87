import { rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { killChild } from '../../lab/children.ts';
import { toLabConnection } from '../../lab/cluster/connection.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { launchMember, waitUntilReady } from '../../lab/cluster/member.ts';
import { kill9, pause, resume } from '../../lab/inject/signals.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { findMemberSample, hasFullMembers, setUpPolling } from './polling.ts';

const { startTestCluster, startTestPolling, open } = setUpPolling();

/** Starts a cluster that is in use, and a stray etcd such as one started by mistake. */
async function startRealAndStray(members: 1 | 3): Promise<readonly [LabCluster, LabCluster]> {
  const both = await Promise.all([startTestCluster({ members }), startTestCluster()]);
  for (const value of ['1', '2', '3']) await both[0].members[0]?.api.put('often', value);
  return both;
}

test('selects the cluster in use even if an empty one is listed first', async () => {
  const [real, stray] = await startRealAndStray(3);
  const endpoints = [...stray.endpoints, ...real.endpoints];
  const one = startTestPolling(toLabConnection(real, { endpoints, hasExplicitEndpoints: true }));
  const sample = await one.until('its members', ({ members }) => members.length > 1);
  expect(sample.members.map(({ id }) => id).sort()).toEqual(real.members.map(({ id }) => id).sort());
  const [{ name, peerUrl } = expect.fail('it has a member')] = stray.members;
  expect(sample).toMatchObject({
    given: endpoints,
    endpoints: [{ endpoint: stray.endpoints[0], cluster: { voters: 1, revision: 1n, name, peerUrls: [peerUrl] } }],
  });
});

test('a cluster that responds after a stray one replaces it permanently', async () => {
  const [real, stray] = await startRealAndStray(1);
  const [member = expect.fail('it has a member')] = real.members;
  pause(member);
  const one = startTestPolling(toLabConnection(real, { endpoints: [...stray.endpoints, ...real.endpoints] }));
  const strayId = (await one.until('the stray one', ({ members }) => members.length > 0)).clusterId;
  resume(member);
  const found = await one.until('the cluster in use', ({ members: [row] }) => row?.id === member.id);
  expect(found.clusterId).not.toBe(strayId);
  pause(member);
  const silent = await one.until('its silence', ({ members: [row] }) => row?.statusError?.kind === 'timeout');
  resume(member);
  const back = await one.until('its answer', ({ members: [row] }) => row?.status !== undefined);
  expect([silent.clusterId, back.clusterId]).toEqual([found.clusterId, found.clusterId]);
});

test('a wiped member does not replace a down cluster until it receives writes', async () => {
  const cluster = await startTestCluster({ members: 3 });
  await cluster.members[0]?.api.put('a', '1');
  const one = startTestPolling(toLabConnection(cluster));
  const { clusterId } = await one.until('all members', hasFullMembers(3));
  await Promise.all(cluster.members.map(kill9));
  const [member = expect.fail('it has a member')] = cluster.members;
  rmSync(member.dataDir, { recursive: true });
  const again = { ...member, child: undefined };
  open.push({ stop: async () => again.child && killChild(again.child) });
  await launchMember(again, { initialCluster: `${member.name}=${member.peerUrl}`, state: 'new' });
  await waitUntilReady([again]);
  const isElsewhere = (sample: ClusterSample) =>
    findMemberSample(sample, 'm1')?.statusError?.kind === 'cluster-mismatch';
  for (let polls = 0; polls < 3; polls += 1) {
    const sample = await one.until('the other cluster', isElsewhere);
    expect([sample.clusterId, sample.members.length]).toEqual([clusterId, 3]);
  }
  await again.api.put('a', '1');
  await one.until('the new cluster', (sample) => sample.clusterId !== clusterId && hasFullMembers(1)(sample));
});
