import type { Verdict } from '../../../model/core/report.ts';
import type { Level } from '../../../model/core/severity.ts';
import { formatInteger, joinNames } from '../../../util/format.ts';
import type { InspectedFile } from './assess.ts';
import { getReadableParts } from './inspection.ts';

/** How recent the data under a path is. */
type Position = {
  readonly path: string;
  readonly level: Level;
  /** The last entry that is known to be committed, and its term. */
  readonly committed?: number | undefined;
  readonly term?: number | undefined;
  /** The last entry applied to the database, and the resulting revision. */
  readonly applied?: number | undefined;
  readonly revision?: number | undefined;
  readonly clusterId?: string | undefined;
  /** The member ids in the database. They identify the cluster, because a snapshot has no cluster id. */
  readonly members: readonly string[];
};

export type FileComparison = Verdict & { readonly positions: readonly Position[] };

/** Decides which path has the newest data. The positions are sorted newest first. */
export function compareFiles(files: readonly InspectedFile[]): FileComparison {
  const positions = files.map(toPosition).toSorted(compareNewestFirst);
  const unread = files.filter(hasUnknownPosition).map(({ inspection }) => inspection.path);
  if (unread.length === 0) return { ...decideNewest(positions), positions };
  const usable = positions.filter(({ path, level }) => !unread.includes(path) && level !== 'critical');
  const rest = usable.length > 1 ? ` Of the others: ${decideNewest(usable).headline}` : '';
  const headline = `The newest copy is unknown, because the keys of ${joinNames(unread)} were not read (use -v to see why).${rest}`;
  return { level: 'unknown', headline, positions };
}

const hasUnknownPosition = ({ inspection: { kind }, assessment }: InspectedFile): boolean =>
  (kind === 'outline' || kind === 'unread') && assessment.level !== 'critical';

const toWarning = (headline: string): Verdict => ({ level: 'warning', headline });

function decideNewest(positions: readonly Position[]): Verdict {
  const clusters = new Set(positions.flatMap(({ clusterId }) => clusterId ?? []));
  if (clusters.size > 1)
    return toWarning(
      `These are from ${clusters.size} different clusters, ${[...clusters].join(' and ')}, and cannot be compared.`,
    );
  const intact = positions.filter(({ level }) => level !== 'critical');
  const [newest, ...others] = intact.filter(({ revision }) => revision !== undefined);
  if (newest === undefined) return decideByWal(intact[0]);
  const unrelated = others.find((other) => areUnrelated(newest, other));
  if (unrelated !== undefined)
    return toWarning(
      `${newest.path} and ${unrelated.path} have no member in common and cannot be compared. They are from different clusters, or one was restored.`,
    );
  if (others.some((other) => isRestored(newest, other)))
    return toWarning(
      'Entries and revisions contradict each other, so one of these was restored from a snapshot. Only their history can show which is newest.',
    );
  const ties = others.filter((other) => compareNewestFirst(newest, other) === 0);
  const data = `entry ${formatInteger(newest.committed ?? 0)} and revision ${formatInteger(newest.revision ?? 0)}`;
  const headline =
    ties.length > 0
      ? `${[newest, ...ties].map(({ path }) => path).join(' and ')} have the same data, up to ${data}: recover from one of them.`
      : `${newest.path} has the newest data, up to ${data}: recover from it.`;
  const ahead = positions.find((position) => position.level === 'critical' && compareNewestFirst(position, newest) < 0);
  return ahead ? toWarning(`${headline} ${ahead.path} is newer, but damaged.`) : { level: 'ok', headline };
}

function toPosition({ inspection, assessment: { level } }: InspectedFile): Position {
  const { path } = inspection;
  const { database, wal } = getReadableParts(inspection);
  const committed = Math.max(wal?.committed ?? 0, database?.index ?? 0);
  return {
    path,
    level,
    committed: committed === 0 ? undefined : committed,
    term: wal?.elections.findLast(({ index }) => index <= committed)?.term ?? database?.term,
    applied: database?.index,
    revision: database?.revision,
    clusterId: wal?.clusterId,
    members: database?.members.map(({ id }) => id) ?? [],
  };
}

const areUnrelated = (a: Position, b: Position): boolean =>
  a.members.length > 0 && b.members.length > 0 && !a.members.some((id) => b.members.includes(id));

/** WALs show which member is ahead, but are not enough for recovery. */
function decideByWal(newest: Position | undefined): Verdict {
  if (newest?.committed === undefined)
    return { level: 'critical', headline: 'None of these can be used for recovery.' };
  return toWarning(
    `The WAL in ${newest.path} is the newest, up to entry ${formatInteger(newest.committed)}. Recovery also needs its database, so pass the data directories.`,
  );
}

/** Committed entries are identical on all members, so more entries mean newer data. */
function compareNewestFirst(a: Position, b: Position): number {
  return (b.committed ?? 0) - (a.committed ?? 0) || (b.revision ?? 0) - (a.revision ?? 0);
}

/** More entries never give a lower revision, unless a restore has reset the raft index. */
function isRestored(a: Position, b: Position): boolean {
  if (a.applied === undefined || b.applied === undefined) return false;
  const revisions = (a.revision ?? 0) - (b.revision ?? 0);
  return (a.applied - b.applied) * revisions < 0;
}
