// @module-tag safety

import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { fillQuotaUpTo } from '../../../lab/clients/quota.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { isRunning, type LabMember } from '../../../lab/cluster/member.ts';
import { restart, terminate } from '../../../lab/inject/signals.ts';
import { eventually } from '../../../lab/wait.ts';
import { runWithShortTimings } from '../../scenarios/with-short-timings.ts';
import { assertSerialDefrags, createClusterRunner, listDefragmentedMembers } from './cluster-runner.ts';

runWithShortTimings();

const mebi = 2 ** 20;
const quotaBytes = 32 * mebi;
let cluster: LabCluster;
let member: LabMember;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  // This release crashes on the next write after a defragmentation that ran out of disk space.
  cluster = await startCluster({ members: 3, version: '3.4', quotaBytes });
  program = createClusterRunner(cluster);
  member = cluster.members[1] ?? expect.fail('there are members');
  await moveToSmallDisk(member);
  // The database is full enough for a rescue, but stays below the quota.
  await fillQuotaUpTo(cluster, 0.85);
  fillDisk(member);
});
afterAll(async () => {
  if (member !== undefined) await terminate(member);
  if (member !== undefined) execFileSync('umount', ['--lazy', member.dataDir]);
  await cluster?.stop();
});

/** Moves the data of a member to a disk of its own. Needs root. */
async function moveToSmallDisk(one: LabMember): Promise<void> {
  await terminate(one);
  const kept = join(cluster.directory, 'kept');
  cpSync(one.dataDir, kept, { recursive: true });
  rmSync(one.dataDir, { recursive: true });
  mkdirSync(one.dataDir, { mode: 0o700 });
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=300m,mode=700', 'tmpfs', one.dataDir]);
  cpSync(kept, one.dataDir, { recursive: true });
  await restart(cluster, one);
}

const getFillerPath = ({ dataDir }: LabMember) => join(dataDir, 'other-data');

/** Leaves 8 MB free, which is too little for a copy of the data. */
function fillDisk(one: LabMember): void {
  const { bavail, bsize } = statfsSync(one.dataDir);
  writeFileSync(getFillerPath(one), Buffer.alloc(bavail * bsize - 8 * mebi));
}

test.each([
  [['rescue', 'nospace', '--yes'], 'FAILED rescue: '],
  [['defrag', '--cluster'], 'REFUSED defrag: nothing was changed: '],
])('%j defragments no member if the local disk has no room, and says how much to add', async (args, result) => {
  const { code, stdout } = await program.run(args, { env: { ETCDOC_DATA_DIR: member.dataDir } });
  expect(code, stdout).toBe(1);
  expect(assertSerialDefrags(cluster)).toBe(0);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
    new RegExp(`${result}a defragmentation needs \\d+M .* but m2 has only [\\d.]+M free: add at least \\d+M`),
  );
});

test('warns that a member will exit on the next write after a failed defragmentation, and the advice recovers it', async () => {
  const { code, stdout } = await program.run(['defrag', '--endpoints', member.clientUrl]);
  expect(code).toBe(1);
  expect(listDefragmentedMembers(stdout)).toEqual([]);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
    /FAILED defrag: m2 could not be defragmented: .*no space left on device; m2 runs 3\.4\.\d+ and will crash on the next write: free disk space, remove member\/snap\/db\.tmp\.\* in its data directory and restart it/,
  );
  await cluster.members[0]?.api.put('next', 'write');
  await eventually(() => !isRunning(member), { label: 'the end of m2' });
  rmSync(getFillerPath(member));
  execFileSync('sh', ['-c', 'rm -f "$0"/member/snap/db.tmp.*', member.dataDir]);
  await restart(cluster, member);
  // After two exits in a row the member can count as crash-looping until it has run for a while.
  await eventually(async () => {
    const second = await program.run(['defrag', '--endpoints', member.clientUrl]);
    expect(second.code, second.stdout).toBe(0);
    return true;
  });
});
