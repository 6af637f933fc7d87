import { statSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { EtcdLocation } from '../../../etcd/discovery/etcd-location.ts';
import { existsOnHost, openHost } from '../../../etcd/discovery/host-files.ts';
import { canSeePath, explainInvisible } from '../../../etcd/discovery/visibility.ts';
import { tryStatPath } from '../../../etcd/files/walk.ts';
import type { BackupSample } from '../../../model/sample/backup-sample.ts';
import { describeFileError } from '../../../system/input/input-error.ts';
import { shorten } from '../../../util/shorten.ts';
import { findSnapshots, type SnapshotCandidate } from './find-snapshots.ts';
import { findScheduleGap, listBackupDirs, readBackupSettings } from './settings.ts';
import { findRejection, verifyBackup } from './verify-backup.ts';

export type ScanRequest = {
  readonly location: EtcdLocation;
  /** The value of --backups. */
  readonly backups: string | undefined;
  /** Undefined without a member list. */
  readonly memberIds: readonly string[] | undefined;
  readonly verdicts: FileVerdicts;
  /** The time limit for verifying one file. */
  readonly verifyMs: number;
};

/** By file identity, which changes with the file's content and permissions. */
export type FileVerdicts = Readonly<Record<string, FileVerdict>>;

type FileVerdict = Pick<Awaited<ReturnType<typeof verifyBackup>>, 'state' | 'reason'> & {
  readonly memberIds?: readonly string[] | undefined;
};

/** Each event replaces the previous one, so the last event tells how far an interrupted scan got. */
export type ScanEvent = {
  readonly backups: BackupSample;
  readonly verdicts: FileVerdicts;
  /** The identity of the file that is read next. */
  readonly verifying?: string;
  readonly isDone?: boolean;
};

/** These bound the reads and the cache. Files that turn out to be something else count only towards `maxFiles`. */
const maxSnapshots = 20;
const maxFiles = 200;
/** The scan shares the daemon's memory limit. A larger compressed snapshot is verified by its checksum alone. */
const maxMemoryBytes = 32 * 2 ** 20;
/** A damaged file that changed this recently is probably still being written. */
const writingMs = 60_000;
/** The daemon cancels a scan by killing its process. */
const { signal } = new AbortController();

/** Finds the newest intact snapshot of the cluster. Makes blocking calls, so the daemon runs it in a child process. */
export async function* scanBackups(request: ScanRequest): AsyncGenerator<ScanEvent, void> {
  const setup = readSetup(request);
  const { directory } = setup;
  yield { backups: setup, verdicts: request.verdicts };
  const { snapshots, problem } = await searchDirectory(directory, request);
  const createdAt = readMemberCreationTime(request.location) ?? readCreationTime(directory);
  const backups = { ...setup, createdAt, problem: problem && shorten(problem) };
  const files = snapshots.slice(0, maxFiles).map((file) => ({ ...file, id: identifyFile(file) }));
  const verdicts = Object.fromEntries(
    Object.entries(request.verdicts).filter(([id]) => files.length === 0 || files.some((file) => file.id === id)),
  );
  let found: BackupSample = {};
  let snapshotCount = 0;
  let remaining = snapshots.length;
  for (const file of files) {
    remaining -= 1;
    let verdict = verdicts[file.id];
    if (verdict === undefined) {
      yield { backups, verdicts, verifying: file.id };
      const result = await verifyBackup(file, request.verifyMs, signal, maxMemoryBytes);
      const { database, readError } = result.state === 'other' ? {} : result;
      verdict = { state: result.state, reason: result.reason, memberIds: database?.members.map(({ id }) => id) };
      if (readError === undefined) verdicts[file.id] = verdict;
      // Retention and compression delete files at any time.
      else if (readError !== 'ENOENT')
        backups.problem ??= shorten(`${relative(directory, file.path)}: ${result.reason}`);
    }
    found = { ...classifyFile(file, verdict, { ...request, directory, isOnlyFile: files.length === 1 }), ...found };
    if (verdict.state !== 'other') snapshotCount += 1;
    if (found.intactAt !== undefined || snapshotCount === maxSnapshots) break;
  }
  const uncheckedFiles = found.intactAt === undefined ? remaining : undefined;
  yield { backups: { ...backups, ...found, uncheckedFiles }, verdicts, isDone: true };
}

function readSetup(request: ScanRequest) {
  const { root, distribution } = request.location;
  // A container can see the data directory without the config, and the defaults would then be a guess.
  const seesConfig = existsOnHost(openHost(root), `/etc/rancher/${distribution}`);
  const settings = readBackupSettings(request.location);
  const [directory = ''] = listBackupDirs(request, settings).directories;
  return {
    directory,
    isScheduled: seesConfig && settings?.schedule !== undefined,
    scheduleSeconds: findScheduleGap(settings),
    usesS3: settings?.bucket !== undefined,
  };
}

async function searchDirectory(directory: string, { backups, location: { dataDir, visibility } }: ScanRequest) {
  if (backups === undefined && !canSeePath(visibility, directory))
    return { snapshots: [], problem: explainInvisible(visibility, 'this directory') };
  try {
    if (!statSync(directory).isDirectory()) return { snapshots: [], problem: 'not a directory' };
  } catch (error) {
    return { snapshots: [], problem: describeFileError(error) };
  }
  const { snapshots, denied, partlySearched } = await findSnapshots([directory], {
    isDedicated: true,
    dataDir,
    signal,
  });
  // Only root can read the lost+found directory of a backup volume.
  const closed = denied.find((path) => path !== join(directory, 'lost+found'));
  if (closed !== undefined) return { snapshots, problem: `permission denied for ${closed}` };
  return { snapshots, problem: partlySearched.length > 0 ? 'too large or too slow to search completely' : undefined };
}

const readMemberCreationTime = ({ dataDir }: EtcdLocation): number | undefined =>
  dataDir === undefined ? undefined : readCreationTime(join(dataDir, 'member'));

/** Some file systems report no birth time. */
function readCreationTime(path: string): number | undefined {
  const stat = tryStatPath(path);
  return stat && Math.min(stat.birthtimeMs || stat.mtimeMs, stat.mtimeMs);
}

const identifyFile = ({ path, bytes, changedAt }: SnapshotCandidate): string =>
  [bytes, changedAt, tryStatPath(path)?.ctimeMs, path].join(' ');

function classifyFile(
  { path, changedAt: at }: SnapshotCandidate,
  { state, reason, memberIds: savedIds = [] }: FileVerdict,
  { directory, memberIds, isOnlyFile }: Pick<ScanRequest, 'memberIds'> & { directory: string; isOnlyFile: boolean },
): Pick<BackupSample, 'intactAt' | 'unverified' | 'rejected'> {
  const describe = (text: string) => ({ at, text: shorten(relative(directory, path) + text) });
  const ageMs = Date.now() - at;
  const rejection = findRejection(ageMs, state === 'whole' ? savedIds : [], memberIds);
  if (rejection !== undefined) return { rejected: describe(` ${rejection}`) };
  if (state === 'unread') return { unverified: describe(`: ${reason}`) };
  if (state === 'other') return { rejected: describe(' is not a snapshot') };
  if (state === 'whole') return { intactAt: at };
  if (ageMs > writingMs) return { rejected: describe(' is damaged') };
  // Older files decide if there are any. Otherwise a job that often writes damaged files would never raise the alert.
  return isOnlyFile ? { unverified: describe(' is still being written') } : {};
}
