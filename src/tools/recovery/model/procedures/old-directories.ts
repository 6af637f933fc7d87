import { type DataPaths, testWalOwner, toShellPaths } from '../steps/shell.ts';

/**
 * Moves a member's files into the new directory `PREFIX-TIME`, because the data directory can be a mount point. RKE2
 * and K3s keep the member's name in a file, and leave a tombstone once it was removed. `prefix` is a shell word.
 */
export function moveMemberFiles(paths: DataPaths, prefix: string): string[] {
  const { data } = toShellPaths(paths);
  return [
    `o=${prefix}-$(date +%s)`,
    'mkdir -pm 700 "$o"',
    `for f in tombstone name member; do [ ! -e ${data}/$f ] || mv ${data}/$f "$o"; done`,
  ];
}

/**
 * Puts back the last of the `PREFIX-TIME` directories that holds a member of the old cluster. The cluster id cannot
 * tell them apart, because these distributions compute the same one in every restore on a host.
 */
export function putBackDirectory(paths: DataPaths, prefixes: readonly string[], oldIds: readonly string[]): string[] {
  const { data } = toShellPaths(paths);
  const candidates = prefixes.map((prefix) => `${prefix}-*`).join(' ');
  return [
    `s=$(for o in ${candidates}; do ${testWalOwner('"$o"/member/wal', oldIds)} && echo "$o"; done | tail -1)`,
    `{ [ "$s" ] || ! echo 'No old data was found'; }`,
    ...moveMemberFiles(paths, `${data}/new-old`),
    `mv "$s"/* ${data}`,
  ];
}
