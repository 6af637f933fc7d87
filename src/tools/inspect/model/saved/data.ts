import { sharedRemedies, toMemberSubject } from '../../../../model/checks/check.ts';
import { maxCaughtUpLag } from '../../../../model/sample/raft-status.ts';
import { listDistinct, listGroups } from '../../../../util/collections.ts';
import { formatBytes, formatInteger, plural } from '../../../../util/format.ts';
import { type LabelLookup, measureChange, type SavedFinding, type SavedState, savedSource } from './evidence.ts';

/** Members that applied the same entries have the same revision. Reports those that contradict the majority. */
export function compareSavedRevisions(states: readonly SavedState[], getLabel: LabelLookup): SavedFinding[] {
  const rows = states.filter(({ revision, isIdentified }) => revision !== undefined && isIdentified);
  const suspects = rows.flatMap((row) => {
    const peers = rows.filter((other) => other.id !== row.id && areComparable(row, other));
    const rivals = peers.filter((other) => measureExcess(row, other) !== 0);
    const rival = rivals.find((other) => other.appliedIndex === row.appliedIndex) ?? rivals[0];
    if (rival === undefined || rivals.length <= peers.length / 2) return [];
    // Of two members, only one is reported.
    if (listDistinct(peers, ({ id }) => id).length === 1 && measureExcess(row, rival) > 0) return [];
    return [{ row, rival, isProven: isBeyondRace(row, rivals) }];
  });
  return listGroups(suspects, ({ row }) => row.id).flatMap((group) => {
    const suspect = group.find(({ isProven }) => isProven) ?? group[0];
    return suspect ? reportRevision(suspect, getLabel) : [];
  });
}

/** Reports a database that is far smaller than all others at about the same index. */
export function compareSavedSizes(states: readonly SavedState[], getLabel: LabelLookup): SavedFinding[] {
  const newest = states.toSorted((a, b) => (a.appliedIndex ?? 0) - (b.appliedIndex ?? 0));
  const hasInUse = listGroups(newest, ({ id }) => id).every((rows) => rows.some(({ inUseBytes }) => inUseBytes));
  const getSize = (row: SavedState) => (hasInUse ? row.inUseBytes : row.sizeBytes) ?? 0;
  const rows = [...new Map(newest.filter(getSize).map((row) => [row.id, row])).values()];
  return rows.flatMap((row): SavedFinding[] => {
    const peers = rows.filter((other) => Math.abs(measureChange(row, other, 'appliedIndex')) <= maxCaughtUpLag);
    const larger = peers.filter((other) => getSize(other) >= Math.max(minLargeBytes, minSizeRatio * getSize(row)));
    if (larger.length === 0) return [];
    const [size, peerSize] = [getSize(row), Math.min(...larger.map(getSize))];
    const isMinority = larger.length >= peers.length / 2;
    const hasSameRevision = larger.some((other) => measureChange(other, row, 'revision') >= 0);
    const isSuspect = isBeyondDefrag({ size, peerSize, hasInUse, isMinority, hasSameRevision });
    // A database that is larger than most others is just fragmented.
    if (!isSuspect && !isMinority) return [];
    const others = plural(larger, 'another member', `${larger.length} other members`);
    const figures = `database ${hasInUse ? 'uses' : 'file is'} ${formatBytes(size)}, against ${formatBytes(peerSize)} on ${others} at a similar raft index`;
    const harmless = hasInUse ? 'it was just compacted and defragmented' : 'only this member was defragmented';
    return [
      {
        ...toMemberSubject({ id: row.id, label: getLabel(row.id) }),
        check: 'size-mismatch',
        severity: isSuspect ? 'warning' : 'info',
        text: isSuspect
          ? `${figures}, so it possibly lacks data, unless ${harmless}`
          : `${figures}, which is normal if ${harmless}; otherwise compare the hashes`,
        remedy: { where: 'Compare the hashes of all members', command: 'etcdctl endpoint hashkv --cluster -w json' },
        source: savedSource,
      },
    ];
  });
}

/** A database is unusually large from this multiple of another's size, because equal data can differ by half. */
const minSizeRatio = 4;
const minLargeBytes = 1e6;

type SizeGap = Readonly<
  Record<'size' | 'peerSize', number> & Record<'hasInUse' | 'isMinority' | 'hasSameRevision', boolean>
>;

/** On an idle member, the size in use still includes compacted pages. A large cluster is rarely idle. */
function isBeyondDefrag({ size, peerSize, hasInUse, isMinority, hasSameRevision }: SizeGap): boolean {
  const isTiny = size * 50 <= peerSize;
  const isNearlyEmpty = isTiny && size <= 100e3;
  // A member that lost its data normally has a lower revision too.
  if (peerSize < 100e6) return isNearlyEmpty && !hasSameRevision;
  return isNearlyEmpty || (isTiny && isMinority) || (hasInUse && !hasSameRevision);
}

/** A restore resets the term and index, but keeps the revision. A busy member's page is not a consistent state. */
function areComparable(a: SavedState, b: SavedState): boolean {
  if (a.origin === 'status' && b.origin === 'status') return a.command === b.command || a.term === b.term;
  return a.appliedIndex === b.appliedIndex && a.raftIndex === a.appliedIndex && b.raftIndex === b.appliedIndex;
}

/** The revisions by which `row` is ahead (negative: behind), beyond one for each entry between the two rows. */
function measureExcess(row: SavedState, other: SavedState): number {
  const gap = measureChange(other, row, 'revision');
  const [high, low] = gap > 0 ? [row, other] : [other, row];
  const entries = Math.max(0, (high.raftIndex ?? Number.NaN) - (low.appliedIndex ?? Number.NaN));
  return Math.abs(gap) > entries ? gap - Math.sign(gap) * entries : 0;
}

const maxRaceRevisions = 100;

/** etcd does not read the revision and the index atomically, so writes can cause a small gap. */
function isBeyondRace(row: SavedState, rivals: readonly SavedState[]): boolean {
  const excess = Math.min(...rivals.map((other) => Math.abs(measureExcess(row, other))));
  const idle = rivals.filter(({ appliedIndex }) => appliedIndex === row.appliedIndex);
  return excess > maxRaceRevisions || (excess > 1 && listDistinct(idle, ({ id }) => id).length > 1);
}

type Suspect = { readonly row: SavedState; readonly rival: SavedState; readonly isProven: boolean };

function reportRevision({ row, rival, isProven }: Suspect, getLabel: LabelLookup): SavedFinding {
  const gap = measureChange(rival, row, 'revision');
  const entries = Math.abs(measureChange(rival, row, 'appliedIndex'));
  const distance = `${formatInteger(Math.abs(gap))} ${plural(Math.abs(gap), 'revision')} ${gap > 0 ? 'ahead of' : 'behind'} ${getLabel(rival.id)}`;
  const index =
    entries === 0 ? 'at the same applied index' : `although their applied indexes differ by ${formatInteger(entries)}`;
  return {
    ...toMemberSubject({ id: row.id, label: getLabel(row.id) }),
    check: 'revision-lag',
    severity: isProven ? 'critical' : 'warning',
    value: Math.abs(gap),
    threshold: 0,
    text: `data ${isProven ? 'has' : 'has possibly'} diverged, as it is ${distance} ${index}`,
    remedy: sharedRemedies['alarm-corrupt'],
    source: savedSource,
  };
}
