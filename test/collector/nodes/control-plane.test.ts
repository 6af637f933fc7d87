import { describe, expect, test } from 'vitest';
import { encodeHeldLease, encodeNode, type HeldLease } from '../../../lab/clients/kubernetes-nodes.ts';
import { sampleCluster, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { createControlPlane } from '../../../src/collector/nodes/control-plane.ts';
import type { ReadValues } from '../../../src/collector/nodes/node-keys.ts';
import { formatControlPlane, toControlPlaneJson } from '../../../src/report/control-plane-report.ts';
import { evaluateSamples } from '../../model/checks/check-findings.ts';

/**
 * Fakes the keys of a cluster of members a, b and c. Those in `onNodes` have a node.
 * `at` takes a sample at the given second.
 */
function createFakeKubernetes(onNodes = 'abc', hasAllMembers = true, prefix = '/registry') {
  const keys = new Map<string, { value: Uint8Array; modRevision: bigint }>();
  const state = { revision: 1000n, calls: 0, fails: false };
  const put = (key: string, value: Uint8Array) =>
    keys.set(`${prefix}/${key}`, { value, modRevision: ++state.revision });
  const read: ReadValues = async ({ key, end, limit, minModRevision = 0n }) => {
    state.calls += 1;
    if (state.fails) throw new Error('too many requests');
    const [from, to] = [Buffer.from(key).toString(), end && Buffer.from(end).toString()];
    const all = [...keys].filter(([name]) => (to ? name >= from && name < to : name === from));
    const kvs = all
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, held]) => ({ key: Buffer.from(name), ...held, createRevision: 1n, version: 1n, lease: 0n }))
      .filter(({ modRevision }) => modRevision >= minModRevision);
    const sender = { clusterId: 'cdf818194e3a8c32', memberId: toMemberId('a') };
    return {
      from: sender,
      revision: state.revision,
      count: all.length,
      more: kvs.length > limit,
      kvs: kvs.slice(0, limit),
    };
  };
  const add = createControlPlane(prefix, { hasAllMembers }, async ({ host }) => host === '192.0.2.4:2380');
  const members = Object.fromEntries([...onNodes].map((name) => [name, { node: {} }]));
  return {
    state,
    put,
    remove: (key: string) => keys.delete(`${prefix}/${key}`),
    hold: (name: string, held: HeldLease) => put(`leases/kube-system/${name}`, encodeHeldLease(name, held)),
    nodes: (names: Iterable<string>, ...roles: string[]) => {
      for (const name of names) put(`minions/${name}`, encodeNode(name, 'ready', { roles }));
    },
    at: async (seconds: number) =>
      evaluateSamples([await add(sampleCluster(seconds, members), new Map([[toMemberId('a'), read]]))]),
  };
}

test('an OpenShift arbiter is expected to run a member', async () => {
  const { nodes, at } = createFakeKubernetes();
  nodes('ab', 'control-plane', 'master');
  nodes('c', 'arbiter');
  expect((await at(0)).controlPlane?.roleNodes?.names).toEqual(['a', 'b', 'c']);
});

