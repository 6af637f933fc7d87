import { basename, dirname, join, resolve } from 'node:path';
import { hasBoltPages } from '../collector/etcd-files/bolt/meta.ts';
import { plural } from '../model/basics/format.ts';
import { kindOf, shellWord } from '../system/input/file-kinds.ts';
import { firstBytesOf, type Met, statOf, walk } from './walk.ts';

/** Whether the command accepts several paths, and whether it accepts snapshots. */
type AcceptedInput = { readonly several?: boolean; readonly snapshots?: boolean };

const maxSuggestionDepth = 4;
const maxSuggestedPaths = 7;

/** Suggests a corrected command for the etcd data in or around a directory. Returns undefined if there is none. */
export function whatLiesIn(directory: string, command: string, accepts: AcceptedInput = {}): string | undefined {
  const { several = false, snapshots = true } = accepts;
  const formatCommand = (paths: readonly string[]) => [command, ...paths.map(shellWord)].join(' ');
  const parent = resolve(directory, '..');
  if (basename(resolve(directory)) === 'snap' && basename(parent) === 'member')
    return `it is part of a data directory: ${formatCommand([join(directory, '../..')])}`;
  const members: string[] = [];
  const files: Met[] = [];
  for (const entry of walk(directory, (folder) => folder.depth < maxSuggestionDepth && !isMemberDirectory(folder))) {
    if (isMemberDirectory(entry)) members.unshift(dirname(entry.path));
    else if (snapshots && entry.stat.isFile() && isPossibleSnapshot(entry)) files.push(entry);
  }
  const [newest] = files.toSorted((a, b) => b.stat.mtimeMs - a.stat.mtimeMs);
  const suggested = members.toSorted().slice(0, several ? maxSuggestedPaths : 1);
  const qualifier = suggested.length < members.length ? ', including' : '';
  const hints = [
    members.length > 0 &&
      `it contains ${plural(members, '# data directory', '# data directories')}${qualifier}: ${formatCommand(suggested)}`,
    newest !== undefined &&
      `${plural(files, 'it contains a possible snapshot', 'it contains possible snapshots, the newest is')}: ${formatCommand([newest.path])}`,
  ];
  return hints.filter((text) => text !== false).join(' ; ') || undefined;
}

const isMemberDirectory = ({ name, path }: Met): boolean =>
  name === 'member' && ['snap', 'wal'].some((part) => statOf(join(path, part)) !== undefined);

function isPossibleSnapshot({ path }: Met): boolean {
  const bytes = firstBytesOf(path) ?? Buffer.alloc(0);
  return (
    hasBoltPages(bytes) ||
    (kindOf(bytes)?.hasInside === true && /etcd|snap|backup|on-demand|\.db\b/i.test(resolve(path)))
  );
}
