import { basename, dirname, join } from 'node:path';
import { missingTarget } from '../../system/input/input-error.ts';
import { tryOr } from '../../system/try-or.ts';
import { isWalFile, listWalFiles } from './wal-file.ts';
import { tryStatPath, type WalkEntry, walkDirectory } from './walk.ts';

export type FolderListing = {
  /** The data directories and WAL directories below the folder. Their files are not listed. */
  readonly dataPaths: readonly string[];
  readonly files: readonly WalkEntry[];
  /** The parts that could not be listed, each with its name and the reason. */
  readonly gaps: readonly string[];
};

/** Lists what can be about etcd in a folder, such as an unpacked support bundle. It is sorted by path. */
export function listFolder(directory: string, shouldSkip = isUnrelatedFolder): FolderListing {
  const [dataPaths, files] = [new Set<string>(), [] as WalkEntry[]];
  const gaps: string[] = [];
  const shouldEnter = (folder: WalkEntry) => {
    if (!hasMemberData(folder.path)) return !shouldSkip(folder);
    dataPaths.add(folder.name === 'member' ? dirname(folder.path) : folder.path);
    return false;
  };
  const walk = walkDirectory(
    directory,
    shouldEnter,
    (path) => isConfigFile(path) || gaps.push(`${path}: ${missingTarget}`),
  );
  let next = walk.next();
  for (; !next.done; next = walk.next()) {
    const { name, path, stat } = next.value;
    if (isWalFile(name)) dataPaths.add(dirname(path));
    else if (stat.isFile()) files.push(next.value);
  }
  gaps.push(...next.value.denied.map((path) => `${path}: permission denied`));
  if (next.value.isTruncated) gaps.push(`${directory}: it has too many files to search them all`);
  return { dataPaths: [...dataPaths].toSorted(), files: files.toSorted((a, b) => (a.path < b.path ? -1 : 1)), gaps };
}

/** Backups and must-gathers have thousands of these. */
export const isConfigFile = (path: string): boolean => /\.(?:ya?ml|pem|crt|key|conf)$/.test(path);

/** Prometheus also has a folder named `wal`, and Ubuntu one named `snap`. */
export const hasMemberData = (path: string): boolean =>
  tryStatPath(join(path, 'snap/db'))?.isFile() === true ||
  tryOr(() => listWalFiles(join(path, 'wal')).length > 0, false);

/** These hold most files of a must-gather or sos report. `.metadata` describes the snapshots of K3s and RKE2. */
const isUnrelatedFolder = ({ name, path }: WalkEntry): boolean =>
  /^(?:cluster-scoped-resources|proc|sys|lost\+found|node_modules|\.git|\.metadata|__MACOSX)$/.test(name) ||
  (basename(dirname(path)) === 'namespaces' && !/etcd|kube-system/.test(name));
