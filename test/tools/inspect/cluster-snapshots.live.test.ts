import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { restart, terminate } from '../../../lab/inject/signals.ts';
import { filterTestable } from '../../../lab/servers/binaries.ts';
import { eventually } from '../../../lab/wait.ts';
import { inspectPath } from '../../../src/tools/inspect/inspect.ts';
import { assessInspection } from '../../../src/tools/inspect/model/assess.ts';

// A member that was down for a long time has a gap in its WAL, which only a snapshot covers.

describe.each(filterTestable('3.4', '3.5', '3.6', '3.7'))('a member of etcd %s that got a snapshot', (version) => {
  const copy = mkdtempSync(join(tmpdir(), 'etcdoc-received-'));
  let cluster: LabCluster;
  let member: LabMember;

  beforeAll(async () => {
    // etcd keeps 5000 entries for members that are behind. The number is configurable since 3.6.
    const isConfigurable = version !== '3.4' && version !== '3.5';
    const catchUpEntries = isConfigurable ? 100 : 5000;
    const extraArgs = isConfigurable ? [`--snapshot-catchup-entries=${catchUpEntries}`] : [];
    cluster = await startCluster({ version, members: 3, snapshotCount: 100, extraArgs });
    const leader = await waitForLeader(cluster);
    member = cluster.members.find((one) => one !== leader) ?? expect.fail('a member follows');
    await terminate(member);
    for (let written = 0; written < catchUpEntries + 500; written += 100)
      await Promise.all(Array.from({ length: 100 }, (_, at) => leader.api.put(`/k/${at}`, 'v')));
    await restart(cluster, member, { wait: false });
    // If no entry follows the snapshot, etcd 3.7 rejects its own startup request with "too many requests".
    await eventually(() => leader.api.put('/k/0', 'v').then(() => member.api.status(1000)), {
      timeoutMs: 90_000,
      label: 'the member serves clients',
    });
    for (let at = 0; at < 20; at += 1) await member.api.put(`/k/${at}`, 'v');
    await terminate(member);
    expect(readFileSync(member.logFile, 'utf8')).toContain('"applied snapshot"');
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(copy, { recursive: true, force: true });
  });

  const replace = (path: string, by: string) => {
    rmSync(path, { recursive: true });
    cpSync(by, path, { recursive: true });
  };
  const eachSnapshot = (act: (path: string) => void) => {
    const directory = join(member.dataDir, 'member/snap');
    for (const name of readdirSync(directory)) if (name.endsWith('.snap')) act(join(directory, name));
  };
  const change = (path: string) => {
    const bytes = readFileSync(path);
    bytes.writeUInt8(bytes.readUInt8(bytes.length - 1) ^ 1, bytes.length - 1);
    writeFileSync(path, bytes);
  };

  test.each<[string, boolean, () => void]>([
    ['whole', true, () => undefined],
    ['with broken files of raft', version === '3.7', () => eachSnapshot(change)],
    ['without the files of raft', version === '3.7', () => eachSnapshot((path) => rmSync(path))],
  ])('%s', async (_, starts, damage) => {
    // Restore the latest data first: losing entries that the member has acknowledged would itself crash it.
    replace(copy, member.dataDir);
    damage();
    const inspected = (await inspectPath(member.dataDir)) ?? expect.fail('nothing was found');
    const { level, headline, notes } = assessInspection(inspected);
    const started = await restart(cluster, member).then(
      () => true,
      () => false,
    );
    await terminate(member);
    if (!started) replace(member.dataDir, copy);
    expect({ started, level, notes, headline }).toMatchObject({ started: starts, level: starts ? 'ok' : 'critical' });
  });
});
