// @module-tag safety

import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../lab/cluster/connection.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { pickFollower, waitForLeader } from '../../lab/cluster/leadership.ts';
import type { LabMember } from '../../lab/cluster/member.ts';
import { addMember } from '../../lab/cluster/membership.ts';
import { startTcpProxy, type TcpProxy } from '../../lab/inject/forward.ts';
import { watchMembers } from '../../src/collector/poll/watch-members.ts';
import { createMemberClients, type MemberClients } from '../../src/etcd/transport/member-clients.ts';
import type { ClusterView, MemberView } from '../../src/model/view/view.ts';

const keepAlive = { everyMs: 10_000, timeoutMs: 10_000 };
let cluster: LabCluster;
let other: LabCluster;
/** Simulates a load balancer, whose target can change with each connection. */
let balancer: TcpProxy;
let clients: MemberClients | undefined;
beforeAll(async () => {
  [cluster, other] = await Promise.all([startCluster({ members: 3 }), startCluster()]);
  balancer = await startTcpProxy(cluster.endpoints[0] ?? '');
});
afterEach(() => clients?.close());
afterAll(async () => {
  await balancer?.close();
  await Promise.all([cluster?.stop(), other?.stop()]);
});

async function readView(): Promise<ClusterView> {
  const watch = watchMembers(toLabConnection(cluster), { windowSeconds: 5, signal: new AbortController().signal });
  try {
    return (await watch.sampleNow()) ?? expect.fail('it was not stopped');
  } finally {
    watch.close();
  }
}

/** Creates clients that have both the balancer and the advertised URLs as addresses of the member. */
async function openClientsBehindBalancer({ id }: LabMember, clientUrls?: readonly string[]): Promise<MemberClients> {
  const view = await readView();
  const changed = (member: MemberView): MemberView => {
    const { sample } = member;
    const behind = { ...sample, endpoint: balancer.url, clientUrls: clientUrls ?? sample.clientUrls, peerUrls: [] };
    return member.id === id ? { ...member, sample: behind } : member;
  };
  const connection = toLabConnection({ endpoints: [balancer.url], tls: undefined });
  clients = createMemberClients({ ...view, members: view.members.map(changed) }, connection);
  return clients;
}

/** Returns the number of defragmentations of each member. */
const countDefragmentations = () =>
  Promise.all(
    cluster.members.map(async ({ metricsUrl }) => {
      const page = await (await fetch(`${metricsUrl}/metrics`)).text();
      return Number(/^etcd_disk_backend_defrag_duration_seconds_count (\d+)/m.exec(page)?.[1]);
    }),
  );

test('defragments the intended member wherever the address routes', async () => {
  const [first, second] = cluster.members;
  if (!first || !second) throw new Error('there are three members');
  const { writer, client } = await openClientsBehindBalancer(first);
  balancer.retarget(second.clientUrl);
  await writer(first.id).defragment(10_000, keepAlive);
  expect(await countDefragmentations()).toEqual([1, 0, 0]);
  expect((await client(first.id).status(5_000)).from.memberId).toBe(first.id);
});

test('sends the transfer to the leader, not to whichever member is at its address', async () => {
  const [leader, follower] = [await waitForLeader(cluster), await pickFollower(cluster)];
  const { writer } = await openClientsBehindBalancer(leader);
  balancer.retarget(follower.clientUrl);
  await writer(leader.id).moveLeader(follower.id, 5_000);
  await expect.poll(async () => (await waitForLeader(cluster)).name).toBe(follower.name);
});

test('re-identifies the member on a new connection, and the error says what to do', async () => {
  const [first, second] = cluster.members;
  if (!first || !second) throw new Error('there are three members');
  balancer.retarget(first.clientUrl);
  const { writer, client } = await openClientsBehindBalancer(first, []);
  const before = await countDefragmentations();
  await writer(first.id).compact(1n, 5_000, keepAlive);
  await client(first.id).status(5_000);
  balancer.retarget(second.clientUrl);
  const refused = `no known address reaches ${first.name} (${balancer.url} is served by ${second.name}): pass its own address with --endpoints`;
  const eventually = { timeout: 30_000 };
  // The first call can fail because it finds the old connection closed.
  await expect.poll(() => client(first.id).status(5_000).catch(String), eventually).toContain(refused);
  await expect.poll(() => writer(first.id).defragment(5_000, keepAlive).catch(String), eventually).toContain(refused);
  expect(await countDefragmentations()).toEqual(before);
  // Any member can serve a lease request.
  const lease = await writer(first.id).grantLease(60, 5_000);
  await writer(first.id).revokeLease(lease, 5_000);
});

test('sends no call to a different cluster at the address, even one any member could serve', async () => {
  const [first] = cluster.members;
  if (!first) throw new Error('there are three members');
  const { writer } = await openClientsBehindBalancer(first, []);
  balancer.retarget(other.endpoints[0] ?? '');
  const refused = new RegExp(`${balancer.url} is served by another cluster \\(`);
  await expect(writer(first.id).grantLease(60, 5_000)).rejects.toThrow(refused);
  await expect(writer(first.id).defragment(5_000, keepAlive)).rejects.toThrow(refused);
});

test('picks up an added member from a newer view and keeps the existing clients', async () => {
  const [first] = cluster.members;
  if (!first) throw new Error('there are three members');
  clients = createMemberClients(await readView(), toLabConnection(cluster));
  const kept = clients.writer(first.id);
  const added = await addMember(cluster, 'm4');
  expect(() => clients?.writer(added.id)).toThrow('not in the view');
  clients.setView(await readView());
  await clients.writer(added.id).defragment(10_000, keepAlive);
  expect(clients.writer(first.id)).toBe(kept);
});
