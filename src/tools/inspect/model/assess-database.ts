import { sortBySeverity } from '../../../model/core/severity.ts';
import type { Step } from '../../../model/core/step.ts';
import {
  type DatabaseOutline,
  type DatabaseSummary,
  describeFileLock,
  describeSizeFault,
} from '../../../model/stored/database.ts';
import { formatBytes, formatInteger, plural } from '../../../util/format.ts';
import { applyFileRules, type FileConclusion, type FileNote, type FileRule, getNotesLevel } from './assessment.ts';
import { damagedSnapshotSteps } from './remedies.ts';

export const lostChecksumText = 'was truncated or padded, so its checksum cannot be verified';

/** Assesses whether a database or snapshot is intact. `archiveNotes` concern the file that contains it. */
export function assessDatabase(database: DatabaseSummary, archiveNotes: readonly FileNote[] = []): FileConclusion {
  const notes = sortBySeverity([...archiveNotes, ...applyFileRules(rules, database)]);
  const level = getNotesLevel(notes);
  const isSnapshot = database.checksum !== 'none';
  const noun = isSnapshot ? 'snapshot' : 'database';
  if (level === 'critical')
    return { level, headline: `This ${noun} is damaged. ${describeContent(database)} can still be read.`, notes };
  const content = `${describeContent(database)} at revision ${formatInteger(database.revision)}`;
  if (database.changed) return { level: 'unknown', headline: `This database is in use: about ${content}.`, notes };
  if (isSnapshot) return { level, headline: `This snapshot is intact: ${content}, checksum verified.`, notes };
  if (database.isChecksumLost)
    return { level: 'unknown', headline: `This snapshot ${lostChecksumText}. Its pages have ${content}.`, notes };
  return { level, headline: `This database has intact pages: ${content}, no checksum.`, notes };
}

/** Assesses a database that was only streamed. `unpack` is the command that extracts it to a plain file. */
export function assessOutline(
  outline: DatabaseOutline,
  archiveNotes: readonly FileNote[],
  unpack: string | undefined,
): FileConclusion {
  const unread: FileNote = {
    severity: 'info',
    text: 'Its pages and keys were not read, because it is too large to hold in memory.',
    steps: [
      unpack === undefined
        ? 'to read them, save it as a file and inspect that'
        : { where: `to read them, unpack it (${formatBytes(outline.neededBytes)}) and inspect that`, command: unpack },
    ],
  };
  const notes = sortBySeverity([...archiveNotes, ...applyFileRules([...outlineRules, metaPageRule], outline), unread]);
  const level = getNotesLevel(notes);
  if (level === 'critical') return { level, headline: 'This snapshot is damaged.', notes };
  if (outline.checksum === 'right')
    return { level, headline: 'This snapshot is intact: its length and checksum are correct.', notes };
  return { level: 'unknown', headline: 'This database has its full length, but no checksum to verify it.', notes };
}

const describeContent = ({ keys, revisions }: DatabaseSummary): string =>
  keys === undefined ? `${formatInteger(revisions)} revisions` : `${formatInteger(keys)} keys`;

const snapshotAdvice: readonly Step[] = [{ where: 'read a snapshot instead', command: 'etcdoc snapshot FILE' }];

const outlineRules: readonly FileRule<DatabaseOutline>[] = [
  (outline) => {
    const fault = describeSizeFault(outline);
    return fault !== undefined && { severity: 'critical', text: `The file ${fault}.`, steps: damagedSnapshotSteps };
  },
  ({ checksum }) =>
    checksum === 'wrong' && {
      severity: 'critical',
      text: 'Its checksum does not match, so it changed after it was taken.',
      steps: damagedSnapshotSteps,
    },
];

const metaPageRule: FileRule<DatabaseOutline> = ({ metas }) =>
  metas !== 2 && {
    severity: 'warning',
    text: 'One of its two meta pages is corrupt. etcd starts from the other one, which can lack the last writes.',
  };

const rules: readonly FileRule<DatabaseSummary>[] = [
  ...outlineRules,
  ({ faults, changed }) => {
    const [first] = faults.first;
    // A running etcd reuses pages, which looks like corruption.
    if (first === undefined || changed) return undefined;

    return {
      severity: 'critical',
      text: `${plural(faults.count, '# page is', '# pages are')} corrupt, first page ${first.page}: ${first.text}.`,
      steps: damagedSnapshotSteps,
    };
  },
  ({ lock, changed, faults }) => {
    if (changed)
      return {
        severity: 'warning',
        text: 'It changed while it was read, so the numbers are approximate and damage cannot be detected.',
        steps: snapshotAdvice,
      };
    // An etcd that keeps crashing on corrupt pages holds the lock too, but serves no snapshot.
    return lock && { severity: 'info', text: describeFileLock(lock), steps: faults.count > 0 ? [] : snapshotAdvice };
  },
  metaPageRule,
  ({ alarms }) => {
    const names = [...new Set(alarms)];
    if (names.length === 0) return undefined;
    const [noun, subject] = names.length === 1 ? ['an alarm', 'the alarm is'] : ['alarms', 'all of them are'];
    return {
      severity: 'warning',
      text: `It contains ${noun}: ${names.join(', ')}. A member that starts from it rejects writes until ${subject} disarmed.`,
      steps: [
        ...(names.includes('NOSPACE') ? [{ where: 'after it has started', command: 'etcdoc disarm' }] : []),
        ...(names.includes('CORRUPT')
          ? [{ where: 'after it has started, to check that all members agree', command: 'etcdoc diagnose hashkv' }]
          : []),
      ],
    };
  },
];
