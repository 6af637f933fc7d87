import type { DatabaseSummary, StoredMember } from '../../../model/stored/database.ts';
import { compareNames } from '../../../model/view/members/members.ts';
import { parseUrlHost } from '../../../util/address.ts';
import { assessInspection, canRepair } from '../../inspect/model/assess.ts';
import { assessDatabase } from '../../inspect/model/assess-database.ts';
import { getReadableParts, type Inspection } from '../../inspect/model/inspection.ts';
import type { WalSummary } from '../../inspect/model/wal.ts';

/** A data directory or a snapshot, as recovery sees it. */
export type DataFile = {
  /** Absolute paths on the host. They are equal for a snapshot. */
  readonly path: string;
  readonly databasePath: string;
  /** The path for another run of etcdoc, which includes any host root. */
  readonly argument: string;
  /** Likewise, for a separate WAL directory. */
  readonly walArgument?: string | undefined;
  readonly database?: DatabaseSummary | undefined;
  readonly wal?: WalSummary | undefined;
  readonly members: readonly StoredMember[];
  /** Whether a restore can use it, for which an intact database is enough. */
  readonly isRestorable: boolean;
  readonly isDamaged: boolean;
  /** Whether `inspect` prints a repair for the damage. Otherwise it only refers to `rescue`. */
  readonly isRepairable?: boolean | undefined;
  /** Whether a part could not be opened, usually for lack of permission. */
  readonly isUnreadable: boolean;
  readonly isPacked: boolean;
  readonly ageSeconds: number;
};

export function toDataFile(inspection: Inspection, ageSeconds: number, toHostPath: (path: string) => string): DataFile {
  const { database, wal } = getReadableParts(inspection);
  // Files with the wrong owner are intact.
  const member = inspection.kind === 'member' ? { ...inspection.member, ownerMismatch: undefined } : undefined;
  const { level } = assessInspection(member ? { ...inspection, kind: 'member', member } : inspection);
  const parts = inspection.kind === 'unread' ? [inspection.why] : [member?.database, member?.log];
  const isIntact = (database && member ? assessDatabase(database).level : level) !== 'critical';
  return {
    path: toHostPath(inspection.path),
    argument: inspection.path,
    databasePath: toHostPath(member?.paths ? `${member.paths.snap}/db` : inspection.path),
    database,
    wal,
    members: database?.members ?? [],
    isRestorable: database ? isIntact : inspection.kind === 'outline' && level === 'ok',
    isDamaged: level === 'critical',
    isRepairable: member !== undefined && canRepair(member),
    isUnreadable: parts.some((part) => part !== undefined && 'text' in part && !part.broken),
    isPacked: inspection.packed !== undefined,
    ageSeconds,
  };
}

/** The revision that etcd would report. A compaction can remove the newest revision if that was a delete. */
export const getFileRevision = (file: DataFile | undefined): number | undefined =>
  file?.database && Math.max(1, file.database.revision, file.database.compacted ?? 0);

/** The last committed entry that can be recovered. etcd cannot replay the WAL of a damaged data directory. */
export const getRecoverableIndex = ({ database, wal, isDamaged }: DataFile): number | undefined =>
  Math.max(database?.index ?? 0, isDamaged ? 0 : (wal?.committed ?? 0)) || undefined;

/** Committed entries that the database lacks. A restore reads only the database. */
export const countUnapplied = ({ database, wal }: DataFile): number =>
  wal && database ? countEntries(wal, database.index ?? 0, wal.committed) : 0;

/** Entries that this member stored, but did not see committed. */
export const countUncommitted = ({ database, wal }: DataFile): number =>
  wal ? countEntries(wal, Math.max(wal.committed, database?.index ?? 0), wal.last ?? 0) : 0;

/** Excludes the empty entry with which each term starts. */
const countEntries = ({ elections }: WalSummary, after: number, last: number): number =>
  Math.max(0, last - after - elections.filter(({ index }) => index > after && index <= last).length);

/** Older 3.5 releases store no name for a member that joined later, so in a snapshot its host stands in for it. */
export const listNamedMembers = (file: DataFile | undefined): readonly StoredMember[] =>
  (file?.members ?? [])
    .toSorted((a, b) => compareNames(a.name, b.name))
    .map((member) =>
      member.name !== '' || file?.wal
        ? member
        : { ...member, learner: false, name: parseUrlHost(member.peerUrls[0] ?? '') ?? '' },
    );

export const findOwnRecord = (file: DataFile | undefined) => file?.members.find(({ id }) => id === file.wal?.memberId);
