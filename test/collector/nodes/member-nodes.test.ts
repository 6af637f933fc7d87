import { expect, test } from 'vitest';
import { encodeNode, type NodeState } from '../../../lab/clients/kubernetes-nodes.ts';
import { createMemberNodes } from '../../../src/collector/nodes/member-nodes.ts';
import type { ReadValues } from '../../../src/collector/nodes/node-keys.ts';
import { parseKeyScope } from '../../../src/etcd/files/keys.ts';
import { emptyWrites } from '../../../src/etcd/wal/wal-sampler.ts';
import type { MemberSample } from '../../../src/model/sample/sample.ts';

/** A member's store at `revision`. `written` is the revision that last modified the node of member a. */
type MemberStore = {
  readonly revision: bigint;
  readonly state: NodeState;
  readonly written?: bigint;
  readonly fault?: 'hangs' | 'fails';
  readonly term?: bigint;
};
type WalState = { readonly index: number; readonly wrote?: NodeState; readonly missed?: boolean };

const key = '/registry/minions/a';
const ready: MemberStore = { revision: 5n, state: 'ready' };
const cordoned: MemberStore = { revision: 6n, state: 'cordoned' };

function buildMember(id: string, held: MemberStore | undefined): MemberSample {
  const member = { id, name: id, endpoint: '', peerUrls: [], clientUrls: [], learner: false };
  if (held === undefined) return member;
  const { revision, term = 2n } = held;
  const usual = { version: '3.5.16', leaderId: 'a', dbSizeBytes: 1, learner: false, errors: [], rttSeconds: 0 };
  return { ...member, status: { ...usual, term, revision, raftIndex: revision, appliedIndex: revision } };
}

/** Each call of the result samples leader a and follower b four seconds later. The WAL belongs to b. */
function createNodeSampler() {
  let [mono, calls] = [0, 0];
  let log: WalState | undefined;
  const nodes = createMemberNodes(async (sample, { onWrite, onMissed }) => {
    if (log?.wrote)
      onWrite(key, parseKeyScope(key), {
        kind: 'put',
        key: Buffer.from(key),
        value: encodeNode('a', log.wrote),
        bytes: 1,
      });
    if (log?.missed) onMissed();
    return { ...sample, writes: log && { ...emptyWrites, memberId: 'b', index: log.index } };
  });
  const createReader =
    ({ revision, state, written = revision, fault }: MemberStore): ReadValues =>
    async ({ key: asked, minModRevision = 0n }) => {
      calls += 1;
      if (fault === 'hangs') return new Promise(() => {});
      if (fault === 'fails') throw new Error('too many concurrent requests');
      const found = {
        key: asked,
        value: encodeNode('a', state),
        modRevision: written,
        createRevision: 1n,
        version: 1n,
        lease: 0n,
      };
      return {
        from: { clusterId: 'c1', memberId: 'a' },
        revision,
        count: 1,
        more: false,
        kvs: written >= minModRevision ? [found] : [],
      };
    };
  return async (held: Readonly<Record<string, MemberStore>>, logged?: WalState) => {
    [mono, calls, log] = [mono + 4000, 0, logged];
    const members = ['a', 'b'].map((id) => buildMember(id, held[id]));
    const readers = new Map(Object.entries(held).map(([id, one]) => [id, createReader(one)]));
    const [first] = (
      await nodes.add({ at: mono, mono, intervalSeconds: 4, clusterId: 'c1', members, endpoints: [] }, readers)
    ).members;
    return { cordoned: first?.node?.cordoned, problem: first?.nodeProblem, calls };
  };
}

test('neither a lagging member nor the loss of all members reverts a cordon', async () => {
  const takeSample = createNodeSampler();
  expect((await takeSample({ a: cordoned, b: ready })).cordoned).toBe(true);
  expect((await takeSample({ b: ready })).cordoned).toBe(true);
  expect((await takeSample({})).cordoned).toBe(true);
});

test.each([5n, 1_000_000n])('uses the older node object after a restore to revision %s', async (revision) => {
  const takeSample = createNodeSampler();
  await takeSample({ a: cordoned });
  expect((await takeSample({ a: { ...ready, revision, written: 5n, term: 1n } })).cordoned).toBe(false);
});

test('a member that freezes after Status does not block sampling and is not queried again', async () => {
  const takeSample = createNodeSampler();
  await takeSample({ a: ready, b: ready });
  const a: MemberStore = { ...cordoned, fault: 'hangs' };
  expect((await takeSample({ a, b: cordoned })).cordoned).toBe(false);
  expect((await takeSample({ a, b: cordoned })).cordoned).toBe(true);
  expect((await createNodeSampler()({ a, b: cordoned })).cordoned).toBe(true);
  expect(await takeSample({ a })).toEqual({ cordoned: true, calls: 0 });
  expect((await createNodeSampler()({ a })).problem).toMatch(/not been read yet/);
});

test('failing reads back off, and the stale cordon is dropped', async () => {
  const takeSample = createNodeSampler();
  await takeSample({ a: cordoned });
  const looks = [];
  for (let turn = 0; turn < 30; turn += 1) looks.push(await takeSample({ a: { ...cordoned, fault: 'fails' } }));
  expect(looks[0]?.cordoned).toBe(true);
  expect(looks.at(-1)).toEqual({ problem: 'nodes cannot be read: too many concurrent requests', calls: 0 });
  expect(looks.filter(({ calls }) => calls > 0).length).toBeLessThan(9);
});

test.each([
  ['holds', cordoned, true],
  ['fails', { ...ready, revision: 6n }, false],
] as const)('a cordon in the WAL that %s is polled until applied', async (_, after, expected) => {
  const takeSample = createNodeSampler();
  await takeSample({ a: ready, b: ready }, { index: 5 });
  expect((await takeSample({ a: ready, b: ready }, { index: 5, wrote: 'ready' })).calls).toBe(0);
  expect((await takeSample({ a: ready, b: ready }, { index: 6, wrote: 'cordoned' })).cordoned).toBe(false);
  expect((await takeSample({ a: after, b: after }, { index: 6 })).cordoned).toBe(expected);
  expect(await takeSample({ a: after, b: after }, { index: 6 })).toEqual({ cordoned: expected, calls: 0 });
});

test.each([
  ['replication is stalled, so', { index: 5 }],
  ['has skipped entries', { index: 6, missed: true }],
  ['cannot be read', undefined],
])('queries etcd when the WAL %s', async (_, log) => {
  const takeSample = createNodeSampler();
  await takeSample({ a: ready, b: ready }, { index: 5 });
  expect((await takeSample({ a: cordoned, b: ready }, log)).cordoned).toBe(true);
});
