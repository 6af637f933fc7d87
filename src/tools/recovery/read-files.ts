import { existsSync, readdirSync, readlinkSync, statfsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isSameDataDir } from '../../etcd/discovery/discover.ts';
import { tryStatPath, walkDirectory } from '../../etcd/files/walk.ts';
import { tryOr } from '../../system/try-or.ts';
import { UsageError } from '../../text/errors.ts';
import { sum } from '../../util/math.ts';
import { inspectPath } from '../inspect/inspect.ts';
import type { OnProgress } from '../inspect/progress.ts';
import { replayMembers } from '../inspect/wal/replay-members.ts';
import { type DataFile, toDataFile } from './model/data-file.ts';
import { type DiskUsage, getRescuePaths, type RescueFiles } from './model/evidence.ts';
import { type LocalMember, stripHostRoot } from './read-host.ts';

/** Returns undefined if the path does not exist or has no etcd files. */
export type ReadDataFile = (path: string, walDir?: string) => Promise<DataFile | undefined>;

export const createDataFileReader =
  (hostRoot: string | undefined, trackRead: (path: string) => OnProgress): ReadDataFile =>
  async (path, walDir) => {
    const ageSeconds = measureAge(path);
    if (ageSeconds === undefined) return undefined;
    const inspection = await inspectPath(resolve(path), { walDir, onProgress: trackRead(path) });
    if (inspection === undefined) return undefined;
    const file = {
      ...toDataFile(inspection, ageSeconds, (other) => stripHostRoot(other, hostRoot)),
      walArgument: walDir,
    };
    // Only since 3.6, which also introduced the storage version, is the member list in the database reliable.
    if (inspection.kind !== 'member' || (file.database?.storageVersion && file.members.length > 0)) return file;
    const members = await replayMembers(inspection.member).catch(() => undefined);
    return members?.length ? { ...file, members } : file;
  };

export async function readRescueFiles(
  read: ReadDataFile,
  member: LocalMember | undefined,
  paths: readonly string[],
  from: string | undefined,
): Promise<RescueFiles> {
  const local = member && (await read(member.dataDir, member.walDir));
  const readArgument = async (path: string): Promise<DataFile> => {
    const file = member && isSameDataDir(path, member.dataDir) ? local : await read(path);
    if (file !== undefined) return file;
    const problem = tryStatPath(path) ? 'it contains no etcd files' : 'no such file or directory';
    throw new UsageError(path, problem, 'pass a data directory or a snapshot');
  };
  const given: DataFile[] = [];
  for (const path of paths) given.push(await readArgument(path));
  return {
    local,
    given,
    from: from === undefined ? undefined : await readArgument(from),
    work: await readWorkFiles(read, member),
    restored: member && (await read(getRescuePaths(member.dataDir).restored)),
    disk: member && measureDisk(member),
  };
}

export async function readWorkFiles(read: ReadDataFile, member: LocalMember | undefined): Promise<RescueFiles['work']> {
  if (member === undefined) return undefined;
  const paths = getRescuePaths(member.dataDir);
  const [ageSeconds, inode] = [
    measureAge(paths.workDir),
    tryOr(() => statSync(paths.workDir, { bigint: true }).ino, undefined),
  ];
  if (ageSeconds === undefined || inode === undefined) return undefined;
  const copy = existsSync(`${paths.workDir}/member`) ? await read(paths.workDir) : undefined;
  const givenUp: DataFile[] = [];
  const entries = tryOr(() => readdirSync(paths.workDir), []).map((name) => join(paths.workDir, name));
  for (const path of entries) {
    const file = path.startsWith(paths.givenUpPrefix) && path.endsWith('.db') ? await read(path) : undefined;
    if (file !== undefined) givenUp.push(file);
  }
  // The copy keeps the modification time, though not every file system or cp keeps fractions of a second.
  const [current, copied] = [member.dataDir, paths.workDir].map((dir) => tryStatPath(`${dir}/member/snap/db`)?.mtimeMs);
  const link = tryOr(() => readlinkSync(paths.source), undefined);
  const source = link?.startsWith('/') ? ((await read(join(member.hostRoot, link))) ?? (await read(link))) : copy;
  return {
    ageSeconds,
    inode,
    copy,
    givenUp,
    isCopyStale: current !== undefined && copied !== undefined && Math.abs(current - copied) >= 1000,
    stoppedIds: entries
      .filter((path) => path.startsWith(paths.stoppedPrefix))
      .map((path) => path.slice(paths.stoppedPrefix.length)),
    hasReplayed: existsSync(paths.beforeReplay),
    snapshot: await read(paths.snapshot),
    source: link === undefined ? undefined : source,
  };
}

function measureDisk({ dataDir, walDir }: LocalMember): DiskUsage | undefined {
  const { workDir } = getRescuePaths(dataDir);
  const data = existsSync(dataDir) ? dataDir : dirname(dataDir);
  const work = existsSync(workDir) ? workDir : dirname(workDir);
  const measureFree = (path: string) => {
    const { bavail, bsize } = statfsSync(path);
    return bavail * bsize;
  };
  return tryOr(
    () => ({
      dataBytes: sumFiles(`${dataDir}/member`) + (walDir === undefined ? 0 : sumFiles(walDir)),
      partBytes: sumFiles(`${workDir}/member.part`),
      freeBytes: measureFree(data),
      workFreeBytes: statSync(work).dev === statSync(data).dev ? undefined : measureFree(work),
    }),
    undefined,
  );
}

const sumFiles = (directory: string): number =>
  sum([...walkDirectory(directory, () => true)].map(({ stat }) => (stat.isFile() ? stat.size : 0)));

function measureAge(path: string): number | undefined {
  const stat = tryStatPath(path);
  return stat && Math.max(0, Date.now() - stat.mtimeMs) / 1000;
}
