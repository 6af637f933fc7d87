import { basename, dirname, join, resolve } from 'node:path';
import { hasBoltPages } from '../collector/etcd-files/bolt/meta.ts';
import { plural } from '../model/basics/format.ts';
import { kindOf, shellWord } from '../system/input/file-kinds.ts';
import { firstBytesOf, type Met, statOf, walk } from './walk.ts';

/** `several`: the command takes more than one path. `snapshots`: it reads those too. */
type Takes = { readonly several?: boolean; readonly snapshots?: boolean };

const deepest = 4;
const mostCompared = 7;

/** For a directory that is near to what was meant: what lies there, and the command for it. Undefined when nothing of etcd does. */
export function whatLiesIn(directory: string, command: string, takes: Takes = {}): string | undefined {
  const { several = false, snapshots = true } = takes;
  const typed = (paths: readonly string[]) => [command, ...paths.map(shellWord)].join(' ');
  const above = resolve(directory, '..');
  if (basename(resolve(directory)) === 'snap' && basename(above) === 'member')
    return `it is part of a data directory: ${typed([join(directory, '../..')])}`;
  const members: string[] = [];
  const files: Met[] = [];
  for (const met of walk(directory, (folder) => folder.depth < deepest && !isMember(folder))) {
    if (isMember(met)) members.unshift(dirname(met.path));
    else if (snapshots && met.stat.isFile() && mayBeSnapshot(met)) files.push(met);
  }
  const [newest] = files.toSorted((one, other) => other.stat.mtimeMs - one.stat.mtimeMs);
  const named = members.toSorted().slice(0, several ? mostCompared : 1);
  const some = named.length < members.length ? ', including' : '';
  const found = [
    members.length > 0 &&
      `it contains ${plural(members, '# data directory', '# data directories')}${some}: ${typed(named)}`,
    newest !== undefined &&
      `${plural(files, 'it contains a possible snapshot', 'it contains possible snapshots, the newest is')}: ${typed([newest.path])}`,
  ];
  return found.filter((text) => text !== false).join(' ; ') || undefined;
}

const isMember = ({ name, path }: Met): boolean =>
  name === 'member' && ['snap', 'wal'].some((part) => statOf(join(path, part)) !== undefined);

function mayBeSnapshot({ path }: Met): boolean {
  const bytes = firstBytesOf(path) ?? Buffer.alloc(0);
  return (
    hasBoltPages(bytes) ||
    (kindOf(bytes)?.hasInside === true && /etcd|snap|backup|on-demand|\.db\b/i.test(resolve(path)))
  );
}
