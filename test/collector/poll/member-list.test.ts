import { setTimeout as after } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { makeMember } from '../../../lab/samples/samples.ts';
import { createKnownCluster } from '../../../src/collector/poll/known-cluster.ts';
import { findCluster, refreshMemberList } from '../../../src/collector/poll/member-list.ts';
import { EtcdError } from '../../../src/etcd/transport/etcd-error.ts';
import type { EtcdClient } from '../../../src/etcd/transport/grpc/etcd-client.ts';

/** The cluster that responds at an endpoint, and its delay in ms. */
type FakeEndpoint = { readonly of: FakeCluster; readonly afterMs?: number };
type FakeCluster = { readonly clusterId: string; readonly revision: bigint; readonly hosts: readonly string[] };

const stray: FakeCluster = { clusterId: '5', revision: 1n, hosts: ['stray'] };
const real: FakeCluster = { clusterId: '7', revision: 31n, hosts: ['a', 'b', 'c'] };

/** Returns the cluster that is selected among these endpoints. An undefined endpoint refuses connections. */
async function selectCluster(places: Readonly<Record<string, FakeEndpoint | undefined>>): Promise<string | undefined> {
  const endpoints = Object.keys(places).map((host) => `http://${host}:2379`);
  const client = (endpoint: string) => {
    const { hostname } = new URL(endpoint);
    const answer = async () => {
      const { of, afterMs = 0 } = places[hostname] ?? {};
      await after(afterMs);
      if (of === undefined) throw new EtcdError('refused', 'nothing is listening');
      const urls = (host: string) => [`http://${host}:2379`];
      const members = of.hosts.map((id) => ({ id, name: id, peerUrls: [], clientUrls: urls(id), learner: false }));
      const { status } = makeMember(hostname, { status: { revision: of.revision } }, 0);
      return { from: { clusterId: of.clusterId, memberId: hostname }, members, status };
    };
    return { memberList: answer, status: answer } as unknown as EtcdClient;
  };
  const cluster = createKnownCluster(endpoints, true);
  await findCluster(endpoints, { client, cluster, deadlineAt: performance.now() + 5_000 });
  return cluster.clusterId();
}

test.each([
  ['an empty one stands first', { stray: { of: stray }, a: { of: real }, b: { of: real } }, real],
  ['it has one endpoint, and stands last', { stray: { of: stray }, a: { of: real } }, real],
  ['it answers later than the empty one', { stray: { of: stray }, a: { of: real, afterMs: 600 } }, real],
  ['its other members are down', { stray: { of: stray }, a: undefined, b: undefined, c: { of: real } }, real],
  ['they are alike', { a: { of: real }, d: { of: { ...real, clusterId: '9', hosts: ['d', 'e', 'f'] } } }, real],
])('selects the intended cluster: %s', async (_, places, { clusterId }) => {
  expect(await selectCluster(places)).toBe(clusterId);
});

test.each([
  ['takes the member list from its peers', '7', ['a', 'local']],
  ['ignores a peer of another cluster', '9', ['local']],
])('a local learner %s', async (_, peerClusterId, names) => {
  const toMember = (id: string) => ({
    id,
    name: id,
    peerUrls: [`http://${id}:2380`],
    clientUrls: [],
    learner: id !== 'a',
  });
  const learner = {
    memberList: () => Promise.reject(new EtcdError('rpc', 'etcdserver: rpc not supported for learner')),
    status: async () => ({ from: { clusterId: '7', memberId: 'local' } }),
  };
  const from = { clusterId: peerClusterId, memberId: 'a' };
  const voter = { memberList: async () => ({ from, members: ['a', 'local'].map(toMember) }) };
  const client = (endpoint: string) => (endpoint === 'http://a:2379' ? voter : learner) as unknown as EtcdClient;
  const cluster = createKnownCluster(['http://local:2379'], true);
  const query = { client, cluster, deadlineAt: performance.now() + 5_000, localName: 'local' };
  await findCluster(['http://local:2379'], query, {
    endpoints: ['http://a:2379'],
    localPeerUrl: 'http://local:2380',
    members: [],
  });
  expect([cluster.clusterId(), cluster.members().map(({ name }) => name)]).toEqual(['7', names]);
});

