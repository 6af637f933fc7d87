import { formatInteger, plural } from '../basics/format.ts';
import { lockText } from './database.ts';
import { type FileJudgement, type FileRule, levelOf, notesOf, withSteps } from './judgement.ts';
import type { BrokenRecord, Log } from './log.ts';
import { recoverMember } from './remedies.ts';

export function judgeLog(wal: Log): FileJudgement {
  const notes = notesOf(rules, wal).map(withSteps(recoverMember(wal)));
  const level = levelOf(notes);
  if (losesWrites(wal))
    return { level, headline: 'This WAL is damaged. Do not start etcd from it: it would lose writes.', notes };
  if (level === 'critical') return { level, headline: 'This WAL is damaged. etcd does not start from it.', notes };
  const { entries, committed, term } = wal;
  if (entries === 0) return { level, headline: 'This WAL is intact and has no entries yet.', notes };
  const count = plural(entries, '# entry', '# entries');
  return {
    level,
    headline: `This WAL is intact: ${count}, committed up to ${formatInteger(committed)} in term ${term}.`,
    notes,
  };
}

/** Skips torn records, which etcd repairs by itself. */
export const brokenRecord = ({ first }: Log['broken']): BrokenRecord | undefined =>
  first.find(({ kind }) => kind !== 'torn');

/** Whether etcd would start and drop the records after the damage. Before 3.5, it fails to start instead. */
export const losesWrites = ({ broken }: Log): boolean => brokenRecord(broken)?.kind === 'length';

const reasons: Readonly<Record<BrokenRecord['kind'], string>> = {
  torn: 'it was only partly written',
  checksum: 'its checksum does not match',
  end: 'nothing after it in this file can be read',
  length: 'its length is corrupt, and etcd would truncate the intact records after it',
};

const rules: readonly FileRule<Log>[] = [
  ({ broken }) => {
    const first = brokenRecord(broken);
    if (first === undefined) return undefined;

    return {
      severity: 'critical',
      text: `${plural(broken.count, '# record is', '# records are')} corrupt, the first at byte ${formatInteger(first.at)} of ${first.file}: ${reasons[first.kind]}.`,
    };
  },
  ({ gaps, snapshots, broken }) => {
    // A gap that a snapshot covers is harmless: the member lagged and received that snapshot from the leader.
    const gap = gaps.find(({ to }) => to > Math.max(0, ...snapshots));
    if (gap === undefined || brokenRecord(broken) !== undefined) return undefined;
    const problem =
      gap.from === gap.to
        ? `Entry ${formatInteger(gap.from)} is missing`
        : `Entries are missing: ${formatInteger(gap.from)} to ${formatInteger(gap.to)}`;
    return { severity: 'critical', text: `${problem}. A WAL file was possibly deleted.` };
  },
  ({ broken }) => {
    const torn = broken.first.find(({ kind }) => kind === 'torn');
    return torn && { severity: 'info', text: 'Its last record was only partly written. etcd truncates it at startup.' };
  },
  ({ lock }) => lock && { severity: 'info', text: lockText(lock) },
];
