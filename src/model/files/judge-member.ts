import { formatInteger, plural } from '../basics/format.ts';
import { worstFirst } from '../basics/severity.ts';
import { compareVersions } from '../sample/versions.ts';
import type { Database } from './database.ts';
import { judgeDatabase } from './judge-database.ts';
import { brokenRecord, judgeLog, losesWrites } from './judge-log.ts';
import { type FileJudgement, type FileNote, type FileRule, levelOf, notesOf, withSteps } from './judgement.ts';
import { type FileLock, lockText } from './lock.ts';
import type { Log } from './log.ts';
import { isUnread, readable, type StoredMember } from './member.ts';
import { isOnlyVoter, recoverMember } from './remedies.ts';
import { planWalReplay } from './replay-wal.ts';

/** Whether a member can start from its data directory, judged as etcd itself does when it starts. */
export function judgeMember(member: StoredMember): FileJudgement {
  const { database, log } = member;
  const unread = [database, log].filter(isUnread);
  const [known, written] = [readable(database), readable(log)];
  const both = known && written && { database: known, log: written, member };
  const found = worstFirst([
    ...unread.map(({ text, broken }): FileNote => ({ severity: broken ? 'critical' : 'warning', text })),
    ...(known ? judgeDatabase(known).notes : []),
    ...(written ? judgeLog(written).notes : []),
    ...notesOf(missing, member),
    ...(both ? notesOf(rules, both) : []),
  ]);
  const notes = found.map(withSteps((both && planRepair(both, found)) ?? recoverMember(written, known)));
  const level = levelOf(notes);
  if (both && (isAhead(both) || losesWrites(both.log)))
    return { level: 'critical', headline: 'Do not start this member from these files: it would lose writes.', notes };
  if (level === 'critical') return { level, headline: 'This member cannot start from these files.', notes };
  if (both === undefined)
    return { level: 'unknown', headline: 'It is unknown whether this member can start from these files.', notes };
  if (holdsNothing(both)) return { level, headline: 'These files contain no entries and no members.', notes };
  const lock = both.database.lock ?? both.log.lock;
  if (lock !== undefined || both.database.changed) return running(both, lock, notes);
  return { level, headline: `This member can start: ${readyText(both)}.`, notes };
}

/** What a running member writes while it is read does not fit together. */
function running({ database }: Both, lock: FileLock | undefined, notes: readonly FileNote[]): FileJudgement {
  const who = `This member is running${lock?.process === undefined ? '' : `, as process ${lock.process}`}`;
  if (database.changed) return { level: 'unknown', headline: `${who}.`, notes };
  // That somebody has the files open is said by now.
  const others = notes.filter(({ text }) => lock === undefined || ![lockText(lock), lockText({})].includes(text));
  return { level: levelOf(notes), headline: `${who}, and its files are intact.`, notes: others };
}

function readyText({ database, log }: Both): string {
  const missing = log.committed - (database.index ?? 0);
  const revision = `revision ${formatInteger(database.revision)}`;
  if (missing <= 0) return `its database has every committed WAL entry, up to ${revision}`;
  return `its database is at ${revision}, and it will apply ${plural(missing, '# more entry', '# more entries')} from its WAL`;
}

const missing: readonly FileRule<StoredMember>[] = [
  ({ database }) => database === undefined && { severity: 'critical', text: 'The database is missing: snap/db.' },
  ({ log }) =>
    log === undefined && {
      severity: 'warning',
      text: 'The WAL is missing. Either etcd runs with --wal-dir, or this member has lost it.',
      steps: [{ where: 'if it is elsewhere', command: 'etcdoc inspect DATA-DIR --wal-dir WAL-DIR' }],
    },
];

type Both = { readonly database: Database; readonly log: Log; readonly member: StoredMember };

/** Whether the files were last written by a release before this one. */
const isBefore = (release: string, { storageVersion, clusterVersion }: Database): boolean =>
  compareVersions(storageVersion ?? clusterVersion ?? '', release) < 0;

