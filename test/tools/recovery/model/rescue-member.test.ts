import { expect, test } from 'vitest';
import { makePage, toMemberId } from '../../../../lab/samples/samples.ts';
import { simulateView } from '../../../model/causes/views.ts';
import { getNextStage, listPendingCommands, makeSnapshot, makeViewWith, planMember } from './evidence.ts';

const unstarted = { name: '', clientUrls: [], status: false, page: false } as const;
const learner = { ...unstarted, learner: true };
const byUrl = ['c', 'https://c:2380'] as const;
const lock = { action: 'defrag', by: 'admin', since: 0, phase: 'running' } as const;
const makeDrainLock = (name: string) =>
  ({ ...lock, action: 'drain-ready', phase: 'prepared', memberId: toMemberId(name) }) as const;

function withHashes(hashes: Record<string, number>) {
  const level = new Set(Object.values(hashes)).size > 1 ? 'critical' : 'ok';
  const byMember = new Map(Object.entries(hashes).map(([name, hash]) => [toMemberId(name), hash]));
  return { hashes: { level, headline: 'compared', byMember } } as const;
}

test.each<[string, string, ...Parameters<typeof planMember>]>([
  ['c is down', 'snapshot', { c: 'down' }],
  ['the snapshot exists', 'remove', { c: 'down' }, { snapshot: makeSnapshot(100) }],
  ['the snapshot is old', 'snapshot', { c: 'down' }, { snapshot: makeSnapshot(100, { ageSeconds: 86_400 }) }],
  ['c was removed', 'add', { c: 'gone' }, { snapshot: makeSnapshot(100) }],
  ['c was added', 'join', { c: learner }, {}, byUrl],
  ['c was added and matches a node', 'join', { c: { ...learner, node: { name: 'c' } } }],
  ['c was added as a voter', 'snapshot', { c: unstarted }, {}, byUrl],
  ['c has joined', 'promote', { c: { learner: true } }],
  ['c has joined k0s as a learner', 'promote', { c: { learner: true } }, { distribution: 'k0s' }],
  ['c has the same data', 'done', {}, withHashes({ a: 1, b: 1, c: 1 })],
  ['c was not compared', 'unknown', {}],
  ['c has different data', 'snapshot', {}, withHashes({ a: 1, b: 1, c: 2 })],
  ['b has different data', 'refused', {}, withHashes({ a: 1, b: 2, c: 1 })],
  ['c differs and b is down', 'refused', { b: 'down' }, withHashes({ a: 1, c: 2 })],
  ['c rejects our user', 'unknown', { c: { status: false, page: false, error: 'auth' } }],
  ['an action holds the lock', 'refused', {}, { view: { ...makeViewWith({ c: 'down' }), lock } }],
  ['b is prepared for a reboot', 'refused', {}, { view: { ...makeViewWith({ c: 'down' }), lock: makeDrainLock('b') } }],
  [
    'c is prepared for a reboot',
    'snapshot',
    {},
    { view: { ...makeViewWith({ c: 'down' }), lock: makeDrainLock('c') } },
  ],
  ['the lock cannot be read', 'unknown', {}, { view: { ...makeViewWith({ c: 'down' }), lockProblem: 'unreadable' } }],
  ['nothing commits', 'refused', {}, { view: { ...makeViewWith({ c: 'down' }), commitsStalledSince: 0 } }],
  ['a is alone', 'refused', { b: 'gone', c: 'gone' }, {}, ['a']],
  ['there is another learner', 'unblock', { b: learner, c: 'gone' }, {}, byUrl],
  ['the URL is taken', 'refused', { c: 'gone' }, {}, ['c', 'https://b:2380']],
  ['the URL is a loopback address', 'refused', { c: 'gone' }, {}, ['c', 'https://127.0.0.1:2380']],
])('%s: %s', (_, expected, ...input) => expect(getNextStage(planMember(...input))).toBe(expected));

test('the snapshot comes from the majority, and the step accepts an unconfirmed one', () => {
  const [snapshot] = listPendingCommands(planMember({}, withHashes({ a: 1, b: 1, c: 2 })));
  expect(snapshot).toContain('{ etcdoc snapshot /srv/before.db.part || [ $? = 3 ]; }');
});

test('a member that cannot be queried gets a next step', () => {
  const guide = planMember({ c: { status: false } });
  expect(guide).toMatchObject({ result: 'unknown', advice: [{ command: 'etcdoc check' }] });
});

test('RKE2 recognizes a member that rejoined with another suffix', () => {
  const evidence = { distribution: 'rke2', ...withHashes({ a: 1, b: 1, c: 1 }) } as const;
  expect(getNextStage(planMember({ c: { name: 'c-22222222' } }, evidence, ['c-11111111', 'https://c:2380']))).toBe(
    'done',
  );
});

test('a learner that is still catching up is not removed', () => {
  const view = makeViewWith({ c: { learner: true, status: false, error: 'timeout' } });
  const state = { kind: 'starting', phase: 'catching-up' } as const;
  const members = view.members.map((member) => (member.label === 'c' ? { ...member, state } : member));
  const guide = planMember({}, { view: { ...view, members } });
  expect(getNextStage(guide)).toBe('promote');
  expect(guide.headline).toMatch(/^c is a learner, but does not respond/);
});

test('only k0s warns that a join into a cluster of one stops writes, and names the releases', () => {
  const getCautions = (distribution: 'k0s' | 'rke2') =>
    planMember({ b: 'gone', c: 'gone' }, { distribution }, byUrl).cautions;
  expect(getCautions('k0s')).toEqual([expect.stringMatching(/^Before k0s 1\.35\.5, the join stops all writes/)]);
  expect(getCautions('rke2')).toEqual([]);
});

test('says that a member behind a firewall is alive before it plans its removal', () => {
  const received = `etcd_network_peer_received_bytes_total{From="${toMemberId('c')}"}`;
  const c = { status: false, page: false, errorCode: 'no-route' } as const;
  const view = simulateView(2, (at) => ({ a: { page: makePage(at, { [received]: 1300 * at }) }, c }));
  const { headline, advice } = planMember({}, { view });
  expect(headline).toMatch(/^c is running, but accepts no connections/);
  expect(advice?.[0]).toMatch(/firewall/);
  expect(planMember({ c }).advice).toBeUndefined();
});

test('a removal from a workstation first checks that it is still needed', () => {
  const [remove] = listPendingCommands(planMember({ c: 'down' }, { host: undefined, snapshot: makeSnapshot(100) }));
  expect(remove).toMatch(/"next": "remove".* member remove /);
});
