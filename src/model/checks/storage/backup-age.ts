import { formatDuration } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { type CheckThresholds, findBreachedLevel, hasThresholds } from '../../metrics/thresholds.ts';
import { type BackupSample, getBackupAgeSeconds } from '../../sample/backup-sample.ts';
import type { Facts } from '../../view/facts.ts';
import { type Check, type CheckFinding, markUnmeasured } from '../check.ts';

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
  diagnostic: 'backup',
  inputs: "the newest intact snapshot in the daemon's backup directory",
  thresholdUnit: 'seconds, by default the snapshot interval (or a day) plus an hour',
  levels: {},
  evaluate: (facts) => assessScan(facts).finding ?? [],
  unmeasured: (facts) => {
    const { unknown } = assessScan(facts);
    // Until discovery ends, the host can turn out to have no backup directory.
    const isDiscovering = facts.backups?.scannedAt === undefined && !facts.backups?.isExplicit;
    return unknown === undefined || isDiscovering ? [] : markUnmeasured(unknown);
  },
  isInconclusive: (facts) => assessScan(facts).unknown !== undefined,
  notApplicable: (_, facts) => {
    if (facts.backups?.directory === undefined) return 'needs etcdoc serve and a known backup directory';
    return isBackupExpected(facts) ? undefined : 'no snapshot schedule is known';
  },
};

/** Empty if the check passes or does not apply. */
type ScanAssessment = { readonly finding?: CheckFinding; readonly unknown?: string };

const isBackupExpected = ({ backups, backupThresholds }: Facts): boolean =>
  backups?.isExplicit === true || backups?.isScheduled === true || hasThresholds(backupThresholds);

function assessScan(facts: Facts): ScanAssessment {
  const { backups, backupThresholds } = facts;
  if (backups === undefined) return {};
  const { scannedAt, directory, scheduleSeconds, intactAt, unverified, rejected, problem } = backups;
  if (scannedAt === undefined) return { unknown: 'the first scan for snapshots is still running' };
  if (directory === undefined) return { unknown: problem ?? 'the backup directory is unknown' };
  if (!isBackupExpected(facts)) return {};
  // Ages count up to the scan, because a newer snapshot can have arrived since.
  const findBreach = (at = Number.NEGATIVE_INFINITY) =>
    findBackupAgeBreach((scannedAt - at) / 1000, scheduleSeconds, backupThresholds);
  if (findBreach(intactAt) === undefined) return {};
  if (problem !== undefined) return assessUnreadable(backups, problem);
  const breach = findBreach(unverified?.at ?? intactAt);
  if (breach === undefined) return { unknown: `${directory}: ${unverified?.text}` };
  if ((intactAt ?? unverified ?? rejected) === undefined) {
    if (findBreach(backups.createdAt) === undefined) return { unknown: `${directory}: no snapshot is due yet` };
    if (backups.usesS3 && !backups.isExplicit) return { unknown: `${directory}: no snapshot, and S3 is not checked` };
  }
  return { finding: { ...breach, ...describeOverdue(backups, facts.at) } };
}

function describeOverdue(backups: BackupSample, at: number) {
  const { directory = '', scheduleSeconds, rejected, unverified } = backups;
  const value = getBackupAgeSeconds(backups, at);
  const result =
    value === undefined ? 'no recent intact snapshot was found' : describeBackupAge(value, scheduleSeconds);
  const file = rejected ?? unverified;
  return {
    ...toDirectorySubject(backups),
    value,
    unit: 'seconds',
    text: file === undefined ? result : `${result}; ${file.text}`,
    remedy: `Take a snapshot now, then check the backup job and its free disk space. For details, run etcdoc diagnose backup --backups ${quoteShellArg(directory)}`,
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
