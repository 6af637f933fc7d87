import { deferredFs, runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import type { EtcdDirectories, EtcdLocation } from '../discovery/etcd-location.ts';
import { canSeePath, explainInvisible } from '../discovery/visibility.ts';

export function explainNoDataDir({ problem, visibility, root = '/' }: EtcdDirectories): string {
  if (problem !== undefined) return problem;
  if (!canSeePath(visibility, root)) return explainInvisible(visibility, "etcd's data directory");
  return "etcd's data directory was not found on this host: etcdoc discover shows where it searched";
}

/** Returns undefined unless the WAL and the data are on different disks. */
export async function describeSeparateWal({
  dataDir,
  walDir,
}: Pick<EtcdLocation, 'dataDir' | 'walDir'>): Promise<string | undefined> {
  if (dataDir === undefined || walDir === undefined) return undefined;
  const [data, wal] = await runDeferredReads(() => [dataDir, walDir].map((path) => deferredFs.stat(path)?.dev));
  if (data === wal) return undefined;
  return `This is the disk of the WAL, ${walDir}, because etcd waits for that one. The data is on another disk, in ${dataDir}.`;
}

export function describeDataDirError(dataDir: string, error: unknown): string {
  const { code = String(error) } = error as NodeJS.ErrnoException;
  return `cannot read etcd's data directory ${dataDir}: ${errnoMessages[code] ?? code}`;
}

const errnoMessages: Readonly<Record<string, string>> = {
  ENOENT: 'it does not exist',
  EACCES: 'permission denied, run as root',
};
