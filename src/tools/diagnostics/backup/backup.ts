import type { EtcdLocation } from '../../../etcd/discovery/etcd-location.ts';
import { canSeePath, explainInvisible } from '../../../etcd/discovery/visibility.ts';
import { findWalOwner } from '../../../etcd/wal/wal-files.ts';
import { describeRecordedCopy, formatRecordAge } from '../../../model/checks/storage/snapshot-records.ts';
import { createCommands } from '../../../model/commands/commands.ts';
import { getBackupLocations } from '../../../model/commands/distributions.ts';
import { addManualSteps, isPresent, prefixStep, type Step } from '../../../model/core/step.ts';
import { seesLeader } from '../../../model/sample/access.ts';
import type { ServerRecords, SnapshotRecords } from '../../../model/sample/backup-sample.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { isMonitoring, runDeferredReads } from '../../../system/guarded-fs/deferred-fs.ts';
import { findHungPath, guardedFs } from '../../../system/guarded-fs/guarded-fs.ts';
import { formatBytes, formatDuration, formatInteger, orDash } from '../../../util/format.ts';
import { capitalize } from '../../../util/strings.ts';
import { formatIsoTime } from '../../../util/time.ts';
import { summarizeNames } from '../../inspect/model/archive.ts';
import type { Conclusion, Diagnostic, HostContext } from '../diagnostic.ts';
import {
  assessBackups,
  type BackupEvidence,
  findNewestBackup,
  findRecentCopy,
  listKnownMemberIds,
} from './assess-backups.ts';
import { type CheckedDirectories, checkSnapshots, maxVerifySeconds } from './check-snapshots.ts';
import { readSnapshotRecords } from './read-records.ts';
import { type BackupSettings, findInvisibleConfig, listBackupDirs, readBackupSettings } from './settings.ts';
import type { CheckedSnapshot } from './verify-backup.ts';

const maxListedFiles = 5;

export type BackupData = {
  readonly directories: readonly string[];
  readonly snapshots: readonly ReturnType<typeof toSnapshotData>[];
  /** The path of the newest intact backup. */
  readonly newest: string | null;
  /** The number of older snapshots that were not verified. */
  readonly more: number;
  readonly notSearched: readonly string[];
  readonly settings: BackupSettings | null;
  readonly records: ReturnType<typeof toRecordsData>;
  /** The problems, worst first. */
  readonly points: ReturnType<typeof assessBackups>;
};

export const backupDiagnostic: Diagnostic<BackupData> = {
  id: 'backup',
  title: 'Backup freshness and integrity',
  summary: 'verify that the newest snapshots are recent and intact',
  effect: 'read',
  isHeavy: true,
  needs: 'host',
  help: `Finds snapshots in the distribution's backup directory on this host, or in --backups DIR, and verifies the newest ones for up to ${maxVerifySeconds} seconds. On RKE2 and K3s, also reads from etcd which snapshots and S3 uploads each server has recorded. Writes nothing.`,
  flags: ['--backups'],
  examples: [
    ["Verify the distribution's snapshots", 'sudo etcdoc diagnose backup'],
    ['Verify those in a directory', 'sudo etcdoc diagnose backup --backups /var/backups/etcd'],
  ],
  hasNamedFiles: ({ backups }) => backups !== undefined,
  async *run(context) {
    const { location, backups, view, signal, verifySeconds = maxVerifySeconds } = context;
    const settings = await runDeferredReads(() => readBackupSettings(location));
    const { directories: known, isDedicated } = await runDeferredReads(() => listBackupDirs(context, settings));
    const candidates = known.filter((path) => backups !== undefined || canSeePath(location.visibility, path));
    const invisible = known.filter((path) => !candidates.includes(path));
    const hung = await Promise.all(candidates.map((path) => findHungPath([path])));
    const directories = candidates.filter((path) => !hung.includes(path));
    const request = { directories, isDedicated, dataDir: location.dataDir, memberIds: listKnownMemberIds(view) };
    const check = isMonitoring() ? (await import('./scan-process.ts')).checkSnapshotsInChild : checkSnapshots;
    let files: CheckedDirectories | undefined;
    for await (const event of check({ ...request, verifySeconds }, signal)) {
      if (event.kind === 'checked') files = event.files;
      else yield event;
    }
    if (files === undefined) return undefined;
    const records = await readRecords(context);
    if (signal.aborted) return undefined;
    const elsewhere = backups === undefined ? getBackupLocations(location.distribution).remoteHint : undefined;
    const evidence: BackupEvidence = {
      ...files,
      directories,
      hungDirectory: candidates.find((path) => !directories.includes(path)),
      explicitDir: backups,
      invisible,
      inconclusive: backups === undefined ? explainInconclusive(location, invisible) : undefined,
      elsewhere,
      settings,
      records,
      thresholds: context.backupThresholds,
      dataDevice: await readDataDevice(location),
      view,
      at: Date.now(),
    };
    return concludeBackup(evidence, location);
  },
};