/** Since 3.7 etcd takes the record of a snapshot in the log for it, and does not read the file. */
const needsFiles = (database: Database): boolean => isBefore('3.7', database);

/** The entry behind which etcd goes on with the log: that of the newest snapshot that is committed and can be used; 0 without one. */
function startOf({ database, log, member }: Both): number {
  const files = member.snapshots.flatMap(({ whole, index }) => (whole ? index : []));
  const usable = log.snapshots.filter((index) => !needsFiles(database) || files.includes(index));
  return Math.max(0, ...usable.filter((index) => index <= log.committed));
}

/** The entry with which the log goes on behind a gap that its snapshots cover, when etcd has to begin before that gap. */
function nextAfter(start: number, { first, gaps, snapshots }: Log): number | undefined {
  if (first !== undefined && first > start + 1) return first;
  const gap = gaps.findLast(({ to }) => to > start && to <= Math.max(0, ...snapshots));
  return gap && gap.to + 1;
}

/** An entry is in the log, or in the snapshot that the member got from its leader, before it is in the database: here some were lost. */
const isAhead = (both: Both): boolean =>
  brokenRecord(both.log.broken) === undefined &&
  (both.database.index ?? 0) > Math.max(both.log.last ?? 0, startOf(both));

function isTooOld(both: Both): boolean {
  const { index = 0 } = both.database;
  const start = startOf(both);
  return index > 0 && index < start && !both.member.received.includes(start);
}

/** A member with peers is replaced instead, which needs no change to etcd's files. */
function planRepair(both: Both, notes: readonly FileNote[]) {
  const { member, database, log } = both;
  const isOnlyFault = isTooOld(both) && notes.filter(({ severity }) => severity === 'critical').length === 1;
  if (!isOnlyFault || !needsFiles(database) || !isOnlyVoter(log, database)) return undefined;
  return planWalReplay(member, database, log);
}

/** The first entries of every cluster name its members: these files are of a start that got none of them. */
const holdsNothing = ({ database, log }: Both): boolean =>
  log.entries === 0 && !log.snapshots.some((index) => index > 0) && database.members.length === 0;

/** ★ How the files must fit each other. */
const rules: readonly FileRule<Both>[] = [
  (both) =>
    holdsNothing(both) && {
      severity: 'warning',
      text: 'That is normal only for a member that was just added. A member that ran before has lost its data, and exits at each start with "tocommit ... is out of range". Look for its original directory or an unmounted volume. Use the steps below only if the data is permanently lost.',
      steps: recoverMember(both.log),
    },
  (both) => {
    const next = nextAfter(startOf(both), both.log);
    return (
      next !== undefined && {
        severity: 'critical',
        text: `The WAL continues at entry ${formatInteger(next)}, and there is no usable raft snapshot for the earlier entries.${needsFiles(both.database) ? ' etcd 3.6 and earlier need its file in snap/.' : ''}`,
      }
    );
  },
  (both) => {
    const { index = 0 } = both.database;
    const start = startOf(both);
    return (
      isTooOld(both) && {
        severity: 'critical',
        text: `The database is too old: it ends at entry ${formatInteger(index)}, and the WAL continues from ${formatInteger(start)}. A power failure or a partial restore can cause this.`,
      }
    );
  },
  (both) =>
    isAhead(both) && {
      severity: 'critical',
      text: `The database is ahead of the WAL: it has entries up to ${formatInteger(both.database.index ?? 0)}, and the WAL ends at ${formatInteger(both.log.last ?? 0)}. etcd would start, and ${isBefore('3.6', both.database) ? '' : 'serve no clients and '}skip new writes until it is past that entry.`,
    },
  ({ database, member: { snapshots } }) => {
    const first = snapshots.find(({ whole }) => !whole);
    return (
      first &&
      needsFiles(database) && {
        severity: 'warning',
        text: `A raft snapshot is corrupt: ${first.name}. etcd uses an older one instead.`,
      }
    );
  },
];
