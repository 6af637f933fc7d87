import { formatInteger, joinNames } from '../basics/format.ts';
import type { Level } from '../basics/severity.ts';
import { type Inspected, partsOf } from './inspected.ts';
import type { FileJudgement } from './judgement.ts';

/** How far the data under a path goes. */
type Position = {
  readonly path: string;
  readonly level: Level;
  /** The last entry that is known to be committed, and its term. */
  readonly committed?: number | undefined;
  readonly term?: number | undefined;
  /** The last entry in the database, and the revision that it made. */
  readonly applied?: number | undefined;
  readonly revision?: number | undefined;
  readonly clusterId?: string | undefined;
  /** The ids of the members, as the database has them: a snapshot does not name its cluster. */
  readonly members: readonly string[];
};

/** Several files side by side: which has the newest data. */
export type Comparison = { readonly headline: string; readonly level: Level; readonly positions: readonly Position[] };

type Judged = { readonly inspected: Inspected; readonly judgement: FileJudgement };

/** Compares what was found under several paths, the newest first. */
export function compareFiles(found: readonly Judged[]): Comparison {
  const positions = found.map(positionOf).toSorted(newestFirst);
  const unread = found.filter(isNotKnown).map(({ inspected }) => inspected.path);
  if (unread.length === 0) return { ...verdictOn(positions), positions };
  const known = positions.filter(({ path, level }) => !unread.includes(path) && level !== 'critical');
  const rest = known.length > 1 ? ` Of the others: ${verdictOn(known).headline}` : '';
  const headline = `The newest copy is unknown, because the keys of ${joinNames(unread)} were not read (use -v to see why).${rest}`;
  return { level: 'unknown', headline, positions };
}

const isNotKnown = ({ inspected: { kind }, judgement }: Judged): boolean =>
  (kind === 'outline' || kind === 'unread') && judgement.level !== 'critical';

type Verdict = Omit<Comparison, 'positions'>;

const warning = (headline: string): Verdict => ({ level: 'warning', headline });

function verdictOn(positions: readonly Position[]): Verdict {
  const clusters = new Set(positions.flatMap(({ clusterId }) => clusterId ?? []));
  if (clusters.size > 1)
    return warning(
      `These are from ${clusters.size} different clusters, ${[...clusters].join(' and ')}, and cannot be compared.`,
    );
  const sound = positions.filter(({ level }) => level !== 'critical');
  const [newest, ...others] = sound.filter(({ revision }) => revision !== undefined);
  if (newest === undefined) return withoutDatabase(sound[0]);
  const stranger = others.find((other) => areStrangers(newest, other));
  if (stranger !== undefined)
    return warning(
      `${newest.path} and ${stranger.path} have no member in common and cannot be compared. They are from different clusters, or one was restored.`,
    );
  if (others.some((other) => isRestored(newest, other)))
    return warning(
      'Entries and revisions contradict each other, so one of these was restored from a snapshot. Only their history can show which is newest.',
    );
  const same = others.filter((other) => newestFirst(newest, other) === 0);
  const data = `entry ${formatInteger(newest.committed ?? 0)} and revision ${formatInteger(newest.revision ?? 0)}`;
  const headline =
    same.length > 0
      ? `${[newest, ...same].map(({ path }) => path).join(' and ')} have the same data, up to ${data}: recover from one of them.`
      : `${newest.path} has the newest data, up to ${data}: recover from it.`;
  const ahead = positions.find((one) => one.level === 'critical' && newestFirst(one, newest) < 0);
  return ahead ? warning(`${headline} ${ahead.path} is newer, but damaged.`) : { level: 'ok', headline };
}

function positionOf({ inspected, judgement: { level } }: Judged): Position {
  const { path } = inspected;
  const { database: stored, log: written } = partsOf(inspected);
  const committed = Math.max(written?.committed ?? 0, stored?.index ?? 0);
  return {
    path,
    level,
    committed: committed === 0 ? undefined : committed,
    term: written?.elections.findLast(({ index }) => index <= committed)?.term ?? stored?.term,
    applied: stored?.index,
    revision: stored?.revision,
    clusterId: written?.clusterId,
    members: stored?.members.map(({ id }) => id) ?? [],
  };
}

const areStrangers = (one: Position, other: Position): boolean =>
  one.members.length > 0 && other.members.length > 0 && !one.members.some((id) => other.members.includes(id));

/** Logs alone tell who is ahead, and not more. */
function withoutDatabase(newest: Position | undefined): Verdict {
  if (newest?.committed === undefined)
    return { level: 'critical', headline: 'None of these can be used for recovery.' };
  return warning(
    `The WAL in ${newest.path} is the newest, up to entry ${formatInteger(newest.committed)}. Recovery also needs its database, so pass the data directories.`,
  );
}

/** Committed entries are the same on all members: who has more of them has the newer data. */
function newestFirst(one: Position, other: Position): number {
  return (other.committed ?? 0) - (one.committed ?? 0) || (other.revision ?? 0) - (one.revision ?? 0);
}

/** In one history, more entries never make a lower revision. After a restore, entries are counted anew. */
function isRestored(one: Position, other: Position): boolean {
  if (one.applied === undefined || other.applied === undefined) return false;
  const revisions = (one.revision ?? 0) - (other.revision ?? 0);
  return (one.applied - other.applied) * revisions < 0;
}
