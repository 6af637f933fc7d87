import { isLearner, labelAmong, unstarted } from '../sample/access.ts';
import { findLeaderSample } from '../sample/reported-leader.ts';
import type { ClusterSample, MemberSample, StatusSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';

/** The contents of a cluster, as reported by its leader. */
export type Held = {
  /** Wall ms. */
  readonly at: number;
  readonly clusterId: string | undefined;
  readonly revision: bigint;
  readonly keys: number | undefined;
  readonly voters: readonly { readonly id: string; readonly label: string }[];
};

/**
 * `revision`: the revision fell.
 * `keys`: a new raft log has a higher revision but fewer keys, as after a restore with --bump-revision.
 * `voters`: most voters left at once.
 * `deleted`: most keys were deleted.
 */
export type WentBack = {
  readonly what: 'revision' | 'keys' | 'voters' | 'deleted';
  readonly before: Held;
  readonly after: Held;
};

/** A rollback is reported for a fixed time, because etcdoc cannot see whether the clients were restarted. */
export const toldSeconds = 600;
/** In a smaller keyspace, it is normal for half of the keys to come and go. */
const minKeys = 20;

/** A sample in which the leader responded. */
type Observation = { readonly held: Held; readonly sample: ClusterSample; readonly leader: MemberWithStatus };
type MemberWithStatus = MemberSample & { readonly status: StatusSample };

/** Tracks the most recent rollback across samples. The result keeps its identity until it changes. */
export function createWentBackWatch(): (sample: ClusterSample) => WentBack | undefined {
  let last: Observation | undefined;
  let fewestKeys = Number.POSITIVE_INFINITY;
  let rollback: WentBack | undefined;
  let startedAt = Number.NEGATIVE_INFINITY;
  const classify = (before: Observation, now: Observation) =>
    detectDataRollback(before, now) ||
    (now.sample.at - startedAt <= memberListDelayMs && hasLostMostVoters(before.held, now.held) && 'voters') ||
    (rollback === undefined && hasLostMostKeys(fewestKeys, before, now) && 'deleted');
  return (sample) => {
    if (rollback && sample.at - rollback.after.at > toldSeconds * 1000) rollback = undefined;
    const now = observeLeader(sample);
    if (now === undefined) return rollback;
    if (last === undefined || !isSameDeployment(last, now)) {
      rollback = undefined;
      fewestKeys = Number.POSITIVE_INFINITY;
    } else if (rollback && isRecovered(rollback, last, now)) rollback = undefined;
    else {
      if (isAnotherProcess(last, now)) startedAt = sample.at;
      const kind = classify(last, now);
      if (kind && !isSuperseded(kind, rollback)) rollback = { what: kind, before: last.held, after: now.held };
    }
    last = now;
    fewestKeys = Math.min(fewestKeys, now.held.keys ?? fewestKeys);
    return rollback;
  };
}

/** Lost data matters more than the voters that left with it. */
const isSuperseded = (kind: WentBack['what'], current?: WentBack) => kind === 'voters' && current?.what === 'revision';

function observeLeader(sample: ClusterSample): Observation | undefined {
  const leader = findLeaderSample(sample);
  if (!hasStatus(leader)) return undefined;
  const contents = {
    at: sample.at,
    clusterId: sample.clusterId,
    revision: leader.status.revision,
    keys: leader.metrics?.relay ? undefined : leader.metrics && total(leader.metrics.set, keysFamily),
    voters: sample.members.flatMap((member) =>
      isLearner(member) || unstarted(member) ? [] : { id: member.id, label: labelAmong(sample.members, member) },
    ),
  };
  return { held: contents, sample, leader };
}

const keysFamily = 'etcd_debugging_mvcc_keys_total';

const hasStatus = (member: MemberSample | undefined): member is MemberWithStatus => member?.status !== undefined;

/** A restore gives the cluster a new id, but keeps its peer URLs. */
const isSameDeployment = (last: Observation, { held: contents, leader }: Observation): boolean =>
  last.held.clusterId === contents.clusterId ||
  last.sample.members.some(({ peerUrls }) => peerUrls.some((url) => leader.peerUrls.includes(url)));

function detectDataRollback(last: Observation, now: Observation): WentBack['what'] | undefined {
  if (!isAnotherProcess(last, now)) return undefined;
  const { revision, raftIndex, appliedIndex } = now.leader.status;
  // Each unapplied entry adds at most one revision.
  if (revision + raftIndex - appliedIndex < last.held.revision && !isOnlyLagging(last, now)) return 'revision';
  const isNewLog = raftIndex < last.leader.status.raftIndex && !isOnlyLagging(last, now);
  return isNewLog && (now.held.keys ?? Number.NaN) < (last.held.keys ?? Number.NaN) ? 'keys' : undefined;
}

/** The member list can arrive a few samples after a process first responds. */
const memberListDelayMs = 10_000;

/** Regular removals happen one at a time and need a majority. */
function hasLostMostVoters(before: Held, after: Held): boolean {
  const remaining = before.voters.filter(({ id }) => after.voters.some((member) => member.id === id));
  return after.voters.length < before.voters.length && 2 * remaining.length < before.voters.length;
}

/** Only a new process can lose data, and it needs a new connection. Early recordings lack `connectedMono`. */
function isAnotherProcess({ sample }: Observation, { leader }: Observation): boolean {
  const before = sample.members.find(({ id }) => id === leader.id)?.status;
  return before?.connectedMono === undefined || before.connectedMono !== leader.status.connectedMono;
}

/** A partitioned leader can lag behind its successor without having lost anything. */
function isOnlyLagging({ sample }: Observation, { leader }: Observation): boolean {
  const before = sample.members.find(({ id }) => id === leader.id)?.status;
  return (
    before !== undefined && before.revision <= leader.status.revision && before.raftIndex <= leader.status.raftIndex
  );
}

/** Deleting keys that were written during the observation, as a benchmark does, is not a loss. */
const hasLostMostKeys = (fewest: number, last: Observation, { held: { keys = Number.NaN } }: Observation): boolean =>
  fewest >= minKeys && keys < Math.min(fewest, last.held.keys ?? 0) / 2;

function isRecovered({ what: kind, before }: WentBack, last: Observation, now: Observation): boolean {
  if (kind === 'voters') return now.held.voters.length >= before.voters.length;
  if (kind !== 'revision') return (now.held.keys ?? Number.NaN) >= (before.keys ?? Number.NaN);
  // New writes that pass the old revision fix nothing, because a client that saw that revision misses them.
  return last.held.revision < before.revision && now.held.revision >= before.revision && isAnotherProcess(last, now);
}
