import { sortBySeverity } from '../../../model/core/severity.ts';
import type { Step } from '../../../model/core/step.ts';
import { compareVersions } from '../../../model/sample/versions.ts';
import { type DatabaseSummary, describeFileLock, type FileLock } from '../../../model/stored/database.ts';
import { formatInteger, plural } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { listArchiveNotes } from './archive.ts';
import { assessDatabase, assessOutline } from './assess-database.ts';
import { assessWal, findFatalRecord, wouldLoseWrites } from './assess-wal.ts';
import {
  applyFileRules,
  type FileConclusion,
  type FileNote,
  type FileReport,
  type FileRule,
  getNotesLevel,
  withRecoverySteps,
} from './assessment.ts';
import { type DataDirSummary, getIfReadable, type Inspection, isUnreadableFile } from './inspection.ts';
import { adviseMemberRecovery, isOnlyVoter } from './remedies.ts';
import { isAmbiguousBreak, type WalSummary } from './wal.ts';

export type InspectedFile = { readonly inspection: Inspection; readonly assessment: FileReport };

type MemberFiles = { readonly database: DatabaseSummary; readonly wal: WalSummary; readonly member: DataDirSummary };

export function assessInspection(inspection: Inspection): FileReport {
  const conclusion = concludeInspection(inspection);
  const forHeadline = inspection.kind === 'unread' ? (inspection.why.steps ?? []) : [];
  const forNotes = conclusion.notes.flatMap(({ steps = [] }) => steps);
  return { ...conclusion, steps: [...new Set([...forHeadline, ...forNotes])] };
}

export const canRepair = (member: DataDirSummary): boolean => examineDataDir(member).repair !== undefined;

function concludeInspection(inspection: Inspection): FileConclusion {
  const { packed } = inspection;
  if (inspection.kind === 'database')
    return assessDatabase(inspection.database, listArchiveNotes(packed, inspection.database));
  if (inspection.kind === 'outline')
    return assessOutline(inspection.outline, listArchiveNotes(packed, inspection.outline), packed?.unpack);
  // A single file of a WAL can start anywhere.
  if (inspection.kind === 'log') return assessWal(inspection.log, !inspection.path.endsWith('.wal'));
  if (inspection.kind === 'member') return assessDataDir(inspection.member);
  const { broken, text } = inspection.why;
  return { level: broken ? 'critical' : 'unknown', headline: text, notes: listArchiveNotes(packed) };
}

/** Assesses whether a member can start from its data directory, with the checks that etcd runs at startup. */
function assessDataDir(member: DataDirSummary): FileConclusion {
  const { database, log } = member;
  const { files, problems, repair } = examineDataDir(member);
  const recovery = repair ?? adviseMemberRecovery(getIfReadable(log), getIfReadable(database));
  const notes = problems.map(withRecoverySteps(recovery));
  const level = getNotesLevel(notes);
  if (files && (isAheadOfWal(files) || wouldLoseWrites(files.wal)))
    return { level: 'critical', headline: 'Do not start this member from these files: it would lose writes.', notes };
  if (level === 'critical') return { level, headline: 'This member cannot start from these files.', notes };
  if (files === undefined)
    return { level: 'unknown', headline: 'It is unknown whether this member can start from these files.', notes };
  if (isEmpty(files)) return { level, headline: 'These files contain no entries and no members.', notes };
  const lock = files.database.lock ?? files.wal.lock;
  if (lock !== undefined || files.database.changed) return assessRunning(files, notes, lock);
  const start: FileConclusion = files.wal.broken.first.some(isAmbiguousBreak)
    ? { level: 'unknown', headline: 'This member can start, but its WAL can be incomplete.', notes }
    : { level, headline: `This member can start: ${describeStart(files)}.`, notes };
  return assessOwner(member, notes) ?? start;
}

function examineDataDir(member: DataDirSummary) {
  const { database, log } = member;
  const unreadable = [database, log].filter(isUnreadableFile);
  const [db, wal] = [getIfReadable(database), getIfReadable(log)];
  const files = db && wal && { database: db, wal, member };
  const problems = sortBySeverity([
    ...unreadable.map(({ text, broken }): FileNote => ({ severity: broken ? 'critical' : 'warning', text })),
    ...(db ? assessDatabase(db).notes : []),
    ...(wal ? assessWal(wal).notes : []),
    ...applyFileRules(missingFileRules, member),
    ...(files ? applyFileRules(consistencyRules, files) : []),
  ]);
  return { files, problems, repair: files && planRepair(files, problems) };
}

