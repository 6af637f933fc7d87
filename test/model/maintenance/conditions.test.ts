import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { type IgnorableReason, ignorableReasons } from '../../../src/model/core/option-values.ts';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import type { ConditionId } from '../../../src/model/maintenance/drain-conditions.ts';
import type { ClusterSample, MemberSample } from '../../../src/model/sample/sample.ts';
import { formatDrainAnswers } from '../../../src/report/can-drain-text.ts';
import { toGateJson } from '../../../src/report/check-json.ts';
import { makeSlowPage, makeView } from '../causes/views.ts';
import { buildSamples, type Cluster, type MemberState, makeAlarmErrors, memberStates } from './member-states.ts';
import { simulateReboots } from './rolling-reboot.ts';

type Edit = (sample: ClusterSample) => ClusterSample;

const editMembers =
  (names: string, edit: (member: MemberSample) => Partial<MemberSample>): Edit =>
  (sample) => ({
    ...sample,
    members: sample.members.map((member) => (names.includes(member.name) ? { ...member, ...edit(member) } : member)),
  });
const editHost = (changes: object) => editMembers('c', ({ host }) => ({ host: host && { ...host, ...changes } }));

/** `ages` has the seconds since the last renewal by host name, and `addresses` the API servers with a live key. */
const withApiServers =
  (ages: Record<string, number>, addresses?: string[]): Edit =>
  (sample) => {
    const toLease = (host: string, age = 0) =>
      ({ kind: 'apiserver', host, renewedAt: sample.at - 1000 * age, seconds: 40 }) as const;
    const leases = Object.entries(ages).map(([host, age]) => toLease(host, age));
    const addressLeases = addresses?.map((address) => toLease(address));
    return { ...sample, controlPlane: { readAt: sample.at, leases, addressLeases } };
  };

const unit = { name: 'etcd.service', startsAtBoot: true };
const inspection = { launchFile: '/etc/etcd.yaml', isComplete: true, isWorking: true, changedFiles: [], unit };
const certificate = {
  subject: 'CN=p',
  issuer: 'CN=ca',
  names: [],
  fitsHost: true,
  usages: [],
  notBefore: 0,
  notAfter: 2 ** 42,
};

/** Everything that etcdoc can see on the node of c. */
const allEvidence: readonly Edit[] = [
  withApiServers({ a: 0, b: 0, c: 0 }),
  editMembers('c', () => ({ host: { upSeconds: 999, startFiles: {}, inspection } })),
  editMembers('abc', ({ name, node }) => ({
    node: node && { ...node, addresses: [`10.0.0.${'abc'.indexOf(name) + 1}`] },
    peerTls: { at: 0, state: 'read', certificate },
  })),
];

function askAboutC(edits: readonly Edit[], cluster: Cluster = {}, ignoredReasons?: readonly IgnorableReason[]) {
  const samples = buildSamples(cluster).map((sample) =>
    [...allEvidence, ...edits].reduce((edited, edit) => edit(edited), sample),
  );
  return assessDrains({ ...makeView(samples), ignoredReasons })[2] ?? expect.fail();
}

const listProven = (...args: Parameters<typeof askAboutC>) =>
  askAboutC(...args).conditions.flatMap(({ id, status }) => (status === 'proven' ? id : []));

/** Each input, how to remove it, and the conditions that rest on it. */
const inputs: Readonly<Record<string, readonly [Edit, readonly ConditionId[]]>> = {
  metrics: [editMembers('b', () => ({ metrics: undefined })), ['latency']],
  reads: [editMembers('b', () => ({ linearizable: undefined })), ['service', 'peer-links']],
  response: [
    editMembers('b', () => ({ status: undefined, metrics: undefined, linearizable: undefined })),
    ['voters', 'peer-links', 'uptime', 'latency', 'service', 'node-readiness'],
  ],
  responses: [
    editMembers('abc', () => ({ status: undefined, metrics: undefined, linearizable: undefined })),
    ['voters', 'cluster', 'lock'],
  ],
  lock: [(sample) => ({ ...sample, lockProblem: 'unreadable' }), ['lock']],
  leases: [(sample) => ({ ...sample, controlPlane: undefined }), ['api-servers']],
  node: [editMembers('b', () => ({ node: undefined })), ['cordons', 'node-readiness']],
  host: [editMembers('c', () => ({ host: undefined })), ['storage', 'volatile-storage', 'files', 'unit']],
  'open files': [editHost({ startFiles: undefined }), ['storage', 'volatile-storage']],
  inspection: [editHost({ inspection: undefined }), ['files', 'unit']],
  launch: [editHost({ inspection: { ...inspection, isComplete: false, unit: undefined } }), ['files', 'unit']],
  certificate: [editMembers('b', () => ({ peerTls: undefined })), ['peer-certificates']],
};

