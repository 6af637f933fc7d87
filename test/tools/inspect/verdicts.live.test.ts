import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { restart, terminate } from '../../../lab/inject/signals.ts';
import { filterTestable } from '../../../lab/servers/binaries.ts';
import { inspectPath } from '../../../src/tools/inspect/inspect.ts';
import { assessInspection } from '../../../src/tools/inspect/model/assess.ts';

// The verdict on damaged files must match what a real etcd does with them.

/** etcd preallocates 64 MB for each WAL file. A sparse copy skips the unused part. */
const copyDataDir = (from: string, to: string) => execFileSync('cp', ['-a', '--sparse=always', from, to]);

describe.each(filterTestable('3.4', '3.5', '3.6', '3.7'))('etcd %s', (version) => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-verdicts-'));
  const [early, late] = [join(directory, 'early'), join(directory, 'late')];
  let cluster: LabCluster;
  let member: LabMember;

  beforeAll(async () => {
    cluster = await startCluster({ version, snapshotCount: 100 });
    const [first] = cluster.members;
    if (first === undefined) throw new Error('the cluster has a member');
    member = first;
    for (const [copy, from] of [
      [early, 0],
      [late, 150],
    ] as const) {
      for (let at = from; at < from + 150; at += 1) await member.api.put(`key-${at}`, 'value');
      await terminate(member);
      copyDataDir(member.dataDir, copy);
      await restart(cluster, member);
    }
    await terminate(member);
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Paths in the member's current data directory and in the earlier copy. */
  const lateFile = (path: string) => join(member.dataDir, 'member', path);
  const earlyFile = (path: string) => join(early, 'member', path);
  const logFile = () => lateFile(`wal/${readdirSync(lateFile('wal')).find((name) => name.endsWith('.wal'))}`);

  function removeSnapshots(): void {
    for (const name of readdirSync(lateFile('snap'))) if (name.endsWith('.snap')) rmSync(lateFile(`snap/${name}`));
  }

  function changeByte(path: string, near: string): void {
    const bytes = readFileSync(path);
    const at = bytes.indexOf(near);
    bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
    writeFileSync(path, bytes);
  }

  test.each<[string, 'starts' | 'fails', () => void]>([
    ['whole', 'starts', () => undefined],
    ['without the snapshots of raft', 'starts', () => removeSnapshots()],
    ['with an older database', 'fails', () => cpSync(earlyFile('snap/db'), lateFile('snap/db'))],
    [
      'with an older database and without the snapshots of raft',
      // Since 3.7, the WAL itself records the snapshot index to resume from.
      version === '3.7' ? 'fails' : 'starts',
      () => {
        cpSync(earlyFile('snap/db'), lateFile('snap/db'));
        removeSnapshots();
      },
    ],
    ['without a database', 'fails', () => rmSync(lateFile('snap/db'))],
    ['with a database whose end is missing', 'fails', () => truncateSync(lateFile('snap/db'), 12_288)],
    ['with a changed byte in an old entry of the log', 'fails', () => changeByte(logFile(), 'key-20')],
    ['with a changed byte in a new entry of the log', 'fails', () => changeByte(logFile(), 'key-299')],
  ])('a member %s %s', async (_, outcome, damage) => {
    rmSync(member.dataDir, { recursive: true });
    copyDataDir(late, member.dataDir);
    damage();
    const inspected = (await inspectPath(member.dataDir)) ?? expect.fail('nothing was found');
    const { level, headline } = assessInspection(inspected);
    const started = await restart(cluster, member).then(
      () => 'starts',
      () => 'fails',
    );
    await terminate(member);
    expect({ started, level }).toEqual({ started: outcome, level: outcome === 'starts' ? 'ok' : 'critical' });
    expect(headline).toContain(outcome === 'starts' ? 'can start' : 'cannot start');
  });
});