/** For intact files that etcd's user cannot open. They need a new owner, not a recovery. */
function assessOwner({ ownerMismatch, paths }: DataDirSummary, notes: readonly FileNote[]): FileConclusion | undefined {
  if (ownerMismatch === undefined || paths === undefined) return undefined;
  const { path, owner, user, uid, configuredIn } = ownerMismatch;
  const isGuess = configuredIn === undefined;
  const directories = paths.wal.startsWith(`${paths.data}/`) ? [paths.data] : [paths.data, paths.wal];
  const severity = isGuess ? 'warning' : 'critical';
  const note: FileNote = {
    severity,
    text: `${path} belongs to ${owner}, but ${isGuess ? `the data directory belongs to ${user}` : `etcd runs as ${user} according to ${configuredIn}`}. This happens when another user restores or copies the data.`,
    steps: [
      {
        where: isGuess ? `if etcd runs as ${user}` : undefined,
        command: `chown -R ${uid} ${directories.map(quoteShellArg).join(' ')}`,
      },
    ],
  };
  const headline = isGuess
    ? 'This member probably cannot start: its files are intact, but have a different owner than their directory.'
    : "This member cannot start: its files are intact, but etcd's user cannot open them.";
  return { level: severity, headline, notes: [note, ...notes] };
}

/** The files of a running member can change while they are read, and then look inconsistent. */
function assessRunning({ database }: MemberFiles, notes: readonly FileNote[], lock?: FileLock): FileConclusion {
  const prefix = `This member is running${lock?.process === undefined ? '' : `, as process ${lock.process}`}`;
  if (database.changed) return { level: 'unknown', headline: `${prefix}.`, notes };
  // The headline already says that the files are in use.
  const others = notes.filter(
    ({ text }) => lock === undefined || ![describeFileLock(lock), describeFileLock({})].includes(text),
  );
  return { level: getNotesLevel(notes), headline: `${prefix}, and its files are intact.`, notes: others };
}

function describeStart({ database, wal }: MemberFiles): string {
  const unapplied = wal.committed - (database.index ?? 0);
  const revision = `revision ${formatInteger(database.revision)}`;
  if (unapplied <= 0) return `its database has every committed WAL entry, up to ${revision}`;
  return `its database is at ${revision}, and it will apply ${plural(unapplied, '# more entry', '# more entries')} from its WAL`;
}

const missingFileRules: readonly FileRule<DataDirSummary>[] = [
  ({ database }) => database === undefined && { severity: 'critical', text: 'The database is missing: snap/db.' },
  ({ log }) =>
    log === undefined && {
      severity: 'warning',
      text: 'The WAL is missing. Either etcd runs with --wal-dir, or this member has lost it.',
      steps: [{ where: 'if it is elsewhere', command: 'etcdoc inspect DATA-DIR --wal-dir WAL-DIR' }],
    },
];

/** Whether the files were last written by an etcd older than `release`. */
const isBefore = (release: string, { storageVersion, clusterVersion }: DatabaseSummary): boolean =>
  compareVersions(storageVersion ?? clusterVersion ?? '', release) < 0;

/** Since 3.7, etcd relies on the snapshot record in the WAL and does not read the snapshot file. */
const needsSnapFiles = (database: DatabaseSummary): boolean => isBefore('3.7', database);

/** Returns the index after which etcd replays the WAL: that of the newest usable, committed snapshot, or 0. */
function findReplayStart({ database, wal, member }: MemberFiles): number {
  const intact = member.snapshots.flatMap(({ whole, index }) => (whole ? index : []));
  const usable = wal.snapshots.filter((index) => !needsSnapFiles(database) || intact.includes(index));
  return Math.max(0, ...usable.filter((index) => index <= wal.committed));
}

/** Returns the entry at which the WAL resumes, if a replay from `start` hits a gap that needs a later snapshot. */
function findEntryAfterGap(start: number, { first, gaps, snapshots }: WalSummary): number | undefined {
  if (first !== undefined && first > start + 1) return first;
  const gap = gaps.findLast(({ to }) => to > start && to <= Math.max(0, ...snapshots));
  return gap && gap.to + 1;
}

/** Entries reach the WAL or a received snapshot before the database, so a database that is ahead proves a loss. */
const isAheadOfWal = (files: MemberFiles): boolean =>
  findFatalRecord(files.wal.broken) === undefined &&
  (files.database.index ?? 0) > Math.max(files.wal.last ?? 0, findReplayStart(files));

function isDatabaseTooOld(files: MemberFiles): boolean {
  const { index = 0 } = files.database;
  const start = findReplayStart(files);
  return index > 0 && index < start && !files.member.received.includes(start);
}

/** The first entries of every cluster add its members. Empty files come from a start that received none of them. */
const isEmpty = ({ database, wal }: MemberFiles): boolean =>
  wal.entries === 0 && !wal.snapshots.some((index) => index > 0) && database.members.length === 0;

