import { formatBytes } from '../../../../util/format.ts';
import { type DataPaths, testWalOwner, toShellPaths } from './shell.ts';

/** Something that must be true before a step changes anything. */
export type Precondition = {
  /** A shell command without side effects, or a list of them joined by `||`. */
  readonly test: string;
  /** What the operator reads if the test fails. */
  readonly failure: string;
};

/** `path` is a shell word, here and below. */
export const requirePath = (path: string, failure: string): Precondition => ({ test: `[ -e ${path} ]`, failure });

export const requireNoPath = (path: string, failure: string): Precondition => ({ test: `[ ! -e ${path} ]`, failure });

/** A member that starts without data can create a second cluster. A failed start leaves a database, but no WAL. */
export function requireData(paths: DataPaths): Precondition {
  const { database, wal } = toShellPaths(paths);
  return { test: `ls ${database} ${wal}/*.wal >/dev/null 2>&1`, failure: 'this host has no data' };
}

export const requireFreeSpace = (path: string, bytes: number): Precondition => ({
  test: `[ $(df -k --output=avail ${path} | tail -1) -gt ${Math.ceil(bytes / 1024)} ]`,
  failure: `it needs ${formatBytes(bytes)} free`,
});

/** The data belongs to one of these members or clusters. */
export const requireOwner = (paths: DataPaths, ids: readonly string[], failure: string): Precondition => ({
  test: testWalOwner(toShellPaths(paths).wal, ids),
  failure,
});

export function requireOwnerOrNoData(paths: DataPaths, ids: readonly string[], failure: string): Precondition {
  const { wal } = toShellPaths(paths);
  return { test: `[ ! -e ${wal} ] || ${testWalOwner(wal, ids)}`, failure };
}

export const requireOtherOwner = (paths: DataPaths, id: string, failure: string): Precondition => ({
  test: `! ${testWalOwner(toShellPaths(paths).wal, [id])}`,
  failure,
});

/** A healthy member holds the lock all the time. One that was removed exits soon after each start. */
export function requireStopped(paths: DataPaths, failure = 'etcd is running'): Precondition {
  const { database } = toShellPaths(paths);
  return { test: `[ ! -e ${database} ] || flock -w 15 ${database} true`, failure };
}

/** The database is still the one that was copied to the work directory. */
export function requireCopied(paths: DataPaths): Precondition {
  const { database, workDir } = toShellPaths(paths);
  return {
    test: `cmp -s ${database} ${workDir}/member/snap/db`,
    failure: 'the data has changed',
  };
}

/** `at` is in epoch ms. */
export const requireTimeBefore = (at: number, failure: string): Precondition => ({
  test: `[ $(date +%s) -lt ${Math.floor(at / 1000)} ]`,
  failure,
});

/** Plans again with `command`, which prints JSON. Only this notices that a member on another host has returned. */
export const requireGuideField = (command: string, field: 'next' | 'result', value: string): Precondition => ({
  test: `${command} | grep -q '"${field}": "${value}"'`,
  failure: 'the plan changed',
});
