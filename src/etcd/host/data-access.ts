import { constants } from 'node:fs';
import { dirname } from 'node:path';
import type { ClosedData } from '../../model/sample/host-sample.ts';
import { shorten } from '../../util/shorten.ts';
import type { HostFiles } from '../discovery/host-files.ts';

const { R_OK: read, W_OK: write, X_OK: search } = constants;

/** The identity with which etcd opens its files. */
export type Credentials = {
  readonly uid: number;
  /** Undefined if the groups are unknown. */
  readonly gids?: readonly number[] | undefined;
  /** The permission bits that its capabilities grant on every file. */
  readonly granted?: number | undefined;
};

export type DataDirectories = {
  readonly dataDir: string;
  readonly walDir?: string | undefined;
  /** The name of the oldest WAL file that etcd has locked. It only reads the older ones. */
  readonly firstLockedWal?: string | undefined;
  /** The working directory, if the paths were relative to it. etcd does not have to search its parents. */
  readonly cwd?: string | undefined;
};

const capabilities = { dacOverride: 2, dacReadSearch: 4 };

/** Returns undefined if the process is hidden, or if file permissions do not restrict it, as is usual for root. */
export function readRestrictedCredentials(host: HostFiles, pid: number): Credentials | undefined {
  const status = host.text(`/proc/${pid}/status`) ?? '';
  const readField = (name: string) => new RegExp(`^${name}:(.*)`, 'm').exec(status)?.[1]?.match(/\w+/g) ?? [];
  // The fourth ID is the one for file access.
  const [uid, gid, effective] = [readField('Uid')[3], readField('Gid')[3], readField('CapEff')[0]];
  if (uid === undefined || effective === undefined) return undefined;
  const held = Number.parseInt(effective.slice(-2), 16);
  if (held & capabilities.dacOverride) return undefined;
  const granted = held & capabilities.dacReadSearch ? read | search : 0;
  return { uid: Number(uid), gids: [gid, ...readField('Groups')].map(Number), granted };
}

/** Finds a file that etcd needs at its start and lacks the permission for. Call it inside `runDeferredReads`. */
export function findClosedData(
  files: HostFiles,
  directories: DataDirectories,
  credentials: Credentials,
): ClosedData | undefined {
  const results = listNeededAccess(files, directories).map(([path, bits]) => ({
    path,
    access: checkAccess(files.stat(path), credentials, bits),
  }));
  const closed = results.find(({ access }) => access === 'denied') ?? results.find(({ access }) => access === 'acl');
  if (closed === undefined) return undefined;
  const { dataDir, walDir } = directories;
  return {
    file: shorten(closed.path),
    user: shorten(findUserName(files, credentials.uid)),
    dataDir: shorten(walDir && `${closed.path}/`.startsWith(`${walDir}/`) ? walDir : dataDir),
    ...(closed.access === 'acl' && { needsAcl: true }),
  };
}

type NeededAccess = readonly [path: string, bits: number];

/** etcd tests that it can write to each of its directories. It does not open other files, such as a backup. */
function listNeededAccess(files: HostFiles, directories: DataDirectories): readonly NeededAccess[] {
  const { dataDir, walDir = `${dataDir}/member/wal`, firstLockedWal = '', cwd } = directories;
  const snapDir = `${dataDir}/member/snap`;
  const parents = [dataDir, walDir].flatMap(listParents).filter((path) => !cwd?.startsWith(`${path}/`));
  const walFiles = files.list(walDir).filter((name) => /^(?:[0-9a-f-]{33}\.wal|[01]\.tmp)$/.test(name));
  const snapFiles = files.list(snapDir).filter((name) => name.endsWith('.snap'));
  const isOnlyRead = (name: string) => name.endsWith('.wal') && name < firstLockedWal;
  return [
    ...parents.map((path): NeededAccess => [path, search]),
    ...[dataDir, `${dataDir}/member`, snapDir, walDir].map((path): NeededAccess => [path, read | write | search]),
    [`${snapDir}/db`, read | write],
    ...walFiles.map((name): NeededAccess => [`${walDir}/${name}`, isOnlyRead(name) ? read : read | write]),
    ...snapFiles.map((name): NeededAccess => [`${snapDir}/${name}`, read]),
  ];
}

function listParents(path: string): readonly string[] {
  const parent = dirname(path);
  return parent === dirname(parent) ? [] : [...listParents(parent), parent];
}

/** etcdoc cannot read an ACL, but the group bits of a file are the most that its ACL grants. */
function checkAccess(stat: ReturnType<HostFiles['stat']>, { uid, gids, granted = 0 }: Credentials, bits: number) {
  if (stat === undefined) return 'allowed';
  const allows = (shift: number) => [stat.mode >> shift, granted].some((held) => (held & bits) === bits);
  const [owner, group, other] = [allows(6), allows(3), allows(0)];
  if (stat.uid === uid) return owner ? 'allowed' : 'denied';
  if (gids === undefined) return group || other ? 'allowed' : 'denied';
  if (gids.some((gid) => gid === stat.gid)) return group ? 'allowed' : 'denied';
  if (other) return 'allowed';
  return group ? 'acl' : 'denied';
}

function findUserName(files: HostFiles, uid: number): string {
  const accounts = (files.text('/etc/passwd') ?? '').split('\n').map((line) => line.split(':'));
  return accounts.find(([, , id]) => id === String(uid))?.[0] ?? String(uid);
}
