import { expect, test } from 'vitest';
import { toMemberId } from '../../../../lab/samples/samples.ts';
import type { HistoryVerdict } from '../../../../src/model/stored/data-history.ts';
import type { HistoryComparison } from '../../../../src/tools/recovery/model/evidence.ts';
import { planUndo } from '../../../../src/tools/recovery/model/go-back.ts';
import { formatGuideText } from '../../../../src/tools/recovery/report/rescue-guide.ts';
import {
  getNextStage,
  host,
  makeDataDir,
  makeProbes,
  makeSnapshot,
  makeViewWith,
  planMember,
  planQuorum,
  programs,
} from './evidence.ts';
import { expectOneScreen } from './screen-rows.ts';

const local = makeDataDir('a', 188);
const clusterId = local.wal?.clusterId ?? '';
const work = { ageSeconds: 60, inode: 7n, copy: makeDataDir('a', 188, { path: '/srv/etcd-rescue' }) };
const backup = makeSnapshot(100);

/** b and c serve without a, and have overtaken its revision. */
const serving = { status: { revision: 500n, leaderId: toMemberId('b') }, clusterId };
const view = makeViewWith({ a: 'down', b: serving, c: serving });
const probed = makeProbes({ b: serving, c: serving });
const neverJoined = { status: false, page: false, clientUrls: [] } as const;

const files = { local, work: work.copy, backup };
const compare = (kind: HistoryComparison['kind'], verdict: HistoryVerdict, members = probed.slice(1)) =>
  members.map((member) => ({ kind, path: files[kind].path, revision: 188, clusterId, member, verdict }));

test.each<[HistoryComparison['kind'], HistoryVerdict, string]>([
  ['local', 'shared', 'nothing'],
  ['local', 'no-common-key', 'nothing'],
  ['local', 'never-joined', 'refused'],
  ['local', 'write', 'refused'],
  ['work', 'write', 'refused'],
  ['work', 'no-common-key', 'unknown'],
  ['backup', 'write', 'unknown'],
  ['backup', 'no-common-key', 'unknown'],
  ['backup', 'unknown', 'nothing'],
])('a cluster with quorum, whose comparison with the %s data gives %s: %s', (kind, verdict, expected) =>
  expect(planQuorum({ local, work }, { view, probed, backup, histories: compare(kind, verdict) }).result).toBe(
    expected,
  ),
);

test('both commands name both sides and their losses, and offer neither a start nor a replacement', async () => {
  const histories = compare('local', 'never-joined');
  const guide = planQuorum({ local, work }, { view, probed, histories });
  const text = formatGuideText(guide);
  await expect(text).toMatchFileSnapshot('../../../goldens/rescue/other-history.txt');
  expectOneScreen(text);
  expect(text).not.toMatch(/systemctl start|rescue member/);
  expect(guide.hasOtherHistory).toBe(true);
  expect(guide).toMatchObject(planMember({}, { view, histories, files: { local, work, given: [] } }, ['a']));
});

test('a member with a different history can be replaced from a host that has the right one', () => {
  const histories = compare('local', 'write', probed.slice(2));
  expect(getNextStage(planMember({ c: 'down' }, { histories }))).toBe('snapshot');
});

test.each([
  ['has quorum', { b: serving, c: serving }],
  ['has lost quorum', { b: { status: { leaderId: undefined } }, c: 'down' }],
] as const)('a member that never joined is not started from another host, if the cluster %s', (_, plans) => {
  const guide = planQuorum(
    { local: makeDataDir('b', 34) },
    { view: makeViewWith({ a: neverJoined, ...plans }), host: { ...host, name: 'b' } },
  );
  expect(guide.result).not.toBe('nothing');
  expect(guide.advice).toEqual([expect.stringMatching(/^Run this command on a before you start or replace it/)]);
});

test.each([
  ['unknown', 'unknown'],
  ['shared', 'nothing'],
] as const)('a local member that never joined, and whose comparison gives %s: %s', (verdict, expected) => {
  const changes = { view: makeViewWith({ a: neverJoined, b: serving, c: serving }) };
  expect(planQuorum({ local }, { ...changes, histories: compare('local', verdict) }).result).toBe(expected);
});

test('quorum is no OK while the members have different hashes', () => {
  const hashes = { level: 'critical', headline: '', byMember: new Map() } as const;
  expect(planQuorum({ local, work }, { view: makeViewWith({}), hashes }).result).toBe('refused');
});

test('after a restore, a lower revision does not hide the writes of a cluster with the old ID', () => {
  const rebuilt = makeDataDir('a', 1, { names: 'a', database: { revision: 1_000_000_188 }, wal: { clusterId: 'e2' } });
  const empty = makeProbes({ b: { clusterId, status: { revision: 34n } } });
  const plan = (verdict: HistoryVerdict) =>
    planQuorum({ local: rebuilt, work }, { probed: empty, histories: compare('work', verdict, empty.slice(1, 2)) });
  expect(plan('shared').result).toBe('planned');
  expect(plan('never-joined').headline).toMatch(/^Another cluster on b is at revision 34/);
});

test('the way back does not start the old data beside such a cluster', () => {
  const base = { view, distribution: 'systemd', connection: {}, flags: '', host, programs, probed } as const;
  const { stages } = planUndo({
    ...base,
    at: 0,
    files: { local, work, given: [] },
    histories: compare('local', 'write'),
  });
  expect(stages?.map(({ id }) => id)).toEqual(['archive']);
});
