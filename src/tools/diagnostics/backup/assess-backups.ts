import { describeBackupAge, findBackupAgeBreach } from '../../../model/checks/storage/backup-age.ts';
import {
  describeRecordedCopy,
  explainUnverifiedUploads,
  findNewestCopy,
  listRecordProblems,
} from '../../../model/checks/storage/snapshot-records.ts';
import { type Level, levelRank } from '../../../model/core/severity.ts';
import type { CheckThresholds } from '../../../model/metrics/thresholds.ts';
import type { SnapshotRecords } from '../../../model/sample/backup-sample.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { formatDuration } from '../../../util/format.ts';
import { hourMs } from '../../../util/time.ts';
import { summarizeNames } from '../../inspect/model/archive.ts';
import { hasSnapshotName, type SnapshotSearch } from './find-snapshots.ts';
import { type BackupSettings, findScheduleGap } from './settings.ts';
import { type CheckedSnapshot, findRejection, type NonSnapshot } from './verify-backup.ts';

export type BackupEvidence = Omit<SnapshotSearch, 'snapshots'> & {
  /** Newest first. */
  readonly checked: readonly CheckedSnapshot[];
  readonly nonSnapshots: readonly NonSnapshot[];
  /** The value of --backups. */
  readonly explicitDir: string | undefined;
  readonly uncheckedCount: number;
  readonly directories: readonly string[];
  /** A directory that was not searched, because its file system is not responding. */
  readonly hungDirectory: string | undefined;
  /** The host's directories that are not mounted in this pod. */
  readonly invisible: readonly string[];
  /** Why finding no snapshot does not prove that there is none. */
  readonly inconclusive: string | undefined;
  /** Where the distribution stores its backups, if not on this host. */
  readonly elsewhere: string | undefined;
  readonly settings: BackupSettings | undefined;
  /** Only on RKE2 and K3s. */
  readonly records: SnapshotRecords | undefined;
  readonly thresholds: CheckThresholds | undefined;
  /** The device ID of etcd's data directory. */
  readonly dataDevice: number | undefined;
  readonly view: ClusterView | undefined;
  /** Epoch ms. */
  readonly at: number;
};

export type BackupProblem = {
  readonly level: Exclude<Level, 'ok'>;
  readonly text: string;
  readonly overdue?: true;
  readonly remedy?: string;
};

const unknown = (text: string): BackupProblem => ({ level: 'unknown', text });
const warning = (text: string): BackupProblem => ({ level: 'warning', text });
const critical = (text: string): BackupProblem => ({ level: 'critical', text });

type Rule = (evidence: BackupEvidence, newest: CheckedSnapshot) => BackupProblem | undefined;

type CheckedFiles = Pick<BackupEvidence, 'checked' | 'view' | 'at'>;

/** The newest intact snapshot that counts as a backup of this cluster. */
export const findNewestBackup = (files: CheckedFiles): CheckedSnapshot | undefined =>
  files.checked.find((file) => file.state === 'whole' && explainRejection(file, files) === undefined);

/** Undefined without a member list. */
export const listKnownMemberIds = (view: ClusterView | undefined): readonly string[] | undefined =>
  view?.clusterId === undefined ? undefined : [...view.members, ...(view.unpolled ?? [])].map(({ id }) => id);

function explainRejection({ path, changedAt, database }: CheckedSnapshot, { view, at }: CheckedFiles) {
  const savedIds = database?.members.map(({ id }) => id) ?? [];
  const rejection = findRejection(at - changedAt, savedIds, listKnownMemberIds(view));
  return rejection && warning(`${path} ${rejection}`);
}

/** Returns the problems, most severe first. */
export function assessBackups(evidence: BackupEvidence): readonly BackupProblem[] {
  return [...assessFiles(evidence), ...assessRecords(evidence)]
    .filter((problem) => problem !== undefined)
    .toSorted((a, b) => levelRank[b.level] - levelRank[a.level]);
}

/** The newest snapshot on another server or in S3, if it is recent. */
export function findRecentCopy(evidence: BackupEvidence) {
  const copy = findNewestCopy(evidence.records);
  return copy !== undefined && isRecent(evidence, copy.at) ? copy : undefined;
}

const isRecent = ({ settings, thresholds, at }: BackupEvidence, time: number): boolean =>
  findBackupAgeBreach((at - time) / 1000, findScheduleGap(settings), thresholds) === undefined;

function assessRecords(evidence: BackupEvidence): readonly BackupProblem[] {
  const { records, settings, at: now } = evidence;
  if (records === undefined) return [];
  const usesS3 = settings?.bucket !== undefined;
  const unverified = explainUnverifiedUploads(records);
  if (unverified !== undefined) return usesS3 ? [unknown(unverified)] : [];
  const isUploadDue = usesS3 && settings.schedule !== undefined;
  const problems = listRecordProblems(records, { now, isUploadDue, isRecent: (at) => isRecent(evidence, at) });
  return problems.map(({ node, text, remedy }) => ({ ...warning(node ? `on ${node}, ${text}` : text), remedy }));
}