test.each([
  ['the name and the peer URL of a configured member', 'a', '7'],
  ['only its address', 'other', undefined],
])('a member list without the local member, but with %s', async (_, name, clusterId) => {
  const members = [{ id: 'a', name, peerUrls: ['http://a:2380'], clientUrls: ['http://a:2379'], learner: false }];
  const voter = { memberList: async () => ({ from: { clusterId: '7', memberId: 'a' }, members }) };
  const down = { memberList: () => Promise.reject(new EtcdError('refused', 'connection refused')) };
  const client = (endpoint: string) => (endpoint === 'http://a:2379' ? voter : down) as unknown as EtcdClient;
  const cluster = createKnownCluster(['http://local:2379'], true);
  await findCluster(
    ['http://local:2379'],
    { client, cluster, deadlineAt: performance.now() + 5_000 },
    {
      endpoints: ['http://a:2379'],
      localPeerUrl: 'http://local:2380',
      members: [{ name: 'a', peerUrl: 'http://a:2380' }],
    },
  );
  expect(cluster.clusterId()).toBe(clusterId);
  expect(cluster.listUnassigned().map(({ endpoint }) => endpoint)).toEqual(['http://local:2379']);
});

test('names the member that responds at an address that only another member advertises', () => {
  const toMember = (id: string, host: string) => ({
    id,
    name: id,
    peerUrls: [],
    clientUrls: [`http://${host}:2379`],
    learner: false,
  });
  const members = [toMember('a', 'floating'), toMember('b', 'b'), toMember('c', 'balancer'), toMember('d', 'balancer')];
  const cluster = createKnownCluster(['http://b:2379'], true);
  cluster.recordMemberList('7', members);
  for (const host of ['b', 'floating', 'balancer'])
    cluster.recordResponse(`http://${host}:2379`, { clusterId: '7', memberId: 'b' });
  cluster.selectCluster();
  expect(members.map(cluster.findResponder)).toEqual(['b', undefined, undefined, undefined]);
});

test('waits for an unresponsive endpoint only if no member list includes it', () => {
  const cluster = createKnownCluster(['http://a:2379', 'http://b:2379'], true);
  cluster.recordResponse('http://a:2379', { clusterId: '7', memberId: 'a' });
  expect(cluster.hasPendingEndpoint()).toBe(true);
  const b = { id: 'b', name: 'b', peerUrls: [], clientUrls: ['http://b:2379'], learner: false };
  cluster.recordMemberList('7', [b]);
  expect(cluster.hasPendingEndpoint()).toBe(false);
});

test('takes the member list from the next member if the first hangs', async () => {
  const cluster = createKnownCluster(['http://a:2379'], true);
  const from = { clusterId: '7', memberId: 'a' };
  cluster.recordResponse('http://a:2379', from);
  cluster.recordMemberList('7', []);
  cluster.selectCluster();
  const members = [{ id: 'a', name: 'a', peerUrls: [], clientUrls: [], learner: false }];
  const lists = [new Promise(() => undefined), Promise.resolve({ from, members })];
  const sources = lists.map((list) => ({ memberList: () => list }) as unknown as EtcdClient);
  const client = () => expect.fail('only the sources are asked');
  await refreshMemberList(sources, { client, cluster, deadlineAt: performance.now() + 60_000 });
  expect(cluster.members()).toEqual(members);
});

test.each([
  ['one member that is being written to', { a: 'x', b: 'x' }, () => 1, []],
  ['different names', { a: 'x', b: 'y' }, () => 0, ['http://b:2379']],
  ['different data', { a: 'x', b: 'x' }, (host: string) => (host === 'b' ? 5 : 0), ['http://b:2379']],
])('two endpoints with the default IDs and %s', async (_, names: Record<string, string>, getWrites, separate) => {
  const from = { clusterId: 'cdf818194e3a8c32', memberId: '8e9e05c52164694d' };
  const urls = { peerUrls: ['http://localhost:2380'], clientUrls: ['http://localhost:2379'] };
  let shared = 1n;
  const client = (endpoint: string) => {
    const { hostname } = new URL(endpoint);
    const members = [{ id: from.memberId, name: names[hostname], learner: false, ...urls }];
    const status = async () => {
      const writes = BigInt(getWrites(hostname));
      if (writes === 1n) shared += 1n;
      return { from, status: { revision: shared + writes, raftIndex: shared + writes } };
    };
    return { memberList: async () => ({ from, members }), status } as unknown as EtcdClient;
  };
  const endpoints = ['http://a:2379', 'http://b:2379'];
  const cluster = createKnownCluster(endpoints, true);
  await findCluster(endpoints, { client, cluster, deadlineAt: performance.now() + 5_000 });
  expect(cluster.listUnassigned().map(({ endpoint }) => endpoint)).toEqual(separate);
  expect([cluster.members()[0]?.name, cluster.listUnidentified()]).toEqual(['x', separate]);
});
