import { basename, join, relative } from 'node:path';
import { hasBoltPages } from '../../../etcd/files/bolt/meta.ts';
import { readFirstPages, tryStatPath, type WalkEntry, walkDirectory } from '../../../etcd/files/walk.ts';
import { detectFileKind } from '../../../system/input/file-kinds.ts';
import { isText } from '../../../system/input/text.ts';
import { runInSlices } from '../../../system/slices.ts';
import { findFileLock } from '../../inspect/file-lock.ts';

type CandidateKind = 'database' | 'compressed' | 'encrypted' | 'unknown';

/** A file that appears to be a snapshot or to contain one. */
export type SnapshotCandidate = {
  readonly path: string;
  readonly kind: CandidateKind;
  readonly bytes: number;
  readonly changedAt: number;
  /** The device ID of the file system. */
  readonly device: number;
};

export type SnapshotSearch = {
  /** Newest first. */
  readonly snapshots: readonly SnapshotCandidate[];
  /** Other files, and skipped directories. */
  readonly ignored: readonly string[];
  /** Directories that are not readable, and directories that were too large to search completely. */
  readonly denied: readonly string[];
  readonly partlySearched: readonly string[];
};

type SearchOptions = {
  /** The directories hold only etcd backups, so any archive in them counts regardless of its name. */
  readonly isDedicated: boolean;
  readonly dataDir: string | undefined;
  readonly signal: AbortSignal;
};

/** Searches recursively and reads only the first bytes of each file. Rejects if the signal is aborted. */
export const findSnapshots = (directories: readonly string[], options: SearchOptions): Promise<SnapshotSearch> =>
  runInSlices(searchAll(directories, options), () => options.signal.throwIfAborted());

function* searchAll(directories: readonly string[], options: SearchOptions): Generator<void, SnapshotSearch> {
  const { isDedicated, dataDir } = options;
  const found = new Map<string, SnapshotCandidate>();
  const [ignored, denied, partlySearched]: [string[], string[], string[]] = [[], [], []];
  const memberDir = dataDir === undefined ? undefined : tryStatPath(join(dataDir, 'member'));
  for (const directory of directories) {
    const isForEtcd = (path: string) =>
      isDedicated || backupName.test(join(basename(directory), relative(directory, path)));
    const shouldEnter = ({ path, name, stat, depth }: WalkEntry): boolean => {
      // Neither etcd's live database nor what a recovery leaves next to it is a backup.
      const isInUse =
        (/^(member(\.(other-)?old-\d+)?|restored(\.old-\d+)?)$/.test(name) && depth === 1) ||
        (stat.ino === memberDir?.ino && stat.dev === memberDir.dev);
      // A general backup directory can contain whole file systems.
      const isRelevant = depth === 1 || isForEtcd(path) || /^\d/.test(name);
      const isSkipped = isInUse || !isRelevant || name === '.metadata' || name === 'lost+found';
      if (isSkipped) ignored.push(`${path}/`);
      return !isSkipped;
    };
    const steps = walkDirectory(directory, shouldEnter);
    let step = steps.next();
    for (; step.done !== true; step = steps.next()) {
      const { path, stat } = step.value;
      if (!stat.isFile()) continue;
      const kind = detectKind(step.value, isForEtcd(path), isDedicated);
      const { size: bytes, mtimeMs: changedAt, dev: device } = stat;
      if (kind === undefined) ignored.push(path);
      else found.set(`${device} ${stat.ino}`, { path, kind, bytes, changedAt, device });
      yield;
    }
    denied.push(...step.value.denied);
    if (step.value.isTruncated) partlySearched.push(directory);
  }
  return {
    snapshots: [...found.values()].toSorted((a, b) => b.changedAt - a.changedAt),
    ignored,
    denied,
    partlySearched,
  };
}

const backupName = /etcd|snapshot|on-demand|k0s_backup/i;
/** K3s and RKE2 append a Unix timestamp. */
const databaseName = /(?:\.db|-\d{10})(?:\.(?:gz|zst|xz|bz2|lz4|zip))?$/;
const archiveName = /\.(?:zip|gz|tgz|tar|zst|xz|bz2|lz4|7z|gpg|pgp|age|enc|aes)$/;
/** OpenShift's static_kuberesources archive has no etcd data, and etcdctl is still writing a `.part` file. */
const ignoredName = /^static_kuberesources|\.part$/;

/** Other files in a copy of a data directory, and dotfiles. */
const auxiliaryName = /\.(?:wal|snap|tmp|broken)$|^\./;

export const hasSnapshotName = (path: string): boolean => databaseName.test(path) && backupName.test(basename(path));

/** Goes by content, since a script can be named etcd-backup. The name decides only in cases like an empty file. */
function detectKind({ name, path }: WalkEntry, isForEtcd: boolean, isDedicated: boolean): CandidateKind | undefined {
  if (ignoredName.test(name)) return undefined;
  const bytes = readFirstPages(path);
  if (bytes !== undefined && hasBoltPages(bytes)) return name === 'db' && findFileLock(path) ? undefined : 'database';
  if (!isForEtcd) return undefined;
  const kind = bytes && detectFileKind(bytes);
  if (kind?.isContainer) return kind.isEncrypted ? 'encrypted' : 'compressed';
  if (archiveName.test(name)) return 'compressed';
  if (bytes === undefined || databaseName.test(name)) return 'database';
  // Some encrypted formats have no magic number.
  const isKnown =
    kind !== undefined || isText(bytes) || bytes.toString('latin1', 1, 4) === 'ELF' || auxiliaryName.test(name);
  return isDedicated && !isKnown ? 'unknown' : undefined;
}