/** This host lacks a recent intact snapshot. That matters less if the cluster has one elsewhere. */
function weighAgainstCopy(problem: BackupProblem, evidence: BackupEvidence): BackupProblem | undefined {
  const { explicitDir, settings, checked, at } = evidence;
  const copy = findRecentCopy(evidence);
  if (copy === undefined) return problem;
  const recorded = describeRecordedCopy(copy, at);
  if (problem.level === 'unknown' || explicitDir !== undefined)
    return { ...problem, text: `${problem.text}; ${recorded}` };
  const isDisabled = settings !== undefined && settings.schedule === undefined;
  if (isDisabled && (problem.overdue || checked.length === 0)) return undefined;
  const place = checked.length === 0 ? '' : 'on this server, ';
  return warning(`${place}${problem.text}; ${recorded}`);
}

function assessFiles(evidence: BackupEvidence): readonly (BackupProblem | undefined)[] {
  const intact = evidence.checked.find(({ state }) => state === 'whole');
  const { hungDirectory } = evidence;
  const hang =
    hungDirectory === undefined ? undefined : unknown(`the file system of ${hungDirectory} is not responding`);
  if (intact === undefined) return [weighAgainstCopy(hang ?? explainNoneIntact(evidence), evidence)];
  const newest = findNewestBackup(evidence);
  return [hang, explainRejection(intact, evidence), ...rules.map((rule) => newest && rule(evidence, newest))];
}

function explainNoneIntact(evidence: BackupEvidence): BackupProblem {
  const { checked, uncheckedCount, denied, partlySearched, explicitDir, elsewhere, settings, records } = evidence;
  const unverified = checked.find(({ state }) => state === 'unread');
  if (unverified !== undefined)
    return unknown(`it is unknown whether an intact snapshot exists: ${unverified.path} was not verified`);
  const [unsearched] = partlySearched;
  if (unsearched !== undefined)
    return unknown(`no intact snapshot was found, but ${unsearched} was only partly searched`);
  if (denied.length > 0) return unknown(`permission denied for ${summarizeNames(denied)}: run as root`);
  if (checked.length === 0 && evidence.inconclusive !== undefined) return unknown(evidence.inconclusive);
  if (checked.length > 0)
    return critical(
      uncheckedCount > 0 ? `the newest ${checked.length} snapshots are all damaged` : 'no snapshot is intact',
    );
  const where = explicitDir === undefined ? 'on this host' : `in ${explicitDir}`;
  if (settings?.bucket !== undefined && records?.problem !== undefined)
    return unknown(`no snapshot was found ${where}; S3 was not checked`);
  if (elsewhere !== undefined) return unknown(`no snapshot was found on this host: ${elsewhere}`);
  return critical(`no snapshot was found ${where}`);
}

/** Each rule checks the newest intact snapshot. */
const rules: readonly Rule[] = [
  (evidence, { changedAt }) => {
    const { settings, thresholds, checked, at } = evidence;
    const gap = findScheduleGap(settings);
    const findBreach = (time: number) => findBackupAgeBreach((at - time) / 1000, gap, thresholds);
    const [age, breach] = [(at - changedAt) / 1000, findBreach(changedAt)];
    if (breach === undefined) return undefined;
    const fresh = checked.find((file) => file.state === 'unread' && findBreach(file.changedAt) === undefined);
    if (fresh !== undefined)
      return unknown(`${fresh.path} was not verified, and the newest verified snapshot is ${formatDuration(age)} old`);
    return weighAgainstCopy({ level: breach.severity, text: describeBackupAge(age, gap), overdue: true }, evidence);
  },
  ({ checked: [first] }) =>
    first?.state === 'damaged' ? warning('the newest snapshot is damaged; only an older one is intact') : undefined,
  ({ nonSnapshots }, { changedAt }) => {
    const newer = nonSnapshots.find((file) => file.changedAt > changedAt && hasSnapshotName(file.path));
    return newer && warning(`${newer.path} is not a snapshot; only an older file is an intact one`);
  },
  ({ view }, { database, changedAt }) => {
    if (view === undefined || database === undefined || database.members.length === 0) return undefined;
    const isAhead = view.revision !== undefined && changedAt < view.at && database.revision > Number(view.revision);
    if (!isAhead) return undefined;
    return warning(
      'the newest intact snapshot is ahead of this cluster: the cluster was restored since, or the snapshot is from another one',
    );
  },
  (evidence, { device, changedAt }) => {
    const { dataDevice, records } = evidence;
    if (dataDevice !== device) return undefined;
    const copy = findNewestCopy(records);
    if (copy !== undefined && (isRecent(evidence, copy.at) || copy.at > changedAt - hourMs)) return undefined;
    const advice =
      records?.problem === undefined ? ': keep a copy elsewhere' : ', and copies elsewhere are not verified';
    return warning(`the snapshots are on the same disk as etcd's data${advice}`);
  },
];