async function readRecords({ location, view, client, signal }: HostContext): Promise<SnapshotRecords | undefined> {
  const { distribution: product, dataDir, walDir } = location;
  if (product !== 'rke2' && product !== 'k3s') return undefined;
  const owner = dataDir === undefined ? undefined : await findWalOwner({ dataDir, walDir });
  const [members, unasked] = [view?.members.map(({ sample }) => sample) ?? [], view?.unpolled];
  const localId = owner?.memberId;
  return readSnapshotRecords({ product, members, unasked, localId, signal, getClient: ({ id }) => client(id) });
}

/** Returns why finding no snapshot would not prove that the member's host has none. */
function explainInconclusive(location: EtcdLocation, invisible: readonly string[]): string | undefined {
  const { visibility, dataDir, distribution, pid } = location;
  if (invisible.length > 0) return explainInvisible(visibility, "the host's backup directories");
  const config = findInvisibleConfig(location);
  if (config !== undefined) return explainInvisible(visibility, `the snapshot settings in ${config}`);
  if ((dataDir ?? distribution ?? pid) !== undefined) return undefined;
  return 'neither etcd nor a snapshot was found on this host: run etcdoc on an etcd node, or pass --backups';
}

/** Without the snapshot settings, it is unknown whether sharing a disk with the data matters. */
async function readDataDevice(location: EtcdLocation): Promise<number | undefined> {
  const { dataDir, visibility } = location;
  if (dataDir === undefined || !canSeePath(visibility, dataDir) || findInvisibleConfig(location)) return undefined;
  return (await guardedFs.stat(dataDir).catch(() => undefined))?.dev;
}

function concludeBackup(evidence: BackupEvidence, location: EtcdLocation): Conclusion<BackupData> {
  const { checked, uncheckedCount, directories, settings, records, view, at } = evidence;
  const problems = assessBackups(evidence);
  const [first, ...others] = problems;
  const intact = findNewestBackup(evidence);
  const gap = describeGap(evidence, intact);
  return {
    level: first?.level ?? 'ok',
    isIncomplete: gap !== undefined || problems.some(({ level }) => level === 'unknown'),
    headline: [first?.text ?? summarizeSuccess(evidence, intact), gap].filter(isPresent).join('; '),
    table: {
      columns: ['AGE', 'SIZE', 'STATE', 'CHECKSUM', 'REVISION', 'KEYS', 'FILE'],
      rows: checked.map((snapshot) => toRow(snapshot, at)),
    },
    steps: [
      ...others.map(({ text }) => `${capitalize(text)}.`),
      ...new Set(problems.map(({ remedy }) => remedy)),
      ...checked.map(({ path, reason, fix }) =>
        fix ? prefixStep(path, fix) : reason !== undefined && `${path}: ${reason}`,
      ),
      ...describeSkipped(evidence),
      describeLag(intact, view),
      ...describeRecords(evidence),
      settings && describeSettings(settings),
      `Searched: ${directories.join(', ') || 'nothing'}${uncheckedCount > 0 ? `; not shown: ${uncheckedCount} older` : ''}.`,
      ...(intact && at < intact.changedAt + recentSnapshotMs ? [] : adviseSnapshot(location, evidence)),
      'Test a restore on another host regularly. Nothing else proves that a backup works.',
    ],
    data: {
      directories,
      snapshots: checked.map((snapshot) => toSnapshotData(snapshot, at)),
      newest: intact?.path ?? null,
      more: uncheckedCount,
      notSearched: [...evidence.invisible, ...evidence.denied, ...evidence.partlySearched],
      settings: settings ?? null,
      records: toRecordsData(records),
      points: problems,
    },
  };
}

