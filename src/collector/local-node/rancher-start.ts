import { dirname } from 'node:path';
import { readRancherSettings } from '../../etcd/discovery/distributions/rancher.ts';
import type { HostFiles } from '../../etcd/discovery/host-files.ts';
import type { Launch } from '../../etcd/discovery/next-start.ts';
import type { StartFault } from '../../model/sample/local-node.ts';
import { runUnlessHung } from '../../system/guarded-fs/deferred-fs.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { canJudgePath, isGenerated, type StartContext } from './start-context.ts';

// Before an RKE2 or K3s server starts etcd, it compares the files that all servers share with those in the datastore.
// It gets them from its `server:` URL, or else from a temporary copy of its own database.

const authorities = ['client-ca', 'server-ca', 'request-header-ca', 'etcd/server-ca', 'etcd/peer-ca'];
const sharedFiles = [
  ...authorities.flatMap((name) => [`tls/${name}.crt`, `tls/${name}.key`]),
  'tls/service.key',
  ...['passwd', 'ipsec.psk', 'encryption-config.json', 'encryption-state.json'].map((name) => `cred/${name}`),
];

/** The server exits if one of these files differs from the datastore and is newer. It restores a missing one. */
export function listSharedFiles(host: HostFiles, launch: Launch): readonly string[] {
  const directory = findServerDirectory(launch);
  if (directory === undefined) return [];
  return sharedFiles.map((name) => `${directory}/${name}`).filter((path) => host.stat(path) !== undefined);
}

/** Returns a fault if the temporary copy of the database would not fit. */
export async function checkRoomForCopy(
  place: Pick<StartContext, 'host' | 'visibility'>,
  launch: Launch | undefined,
): Promise<StartFault | undefined> {
  const { host } = place;
  const server = launch && findServerDirectory(launch);
  if (server === undefined) return undefined;
  const directory = `${server}/db/etcd-tmp`;
  const sizes = await runUnlessHung(() => {
    // etcd's own directory can be another file system.
    if (!canJudgePath(place, dirname(directory))) return undefined;
    const [database, leftover] = [`${server}/db/etcd`, directory].map((path) => host.stat(`${path}/member/snap/db`));
    return { parent: host.path(dirname(directory)), databaseBytes: database?.size, leftoverBytes: leftover?.size ?? 0 };
  });
  if (sizes?.databaseBytes === undefined) return undefined;
  const { blocks, bfree, bsize } = await guardedFs.statfs(sizes.parent);
  // The server runs as root, which can use the reserved blocks. It removes an earlier copy first.
  const freeBytes = bfree * bsize + sizes.leftoverBytes;
  if (blocks === 0 || freeBytes >= sizes.databaseBytes) return undefined;
  const names = { directory, databaseBytes: String(sizes.databaseBytes), freeBytes: String(freeBytes) };
  if (await runUnlessHung(() => readRancherSettings(host, launch?.id === 'k3s' ? 'k3s' : 'rke2').settings.server))
    return { effect: 'exit', answer: 'unknown', isSilent: true, fact: { kind: 'no-room-for-fallback', ...names } };
  return { effect: 'exit', answer: 'no', fact: { kind: 'no-room-for-copy', ...names } };
}

export function findServerDirectory(launch: Launch): string | undefined {
  return isGenerated(launch) ? /^(.*\/server)\/db\/etcd\/config$/.exec(launch.path)?.[1] : undefined;
}
