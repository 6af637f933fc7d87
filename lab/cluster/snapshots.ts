import { execFile } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { kill9, restart } from '../inject/signals.ts';
import { resolveEtcdBinary } from '../servers/binaries.ts';
import type { LabCluster } from './lab-cluster.ts';
import { waitForLeader } from './leadership.ts';
import { waitUntilReady } from './member.ts';

const run = (program: string, args: readonly string[]) =>
  promisify(execFile)(program, args, { env: { ETCDCTL_API: '3' } });

/** Saves a snapshot and returns its path. */
export async function saveSnapshot(cluster: LabCluster, name: string): Promise<string> {
  const { version, clientUrl } = await waitForLeader(cluster);
  const file = join(cluster.directory, name);
  const { tls } = cluster;
  const flags = tls ? ['--cacert', tls.ca, '--cert', tls.cert, '--key', tls.key] : [];
  await run((await resolveEtcdBinary(version)).etcdctl, ['--endpoints', clientUrl, ...flags, 'snapshot', 'save', file]);
  return file;
}

/** Kills all members and restarts them from a snapshot. `flags` are passed to `snapshot restore`. */
export async function restoreSnapshot(cluster: LabCluster, file: string, ...flags: readonly string[]): Promise<void> {
  const { members } = cluster;
  const initialCluster = members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
  await Promise.all(members.map(kill9));
  for (const { name, peerUrl, dataDir, version } of members) {
    const { etcdctl } = await resolveEtcdBinary(version);
    const etcdutl = join(dirname(etcdctl), 'etcdutl');
    const memberFlags = ['--name', name, '--data-dir', dataDir, '--initial-advertise-peer-urls', peerUrl];
    rmSync(dataDir, { recursive: true });
    await run(existsSync(etcdutl) ? etcdutl : etcdctl, [
      'snapshot',
      'restore',
      file,
      '--initial-cluster',
      initialCluster,
      ...memberFlags,
      ...flags,
    ]);
  }
  for (const member of members) await restart(cluster, member, { wait: false });
  await waitUntilReady(members);
}