test('with all evidence, only the rest of the boot is not checked', () => {
  const drain = askAboutC([]);
  expect(drain.conditions.flatMap(({ id, status }) => (status === 'proven' ? [] : id))).toEqual(['boot']);
  expect(formatDrainAnswers([drain], false)).toMatchInlineSnapshot(`
    "c: YES, 2 healthy voters of 3 would remain, 2 needed. Not checked: firewall.
    "
  `);
  const remote = askAboutC([editMembers('c', () => ({ host: undefined }))]);
  expect(formatDrainAnswers([remote], false).replaceAll(/\s+/g, ' ')).toContain('Not checked: next start, firewall.');
  expect(formatDrainAnswers([remote], false, true)).toContain('  next start  not checked; run this command on c\n');
});

const states = fc.oneof(
  fc.constant<MemberState>('healthy'),
  fc.constantFrom(...(Object.keys(memberStates) as MemberState[]).filter((state) => state !== 'learner')),
);

test('removing an input never leaves a condition proven that rests on it', async () => {
  const removals = fc.subarray(Object.keys(inputs), { minLength: 1, maxLength: 3 });
  const check = (names: string[], cluster: Cluster) => {
    const removed = names.map((name) => inputs[name] ?? expect.fail());
    const proven = listProven(
      removed.map(([edit]) => edit),
      cluster,
    );
    expect(removed.flatMap(([, ids]) => ids).filter((id) => proven.includes(id))).toEqual([]);
  };
  const examples = Object.keys(inputs).map((name): [string[], Cluster] => [[name], {}]);
  await fc.assert(fc.property(removals, fc.record<Cluster>({ b: states, c: states }), check), {
    examples,
    numRuns: 80,
  });
});

const slowDisk = (seconds: number) => ({ page: makeSlowPage(seconds, 0.256, 0.512) });
const startFault = {
  effect: 'tls',
  answer: 'no',
  fact: { kind: 'pem-empty', file: '/pki/a.key', role: '--key-file', config: '/etcd.yaml' },
};
const walInMemory = { storage: 'memory', path: '/wal', isWal: true };
const lastApiServer = withApiServers({ a: 300, b: 300, c: 0 });

test.each<[IgnorableReason, Edit[], Cluster]>([
  ['latency', [], { b: slowDisk }],
  ['api-servers', [lastApiServer], {}],
  ['node-readiness', [], { b: 'nodeNotReady' }],
  ['cordons', [], { b: 'cordoned' }],
  ['storage', [editHost({ startFiles: { volatileFiles: [{ storage: 'overlay', path: '/data' }] } })], {}],
  ['volatile-storage', [editHost({ startFiles: { volatileFiles: [walInMemory] } })], {}],
  ['files', [editHost({ startFaults: [startFault] })], {}],
  ['unit', [editHost({ startFaults: [{ ...startFault, effect: 'supervisor' }] })], {}],
  ['peer-certificates', [editMembers('c', () => ({ peerTls: { at: 0, state: 'internal-error' } }))], {}],
])('a refusal names --ignore %s, which alone lifts it and is recorded', (reason, edits, cluster) => {
  const others = ignorableReasons.filter((other) => other !== reason);
  expect(formatDrainAnswers([askAboutC(edits, cluster, others)], false)).toContain(`add --ignore ${reason}\n`);
  const drain = askAboutC(edits, cluster, [reason]);
  expect(toGateJson(drain)).toMatchObject({ answer: 'yes', ignored: [{ id: reason }] });
  // Reports get a copy with shortened names.
  const copy = [JSON.parse(JSON.stringify(drain))];
  expect(formatDrainAnswers(copy, false, true)).toContain(`ignored (${reason}): `);
  const short = formatDrainAnswers(copy, false).replaceAll(/\s+/g, ' ');
  expect(short).toContain(`Ignored: ${reason}.`);
  expect(short).toContain(drain.conditions.flatMap(({ ignored }) => ignored)[0]?.reason);
});

