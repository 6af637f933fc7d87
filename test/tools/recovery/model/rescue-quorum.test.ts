import { expect, test } from 'vitest';
import { startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import type { RescueGuide } from '../../../../src/tools/recovery/model/guide.ts';
import {
  getNextStage,
  host,
  listPendingCommands,
  makeDataDir,
  makeProbes,
  makeSnapshot,
  makeViewWith,
  planQuorum,
  programs,
} from './evidence.ts';

const poweredOff = { status: false, error: 'timeout', errorCode: 'connect-timeout' } as const;
const waiting = { status: false, error: 'timeout' } as const;
const work = { ageSeconds: 60, inode: 7n, copy: makeDataDir('a', 100, { path: '/srv/etcd-rescue' }) };
const makeRebuiltDataDir = (revision: number, names = 'a') =>
  makeDataDir('a', 1, { names, database: { revision }, wal: { clusterId: 'e2' } });
const restoredOnA = { path: host.dataDir, database: { revision: 1_000_000_100 }, wal: { clusterId: 'e2' } };
const begun = { ageSeconds: 60, inode: 7n };
const fenced = { ...begun, stoppedIds: ['b', 'c'].map(toMemberId) };
const disk = { dataBytes: 500e6, partBytes: 0 };
const damaged = makeDataDir('a', 100, { isDamaged: true, isRestorable: false });

test.each<[string, string, ...Parameters<typeof planQuorum>]>([
  ['all members are stopped', 'fence'],
  ['the lost hosts are off', 'copy', {}, { probed: makeProbes({ b: poweredOff, c: poweredOff }) }],
  ['etcd was stopped on the lost hosts', 'copy', { work: fenced }],
  ['another lost host is up since then', 'fence', { work: { ...fenced, stoppedIds: [toMemberId('b')] } }],
  ['the vendor restores without a stop', 'copy', {}, { distribution: 'openshift' }],
  ['the local member is cut off from a majority', 'nothing', {}, { view: makeViewWith({ a: 'hung' }) }],
  ['only a probe reports a leader', 'unknown', {}, { probed: makeProbes({ b: {} }) }],
  ['a majority waits for its peers', 'refused', {}, { probed: makeProbes({ a: waiting, b: waiting }) }],
  [
    'a member rejects our certificate',
    'unknown',
    {},
    { probed: makeProbes({ a: waiting, b: { status: false, error: 'tls' } }) },
  ],
  ['another host has rebuilt the cluster', 'refused', {}, { probed: makeProbes({ b: { clusterId: 'e2' } }) }],
  ['--from is given despite quorum', 'refused', { from: makeSnapshot(50) }, { view: makeViewWith({}) }],
  ['quorum returned after the copy', 'nothing', { work }, { view: makeViewWith({}) }],
  ['another member runs, and the local one can start', 'refused', {}, { probed: makeProbes({ b: waiting }) }],
  ['another member runs despite --from', 'fence', { from: makeSnapshot(50) }, { probed: makeProbes({ b: waiting }) }],
  ['the data cannot be read', 'unknown', { local: makeDataDir('a', 100, { isUnreadable: true }) }],
  [
    'the WAL could be elsewhere',
    'unknown',
    { local: { ...makeDataDir('a', 100), wal: undefined } },
    { host: { ...host, name: undefined } },
  ],
  ['nothing is known', 'unknown', { local: undefined }],
  [
    "no member's data is visible",
    'unknown',
    { local: undefined },
    { host: undefined, view: makeViewWith({ a: 'down', b: 'down', c: 'down' }) },
  ],
  ['the only copy is damaged', 'refused', { local: damaged }],
  ['the only backup is foreign', 'refused', { local: damaged }, { backup: makeSnapshot(50, { names: 'xyz' }) }],
  ['the backup is compressed', 'refused', { from: makeSnapshot(50, { isPacked: true }) }],
  ['entries and revisions disagree', 'unknown', { given: [makeDataDir('b', 90, { database: { revision: 500 } })] }],
  [
    'the database is behind the WAL',
    'replay',
    { work: fenced, local: makeDataDir('a', 100, { wal: { committed: 105 } }) },
  ],
  ["another member's WAL is ahead", 'change-host', { given: [makeDataDir('b', 90, { wal: { committed: 105 } })] }],
  ['no member is local', 'change-host', { local: undefined, given: [makeDataDir('b', 90)] }, { host: undefined }],
  ['etcdutl is missing', 'tool', { work: fenced }, { programs: { ...programs, restoreTools: [] } }],
  [
    'etcdutl is too old',
    'tool',
    { work: fenced, local: makeDataDir('a', 100, { database: { clusterVersion: '3.7.0' } }) },
  ],
  ['the copy exists', 'restore', { work }],
  ['etcd runs again after the copy', 'copy', { work: { ...work, ...fenced } }, { probed: makeProbes({ a: waiting }) }],
  ['the copy is outdated', 'archive', { work: { ...work, isCopyStale: true } }],
  ['the copy is behind the WAL', 'replay', { work, local: makeDataDir('a', 100, { wal: { committed: 105 } }) }],
  ['--from is behind its WAL', 'refused', { from: makeDataDir('b', 90, { wal: { committed: 105 } }) }],
  ['the data is marked as corrupt', 'unknown', { local: makeDataDir('a', 100, { database: { alarms: ['CORRUPT'] } }) }],
  ['the local member never joined', 'refused', { local: makeDataDir('a', 3, { database: { revision: 0 } }) }],
  ['k0s gets a plain snapshot', 'fence', { from: makeSnapshot(50) }, { distribution: 'k0s' }],
  [
    'Talos gets a snapshot',
    'copy',
    { local: undefined, from: makeSnapshot(50) },
    { distribution: 'talos', host: undefined },
  ],
  [
    '--from names other data than was restored',
    'archive',
    { work: { ...work, source: work.copy }, local: makeRebuiltDataDir(1_000_000_100), from: makeSnapshot(50) },
  ],
  [
    'an older snapshot was restored on purpose',
    'start',
    { work: { ...work, source: makeSnapshot(50) }, local: makeRebuiltDataDir(50) },
  ],
  ['other data was restored', 'restore', { work, restored: makeRebuiltDataDir(1_000_000_050) }],
  ['the data was restored', 'install', { work, restored: makeRebuiltDataDir(1_000_000_100) }],
  ['the restored data is in place', 'start', { work, local: makeRebuiltDataDir(1_000_000_100) }],
  [
    'the old cluster has quorum again before the restored member has started',
    'start',
    { work, local: makeRebuiltDataDir(1_000_000_100) },
    { view: makeViewWith({}) },
  ],
  [
    'the restored data has the peer URL of b',
    'refused',
    { work, local: makeDataDir('b', 1, { ...restoredOnA, names: 'b' }) },
  ],
  ['the disk is too full for a copy', 'refused', { disk: { ...disk, freeBytes: 400e6 } }],
  [
    'the copy goes to another disk',
    'copy',
    { work: fenced, disk: { ...disk, freeBytes: 400e6, workFreeBytes: 900e6 } },
  ],
  [
    'an incomplete copy takes the space',
    'copy',
    { work: fenced, disk: { ...disk, freeBytes: 400e6, partBytes: 300e6 } },
  ],
  ['only a learner still sees a leader', 'change-host', {}, { probed: makeProbes({ b: { learner: true } }) }],
  ['a backup is older than the cluster', 'nothing', {}, { view: makeViewWith({}), backup: makeSnapshot(1) }],
  ['a backup is newer than the cluster', 'unknown', {}, { view: makeViewWith({}), backup: makeSnapshot(1e8) }],
  ['a newer backup is foreign', 'nothing', {}, { view: makeViewWith({}), backup: makeSnapshot(1e8, { names: 'xyz' }) }],
  [
    'the only voter had peers',
    'unknown',
    {},
    { view: makeViewWith({ b: 'gone', c: 'gone' }), backup: makeSnapshot(1) },
  ],
  ['the only member is down', 'refused', { local: makeDataDir('a', 100, { names: 'a' }) }],
  [
    'the only member is older than its backup',
    'unknown',
    { local: makeDataDir('a', 3, { names: 'a' }) },
    { backup: makeSnapshot(50, { names: 'a' }) },
  ],
  ['etcd started empty', 'refused', { work, local: makeRebuiltDataDir(1) }],
  ['the rebuilt cluster lost quorum too', 'archive', { work, local: makeRebuiltDataDir(1_000_000_200, 'abc') }],
])('%s: %s', (_, expected, ...input) => expect(getNextStage(planQuorum(...input))).toBe(expected));

const getChosen = ({ sources }: RescueGuide) => sources?.find(({ isChosen }) => isChosen)?.name;

test('the newest data wins, and the others say what they lose', () => {
  const guide = planQuorum({ given: [makeDataDir('b', 130)] }, { backup: makeSnapshot(40) });
  expect(guide.sources?.map(({ loss }) => loss)).toEqual([
    'the newest known data',
    'loses 30 entries (30 revisions)',
    '10m00s old; loses 90 entries (90 revisions)',
  ]);
  expect(listPendingCommands(guide).join()).toContain('snapshot restore /mnt/b/member/snap/db');
  expect(guide.rerun).toBe('etcdoc rescue quorum /mnt/b');
});

test('a backup wins over a member that has been down for longer', () =>
  expect(getChosen(planQuorum({}, { backup: makeSnapshot(500) }))).toBe('/backup/etcd.db'));

test('a hint for this host works with --host-root and without etcdoc on the PATH', () => {
  const local = { ...damaged, isRepairable: true, argument: '/host/srv/etcd' };
  const { advice } = planQuorum({ local }, { programs: { ...programs, etcdoc: '/tmp/etcdoc' } });
  expect(advice).toContainEqual(expect.objectContaining({ command: '/tmp/etcdoc inspect /host/srv/etcd' }));
});

test('damage that inspect cannot repair does not lead back to inspect', () => {
  const guide = planQuorum({ local: { ...damaged, members: damaged.members.slice(0, 1) } });
  expect(JSON.stringify(guide)).not.toContain('inspect');
  expect(guide.advice?.at(-1)).toMatch(/etcd cannot be restored/);
});

test.each([
  ['two voters that could form a quorum', { b: poweredOff, c: poweredOff }, 'No quorum is visible from here', true],
  ['one voter', { b: poweredOff }, 'Quorum is lost', false],
])('the warning of a second cluster, with %s out of sight', (_, plans, headline, warns) => {
  const guide = planQuorum({}, { probed: makeProbes(plans) });
  expect(guide.headline).toContain(`${headline}:`);
  expect(guide.cautions?.some((text) => text.startsWith('Confirm that etcd is stopped'))).toBe(warns);
});

test('the survivor does not stop before the lost hosts are confirmed as stopped', () => {
  const guide = planQuorum(
    { work: begun },
    { view: makeViewWith({ a: { status: { leaderId: undefined } }, b: 'down', c: 'down' }) },
  );
  expect(guide.stages?.slice(0, 3).map(({ id }) => id)).toEqual(['snapshot', 'fence', 'copy']);
  const [, stop, confirm, copy] = listPendingCommands(guide);
  expect(stop).toContain('systemctl stop etcd');
  expect(confirm).toContain(`touch $d-rescue/stopped-${toMemberId('b')} $d-rescue/stopped-${toMemberId('c')}`);
  expect(copy).toContain(`[ -e $d-rescue/stopped-${toMemberId('b')} ] || die`);
});

test.each([
  ['has not been tested', undefined, 'unknown', /no read or commit confirms a quorum/],
  [
    'fails a read',
    { error: { kind: 'timeout', text: 'timed out' } },
    'planned',
    /^Quorum is lost: 1\/3 voters running/,
  ],
  ['serves a read', { seconds: 0.002 }, 'nothing', /^The cluster has quorum/],
] as const)('a leader without followers that %s', (_, read, result, headline) => {
  const status = { raftIndex: 100n, appliedIndex: 100n, revision: 100n };
  const a = { status, ...(read && { linearizable: { ...read, at: startTimeMs + 8000 } }) };
  const guide = planQuorum({}, { view: makeViewWith({ a, b: 'down', c: 'down' }) });
  expect(guide).toMatchObject({ result, headline: expect.stringMatching(headline) });
});

test('the install says that it gives up uncommitted entries, because cautions can be off the screen', () => {
  const { stages } = planQuorum({ work, local: makeDataDir('a', 100, { wal: { last: 102 } }) });
  expect(stages?.find(({ id }) => id === 'install')?.steps).toMatchObject([
    { effect: expect.stringContaining('gives up 2 WAL entries that a did not see committed') },
  ]);
});

test('a removed member is never chosen', () =>
  expect(getChosen(planQuorum({ given: [makeDataDir('b', 130, { names: 'ac' })] }))).toBe('a (/srv/etcd)'));

test.each([
  ['3.4.26', false],
  ['3.4.27', true],
  ['3.5.9', false],
  ['3.5.10', true],
])('a restore with %s raises the revision: %s', (version, raises) => {
  const local = makeDataDir('a', 100, { database: { clusterVersion: version } });
  const guide = planQuorum({ local }, { programs: { ...programs, restoreTools: [{ command: 'etcdctl', version }] } });
  expect(listPendingCommands(guide).join().includes('--bump-revision')).toBe(raises);
});

test('the recovery is not done while a restored alarm blocks writes', () => {
  const status = { revision: 1_000_000_100n, errors: ['memberID:1 alarm:NOSPACE '] };
  const view = { ...makeViewWith({ a: { status }, b: 'gone', c: 'gone' }), clusterId: 'e2' };
  expect(getNextStage(planQuorum({ work, local: makeRebuiltDataDir(1_000_000_100) }, { view }))).toBe('disarm');
});

test('an OK names the voters and the revision, and those of the backup', () => {
  const status = { revision: 70n };
  const guide = planQuorum(
    {},
    { view: makeViewWith({ a: { status }, b: { status }, c: { status } }), backup: makeSnapshot(57) },
  );
  expect(guide.headline).toContain('3 voters at revision 70');
  expect(guide.evidence).toEqual(['/backup/etcd.db has 3 voters at revision 57 (10m00s old)']);
});

test('--from says how much newer data it gives up', () =>
  expect(planQuorum({ from: makeSnapshot(60) }).cautions?.[0]).toMatch(/at revision 100, .* gives up 40 revisions/));

test('a peer URL in the settings is a new address only if the old one has left this host', () => {
  const local = makeDataDir('a', 100);
  const planAt = (stored: string, addresses: string[]) => {
    const members = local.members.map((member) => ({ ...member, peerUrls: [`https://${stored}:2380`] }));
    const changes = { host: { ...host, peerUrls: ['https://10.0.0.21:2380'] }, programs: { ...programs, addresses } };
    return planQuorum({ local: { ...local, members } }, changes).advice?.[0];
  };
  expect(planAt('10.0.0.11', ['10.0.0.21'])).toMatch(/has changed/);
  expect(planAt('10.0.0.11', ['10.0.0.21', '10.0.0.11'])).toMatch(/^Start/);
  expect(planAt('etcd.example.com', ['10.0.0.21'])).toMatch(/^Start/);
});

test('a learner that lists only itself still gets the advice to start the voters', () => {
  const view = makeViewWith({ a: { learner: true }, b: 'gone', c: 'gone' });
  const guide = planQuorum({}, { view, probed: makeProbes({ a: { learner: true } }) });
  expect(guide.headline).toContain('0/2 voters');
  expect(guide.advice?.[0]).toMatch(/^Start etcd on b and c/);
});
