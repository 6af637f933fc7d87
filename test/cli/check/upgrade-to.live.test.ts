// @module-tag safety

import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { isRunning } from '../../../lab/cluster/member.ts';
import type { ClusterOptions } from '../../../lab/cluster/options.ts';
import { saveSnapshot } from '../../../lab/cluster/snapshots.ts';
import { restart } from '../../../lab/inject/signals.ts';
import { resolveProgramCommand, runProgram } from '../../../lab/program/program.ts';
import { type EtcdVersion, filterTestable, resolveEtcdBinary } from '../../../lab/servers/binaries.ts';
import { eventually } from '../../../lab/wait.ts';
import { minUpgradeVersions } from '../../../src/model/releases/upgrade-facts.ts';
import { compareVersions } from '../../../src/model/sample/versions.ts';
import type { CheckV1 } from '../../../src/report/schema/check-v1.ts';
import { buildConnectionFlags } from '../../scenarios/program.ts';
import { retryUntilPassing, runJsonCheck, runTextCheck } from './run-check.ts';

const run = promisify(execFile);
const withAllReleases = test.runIf(filterTestable('3.6', '3.7').length === 2);

withAllReleases('real upgrades from 3.4 to 3.7 and a downgrade agree with the gate', async () => {
  const cluster = await start({ members: 3, version: '3.4', extraArgs: ['--experimental-corrupt-check-time=1h'] });
  await getFirst(cluster).api.put('kept', 'since 3.4');
  await expectBlockers(cluster, '3.5', []);
  await roll(cluster, '3.5');

  const to36 = await expectBlockers(cluster, '3.6', await listPatchBlockers());
  expect(to36.members.map(({ v2Data }) => v2Data).toSorted()).toEqual(['checked', 'inferred', 'inferred']);
  await restart(cluster, getFirst(cluster), { version: '3.6' });
  await expectBlockers(cluster, '3.5', []);
  await restart(cluster, getFirst(cluster), { version: '3.5' });
  await roll(cluster, '3.6');

  const to37 = await expectBlockers(cluster, '3.7', ['removed-flag']);
  expect(to37.reasons[0]?.remedy).toContain('--corrupt-check-time');
  // The lab drops the prefix of a flag with two dashes on 3.7.
  setFlags(cluster, (flag) => flag.replace('--experimental', '-experimental'));
  await expectCrash(cluster, '3.7', /not defined: -experimental-corrupt-check-time/);
  setFlags(cluster, (flag) => flag.replace('-experimental', '-'));
  await roll(cluster, '3.6');
  await expectBlockers(cluster, '3.7', []);
  await roll(cluster, '3.7');

  const back = await expectBlockers(cluster, '3.6', ['downgrade-disabled']);
  await expectCrash(cluster, '3.6', /invalid downgrade|not supported/);
  await restart(cluster, getFirst(cluster), { version: '3.7' });
  const { etcdctl } = await resolveEtcdBinary('3.7');
  const script = `etcdoc() { ${(await resolveProgramCommand()).join(' ')} "$@"; }; ${/exports=.*/.exec(back.reasons[0]?.remedy ?? '')}`;
  await run('/bin/sh', ['-c', script], { env: { PATH: dirname(etcdctl), ETCDOC_HOST_ROOT: cluster.directory } });
  await expectBlockers(cluster, '3.6', []);
  await roll(cluster, '3.6');
  const { stdout } = await run(etcdctl, [...buildConnectionFlags(cluster), 'get', 'kept']);
  expect(stdout).toContain('since 3.4');
});

withAllReleases('a member that skips a minor release crashes its peers', async () => {
  const cluster = await start({ members: 3, version: '3.4' });
  await getFirst(cluster).api.put('key', 'value');
  await expectBlockers(cluster, '3.6', ['skipped-minor']);
  await restart(cluster, getFirst(cluster), { version: '3.6', wait: false });
  const readPeerLogs = () => cluster.members.slice(1).map(({ logFile }) => readFileSync(logFile, 'utf8'));
  await expect.poll(() => readPeerLogs().join(), { interval: 250 }).toContain('panic: not implemented');
});

withAllReleases('v2 requests and v2 keys stop 3.6 until the remedies are applied', async () => {
  const cluster = await start({ version: '3.5', extraArgs: ['--enable-v2'] });
  const member = getFirst(cluster);
  const plain = member.flags.filter((flag) => flag !== '--enable-v2');
  const restartWith = (...flags: string[]) => {
    member.flags = [...plain, ...flags];
    return restart(cluster, member, { version: '3.5' });
  };
  const send = async (method: string) =>
    expect((await fetch(`${member.clientUrl}/v2/keys/old?value=secret`, { method })).ok).toBe(true);
  const patch = await listPatchBlockers();

  await send('PUT');
  await expectBlockers(cluster, '3.6', [...patch, 'v2-api', 'v2-requests', 'removed-flag']);
  member.flags = plain;
  await expectCrash(cluster, '3.6', /disallowed v2 WAL/);

  await restartWith('--snapshot-count=1');
  await expectBlockers(cluster, '3.6', [...patch, 'v2-keys']);
  await expectCrash(cluster, '3.6', /disallowed custom content in v2store/);

  await restartWith('--enable-v2');
  await send('DELETE');
  await restartWith('--snapshot-count=1');
  await expectBlockers(cluster, '3.6', patch);
  await roll(cluster, '3.6');
});