test.each<[IgnorableReason, string]>([
  ['storage', 'its WAL (/wal) is in memory'],
  ['volatile-storage', 'its data files were deleted'],
])('ignoring %s leaves the other storage refusal', (reason, remaining) => {
  const volatileFiles = [{ storage: 'deleted', path: '/data' }, walInMemory];
  expect(askAboutC([editHost({ startFiles: { volatileFiles } })], {}, [reason])).toMatchObject({
    answer: 'no',
    reasons: [expect.stringContaining(remaining)],
    ignorable: [reason === 'storage' ? 'volatile-storage' : 'storage'],
  });
});

const holdLock: Edit = (sample) => ({
  ...sample,
  reservation: {
    action: 'drain-ready',
    by: 'b',
    memberId: toMemberId('b'),
    phase: 'prepared',
    since: startTimeMs,
    until: startTimeMs + 600_000,
  },
});

test.each<[string, Edit[], Cluster]>([
  ...(['down', 'hung', 'stalled', 'leaderless', 'lagging', 'diverged', 'justStarted', 'defragmenting'] as const).map(
    (state): [string, Edit[], Cluster] => [`a voter that is ${state}`, [], { b: state }],
  ),
  ['a slow voter beside a stalled one', [], { a: slowDisk, b: 'stalled' }],
  [
    'an alarm',
    [
      editMembers('abc', ({ status }) => ({
        status: status && { ...status, errors: makeAlarmErrors('a', 'NOSPACE') },
      })),
    ],
    {},
  ],
  ['the lock', [holdLock], {}],
])('--ignore does not cover %s', (_, edits, cluster) => {
  expect(askAboutC([lastApiServer, ...edits], cluster).ignorable).toEqual([]);
  expect(askAboutC(edits, cluster, ignorableReasons).answer).toMatch(/^(no|wait|unknown)$/);
});

test.each<[string, Edit]>([
  ['the next start', editHost({ inspection: undefined, isStartPending: true })],
  ['a daemon', editMembers('c', () => ({ host: undefined, isDaemonPending: true }))],
  ['a node', editMembers('b', () => ({ node: undefined, nodeProblem: 'not read yet', nodePending: true }))],
])('--ignore does not cover the pending check of %s', (_, edit) => {
  expect(askAboutC([edit]).ignorable).toEqual([]);
  expect(askAboutC([edit], {}, ignorableReasons).answer).toBe('unknown');
});

test.each<[string, string, Record<string, number>, string[] | undefined]>([
  ['the address of c', 'no', { vm1: 300, vm2: 300, vm3: 0 }, ['10.0.0.3']],
  ['the address of b', 'yes', { vm1: 300, vm2: 0, vm3: 300 }, ['10.0.0.2']],
  ['no known address', 'unknown', { vm1: 300, vm2: 300, vm3: 0 }, undefined],
  ['the name of c, and a dead lease that fits no node', 'no', { c: 0, elsewhere: 300 }, undefined],
  ['the name of c, and no other lease', 'yes', { c: 0 }, undefined],
])('the last API server has %s: %s', (_, answer, ages, addresses) => {
  expect(askAboutC([withApiServers(ages, addresses)]).answer).toBe(answer);
});

