import { formatDuration, plural } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { type CheckThresholds, findBreachedLevel, hasThresholds } from '../../metrics/thresholds.ts';
import { type BackupSample, getBackupAgeSeconds } from '../../sample/backup-sample.ts';
import type { Facts } from '../../view/facts.ts';
import { type Check, type CheckFinding, markUnmeasured, toMemberSubject } from '../check.ts';
import {
  describeRecordedCopy,
  explainUnverifiedUploads,
  findNewestCopy,
  listRecordProblems,
} from './snapshot-records.ts';

const daySeconds = 86_400;
/** The tolerated delay of a scheduled snapshot. */
const graceSeconds = 3600;

/** Decides whether a snapshot is too old, for the alert and for `diagnose backup`. The default schedule is daily. */
export const findBackupAgeBreach = (ageSeconds: number, scheduleSeconds = daySeconds, thresholds?: CheckThresholds) =>
  findBreachedLevel(ageSeconds, {
    warning: thresholds?.warning ?? scheduleSeconds + graceSeconds,
    critical: thresholds?.critical,
  });

export function describeBackupAge(ageSeconds: number, scheduleSeconds: number | undefined): string {
  const schedule = scheduleSeconds === undefined ? '' : `, and one is due every ${formatDuration(scheduleSeconds)}`;
  return `the newest intact snapshot is ${formatDuration(ageSeconds)} old${schedule}`;
}

export const backupAgeCheck: Check = {
  id: 'backup-age',
  title: 'no recent backup',
  alertText: 'there is no recent intact backup',
  unit: 'seconds',
  runbook: 'backups',
  standingUpTo: 'critical',
  diagnostic: 'backup',
  inputs: "the newest intact snapshot in the daemon's backup directory; the snapshot records of RKE2 and K3s",
  thresholdNote: 'seconds, by default the snapshot interval (or a day) plus an hour',
  levels: {},
  evaluate: (facts) => {
    const { finding } = assessScan(facts);
    return finding === undefined ? assessRecords(facts) : [finding, ...assessRecords(facts)];
  },
  unmeasured: (facts) => {
    const { usesS3, records } = facts.backups ?? {};
    const unknown = assessScan(facts).unknown ?? (usesS3 ? explainUnverifiedUploads(records) : undefined);
    // Until discovery ends, the host can turn out to have no backup directory.
    const isDiscovering = facts.backups?.scannedAt === undefined && !facts.backups?.isExplicit;
    return unknown === undefined || isDiscovering ? [] : markUnmeasured(unknown);
  },
  isInconclusive: (facts, member) => {
    if (member === undefined) return assessScan(facts).unknown !== undefined;
    // The alerts about members come from the records.
    const { backups } = facts;
    if (backups === undefined) return false;
    return backups.scannedAt === undefined || (backups.records ?? backups).problem !== undefined;
  },
  notApplicable: (_, facts) => {
    if (facts.backups?.directory === undefined) return 'needs etcdoc serve and a known backup directory';
    return isBackupExpected(facts) || assessRecords(facts).length > 0 ? undefined : 'no snapshot schedule is known';
  },
};

/** Empty if the check passes or does not apply. */
type ScanAssessment = { readonly finding?: CheckFinding; readonly unknown?: string };

const isBackupExpected = ({ backups, backupThresholds }: Facts): boolean =>
  backups?.isExplicit === true || backups?.isScheduled === true || hasThresholds(backupThresholds);

function assessScan(facts: Facts): ScanAssessment {
  const { backups } = facts;
  if (backups === undefined) return {};
  const { scannedAt, directory, records, intactAt, unverified, rejected, problem } = backups;
  if (scannedAt === undefined) return { unknown: 'the first scan for snapshots is still running' };
  if (directory === undefined) return { unknown: problem ?? 'the backup directory is unknown' };
  if (!isBackupExpected(facts)) return {};
  const findBreach = (at: number | undefined) => findBreachAtScan(facts, at);
  if (findBreach(intactAt) === undefined) return {};
  if (problem !== undefined) return assessUnreadable(backups, problem);
  const breach = findBreach(unverified?.at ?? intactAt);
  if (breach === undefined) return { unknown: `${directory}: ${unverified?.text}` };
  if ((intactAt ?? unverified ?? rejected) === undefined) {
    if (findBreach(backups.createdAt) === undefined) return { unknown: `${directory}: no snapshot is due yet` };
    const hasRecords = records !== undefined && records.problem === undefined;
    if (backups.usesS3 && !backups.isExplicit && !hasRecords)
      return { unknown: `${directory}: no snapshot, and S3 uploads are not verified` };
  }
  return { finding: addRecentCopy({ ...breach, ...describeOverdue(backups, facts.at) }, backups, facts) };
}

