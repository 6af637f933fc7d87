import { basename, join, relative } from 'node:path';
import { hasBoltPages } from '../../collector/etcd-files/bolt/meta.ts';
import { lockOf } from '../../inspect/file-lock.ts';
import { firstBytesOf, type Met, statOf, walk } from '../../inspect/walk.ts';
import { kindOf } from '../../system/input/file-kinds.ts';
import { isText } from '../../system/input/text.ts';
import { runInSlices } from '../../system/slices.ts';

/** A file that should be a snapshot, or have one in it. */
export type FoundSnapshot = {
  readonly path: string;
  readonly kind: 'database' | 'compressed' | 'encrypted' | 'unknown';
  readonly bytes: number;
  readonly changedAt: number;
  /** The number of the file system on which it lies. */
  readonly device: number;
};

export type FoundSnapshots = {
  /** Newest first. */
  readonly snapshots: readonly FoundSnapshot[];
  /** The other files, and the folders that were passed by. */
  readonly others: readonly string[];
  /** The directories that we may not read, and those that are too large to be searched to their end. */
  readonly denied: readonly string[];
  readonly unfinished: readonly string[];
};

type Search = {
  /** The directories are for backups of etcd alone, so that an archive of any name is one. */
  readonly isOwn: boolean;
  readonly dataDir: string | undefined;
  readonly signal: AbortSignal;
};

/** Looks for snapshots in these directories and below them. Of each file it reads the first bytes only. Throws with the signal. */
export const findSnapshots = (directories: readonly string[], search: Search): Promise<FoundSnapshots> =>
  runInSlices(searchAll(directories, search), () => search.signal.throwIfAborted());

function* searchAll(directories: readonly string[], { isOwn, dataDir }: Search): Generator<void, FoundSnapshots> {
  const found = new Map<string, FoundSnapshot>();
  const [others, denied, unfinished]: [string[], string[], string[]] = [[], [], []];
  const own = dataDir === undefined ? undefined : statOf(join(dataDir, 'member'));
  for (const directory of directories) {
    const isForEtcd = (path: string) => isOwn || isNamedSo.test(join(basename(directory), relative(directory, path)));
    const enters = ({ path, name, stat, depth }: Met): boolean => {
      // The database that etcd runs on is no backup of itself.
      const isInUse = (name === 'member' && depth === 1) || (stat.ino === own?.ino && stat.dev === own.dev);
      // A directory for all backups of a host may hold whole file systems.
      const isWanted = depth === 1 || isForEtcd(path) || /^\d/.test(name);
      if (isInUse || !isWanted || name === '.metadata') others.push(`${path}/`);
      else return true;
      return false;
    };
    const steps = walk(directory, enters);
    let step = steps.next();
    for (; step.done !== true; step = steps.next()) {
      const { path, stat } = step.value;
      if (!stat.isFile()) continue;
      const kind = snapshotKindOf(step.value, isForEtcd(path), isOwn);
      const { size: bytes, mtimeMs: changedAt, dev: device } = stat;
      if (kind === undefined) others.push(path);
      else found.set(`${device} ${stat.ino}`, { path, kind, bytes, changedAt, device });
      yield;
    }
    denied.push(...step.value.denied);
    if (step.value.isUnfinished) unfinished.push(directory);
  }
  return { snapshots: [...found.values()].toSorted((a, b) => b.changedAt - a.changedAt), others, denied, unfinished };
}

const isNamedSo = /etcd|snapshot|on-demand|k0s_backup/i;
/** K3s and RKE2 end a name with the time in seconds. */
const databaseName = /(?:\.db|-\d{10})(?:\.(?:gz|zst|xz|bz2|lz4|zip))?$/;
const packedName = /\.(?:zip|gz|tgz|tar|zst|xz|bz2|lz4|7z|gpg|pgp|age|enc|aes)$/;
/** What OpenShift writes beside a snapshot: no data of etcd. `.part`: etcdctl is still writing. */
const isOther = /^static_kuberesources|\.part$/;

/** The other files in a copy of a data directory, and those of a desktop. */
const besideDatabase = /\.(?:wal|snap|tmp|broken)$|^\./;

/** Whether the name of a file says that it is a snapshot of etcd. */
export const isNamedAsOne = (path: string): boolean => databaseName.test(path) && isNamedSo.test(basename(path));

/** By its bytes. Its name counts only where those tell nothing, as in a file that was never filled: a script can be called etcd-backup. */
function snapshotKindOf({ name, path }: Met, isForEtcd: boolean, isOwn: boolean): FoundSnapshot['kind'] | undefined {
  if (isOther.test(name)) return undefined;
  const bytes = firstBytesOf(path);
  if (bytes !== undefined && hasBoltPages(bytes)) return name === 'db' && lockOf(path) ? undefined : 'database';
  if (!isForEtcd) return undefined;
  const kind = bytes && kindOf(bytes);
  if (kind?.hasInside) return kind.name.endsWith('encrypted') ? 'encrypted' : 'compressed';
  if (packedName.test(name)) return 'compressed';
  if (bytes === undefined || databaseName.test(name)) return 'database';
  // Not every encryption leaves a mark.
  const isKnown =
    kind !== undefined || isText(bytes) || bytes.toString('latin1', 1, 4) === 'ELF' || besideDatabase.test(name);
  return isOwn && !isKnown ? 'unknown' : undefined;
}
