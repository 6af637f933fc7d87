import { expect, test } from 'vitest';
import { toMemberId } from '../../../../lab/samples/samples.ts';
import type { RescueFiles } from '../../../../src/tools/recovery/model/evidence.ts';
import { planUndo } from '../../../../src/tools/recovery/model/go-back.ts';
import {
  getNextStage,
  host,
  listPendingCommands,
  makeDataDir,
  makeProbes,
  makeSnapshot,
  makeViewWith,
  planMember,
  planQuorum,
  programs,
} from './evidence.ts';

const copy = makeDataDir('a', 100, { path: '/srv/etcd-rescue' });
const oldId = copy.wal?.clusterId ?? '';
const work = { ageSeconds: 60, inode: 7n, copy };
const makeRebuiltDataDir = (names: string) =>
  makeDataDir('a', 1, { names, database: { revision: 1_000_000_107 }, wal: { clusterId: 'e2' } });
const local = makeRebuiltDataDir('a');
const status = { revision: 1_000_000_107n };
const view = { ...makeViewWith({ a: { status }, b: 'gone', c: 'gone' }), clusterId: 'e2' };
const makeReturnedProbes = (revision: bigint, clusterId = oldId) =>
  makeProbes({ b: { clusterId, status: { revision } } });
const makeSavedFiles = (revision: number, ageSeconds: number) => ({
  work: { ...work, givenUp: [makeSnapshot(revision, { names: 'bc', path: '/srv/given-up.db', ageSeconds })] },
});
const planRescue = (files: Partial<RescueFiles>, probed = makeProbes()) =>
  planQuorum({ work, local, ...files }, { view, probed });

test.each<[string, string, ...Parameters<typeof planRescue>]>([
  ['no old member runs', 'rejoin', {}],
  ['an old member is not newer', 'fence', {}, makeReturnedProbes(100n)],
  ['an old member reveals nothing', 'fence', {}, makeProbes({ b: { status: false, error: 'timeout' } })],
  ['an old member is newer', 'refused', {}, makeReturnedProbes(101n)],
  ['a copy of an old member is newer', 'refused', { given: [makeDataDir('b', 101)] }],
  ['another cluster has writes', 'refused', {}, makeReturnedProbes(5n, 'f3')],
  ['the newer data was saved', 'fence', makeSavedFiles(584, 86_400), makeReturnedProbes(584n)],
  [
    'the saved snapshot is of the new cluster',
    'refused',
    { work: { ...work, givenUp: [makeSnapshot(1_000_000_107, { names: 'a', ageSeconds: 30 })] } },
    makeReturnedProbes(584n),
  ],
  ['it has moved on since it was just saved', 'fence', makeSavedFiles(584, 30), makeReturnedProbes(590n)],
  ['it has moved on since it was saved long ago', 'refused', makeSavedFiles(584, 86_400), makeReturnedProbes(590n)],
])('after the restore, %s: %s', (_, expected, ...input) => expect(getNextStage(planRescue(...input))).toBe(expected));

test('the choice has both revisions and what each way loses, also in rescue member', () => {
  const guide = planRescue({}, makeReturnedProbes(584n));
  expect(guide.headline).toContain('revision 584');
  expect(guide.evidence).toEqual(['restored from revision 100', '7 revisions written since the restore']);
  expect(guide.advice).toMatchObject([
    { where: expect.stringContaining('give up 7 revisions'), command: 'etcdoc rescue quorum --undo' },
    { where: expect.stringContaining('give up 484 revisions'), command: expect.stringContaining('https://b:2379') },
  ]);
  const files = { work, local, given: [] };
  expect(guide).toMatchObject(planMember({}, { view, files, probed: makeReturnedProbes(584n) }, ['b']));
});

test('DONE says what was restored and what was given up', () => {
  const whole = { ...makeViewWith({ a: { status }, b: { status }, c: { status } }), clusterId: 'e2' };
  const hashes = { level: 'ok', headline: 'equal', byMember: new Map() } as const;
  const guide = planQuorum({ local: makeRebuiltDataDir('abc'), ...makeSavedFiles(584, 600) }, { view: whole, hashes });
  expect(guide.result).toBe('done');
  expect(guide.evidence).toEqual([
    'restored: the data of this host at revision 100',
    'given up: the later writes up to revision 584 in /srv/given-up.db',
    'given up: any write after revision 100 that only the old data of b or c has',
  ]);
});