/** A recent snapshot elsewhere means that the cluster has a backup, although those of this server have stopped. */
function addRecentCopy(finding: CheckFinding, backups: BackupSample, facts: Facts): CheckFinding {
  const copy = findNewestCopy(backups.records);
  if (copy === undefined || findBreachAtScan(facts, copy.at) !== undefined) return finding;
  const text = `on this server, ${finding.text}; ${describeRecordedCopy(copy, facts.at)}`;
  // A user who names a directory relies on that directory, whatever other copies exist.
  if (backups.isExplicit || finding.severity === 'warning') return { ...finding, text };
  return { ...finding, text, severity: 'warning', threshold: undefined };
}

/** Ages count up to the scan, because a newer snapshot can have arrived since. */
const findBreachAtScan = ({ backups, backupThresholds, at: now }: Facts, at = Number.NEGATIVE_INFINITY) =>
  findBackupAgeBreach(((backups?.scannedAt ?? now) - at) / 1000, backups?.scheduleSeconds, backupThresholds);

/** A finding names the member of the server, so that only one daemon reports it. */
function assessRecords(facts: Facts): readonly CheckFinding[] {
  const { records, usesS3, createdAt } = facts.backups ?? {};
  if (records === undefined) return [];
  const isRecent = (at: number | undefined) => findBreachAtScan(facts, at) === undefined;
  const isUploadDue = usesS3 === true && isBackupExpected(facts) && !isRecent(createdAt);
  const problems = listRecordProblems(records, { now: facts.at, isRecent, isUploadDue });
  return problems.map(({ memberId, text, remedy }): CheckFinding => {
    const member = facts.members.find(({ id }) => id === memberId);
    const source = 'ETCDSnapshotFile objects';
    return { ...(member && toMemberSubject(member)), severity: 'warning', text, remedy, source };
  });
}

function describeOverdue(backups: BackupSample, at: number) {
  const { directory = '', scheduleSeconds, rejected, unverified, uncheckedFiles = 0 } = backups;
  const value = getBackupAgeSeconds(backups, at);
  const result =
    value === undefined ? 'no recent intact snapshot was found' : describeBackupAge(value, scheduleSeconds);
  const file = rejected ?? unverified;
  const unchecked =
    uncheckedFiles > 0 && `${plural(uncheckedFiles, '# older file was', '# older files were')} not checked`;
  return {
    ...toDirectorySubject(backups),
    value,
    unit: 'seconds',
    text: [result, file?.text, unchecked].filter(Boolean).join('; '),
    remedy: {
      where: 'Take a snapshot now, then check the backup job and its free disk space. For details, run',
      command: `etcdoc diagnose backup --backups ${quoteShellArg(directory)}`,
    },
    source: 'a restore loses every write since the snapshot',
  } as const;
}

/** A container often lacks a discovered directory on purpose. A user who names a directory relies on the alert. */
function assessUnreadable(backups: BackupSample, problem: string): ScanAssessment {
  if (!backups.isExplicit) return { unknown: `${backups.directory}: ${problem}` };
  return {
    finding: {
      ...toDirectorySubject(backups),
      severity: 'warning',
      text: `backups cannot be checked: ${problem}`,
      remedy: 'Check that the directory is mounted, and that the daemon can read the directory and its files.',
      source: 'serve --backups',
    },
  };
}

/** Each daemon reports the files of its own host. Receivers merge the alerts about a shared directory. */
function toDirectorySubject({ host, directory = '' }: BackupSample) {
  const subject = host === undefined ? directory : `${host}:${directory}`;
  return { subjectType: 'file', subject, subjectName: subject } as const;
}