/** Says why `intact` is possibly not the newest snapshot. Without one, the problems already say what was not read. */
function describeGap(evidence: BackupEvidence, intact: CheckedSnapshot | undefined): string | undefined {
  if (intact === undefined) return undefined;
  const { checked, denied, partlySearched, records, view } = evidence;
  if (checked.some(({ state, changedAt }) => state === 'unread' && changedAt > intact.changedAt))
    return 'a newer file was not verified';
  if (records?.servers.length && !view?.members.some(({ sample }) => seesLeader(sample)))
    return "the records of the other servers' snapshots can be outdated, because no member has a leader";
  return denied.length + partlySearched.length > 0 ? 'some directories were not fully searched' : undefined;
}

function summarizeSuccess(evidence: BackupEvidence, intact: CheckedSnapshot | undefined): string {
  const { checked, settings, at } = evidence;
  const copy = findRecentCopy(evidence);
  const isDisabled = settings !== undefined && settings.schedule === undefined;
  if (isDisabled && copy !== undefined && copy.at > (intact?.changedAt ?? 0))
    return `scheduled snapshots are disabled on this server; ${describeRecordedCopy(copy, at)}`;
  return `the newest snapshot${intact === checked[0] ? '' : ' that was verified'} is intact and ${formatAge(intact, at)} old${formatKeyCount(intact)}`;
}

const stateLabels = { whole: 'intact', damaged: 'damaged', unread: 'not verified' };

function toRow(snapshot: CheckedSnapshot, at: number): string[] {
  const { bytes, state, checksum, path } = snapshot;
  const database = state === 'whole' ? snapshot.database : undefined;
  const counts = [database?.revision, database?.keys].map((count) => orDash(count, formatInteger));
  return [formatAge(snapshot, at), formatBytes(bytes), stateLabels[state], checksum ?? '-', ...counts, path];
}

const formatAge = (snapshot: CheckedSnapshot | undefined, at: number): string =>
  snapshot === undefined ? '-' : formatDuration(Math.max(0, at - snapshot.changedAt) / 1000);

const formatKeyCount = (snapshot: CheckedSnapshot | undefined): string =>
  snapshot?.database?.keys === undefined ? '' : `: ${formatInteger(snapshot.database.keys)} keys`;

/** Lists the files that are not snapshots, and the directories that were not fully searched. */
function describeSkipped({
  checked,
  nonSnapshots,
  ignored,
  invisible,
  denied,
  partlySearched,
}: BackupEvidence): (string | false)[] {
  const rest = [
    ...nonSnapshots.slice(maxListedFiles).map(({ path }) => path),
    ...(checked.length === 0 ? ignored : []),
  ];
  return [
    ...nonSnapshots.slice(0, maxListedFiles).map(({ path, reason }) => `${path}: ${reason}`),
    rest.length > 0 && `Ignored, because they are not snapshots: ${summarizeNames(rest)}.`,
    invisible.length > 0 && `Not searched (not mounted in this pod): ${summarizeNames(invisible)}.`,
    denied.length > 0 && `Not searched (permission denied): ${summarizeNames(denied)}.`,
    partlySearched.length > 0 &&
      `Only partly searched (too many files or levels): ${summarizeNames(partlySearched)}. Pass a subdirectory with --backups.`,
  ];
}

function describeLag(snapshot: CheckedSnapshot | undefined, view: ClusterView | undefined): string | undefined {
  const [saved, current] = [snapshot?.database?.revision, view?.revision];
  if (saved === undefined || current === undefined || Number(current) <= saved) return undefined;
  return `The cluster has advanced ${formatInteger(Number(current) - saved)} revisions since that snapshot. A restore would lose them.`;
}

