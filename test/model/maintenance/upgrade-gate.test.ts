import { expect, test } from 'vitest';
import { makePage, type Page, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { readFlags } from '../../../src/etcd/discovery/command-line.ts';
import type { DistributionId } from '../../../src/model/commands/distributions.ts';
import type { UpgradeEvidence, V2Leftovers } from '../../../src/model/maintenance/upgrade/context.ts';
import { assessUpgrade } from '../../../src/model/maintenance/upgrade/gate.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { pickVersionedFlags } from '../../../src/model/releases/etcd-flags.ts';
import type { SettingKind } from '../../../src/model/sample/next-start.ts';
import type { StatusSample } from '../../../src/model/sample/sample.ts';
import { listRejectedValues } from '../../../src/tools/inspect/upgrade/collect-evidence.ts';

/** Member a is local. By default the cluster is healthy, has no v2 data, and all settings were read. */
type Case = {
  readonly status?: Partial<StatusSample>;
  readonly page?: Page;
  readonly members?: Parameters<typeof sampleCluster>[1];
  readonly data?: Partial<V2Leftovers>;
  readonly local?: Partial<UpgradeEvidence>;
  readonly remote?: Partial<UpgradeEvidence>;
  readonly distribution?: DistributionId;
};

const names = ['a', 'b', 'c'];
const commandLine = { kind: 'flag', from: '/debug/vars', flags: [] } as const;
const environment = { kind: 'variable', from: '/etc/default/etcd', flags: [] } as const;
const cleanData: V2Leftovers = {
  ...{ snapshotIndex: 195_000, purgedIndex: 0, lastRequestIndex: 0, lastClientRequestIndex: 0 },
  ...{
    hasKeys: false,
    hasAuthDirectories: false,
    members: names.map((name) => ({ id: toMemberId(name), learner: false })),
  },
};

function assess(version: string, target: string, { status, page, members, data, local, remote, distribution }: Case) {
  const position = { raftIndex: 200_000n, appliedIndex: 200_000n };
  const member = { status: { version, ...position, ...status }, page: makePage(0, page) };
  const view = createMonitor({ windowSeconds: 60 }).push(
    sampleCluster(0, { a: member, b: member, c: member, ...members }),
  );
  const evidence = new Map<string, UpgradeEvidence>(
    names.map((name) => [toMemberId(name), { settings: [commandLine, environment], ...remote }]),
  );
  evidence.set(toMemberId('a'), { settings: [commandLine, environment], data: { ...cleanData, ...data }, ...local });
  const { answer, reasons } = assessUpgrade(view, target, { evidence, distribution });
  return [answer, ...new Set(reasons.map(({ id }) => id))].join(' ');
}

const makeSettingCase = (kind: SettingKind, name: string, value = 'true'): Case => ({
  local: {
    settings: [commandLine, environment, { kind, from: '/etc/etcd', flags: pickVersionedFlags({ [name]: value }) }],
  },
});
const noUsers = { page: { etcd_debugging_auth_revision: 1 } };
const unread = { remote: { settings: [] } };
const bare = { settings: [commandLine], isConfiguredElsewhere: true };
const proxy = { 'discovery-fallback': 'proxy' };
const corruptCheck = 'experimental-initial-corrupt-check';
const skipCheck = makeSettingCase('flag', 'v2-deprecation', 'write-only-skip-check');

test.each<[from: string, to: string, expected: string, Case]>([
  ['3.5.32', '3.6', 'yes', {}],
  ['3.5.26', '3.6', 'yes recommended-patch', {}],
  ['3.5.26', '3.6', 'yes distribution settings-unread', { distribution: 'rke2', ...unread }],
  ['3.5.25', '3.6', 'no min-patch', {}],
  ['3.6.10', '3.7', 'no min-patch', {}],
  ['3.5.32', '3.7', 'no skipped-minor', {}],
  ['3.7.4', '3.5', 'no skipped-minor', {}],
  ['3.6.17', '3.7', 'no cluster-version', { page: { 'etcd_cluster_version{cluster_version="3.5"}': 1 } }],
  ['3.7.4', '3.99.0', 'no skipped-minor unknown-release', {}],
  ['3.7.4', '4.0', 'unknown unknown-release', {}],
  ['3.6.17', '3.6.99', 'unknown unknown-release', {}],
  ['3.6.17', '3.7.0-rc.0', 'unknown unknown-release', {}],
  ['3.3.27', '3.4', 'unknown unknown-release', {}],
  ['3.4.45', '3.5.2', 'no advisory', noUsers],
  ['3.4.45', '3.5', 'unknown auth', {}],
  ['3.4.45', '3.5', 'no auth', { page: { etcd_debugging_auth_revision: 5 } }],

  ['3.6.17', '3.6.11', 'yes', {}],
  ['3.6.17', '3.5', 'no downgrade-disabled', {}],
  ['3.6.17', '3.5', 'no storage-version', { status: { downgradeTo: '3.5.0', storageVersion: '3.6.0' } }],
  ['3.6.17', '3.5', 'yes', { status: { downgradeTo: '3.5.0', storageVersion: '3.5.0' } }],
  ['3.6.17', '3.7', 'no downgrade-enabled', { status: { downgradeTo: '3.5.0' } }],
  ['3.5.32', '3.4.31', 'no min-patch', noUsers],
  ['3.5.32', '3.4', 'unknown downgrade-flag', noUsers],

  ['3.6.17', '3.7', 'no health', { members: { c: 'down' } }],
  ['3.6.17', '3.7', 'unknown unreachable', { members: { a: 'down', b: 'down', c: 'down' } }],
  ['3.6.17', '3.7', 'no alarm', { status: { errors: ['memberID:1 alarm:NOSPACE '] } }],
  [
    '3.6.11',
    '3.6',
    'no learner',
    { members: { d: { learner: true, status: { version: '3.6.11', raftIndex: 200_000n, appliedIndex: 200_000n } } } },
  ],
  ['3.6.17', '3.7', 'yes downtime', { members: { c: 'gone' } }],

  ['3.6.17', '3.7', 'unknown flags-unchecked', unread],
  ['3.6.17', '3.7', 'yes settings-unread', { remote: { settings: [commandLine] } }],
  ['3.6.17', '3.7', 'yes settings-unread', { local: { settings: [commandLine] }, remote: { settings: [commandLine] } }],
  ['3.6.17', '3.7', 'yes settings-unread', { remote: bare }],
  ['3.6.17', '3.7', 'unknown settings-unread', { local: bare, remote: bare }],
  ['3.6.17', '3.7', 'unknown settings-unread', { local: { settings: [] }, ...unread, distribution: 'rke2' }],
  ['3.6.11', '3.6', 'yes', { local: bare, remote: bare }],
  ['3.6.11', '3.6', 'yes', unread],
  ['3.6.17', '3.7', 'no removed-flag', makeSettingCase('flag', corruptCheck)],
  ['3.6.17', '3.7', 'yes ignored-setting', makeSettingCase('variable', corruptCheck)],
  ['3.6.17', '3.7', 'yes ignored-setting', makeSettingCase('config-key', corruptCheck)],
  ['3.6.17', '3.7', 'yes', makeSettingCase('variable', 'debug')],
  ['3.6.17', '3.7', 'no removed-flag', makeSettingCase('variable', 'experimental-peer-skip-client-san-verification')],
  ['3.6.17', '3.7', 'no removed-flag', { ...makeSettingCase('flag', corruptCheck), distribution: 'kubeadm' }],
  ['3.6.17', '3.7', 'yes distribution-flag', { ...makeSettingCase('flag', corruptCheck), distribution: 'talos' }],
  ['3.6.17', '3.7', 'unknown removed-flag', { ...makeSettingCase('flag', corruptCheck), distribution: 'openshift' }],
  ['3.5.32', '3.6', 'no removed-flag', makeSettingCase('variable', 'v2-deprecation', 'not-yet')],
  ['3.5.32', '3.6', 'no rejected-value', { remote: { rejected: listRejectedValues(undefined, proxy, '3.6.17') } }],
  [
    '3.5.32',
    '3.6',
    'yes',
    { remote: { rejected: listRejectedValues(undefined, { ...proxy, 'config-file': '/a' }, '3.6.17') } },
  ],
  ['3.5.32', '3.6', 'no restart-risk', { local: { forced: { kind: 'variable', file: '/a' } } }],
  ['3.4.45', '3.5.7', 'no removed-flag', { ...makeSettingCase('flag', 'tls-min-version'), ...noUsers }],
  [
    '3.7.4',
    '3.6',
    'no removed-flag downgrade-disabled',
    makeSettingCase('flag', 'feature-gates', 'A=true,PriorityRequest=true'),
  ],

  ['3.5.32', '3.6', 'unknown v2-unchecked', { local: { data: undefined } }],
  ['3.5.32', '3.6', 'unknown v2-unchecked', { remote: { dataProblem: 'damaged' } }],
  ['3.5.32', '3.6', 'no v2-api', { remote: { servesV2: true } }],
  ['3.5.32', '3.6', 'no v2-keys v2-unchecked', { data: { hasKeys: true } }],
  ['3.5.32', '3.6', 'unknown v2-unchecked', { data: { hasKeys: true }, ...skipCheck }],
  ['3.5.32', '3.6.12', 'no removed-flag', skipCheck],
  ['3.5.32', '3.6.2', 'no v2-keys v2-unchecked', { data: { hasAuthDirectories: true } }],
  ['3.5.32', '3.6.3', 'yes', { data: { hasAuthDirectories: true } }],
  ['3.5.32', '3.6', 'no v2-requests v2-unchecked', { data: { lastClientRequestIndex: 195_001 } }],
  ['3.5.32', '3.6', 'unknown v2-unchecked', { data: { lastClientRequestIndex: 150_000 } }],
  ['3.5.32', '3.6', 'yes', { data: { lastClientRequestIndex: 150_000 }, remote: { snapshotCount: 10_000 } }],
  ['3.5.32', '3.6', 'unknown v2-unchecked', { data: { purgedIndex: 150_000 }, distribution: 'kubespray' }],
  ['3.5.32', '3.6', 'yes', { data: { purgedIndex: 150_000 }, distribution: 'kubeadm' }],
  [
    '3.5.32',
    '3.6',
    'no member-list-mismatch',
    { data: { members: [...cleanData.members, { id: 'f', learner: false }] } },
  ],
  ['3.6.17', '3.7.3', 'no v2-requests v2-unchecked', { data: { lastRequestIndex: 195_001 } }],
  ['3.6.17', '3.7.4', 'yes', { data: { lastRequestIndex: 195_001 } }],
])('%#: %s to %s gives %s', (from, to, expected, details) => expect(assess(from, to, details)).toBe(expected));

test('a flag that the config file overrides does not excuse v2 keys', () => {
  const settings = [
    ...(skipCheck.local?.settings ?? []),
    { kind: 'config-key', from: '/etc/etcd.yaml', flags: [] } as const,
  ];
  const data = { hasKeys: true };
  expect(assess('3.5.32', '3.6', { data, local: skipCheck.local ?? {}, remote: skipCheck.local ?? {} })).toMatch(
    /^yes/,
  );
  expect(assess('3.5.32', '3.6', { data, local: { settings }, remote: skipCheck.local ?? {} })).toMatch(/^no/);
});

test('repeated feature gates add up', () =>
  expect(
    pickVersionedFlags(readFlags(['--feature-gates=PriorityRequest=true', '--feature-gates=LeaseCheckpoint=true'])),
  ).toContain('feature-gates=PriorityRequest'));

test('stalled commits and a suspected divergence keep their released ids', () => {
  const view = createMonitor({ windowSeconds: 60 }).push(sampleCluster(0, {}));
  const members = view.members.map((member) => ({ ...member, mayHaveDiverged: true }));
  const { reasons } = assessUpgrade({ ...view, members, commitsStalledSince: 0 }, '3.5.30', { evidence: undefined });
  expect(reasons.map(({ answer, id }) => `${answer} ${id}`)).toEqual(
    expect.arrayContaining(['no no-commits', 'unknown health']),
  );
});
