import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { terminate } from '../../../lab/inject/signals.ts';
import { type EtcdVersion, filterTestable, findEtcdBinary } from '../../../lab/servers/binaries.ts';
import { eventually } from '../../../lab/wait.ts';
import { readDatabase } from '../../../src/tools/inspect/database/read-database.ts';

const run = promisify(execFile);
const releases = filterTestable('3.4', '3.5', '3.6', '3.7');

/** Returns the `snapshot status` of a file from each installed release. In 3.4, the command is part of etcdctl. */
async function readSnapshotStatuses(file: string) {
  const found = await Promise.all(
    releases.map(async (release) => {
      const { etcdctl = '' } = (await findEtcdBinary(release)) ?? {};
      const tool = release === '3.4' ? etcdctl : join(dirname(etcdctl), 'etcdutl');
      if (!existsSync(tool)) return [];
      const env = { ...process.env, ETCDCTL_API: '3' };
      const { stdout } = await run(tool, ['snapshot', 'status', file, '-w', 'json'], { env });
      return [{ release, ...JSON.parse(stdout) }];
    }),
  );
  return found.flat();
}

/** Writes every kind of entry: users, a lease, an alarm, and keys that are deleted, rewritten and compacted. */
async function fill({ members: [member] }: LabCluster): Promise<void> {
  const { api, id } = member ?? expect.fail('the cluster has a member');
  // A follower receives the auth token with a short delay.
  await eventually(() => api.put('/first', 'v'), { label: 'the first write' });
  for (let at = 0; at < 60; at += 1) await api.put(`/registry/pods/shop/web-${at % 40}`, `${at}`);
  await api.deleteRange('/registry/pods/shop/web-1');
  await api.leaseGrant(600);
  await api.compact(50n);
  await api.put('/registry/pods/shop/web-1', 'again');
  await api.deleteRange('/registry/pods/shop/web-2');
  await api.raiseAlarm(id, 'NOSPACE');
}

test.each(releases)('file details for etcd %s match what each release reports', async (version) => {
  const cluster = await startCluster({ version, members: 3, auth: { password: 'lab' } });
  try {
    await fill(cluster);
    for (const member of cluster.members) {
      await terminate(member);
      const file = join(member.dataDir, 'member/snap/db');
      const { hash, revision, neededBytes, keys, entries, storageVersion } =
        (await readDatabase(file)) ?? expect.fail(`${file} is no database`);
      const same = { hash, revision, totalSize: neededBytes };
      const expected: Partial<Record<EtcdVersion, object>> = {
        '3.4': { ...same, totalKey: entries },
        '3.5': { ...same, totalKey: entries },
        '3.6': { ...same, totalKey: keys, version: storageVersion ?? '' },
        '3.7': { ...same, totalKey: keys, version: storageVersion ?? '' },
      };
      const statuses = await readSnapshotStatuses(file);
      expect(statuses.length).toBeGreaterThan(0);
      for (const { release, ...status } of statuses)
        expect({ release, ...status }).toEqual({ release, ...expected[release as EtcdVersion] });
    }
  } finally {
    await cluster.stop();
  }
});