describe('the leases', () => {
  const holder = 'cp-2_0b0c1f1e-7c0a-4f5e-9d55-3c1f6f0a8e11';
  const leader = (renewedAt: number): HeldLease => ({ holder, since: startTimeMs - 3_600_000, renewedAt, seconds: 15 });
  const server = (host: string, renewedAt: number, identity = 'kube-apiserver'): HeldLease => {
    const labels = { 'kubernetes.io/hostname': host, 'apiserver.kubernetes.io/identity': identity };
    return { holder: 'apiserver-x_1', renewedAt, seconds: 3600, labels };
  };

  test('show who is leader and who is alive', async () => {
    const { hold, at } = createFakeKubernetes();
    hold('kube-scheduler', leader(startTimeMs - 1000));
    hold('kube-controller-manager', leader(startTimeMs - 90_000));
    hold('apiserver-a', server('cp-1', startTimeMs - 8000));
    hold('apiserver-b', server('cp-2\x1b[2J', startTimeMs - 300_000));
    hold('apiserver-c', server('w-1', startTimeMs, 'metrics-server'));
    const view = await at(0);
    expect(formatControlPlane(view).replaceAll(/\s+/g, ' ')).toMatch(
      /^ API servers cp-1 is alive; cp-2\S+ last renewed its lease 5m00s ago scheduler cp-2 has been the leader since 2026-11-21 13:00 controller manager no leader: cp-2 last renewed the lease 1m30s ago $/,
    );
    expect(formatControlPlane(view)).not.toContain('\x1b');
    expect(toControlPlaneJson(view)?.components).toContainEqual({
      ...{ kind: 'scheduler', host: 'cp-2', lives: true },
      ...{ leadsSince: '2026-11-21T13:00:00.000Z', renewedAt: '2026-11-21T13:59:59.000Z' },
    });
  });

  test.each(['openshift-kube-scheduler', 'kube-system'])(
    "are found in %s under OpenShift's prefix",
    async (namespace) => {
      const { put, at } = createFakeKubernetes('abc', true, '/kubernetes.io');
      put(`leases/${namespace}/kube-scheduler`, encodeHeldLease('kube-scheduler', leader(startTimeMs)));
      expect((await at(0)).controlPlane?.components).toMatchObject([{ kind: 'scheduler', host: 'cp-2', lives: true }]);
    },
  );

  test.each([-600_000, 600_000])('are evaluated by their renewals when a clock is off by %i ms', async (off) => {
    const { hold, at } = createFakeKubernetes();
    const lives = async (seconds: number) => (await at(seconds)).controlPlane?.components[0]?.lives;
    hold('kube-scheduler', leader(startTimeMs + off));
    await at(0);
    hold('kube-scheduler', leader(startTimeMs + off + 14_000));
    expect([await lives(16), await lives(48)]).toEqual([true, false]);
  });

  test('are read every 15 seconds; unreadable ones are reported, not treated as dead', async () => {
    const { put, at, state } = createFakeKubernetes('');
    put('masterleases/10.0.0.11', Buffer.from('k8s:enc:aescbc:v1:key1:x'));
    put('leases/kube-system/kube-scheduler', Buffer.from('k8s:enc:aescbc:v1:key1:x'));
    expect(formatControlPlane(await at(0))).toMatch(
      /^ +API servers +10.0.0.11 is alive\n +unknown +leases are encrypted/,
    );
    await at(14);
    expect(state.calls).toBe(4);
    state.fails = true;
    expect(formatControlPlane(await at(16))).toBe('  unknown  leases cannot be read: too many requests\n');
  });
});

describe('nodes and members that do not match', () => {
  const summarizeView = async (view: Promise<ReturnType<typeof evaluateSamples>>) =>
    (await view).findings.flatMap(({ check, severity, text }) =>
      check === 'node-roles' ? `${severity}: ${text}` : [],
    );

  test('are reported until the node is gone', async () => {
    const { nodes, remove, at } = createFakeKubernetes();
    nodes('abcd', 'control-plane');
    nodes('w', 'etcd');
    expect(await summarizeView(at(0))).toEqual(['info: no member was found on node d with the control-plane role']);
    remove('minions/d');
    expect(await summarizeView(at(16))).toEqual([]);
  });

  test('are critical if etcd responds at the address of the node', async () => {
    const { nodes, put, at } = createFakeKubernetes();
    nodes('abc', 'control-plane');
    put('minions/d', encodeNode('d', 'ready', { roles: ['control-plane'], address: '192.0.2.4' }));
    await at(0);
    expect(await summarizeView(at(2))).toEqual(['critical: no member was found on node d with the control-plane role']);
  });

  test('include members without a node or whose node has no role yet', async () => {
    const { nodes, at } = createFakeKubernetes('ab');
    nodes('a', 'master');
    nodes('b');
    expect(await summarizeView(at(0))).toEqual([
      'info: the node of member b does not have the control-plane role; no node was found for member c',
    ]);
    nodes('b', 'master');
    expect(await summarizeView(at(16))).toEqual(['info: no node was found for member c']);
  });

  test('exclude split roles, an external etcd and a subset of members', async () => {
    const [split, external, onWorkers, part] = [
      createFakeKubernetes(),
      createFakeKubernetes(''),
      createFakeKubernetes(),
      createFakeKubernetes('abc', false),
    ];
    split.nodes('abc', 'etcd');
    onWorkers.nodes('abc');
    part.nodes('abc', 'control-plane');
    for (const one of [split, external, onWorkers, part]) {
      one.nodes('xy', 'control-plane');
      expect(await summarizeView(one.at(0))).toEqual([]);
    }
  });

  test('are not evaluated until every page of nodes is read', async () => {
    const { nodes, at } = createFakeKubernetes();
    nodes('abcz', 'control-plane');
    nodes(Array.from({ length: 130 }, (_, number) => `w-${number}`));
    for (const seconds of [0, 16])
      expect((await at(seconds)).unmeasured?.map(({ check }) => check)).toContain('node-roles');
    expect(await summarizeView(at(32))).toEqual(['info: no member was found on node z with the control-plane role']);
  });
});