const consistencyRules: readonly FileRule<MemberFiles>[] = [
  (files) =>
    isEmpty(files) && {
      severity: 'warning',
      text: 'That is normal only for a member that was just added. A member that ran before has lost its data, and exits at each start with "tocommit ... is out of range". Look for its original directory or an unmounted volume. Use the steps below only if the data is permanently lost.',
      steps: adviseMemberRecovery(files.wal),
    },
  (files) => {
    const next = findEntryAfterGap(findReplayStart(files), files.wal);
    if (next === undefined) return undefined;
    return {
      severity: 'critical',
      text: `The WAL continues at entry ${formatInteger(next)}, and there is no usable raft snapshot for the earlier entries.${needsSnapFiles(files.database) ? ' etcd 3.6 and earlier need its file in snap/.' : ''}`,
    };
  },
  (files) => {
    if (!isDatabaseTooOld(files)) return undefined;
    const { index = 0 } = files.database;
    const start = findReplayStart(files);
    return {
      severity: 'critical',
      text: `The database is too old: it ends at entry ${formatInteger(index)}, and the WAL continues from ${formatInteger(start)}. A power failure or a partial restore can cause this.`,
    };
  },
  (files) =>
    isAheadOfWal(files) && {
      severity: 'critical',
      text: `The database is ahead of the WAL: it has entries up to ${formatInteger(files.database.index ?? 0)}, and the WAL ends at ${formatInteger(files.wal.last ?? 0)}. etcd would start, and ${isBefore('3.6', files.database) ? '' : 'serve no clients and '}skip new writes until it is past that entry.`,
    },
  ({ database, member: { snapshots } }) => {
    const corrupt = snapshots.find(({ whole }) => !whole);
    if (corrupt === undefined || !needsSnapFiles(database)) return undefined;
    return {
      severity: 'warning',
      text: `A raft snapshot is corrupt: ${corrupt.name}. etcd uses an older one instead.`,
    };
  },
];

/** A member with peers is replaced instead, which needs no change to etcd's files. */
function planRepair(files: MemberFiles, notes: readonly FileNote[]) {
  const { database, wal } = files;
  const isOnlyProblem = isDatabaseTooOld(files) && notes.filter(({ severity }) => severity === 'critical').length === 1;
  if (!isOnlyProblem || !needsSnapFiles(database) || !isOnlyVoter(wal, database)) return undefined;
  return planWalReplay(files);
}

/**
 * Repairs a database that is older than the newest raft snapshot. Without the newer snapshot files, etcd up to 3.6
 * starts from an older one and applies the WAL again. Undefined unless the files prove that no write is lost.
 */
function planWalReplay({ member, database, wal }: MemberFiles): readonly Step[] | undefined {
  const { paths, snapshots } = member;
  const { index: applied = 0 } = database;
  if (paths === undefined || database.lock || wal.lock || database.changed) return undefined;

  const usable = snapshots.filter(({ whole, index }) => whole && wal.snapshots.includes(index));
  const start = Math.max(0, ...usable.map(({ index }) => index).filter((index) => index <= applied));
  if (!hasAllEntriesAfter(wal, start)) return undefined;

  // Entries that a leader's snapshot superseded stay in the WAL. Equal terms rule that out (raft's log matching).
  const findTerm = (index: number) => wal.elections.findLast((first) => first.index <= index)?.term;
  const matchesWal = (index: number) => usable.some((file) => file.index === index && file.term === findTerm(index));
  if (!wal.snapshots.every((index) => index <= applied || matchesWal(index))) return undefined;
  if (database.term && database.term !== findTerm(applied)) return undefined;

  // The newest file moves last, so that a crash-looping etcd cannot start halfway through.
  const newer = snapshots.filter(({ index }) => index > applied).toSorted((a, b) => a.index - b.index);
  const files = newer.map(({ name }) => quoteShellArg(`${paths.snap}/${name}`));
  const backup = quoteShellArg(`${paths.data}.bak`);
  const originals = [paths.snap, paths.wal].map(quoteShellArg).join(' ');
  return [
    {
      where: 'copy the files, then move the newer raft snapshots aside',
      command: `mkdir -m 700 ${backup} && cp -aL ${originals} ${backup} && mv ${files.join(' ')} ${backup}`,
    },
    `start etcd: it applies entries ${formatInteger(applied + 1)} to ${formatInteger(wal.committed)} from its WAL again, so you need no restore`,
  ];
}

function hasAllEntriesAfter({ first, last, gaps, broken, committed }: WalSummary, start: number): boolean {
  if (first === undefined || last === undefined || findFatalRecord(broken) !== undefined) return false;
  return first <= start + 1 && last >= committed && gaps.every(({ to }) => to <= start);
}
