import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { discover, isSameDataDir } from '../../etcd/discovery/discover.ts';
import { type HostFiles, openHost } from '../../etcd/discovery/host-files.ts';
import { formatHostUser } from '../../etcd/discovery/process-owner.ts';
import { readUnit } from '../../etcd/discovery/systemd/read-unit.ts';
import { readHostYaml, toYamlList } from '../../etcd/discovery/yaml-values.ts';
import { listWalFiles } from '../../etcd/files/wal-file.ts';
import { getDistributionProfile } from '../../model/commands/distributions.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { tryOr } from '../../system/try-or.ts';
import { getNested } from '../../util/json.ts';
import type { DataDirSummary, OwnerMismatch } from './model/inspection.ts';

type DataPaths = NonNullable<DataDirSummary['paths']>;
type EtcdUser = { readonly uid: number; readonly configuredIn?: string | undefined };

/** Finds the first path that etcd must write to and that its user cannot. ACLs and capabilities are not considered. */
export async function findOwnerMismatch(paths: DataPaths, hostRoot = '/'): Promise<OwnerMismatch | undefined> {
  const host = openHost(hostRoot);
  const configured = await runDeferredReads(() => findConfiguredUser(host, paths.data));
  const user: EtcdUser = configured ?? { uid: statSync(paths.data).uid };
  if (user.uid === 0) return undefined;
  const walFiles = tryOr(() => listWalFiles(paths.wal), []).map((name) => join(paths.wal, name));
  // etcd opens only the WAL files after its last snapshot, and the newest is always among them.
  const needed = [
    paths.data,
    dirname(paths.snap),
    paths.snap,
    paths.wal,
    join(paths.snap, 'db'),
    ...walFiles.slice(-1),
  ];
  for (const path of needed) {
    const stats = tryOr(() => statSync(path), undefined);
    // The user's groups are unknown, so write access for any group counts.
    if (stats === undefined || stats.uid === user.uid || (stats.mode & 0o022) !== 0) continue;
    return { path, owner: formatHostUser(host, stats.uid), user: formatHostUser(host, user.uid), ...user };
  }
  return undefined;
}

/** The user in the static pod or systemd unit of the local etcd that has this data directory. */
function findConfiguredUser(host: HostFiles, data: string): EtcdUser | undefined {
  const { chosen } = discover({
    hostRoot: host.root,
    filter: ({ dataDir }) => dataDir !== undefined && isSameDataDir(dataDir, data),
  });
  if (chosen === undefined) return undefined;
  const { manifest, unit } = getDistributionProfile(chosen.id);
  if (manifest !== undefined) return readPodUser(host, chosen.path);
  const service = unit === undefined ? undefined : readUnit(host, `${unit}.service`);
  const uid = service && findUid(host, service.user ?? '0');
  return uid === undefined ? undefined : { uid, configuredIn: service?.path };
}

/** etcd's image runs as root, even if the data directory was given to another user, as the CIS benchmark asks. */
function readPodUser(host: HostFiles, path: string): EtcdUser {
  const read = readHostYaml(host, path);
  const spec = read.state === 'value' ? getNested(read.value, 'spec') : undefined;
  const [container] = toYamlList(getNested(spec, 'containers'));
  const uid = [container, spec]
    .map((parent) => getNested(parent, 'securityContext', 'runAsUser'))
    .find((value) => typeof value === 'number');
  return { uid: uid ?? 0, configuredIn: path };
}

function findUid(host: HostFiles, user: string): number | undefined {
  const entries = (host.text('/etc/passwd') ?? '').split('\n').map((line) => line.split(':'));
  const uid = entries.find(([name]) => name === user)?.[2] ?? user;
  return /^\d+$/.test(uid) ? Number(uid) : undefined;
}