test('rescue member stops whatever else runs on the host, but not the new member', () => {
  const c = { name: '', clientUrls: [], status: false, page: false, learner: true } as const;
  const [, occupant] = makeReturnedProbes(5n, 'f3');
  const planWith = (respondingId: string) =>
    planMember({ c }, { occupant: occupant && { ...occupant, respondingId } }, ['c', 'https://c:2380']);
  expect(getNextStage(planWith(toMemberId('b')))).toBe('fence');
  expect(getNextStage(planWith(toMemberId('c')))).toBe('join');
});

test.each([
  ['b is stopped', makeProbes(), 2],
  ['b waits with its old data', makeProbes({ b: { status: false, error: 'timeout' } }), 1],
])('a rebuild that loses quorum because %s is not forgotten', (_, probed, steps) => {
  const { result, advice = [] } = planQuorum(
    { work, local: makeRebuiltDataDir('ab') },
    { probed: probed.with(0, makeProbes({ a: {} })[0] as never) },
  );
  expect(result).toBe('refused');
  expect(advice).toHaveLength(steps);
  expect(advice.at(-1)).toMatchObject({ command: 'etcdoc rescue quorum --undo' });
});

test('a voter that fails after it has rejoined gets a step', () => {
  const degraded = { ...makeViewWith({ a: { status }, b: { status }, c: 'down' }), clusterId: 'e2' };
  expect(getNextStage(planQuorum({ work, local: makeRebuiltDataDir('abc') }, { view: degraded }))).toBe('unblock');
});

const startOld = 'Start etcd on a with its old data';
const planRescueUndo = (files: Partial<RescueFiles>, probed = makeProbes()) =>
  planUndo({
    at: 0,
    ...{ view: undefined, distribution: 'systemd', connection: {}, flags: '', host, programs, probed },
    files: { given: [], ...files },
  });

test.each<[string, string[], ...Parameters<typeof planRescueUndo>]>([
  ['nothing was begun', [], { local: makeDataDir('a', 100) }],
  ['the data was copied', [startOld, 'End the rebuild'], { work, local: makeDataDir('a', 100) }],
  ['the install was cut off', ['Put the old data back on a', startOld, 'End the rebuild'], { work }],
  ['the data was restored', ['Put the old data back on a', startOld, 'End the rebuild'], { work, local }],
  [
    'b has rejoined',
    ['Put the old data back on b', 'Put the old data back on a', startOld, 'End the rebuild'],
    { work, local: makeRebuiltDataDir('ab') },
    makeReturnedProbes(1n, 'e2'),
  ],
])('the way back when %s', (_, titles, ...input) =>
  expect(planRescueUndo(...input).stages?.map(({ title }) => title) ?? []).toEqual(titles),
);

test('while clients write, only the step of another member runs without comparing the revision', () => {
  const planBusy = (names: string, probed = makeProbes()) =>
    planUndo({
      ...{ at: 0, view: { ...view, revisionPerSecond: 5 }, distribution: 'systemd', connection: {}, flags: '' },
      ...{ host, programs, probed, files: { given: [], work, local: makeRebuiltDataDir(names) } },
    });
  const [stop, putBack] = listPendingCommands(planBusy('a'));
  expect(stop).toMatch(/\$\(date \+%s\) -lt 600 .* systemctl stop etcd\)$/);
  expect(putBack).toContain('"clusterState": "1/1000000107"');
  const [other, self] = listPendingCommands(planBusy('ab', makeReturnedProbes(1n, 'e2')));
  expect(other).toMatch(/\$\(date \+%s\) -lt 600 .*"clusterState": "2\/' /);
  expect(self).toContain('"clusterState": "2/1000000107"');
});

test('the way back does not start a host that had no data', () => {
  const source = makeSnapshot(100, { names: 'bc' });
  const guide = planRescueUndo({ work: { ...work, copy: undefined, source }, local });
  expect(getNextStage(guide)).toBe('put-back');
  expect(listPendingCommands(guide).join()).not.toContain('systemctl start');
});

test('the last step of the way back does not run before the others', () =>
  expect(listPendingCommands(planRescueUndo({ work, local })).at(-1)).toContain(
    `quorum --undo | grep -q '"next": "archive"'`,
  ));