test('a disk that leaves enough margin to the election timeout passes with a note', () => {
  const cluster = { b: (seconds: number) => ({ page: makeSlowPage(seconds, 0.032, 0.032) }) };
  expect(askAboutC([], cluster)).toMatchObject({
    answer: 'yes',
    caveats: [expect.stringContaining('b is slow (fsync')],
  });
  expect(askAboutC([editMembers('abc', () => ({ flags: { electionMs: 100 } }))], cluster).answer).toBe('no');
});

test.each<[string, Record<string, number>, string[] | undefined, string, string]>([
  ['one other runs', { a: 0, b: 99, c: 0 }, undefined, 'yes', 'proven'],
  ['the last one is on another node', { a: 0, b: 99, c: 99 }, undefined, 'yes', 'proven'],
  ['it has the only one', { c: 0 }, undefined, 'yes', 'not-checked'],
  ['the only one is on another node', { a: 0 }, undefined, 'yes', 'proven'],
  ['the only one is on an unknown host', { x: 0 }, undefined, 'yes', 'not-checked'],
  ['the others have valid leases, but their addresses are gone', { a: 0, b: 99, c: 0 }, ['10.0.0.3'], 'no', 'refused'],
])('the condition api-servers if %s', (_, ages, addresses, answer, status) => {
  const drain = askAboutC([withApiServers(ages, addresses)]);
  expect([drain.answer, drain.conditions.find(({ id }) => id === 'api-servers')?.status]).toEqual([answer, status]);
});

test.each([
  ['no working etcd has used', { isWorking: false }],
  ['changed after the start', { changedFiles: ['/etc/etcd.yaml'] }],
  ['have a second manifest beside them', { strayManifests: ['/etc/etcd.yaml.bak'] }],
])('files that %s are not proven', (_, changes) => {
  expect(listProven([])).toContain('files');
  expect(listProven([editHost({ inspection: { ...inspection, ...changes } })])).not.toContain('files');
});

const unverifiedPage = editMembers('b', ({ metrics }) => ({
  metrics: metrics && { ...metrics, relay: { from: 'http://b:2381/metrics', everySeconds: 4, isUnverified: true } },
}));

/** Each edit leaves the gate open, and a short yes must have these words. */
const doubts: readonly (readonly [Edit, string])[] = [
  [editHost({ inspection: { ...inspection, launchFile: undefined } }), 'no unit or manifest'],
  [editHost({ startFiles: undefined }), 'its storage is not checked'],
  [editHost({ startFaults: [{ ...startFault, effect: 'supervisor', answer: 'note' }] }), '/pki/a.key'],
  [editMembers('b', () => ({ peerTls: undefined })), 'peer certificates of b'],
  [editMembers('b', () => ({ node: undefined })), 'a cordon of b would not be seen'],
  [withApiServers({ c: 0 }), 'it runs the only API server'],
  [unverifiedPage, 'the metrics of b are not verified'],
];

test('a short yes names every doubt, however many there are', () => {
  const check = (selected: typeof doubts, isSlow: boolean) => {
    const cluster = isSlow ? { a: (seconds: number) => ({ page: makeSlowPage(seconds, 0.032, 0.032) }) } : {};
    const drain = askAboutC(
      selected.map(([edit]) => edit),
      cluster,
    );
    const text = formatDrainAnswers([drain], false).replaceAll(/\s+/g, ' ');
    for (const words of ['c: YES', ...selected.map(([, words]) => words)]) expect(text).toContain(words);
    expect(text.includes('a is slow')).toBe(isSlow);
  };
  return fc.assert(fc.property(fc.subarray([...doubts]), fc.boolean(), check), {
    examples: [[[...doubts], true]],
    numRuns: 15,
  });
});

test.each([false, true])('a yes for all members never says NOT YET (verbose: %s)', (isVerbose) => {
  const text = formatDrainAnswers(assessDrains(makeView(simulateReboots(10, {}))), true, isVerbose);
  expect(text.replaceAll(/\s+/g, ' ')).toContain(
    'YES: any one member is safe to take down. For a, move the leader first.',
  );
  expect(text).not.toContain('NOT YET');
  expect(text.split(/\s+/).length > 50).toBe(isVerbose);
});
