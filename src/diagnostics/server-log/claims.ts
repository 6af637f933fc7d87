import type { ClusterClaim } from '../../model/files/contradictions.ts';
import type { LogEvidence, WriterEvidence } from './evidence.ts';
import { mergeRaftStates, type RaftState } from './raft-state.ts';

/** The latest run of one etcd, as one log shows it. Times are in epoch ms. */
type LatestRun = Pick<RaftState, 'leader' | 'victory'> & {
  readonly source: string;
  /** Its IDs and names. */
  readonly identities: readonly string[];
  readonly clusterId: string | undefined;
  readonly from: number;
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
    const twins = latest.filter((other) => isTwin(run, other));
    const id =
      twins.length > 0 ? `${leader?.id} elected at ${new Date(run.victory?.at ?? 0).toISOString()}` : leader?.id;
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
  // RKE2 and K3s start a temporary etcd on a copy of the data, which elects itself.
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
    to: Math.max(...writers.map(({ to }) => to)),
  };
}

/** Hosts that start with default flags have the same member ID. One member cannot win the same term twice. */
function isTwin(a: LatestRun, b: LatestRun): boolean {
  if (a.victory === undefined || b.victory === undefined || a.leader?.id !== b.leader?.id) return false;
  return a.victory.term === b.victory.term && a.victory.at !== b.victory.at;
}
