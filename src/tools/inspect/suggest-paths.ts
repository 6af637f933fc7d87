import { dirname, join, resolve } from 'node:path';
import { hasBoltPages } from '../../etcd/files/bolt/meta.ts';
import { readFirstPages, tryStatPath, type WalkEntry, walkDirectory } from '../../etcd/files/walk.ts';
import { detectFileKind } from '../../system/input/file-kinds.ts';
import { plural } from '../../util/format.ts';
import { quoteShellArg } from '../../util/strings.ts';

const maxSuggestionDepth = 4;

/** Suggests a corrected command for the etcd data in or around a directory. Returns undefined if there is none. */
export function suggestNearbyPaths(directory: string, command: string, { snapshots = true } = {}): string | undefined {
  const formatCommand = (paths: readonly string[]) => [command, ...paths.map(quoteShellArg)].join(' ');
  if (isSnapDirectory(directory)) return `it is part of a data directory: ${formatCommand([join(directory, '../..')])}`;
  const members: string[] = [];
  const files: WalkEntry[] = [];
  const shouldEnter = (folder: WalkEntry) => folder.depth < maxSuggestionDepth && !isMemberDirectory(folder);
  for (const entry of walkDirectory(directory, shouldEnter)) {
    if (isMemberDirectory(entry)) members.unshift(dirname(entry.path));
    else if (snapshots && entry.stat.isFile() && isPossibleSnapshot(entry)) files.push(entry);
  }
  const [newest] = files.toSorted((a, b) => b.stat.mtimeMs - a.stat.mtimeMs);
  const suggested = members.toSorted().slice(0, 1);
  const qualifier = suggested.length < members.length ? ', including' : '';
  const hints = [
    members.length > 0 &&
      `it contains ${plural(members, '# data directory', '# data directories')}${qualifier}: ${formatCommand(suggested)}`,
    newest !== undefined &&
      `${plural(files, 'it contains a possible snapshot', 'it contains possible snapshots, the newest is')}: ${formatCommand([newest.path])}`,
  ];
  return hints.filter((text) => text !== false).join(' ; ') || undefined;
}

export const isSnapDirectory = (path: string): boolean => resolve(path).endsWith('/member/snap');

const isMemberDirectory = ({ name, path }: WalkEntry): boolean =>
  name === 'member' && ['snap', 'wal'].some((part) => tryStatPath(join(path, part)) !== undefined);

function isPossibleSnapshot({ path }: WalkEntry): boolean {
  const bytes = readFirstPages(path) ?? Buffer.alloc(0);
  return (
    hasBoltPages(bytes) ||
    (detectFileKind(bytes)?.isContainer === true && /etcd|snap|backup|on-demand|\.db\b/i.test(resolve(path)))
  );
}
