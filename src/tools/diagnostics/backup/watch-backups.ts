import type { FindServers, LocalServer } from '../../../collector/background/local-servers.ts';
import { pickAnyServer } from '../../../collector/background/local-servers.ts';
import type { Watcher } from '../../../collector/background/watcher.ts';
import type { EtcdLocation } from '../../../etcd/discovery/etcd-location.ts';
import type { Connection } from '../../../etcd/transport/connection.ts';
import type { LocalConnection } from '../../../etcd/wal/local-connection.ts';
import { getBackupLocations } from '../../../model/commands/distributions.ts';
import type { BackupSample } from '../../../model/sample/backup-sample.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import { findFileSystem } from '../../../system/guarded-fs/file-systems.ts';
import { errorMessage } from '../../../text/errors.ts';
import type { RecordPoller } from './read-records.ts';
import type { BackupScanner } from './scan-process.ts';
import { watchSnapshotFiles } from './watch-snapshot-files.ts';

export type BackupWatch = {
  /** The value of --backups. */
  readonly directory: string | undefined;
  readonly host: string;
};

/** Without settings, only the snapshot directory of RKE2 or K3s is listed. */
export const pickBackupWatchers =
  (settings: BackupWatch | undefined) =>
  (connection: LocalConnection, findServers: FindServers, closing: AbortSignal): readonly Watcher[] => {
    if (settings !== undefined) return [watchBackups(settings, connection, findServers, closing)];
    const { distribution } = connection;
    return distribution === 'rke2' || distribution === 'k3s' ? [watchSnapshotFiles(findServers)] : [];
  };

/** Whichever comes first. Both are the same at the daemon's default interval. */
const scanEvery = { samples: 20, seconds: 300 };

/** Scans the directory that the user named, or the distribution's own. Guessed directories do not count. */
function watchBackups(
  { directory, host }: BackupWatch,
  connection: Connection,
  findServers: FindServers,
  closing: AbortSignal,
): Watcher {
  const isExplicit = directory !== undefined;
  // A pending result keeps the alert firing across a reload.
  let backups: BackupSample | undefined = { isExplicit };
  let local: { readonly clusterId: string | undefined; readonly server: LocalServer | undefined } | undefined;
  let scanner: BackupScanner | undefined;
  let pollRecords: RecordPoller | undefined;
  let lastRunMono = Number.NEGATIVE_INFINITY;

  const scan = async (sample: ClusterSample): Promise<BackupSample | undefined> => {
    const { clusterId, members, unasked = [] } = sample;
    // A search reads all processes, so it is repeated only for a new cluster.
    if (local === undefined || (clusterId !== undefined && clusterId !== local.clusterId))
      local = { clusterId, server: pickAnyServer(await findServers(sample), sample) };
    const location: EtcdLocation = local.server?.location ?? { root: '/', clientPorts: [] };
    if (!isExplicit && !hasOwnBackupDirectory(location)) return undefined;
    scanner ??= (await import('./scan-process.ts')).createBackupScanner(closing);
    const memberIds = clusterId === undefined ? undefined : [...members, ...unasked].map(({ id }) => id);
    const files = await scanner({ location, backups: directory, memberIds });
    const product = location.distribution ?? connection.distribution;
    if ((product !== 'rke2' && product !== 'k3s') || connection.skipNodes) return files;
    pollRecords ??= (await import('./read-records.ts')).createRecordPoller(connection, closing);
    return { ...files, records: await pollRecords(product, sample, local.server?.memberId) };
  };

  return {
    observe: ({ mono, intervalSeconds }) =>
      mono - lastRunMono >= 1000 * Math.min(scanEvery.samples * intervalSeconds, scanEvery.seconds),
    async run(sample) {
      lastRunMono = sample.mono;
      const result = await scan(sample).catch((error): BackupSample => ({ problem: errorMessage(error) }));
      const path = result?.directory ?? directory;
      const isShared = path !== undefined && (await findFileSystem(path)).isRemote;
      backups = result && { ...result, scannedAt: sample.at, directory: path, isExplicit, ...(!isShared && { host }) };
    },
    report: () => backups && { backups },
  };
}

const hasOwnBackupDirectory = ({ distribution, dataDir }: EtcdLocation): boolean =>
  dataDir !== undefined && getBackupLocations(distribution).siblingDirectory !== undefined;
