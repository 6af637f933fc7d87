// @module-tag safety

import { afterAll, beforeAll, expect, test } from 'vitest';
import { fillQuota } from '../../../lab/clients/quota.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { restart } from '../../../lab/inject/signals.ts';
import { runWithShortTimings } from '../../scenarios/with-short-timings.ts';
import { createClusterRunner, listDefragmentedMembers } from './cluster-runner.ts';

runWithShortTimings();

const quotaBytes = 4 * 2 ** 20;
let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  cluster = await startCluster({ members: 3, version: '3.7', tls: 'mtls', quotaBytes });
  program = createClusterRunner(cluster);
});
afterAll(() => cluster?.stop());

const listAlarms = () => program.etcdctl('alarm', 'list');
const member = () => cluster.members[0]?.api ?? expect.fail('there are members');
/** Overwrites the same keys until old revisions fill the database. */
async function fillWithRevisions(): Promise<void> {
  const value = new Uint8Array(64 * 1024).fill(120);
  while (!(await listAlarms()).includes('NOSPACE'))
    for (let key = 0; key < 20; key += 1)
      await member()
        .put(`often/${key % 5}`, value)
        .catch(() => undefined);
}

test('one command recovers a full database: the alarm clears and writes resume', async () => {
  await fillWithRevisions();
  const refused = await program.run(['disarm', '--yes']);
  expect(refused.code).toBe(1);
  expect(refused.stdout.replace(/\s+/g, ' ')).toMatch(
    /REFUSED disarm: .* of its quota: the alarm would come back; free space first/,
  );
  expect(await listAlarms()).toContain('NOSPACE');

  const { code, stdout } = await program.run(['rescue', 'nospace', '--yes']);
  expect(code, stdout).toBe(0);
  expect(stdout.replace(/\s+/g, ' ')).toContain('nothing had ever compacted the database');
  expect(stdout).toMatch(/ done +the alarm NOSPACE is disarmed\n.* done +writes work: a test write took /);
  expect(stdout).toMatch(/ done +the data is not growing; no writes in \d+ s\n/);
  expect(await listAlarms()).toBe('');
  await member().put('after', 'it');
  for (const { dbSize } of (await program.readStatuses()).values()) expect(dbSize).toBeLessThan(quotaBytes / 2);
  expect(await program.etcdctl('get', '--prefix', 'etcdoc/')).toBe('');
  expect((await program.run(['rescue', 'nospace', '--yes'])).stdout).toMatch(/^OK rescue: nothing to do: /);
});

test('etcd-defrag clears the alarm with --auto-disalarm, and leaves it active otherwise', async () => {
  await fillWithRevisions();
  const alone = await program.run(['defrag', '--cluster', '--compaction']);
  expect(alone.code).toBe(0);
  expect(alone.stdout.replace(/\s+/g, ' ')).toMatch(/the NOSPACE alarm is still active.*etcdoc disarm/);
  expect(await listAlarms()).toContain('NOSPACE');
  const ended = await program.run(['disarm', '--yes']);
  expect(ended.stdout).toMatch(/\nOK disarm: the alarm NOSPACE is disarmed; writes work: /);
  expect(await listAlarms()).toBe('');
  await fillWithRevisions();
  const { code, stdout } = await program.run(['defrag', '--cluster', '--compaction', '--auto-disalarm']);
  expect(code, stdout).toBe(0);
  expect(stdout).not.toContain('still active');
  expect(await listAlarms()).toBe('');
});

test('stops after one member when the live data is too large', async () => {
  await fillQuota(cluster);
  // With half the quota, the live data alone exceeds it.
  for (const member of cluster.members) {
    const flags = member.flags.map((flag) => flag.replace(/(--quota-backend-bytes=).*/, `$1${quotaBytes / 2}`));
    await restart(cluster, Object.assign(member, { flags }));
  }
  const { code, stdout } = await program.run(['rescue', 'nospace', '--yes']);
  expect(code).toBe(1);
  expect(stdout.replace(/\s+/g, ' ')).toMatch(
    /FAILED rescue: m\d still fills its quota after the defragmentation: delete unneeded keys, or set --quota-backend-bytes=\d+;.* etcdoc check/,
  );
  expect(listDefragmentedMembers(stdout)).toHaveLength(1);
  expect(await listAlarms()).toContain('NOSPACE');
});
