import { isPresent, type Optional } from '../../../../model/core/step.ts';
import { quoteShellArg } from '../../../../util/strings.ts';
import { getRescuePaths, type RescueHost } from '../evidence.ts';

/** A template tag that quotes every interpolated value for the shell. */
export const sh = (parts: TemplateStringsArray, ...values: readonly string[]): string =>
  String.raw({ raw: parts }, ...values.map((value) => quoteShellArg(value) || "''"));

/** Joins commands so that a failure stops the rest. */
export const chainCommands = (...commands: readonly Optional<string>[]): string =>
  commands.filter(isPresent).join(' && ');

export type DataPaths = Pick<RescueHost, 'dataDir' | 'walDir'>;

/** A member's paths as shell words. They use the variables that `definePaths` sets. */
export function toShellPaths({ dataDir, walDir }: DataPaths) {
  const data = quoteShellArg(dataDir) === dataDir ? '$d' : '"$d"';
  const separateWal = walDir === undefined ? undefined : quoteShellArg(walDir);
  return {
    ...getRescuePaths(data),
    data,
    member: `${data}/member`,
    database: data.replace('$d', '$db'),
    wal: separateWal ?? `${data}/member/wal`,
    separateWal,
  };
}

/** Sets the variables that `script` uses. */
export const definePaths = ({ dataDir }: DataPaths, script: string): string[] => [
  sh`d=${dataDir};`,
  ...(script.includes('$db') ? ['db=$d/member/snap/db;'] : []),
];

/** `path` is a shell word, here and below. */
export const runIfExists = (path: string, command: string): string => `{ [ ! -e ${path} ] || ${command}; }`;

/**
 * Starts a systemd unit even if it has hit its start limit, and fails if the start does. A unit that does not report
 * its readiness has started as soon as its process exists, so its state is checked again shortly after.
 */
export function startUnit(unit: string, { reportsReadiness = false } = {}): string {
  const verify = reportsReadiness ? '' : sh` && sleep 2 && systemctl is-active ${unit}`;
  return `{ ${sh`systemctl reset-failed ${unit}`} 2>/dev/null; ${limitWait(sh`systemctl start ${unit}` + verify)}; }`;
}

/** etcd is ready only once it has quorum, so a start that is still under way after 10 seconds has not failed. */
export const limitWait = (command: string): string => `timeout 10 ${command} || [ $? = 124 ]`;

/** No step deletes data. */
export const moveAside = (path: string, suffix = 'old-$(date +%s)'): string => `mv -T ${path} ${path}.${suffix}`;

/** etcd locks its database for as long as it runs. A kubelet stops it asynchronously. */
export function waitForExit(paths: DataPaths): string {
  const { database } = toShellPaths(paths);
  return runIfExists(database, `flock --verbose -w 120 ${database} true`);
}

/**
 * Moves `member` rather than the data directory, which is often a mount point. A separate WAL gets the same suffix.
 * `putBackMember` finds only the default `label`.
 */
export function moveDataAside(paths: DataPaths, label = 'old'): string[] {
  const { member, separateWal } = toShellPaths(paths);
  if (separateWal === undefined) return [runIfExists(member, moveAside(member, `${label}-$(date +%s)`))];
  return ['t=$(date +%s)', ...[member, separateWal].map((path) => runIfExists(path, moveAside(path, `${label}-$t`)))];
}

/** The inverse of `moveDataAside`. It skips the data of the new cluster, and fails if no other data was moved aside. */
export function putBackMember(paths: DataPaths, newClusterId: string | undefined): string[] {
  const { member, separateWal } = toShellPaths(paths);
  const wal = separateWal === undefined ? '"$o"/wal' : `${separateWal}.old-\${o##*-}`;
  const skipNew = newClusterId === undefined ? '' : `${testWalOwner(wal, [newClusterId])} || `;
  return [
    ...moveDataAside(paths),
    `s=$(for o in ${member}.old-*; do ${skipNew}echo \${o##*-}; done | tail -1)`,
    ...[member, separateWal].filter(isPresent).map((path) => `mv -T ${path}.old-"$s" ${path}`),
  ];
}

/** Succeeds if the WAL directory belongs to one of these members or clusters. Each WAL file starts with both ids. */
export function testWalOwner(wal: string, ids: readonly string[]): string {
  const patterns = ids.map((id) => `-e ${encodeVarintPrefix(id)}`).join(' ');
  return `od -An -tx1 -w64 -N64 ${wal}/*.wal 2>&- | tr -d ' ' | grep -q ${patterns}`;
}

/** The first six bytes of a hexadecimal id as a protobuf varint, which are 42 of its bits. */
function encodeVarintPrefix(id: string): string {
  let hex = '';
  for (let rest = BigInt(`0x${id}`); hex.length < 12 && rest > 0n; rest >>= 7n)
    hex += ((rest & 127n) | (rest > 127n ? 128n : 0n)).toString(16).padStart(2, '0');
  return hex;
}
