import type { LogEvidence, WriterEvidence } from '../../logs/evidence.ts';
import { mergeRaftStates, type RaftState } from '../../logs/raft-state.ts';
import { formatIsoTime } from '../../util/time.ts';
import type { ClusterClaim } from './model/contradictions.ts';

/** The latest run of one etcd, as one log shows it. Times are in epoch ms. */
type LatestRun = Pick<RaftState, 'leader' | 'victory'> & {
  readonly source: string;
  /** Its IDs and names. */
  readonly identities: readonly string[];
  readonly clusterId: string | undefined;
  /** Its start, or else its first line. */
  readonly from: number;
  readonly hasStart: boolean;
  readonly to: number;
};

/** The latest cluster ID and leader of each member. What it logged before a restore or a replacement does not count. */
export function listLogClaims({ writers }: LogEvidence): ClusterClaim[] {
  const runs = [...Map.groupBy(writers, ({ origin }) => origin).values()].flatMap(splitConcurrent).map(toLatestRun);
  const isReplaced = (run: LatestRun) =>
    runs.some((next) => next.from > run.to && next.identities.some((identity) => run.identities.includes(identity)));
  const latest = runs.filter((run) => !isReplaced(run));
  const claims = latest.map((run): ClusterClaim => {
    const { source, clusterId, leader } = run;
    const id = latest.some((other) => isSeparate(run, other))
      ? `${leader?.id} running since ${formatIsoTime(run.from)}`
      : leader?.id;
    return { source, clusterId, leader: leader && id !== undefined ? { id, term: leader.term } : undefined };
  });
  return claims.filter(({ clusterId, leader }) => (clusterId ?? leader) !== undefined);
}

/** One log has one member, unless differently named members wrote to it at the same time. */
function splitConcurrent(writers: readonly WriterEvidence[]): (readonly WriterEvidence[])[] {
  const named = writers.filter(({ name }) => name !== undefined);
  const isConcurrent = named.some((a) => named.some((b) => a.name !== b.name && a.from < b.to && b.from < a.to));
  return isConcurrent ? [...Map.groupBy(named, ({ name }) => name).values()] : [writers];
}

/** Some formats have only whole seconds. */
const precisionMs = 1000;

function toLatestRun(writers: readonly WriterEvidence[]): LatestRun {
  const startedAt = Math.max(...writers.map((writer) => writer.startedAt ?? 0));
  const from = startedAt || Math.min(...writers.map((writer) => writer.from));
  const { leader, victory } = mergeRaftStates(writers.map(({ raft }) => raft));
  // A forced member elects itself.
  const isCurrent = (leader?.at ?? 0) > from - precisionMs && !writers.some(({ isForced }) => isForced);
  const [newest] = writers
    .filter(({ clusterId }) => clusterId)
    .toSorted((a, b) => (b.clusterAt ?? 0) - (a.clusterAt ?? 0));
  return {
    source: (newest ?? writers[0])?.label ?? '',
    identities: writers.flatMap(({ id, name }) => [id ?? [], name ?? []].flat()),
    clusterId: newest?.clusterId,
    leader: isCurrent ? leader : undefined,
    victory: isCurrent && victory?.term === leader?.term ? victory : undefined,
    from,
    hasStart: startedAt > 0,
    to: Math.max(...writers.map(({ to }) => to)),
  };
}

/** Two copies of a log without time zones can be read with different offsets. */
const zoneStepMs = 15 * 60_000;

/** Hosts that start with default flags have the same member ID. One member cannot win the same term twice. */
function isSeparate(a: LatestRun, b: LatestRun): boolean {
  if (a.victory === undefined || b.victory === undefined || a.leader?.id !== b.leader?.id) return false;
  const isApart = (first: number, second: number) => (first - second) % zoneStepMs !== 0;
  const hasOtherStart = a.hasStart && b.hasStart && isApart(a.from, b.from);
  return a.victory.term === b.victory.term && (hasOtherStart || isApart(a.victory.at, b.victory.at));
}
