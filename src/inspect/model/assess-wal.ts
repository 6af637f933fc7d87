import { formatInteger, plural } from '../../util/format.ts';
import { applyFileRules, type FileAssessment, type FileRule, getNotesLevel, withRecoverySteps } from './assessment.ts';
import { describeFileLock } from './database.ts';
import { adviseMemberRecovery } from './remedies.ts';
import type { BrokenRecord, WalSummary } from './wal.ts';

export function assessWal(wal: WalSummary): FileAssessment {
  const notes = applyFileRules(rules, wal).map(withRecoverySteps(adviseMemberRecovery(wal)));
  const level = getNotesLevel(notes);
  if (wouldLoseWrites(wal))
    return { level, headline: 'This WAL is damaged. Do not start etcd from it: it would lose writes.', notes };
  if (level === 'critical') return { level, headline: 'This WAL is damaged. etcd does not start from it.', notes };
  const { entries, committed, term } = wal;
  if (entries === 0) return { level, headline: 'This WAL is intact and has no entries yet.', notes };
  const count = plural(entries, '# entry', '# entries');
  const headline = `This WAL is intact: ${count}, committed up to ${formatInteger(committed)} in term ${term}.`;
  return { level, headline, notes };
}

/** Skips torn records, which etcd repairs by itself. */
export const findFatalRecord = ({ first }: WalSummary['broken']): BrokenRecord | undefined =>
  first.find(({ kind }) => kind !== 'torn');

/** Whether etcd would start and drop the records after the damage. Before 3.5, it fails to start instead. */
export const wouldLoseWrites = ({ broken }: WalSummary): boolean => findFatalRecord(broken)?.kind === 'length';

const reasons: Readonly<Record<BrokenRecord['kind'], string>> = {
  torn: 'it was only partly written',
  checksum: 'its checksum does not match',
  end: 'nothing after it in this file can be read',
  length: 'its length is corrupt, and etcd would truncate the intact records after it',
};

const rules: readonly FileRule<WalSummary>[] = [
  ({ broken }) => {
    const first = findFatalRecord(broken);
    if (first === undefined) return undefined;

    return {
      severity: 'critical',
      text: `${plural(broken.count, '# record is', '# records are')} corrupt, the first at byte ${formatInteger(first.at)} of ${first.file}: ${reasons[first.kind]}.`,
    };
  },
  ({ gaps, snapshots, broken }) => {
    // A gap that a snapshot covers is harmless: the member lagged and received that snapshot from the leader.
    const gap = gaps.find(({ to }) => to > Math.max(0, ...snapshots));
    if (gap === undefined || findFatalRecord(broken) !== undefined) return undefined;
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
  ({ lock }) => lock && { severity: 'info', text: describeFileLock(lock) },
];