test('reads the unit and the backups on this host, and prints no value', async () => {
  const cluster = await start({ version: '3.4' });
  const snapshot = await saveSnapshot(cluster, 'backup.db');
  utimesSync(snapshot, 1e9, 1e9);
  const unit = join(cluster.directory, 'etc/systemd/system/etcd.service');
  const dataDir = getFirst(cluster).dataDir.slice(cluster.directory.length);
  mkdirSync(dirname(unit), { recursive: true });
  writeFileSync(
    unit,
    `[Service]\nEnvironment=ETCD_DEBUG=secret\nExecStart=/usr/bin/etcd --data-dir ${dataDir} --log-output secret\n`,
  );
  const flags = ['--host-root', cluster.directory, '--backups', cluster.directory];
  const { reasons, backup } = await expectBlockers(cluster, '3.5', ['removed-flag'], flags);
  expect(reasons[0]?.text).toMatch(/--log-output.*etcd\.service/);
  expect(reasons.at(-1)).toMatchObject({ answer: 'note', text: expect.stringContaining('ignores ETCD_DEBUG') });
  expect(backup).toMatchObject({
    path: snapshot,
    ageSeconds: expect.any(Number),
    problem: expect.stringMatching(/^a new snapshot is overdue; .*same disk/),
  });
  const { stdout } = await runTextCheck(...listFlags(cluster, '3.5'), ...flags);
  expect(stdout).toMatch(/^NO: not safe to upgrade from 3\.4.*flags, environment.*Backup:.*is\s+intact/s);

  const args = listFlags(cluster, '3.5').slice(0, -2);
  await cluster.stop();
  expect(await runJsonCheck(...args)).toMatchObject({ exitCode: 3, upgrade: { answer: 'unknown' } });
});

test('a replay cannot verify a minor upgrade, and other modes conflict', async () => {
  const recording = join(import.meta.dirname, '../../fixtures/recordings/basics/rolling-upgrade-3.4-3.5.ndjson.gz');
  const args = ['--replay', recording, '--upgrade-to', '3.6'];
  expect((await runJsonCheck(...args)).upgrade.members[0]).toMatchObject({ flags: 'unchecked', v2Data: 'unchecked' });
  for (const other of ['--can-drain=all', '--rules=mixin', '--fail-on=warning', '--wait=1m', '--backups=.'])
    expect(await runProgram(['check', ...args, other])).toMatchObject({ code: 2, stdout: '' });
});

async function start(options: ClusterOptions): Promise<LabCluster> {
  const cluster = await startCluster({ inMemory: true, ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

const getFirst = ({ members }: LabCluster) => members[0] ?? expect.fail('the cluster has no member');

const listFlags = (cluster: LabCluster, target: string) => [
  ...buildConnectionFlags(cluster),
  ...['--window', '1', '--upgrade-to', target, '--data-dir', getFirst(cluster).dataDir],
];

function setFlags({ members }: LabCluster, change: (flag: string) => string): void {
  for (const member of members) member.flags = member.flags.map(change);
}

/** Debian stable's 3.5 is too old to pass the upgrade check. Set ETCD_BIN_3_5 to test a later release. */
async function listPatchBlockers(): Promise<string[]> {
  const { version } = await resolveEtcdBinary('3.5');
  return compareVersions(version, minUpgradeVersions['3.6']) < 0 ? ['min-patch'] : [];
}

function expectBlockers(cluster: LabCluster, target: string, ids: readonly string[], flags: readonly string[] = []) {
  return retryUntilPassing(async () => {
    const report: CheckV1 = await runJsonCheck(...listFlags(cluster, target), ...flags);
    const upgrade = report.upgrade ?? expect.fail('the report has no answer');
    const blockers = upgrade.reasons.filter(({ answer }) => answer !== 'note');
    expect(
      blockers.map(({ id }) => id),
      JSON.stringify(blockers),
    ).toEqual(ids);
    expect(report.exitCode).toBe(ids.length === 0 ? 0 : 1);
    expect(JSON.stringify(upgrade)).not.toContain('secret');
    return upgrade;
  });
}

/** Restarts one member at a time, writes through each, and waits for the new cluster version. */
async function roll(cluster: LabCluster, version: EtcdVersion): Promise<void> {
  for (const member of cluster.members) {
    await restart(cluster, member, { version });
    await retryUntilPassing(() => member.api.put(member.name, version));
  }
  for (const { clientUrl } of cluster.members)
    await expect
      .poll(async () => (await fetch(`${clientUrl}/version`)).text(), { interval: 250 })
      .toContain(`"etcdcluster":"${version}.0"`);
}

async function expectCrash(cluster: LabCluster, version: EtcdVersion, message: RegExp): Promise<void> {
  const member = getFirst(cluster);
  const offset = readFileSync(member.logFile, 'utf8').length;
  await restart(cluster, member, { version, wait: false });
  await eventually(async () => !isRunning(member), { timeoutMs: 90_000, label: `the exit of etcd ${version}` });
  expect(readFileSync(member.logFile, 'utf8').slice(offset)).toMatch(message);
}
