import { describeFileLock } from '../../../model/stored/database.ts';
import { formatInteger, plural } from '../../../util/format.ts';
import { applyFileRules, type FileConclusion, type FileRule, getNotesLevel, withRecoverySteps } from './assessment.ts';
import { adviseMemberRecovery } from './remedies.ts';
import { type BrokenRecord, isAmbiguousBreak, isUncoveredGap, type WalSummary } from './wal.ts';

/** `needsStart` also requires every entry since the start of the cluster or since a snapshot. */
export function assessWal(wal: WalSummary, needsStart = false): FileConclusion {
  const { first = 1 } = wal;
  const gaps = needsStart && first > 1 ? [{ from: 1, to: first - 1 }, ...wal.gaps] : wal.gaps;
  const notes = applyFileRules(rules, { ...wal, gaps }).map(withRecoverySteps(adviseMemberRecovery(wal)));
  const level = getNotesLevel(notes);
  if (wouldLoseWrites(wal))
    return { level, headline: 'This WAL is damaged. Do not start etcd from it: it would lose writes.', notes };
  if (level === 'critical') return { level, headline: 'This WAL is damaged. etcd does not start from it.', notes };
  const { entries, committed, term } = wal;
  if (wal.broken.first.some(isAmbiguousBreak))
    return {
      level: 'unknown',
      headline: `This WAL can be incomplete: it is readable up to entry ${formatInteger(wal.last ?? 0)}.`,
      notes,
    };
  if (entries === 0) return { level, headline: 'This WAL is intact and has no entries yet.', notes };
  const count = plural(entries, '# entry', '# entries');
  const headline = `This WAL is intact: ${count}, committed up to ${formatInteger(committed)} in term ${term}.`;
  return { level, headline, notes };
}

/** Skips what can be a torn write, which etcd repairs by itself. */
export const findFatalRecord = ({ first }: WalSummary['broken']): BrokenRecord | undefined =>
  first.find((record) => record.kind !== 'torn' && !isAmbiguousBreak(record));

/** Whether etcd would start and drop the records after the damage. Before 3.5, it fails to start instead. */
export function wouldLoseWrites({ broken, files }: WalSummary): boolean {
  const first = findFatalRecord(broken);
  return first !== undefined && first.file === files.at(-1) && ['length', 'hole', 'empty'].includes(first.kind);
}

const reasons: Readonly<Record<BrokenRecord['kind'], string>> = {
  torn: 'it was only partly written',
  checksum: 'its checksum does not match',
  end: 'nothing after it in this file can be read',
  length: 'its length is corrupt, and etcd would truncate the intact records after it',
  hole: 'a part of the file is lost or zeroed, and later writes follow it',
  missing: 'the next file does not continue from there, so this one is truncated or a file is missing',
  empty: 'the file has no records',
  cut: 'the file ends there without preallocated space',
  unconfirmed: 'a part of the file is zeroed there, and intact records follow it',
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
    const gap = gaps.find(({ to }) => isUncoveredGap(to, snapshots));
    if (gap === undefined || (findFatalRecord(broken)?.kind ?? 'missing') !== 'missing') return undefined;
    const problem =
      gap.from === gap.to
        ? `Entry ${formatInteger(gap.from)} is missing`
        : `Entries are missing: ${formatInteger(gap.from)} to ${formatInteger(gap.to)}`;
    return { severity: 'critical', text: `${problem}. A WAL file was possibly deleted.` };
  },
  ({ broken }) => {
    const first = broken.first.find(isAmbiguousBreak);
    return (
      first && {
        severity: 'warning',
        text: `The WAL stops at byte ${formatInteger(first.at)} of ${first.file}: ${reasons[first.kind]}. After a crash, etcd repairs that at startup. Otherwise, later writes are lost.`,
        steps: ['if this is a copy, copy all files again'],
      }
    );
  },
  ({ broken }) => {
    const torn = broken.first.find(({ kind }) => kind === 'torn');
    return torn && { severity: 'info', text: 'Its last record was only partly written. etcd truncates it at startup.' };
  },
  ({ lock }) => lock && { severity: 'info', text: describeFileLock(lock) },
];