function describeSettings({ schedule, kept, bucket }: BackupSettings): string {
  const s3 = bucket === undefined ? 'S3 is not configured' : `S3 is configured${bucket && `, bucket ${bucket}`}`;
  return schedule === undefined
    ? `Scheduled snapshots are disabled. ${s3}.`
    : `Snapshots are scheduled at ${schedule} (cron), and ${kept} are retained. ${s3}.`;
}

/** A newer snapshot would add little. */
const recentSnapshotMs = 600_000;

/** The command writes to the working directory, which is not searched. */
function adviseSnapshot(
  { distribution, dataDir }: EtcdLocation,
  { view, directories }: BackupEvidence,
): readonly Step[] {
  const member = view?.members.find(({ access }) => access === 'full' || access === 'api-only');
  if (view === undefined || member === undefined)
    return [
      `etcdoc cannot reach any member's API, so it cannot take a snapshot. If etcd is down, copy ${dataDir ?? 'the data directory of each member'} before you change anything.`,
    ];
  const directory = directories.find((path) => path.endsWith('/var/backups')) ?? directories[0];
  const goal = `Take one now${directory ? `, and move it to ${directory} so that this check finds it` : ''}`;
  return addManualSteps([prefixStep(goal, createCommands(distribution, {}, view).snapshot(member))]);
}

function toSnapshotData(snapshot: CheckedSnapshot, at: number) {
  const { path, kind, bytes, changedAt, state, reason, checksum, database } = snapshot;
  const content = database && {
    revision: database.revision,
    keys: database.keys ?? null,
    members: database.members,
    version: database.clusterVersion ?? null,
  };
  return {
    path,
    kind,
    bytes,
    at: formatIsoTime(changedAt),
    ageSeconds: Math.max(0, at - changedAt) / 1000,
    state,
    why: reason ?? null,
    checksum: checksum ?? null,
    database: content ?? null,
  };
}

/** The notes of `diagnose backup` on what each server of RKE2 or K3s has recorded. */
function describeRecords({ records, settings, at: now }: BackupEvidence): readonly string[] {
  if (records === undefined) return [];
  const { servers, localId, problem } = records;
  // With S3, the reason is already among the problems.
  const reason = settings?.bucket === undefined ? `: ${problem}` : '';
  if (problem !== undefined) return [`Snapshots on other servers are not verified${reason}.`];
  const describe = (server: ServerRecords) =>
    `Recorded by ${server.node}${server.memberId === localId ? ' (this server)' : ''}: ${describeServer(server, now)}`;
  return [
    ...servers.toSorted((a, b) => a.node.localeCompare(b.node)).map(describe),
    'These records come from ETCDSnapshotFile objects. They do not prove that a file exists or is intact.',
  ];
}

function describeServer({ saved, uploaded, saveFailure, uploadFailure }: ServerRecords, now: number): string {
  const parts = [saved === undefined ? 'no local snapshot' : `${saved.name}, ${formatRecordAge(saved.at, now)}`];
  if (saveFailure !== undefined) parts.push(`snapshot failed ${formatRecordAge(saveFailure.at, now)}`);
  if (uploaded !== undefined) parts.push(`S3 upload ${formatRecordAge(uploaded.at, now)}`);
  if (uploadFailure !== undefined) parts.push(`S3 upload failed ${formatRecordAge(uploadFailure.at, now)}`);
  return parts.join('; ');
}

function toRecordsData(records: SnapshotRecords | undefined) {
  if (records === undefined) return null;
  const toEntry = <Entry extends { readonly at: number }>(entry: Entry | undefined) =>
    entry === undefined ? null : { ...entry, at: formatIsoTime(entry.at) };
  const servers = records.servers.map((server) => ({
    member: server.memberId,
    node: server.node,
    local: server.memberId === records.localId,
    saved: toEntry(server.saved),
    uploaded: toEntry(server.uploaded),
    saveFailure: toEntry(server.saveFailure),
    uploadFailure: toEntry(server.uploadFailure),
  }));
  return { servers, problem: records.problem ?? null };
}
