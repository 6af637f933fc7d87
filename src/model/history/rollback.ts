import { getUniqueLabel, isLearner, isUnstarted } from '../sample/access.ts';
import { findLeaderSample } from '../sample/raft-status.ts';
import type { ClusterSample, MemberSample, StatusSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';

/** The contents of a cluster, as reported by its leader. */
export type ClusterContents = {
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
export type Rollback = {
  readonly kind: 'revision' | 'keys' | 'voters' | 'deleted';
  readonly before: ClusterContents;
  readonly after: ClusterContents;
};

/** A rollback is reported for a fixed time, because etcdoc cannot see whether the clients were restarted. */
export const rollbackReportSeconds = 600;
/** In a smaller keyspace, it is normal for half of the keys to come and go. */
const minKeys = 20;

/** A sample in which the leader responded. */
type Observation = {
  readonly contents: ClusterContents;
  readonly sample: ClusterSample;
  readonly leader: MemberWithStatus;
};
type MemberWithStatus = MemberSample & { readonly status: StatusSample };

/** Tracks the most recent rollback across samples. The result keeps its identity until it changes. */
export function createRollbackDetector(): (sample: ClusterSample) => Rollback | undefined {
  let last: Observation | undefined;
  let fewestKeys = Number.POSITIVE_INFINITY;
  let rollback: Rollback | undefined;
  let startedAt = Number.NEGATIVE_INFINITY;
  const classify = (before: Observation, now: Observation) =>
    detectDataRollback(before, now) ||
    (now.sample.at - startedAt <= memberListDelayMs && hasLostMostVoters(before.contents, now.contents) && 'voters') ||
    (rollback === undefined && hasLostMostKeys(fewestKeys, before, now) && 'deleted');
  return (sample) => {
    if (rollback && sample.at - rollback.after.at > rollbackReportSeconds * 1000) rollback = undefined;
    const now = observeLeader(sample);
    if (now === undefined) return rollback;
    if (last === undefined || !isSameDeployment(last, now)) {
      rollback = undefined;
      fewestKeys = Number.POSITIVE_INFINITY;
    } else if (rollback && isRecovered(rollback, last, now)) rollback = undefined;
    else {
      if (isAnotherProcess(last, now)) startedAt = sample.at;
      const kind = classify(last, now);
      if (kind && !isSuperseded(kind, rollback)) rollback = { kind, before: last.contents, after: now.contents };
    }
    last = now;
    fewestKeys = Math.min(fewestKeys, now.contents.keys ?? fewestKeys);
    return rollback;
  };
}

/** Lost data matters more than the voters that left with it. */
const isSuperseded = (kind: Rollback['kind'], current?: Rollback) => kind === 'voters' && current?.kind === 'revision';

function observeLeader(sample: ClusterSample): Observation | undefined {
  const leader = findLeaderSample(sample);
  if (!hasStatus(leader)) return undefined;
  const contents = {
    at: sample.at,
    clusterId: sample.clusterId,
    revision: leader.status.revision,
    keys: leader.metrics?.relay ? undefined : leader.metrics && sumSeries(leader.metrics.set, keysFamily),
    voters: sample.members.flatMap((member) =>
      isLearner(member) || isUnstarted(member) ? [] : { id: member.id, label: getUniqueLabel(sample.members, member) },
    ),
  };
  return { contents, sample, leader };
}

const keysFamily = 'etcd_debugging_mvcc_keys_total';

const hasStatus = (member: MemberSample | undefined): member is MemberWithStatus => member?.status !== undefined;

/** A restore gives the cluster a new id, but keeps its peer URLs. */
const isSameDeployment = (last: Observation, { contents, leader }: Observation): boolean =>
  last.contents.clusterId === contents.clusterId ||
  last.sample.members.some(({ peerUrls }) => peerUrls.some((url) => leader.peerUrls.includes(url)));

function detectDataRollback(last: Observation, now: Observation): Rollback['kind'] | undefined {
  if (!isAnotherProcess(last, now)) return undefined;
  const { revision, raftIndex, appliedIndex } = now.leader.status;
  // Each unapplied entry adds at most one revision.
  if (revision + raftIndex - appliedIndex < last.contents.revision && !isOnlyLagging(last, now)) return 'revision';
  const isNewLog = raftIndex < last.leader.status.raftIndex && !isOnlyLagging(last, now);
  return isNewLog && (now.contents.keys ?? Number.NaN) < (last.contents.keys ?? Number.NaN) ? 'keys' : undefined;
}

/** The member list can arrive a few samples after a process first responds. */
const memberListDelayMs = 10_000;

/** Regular removals happen one at a time and need a majority. */
function hasLostMostVoters(before: ClusterContents, after: ClusterContents): boolean {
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
  if (before === undefined) return false;
  return before.revision <= leader.status.revision && before.raftIndex <= leader.status.raftIndex;
}

/** Deleting keys that were written during the observation, as a benchmark does, is not a loss. */
const hasLostMostKeys = (fewestKeys: number, last: Observation, now: Observation): boolean =>
  fewestKeys >= minKeys && (now.contents.keys ?? Number.NaN) < Math.min(fewestKeys, last.contents.keys ?? 0) / 2;

function isRecovered({ kind, before }: Rollback, last: Observation, now: Observation): boolean {
  if (kind === 'voters') return now.contents.voters.length >= before.voters.length;
  if (kind !== 'revision') return (now.contents.keys ?? Number.NaN) >= (before.keys ?? Number.NaN);
  const hasRegainedRevision = last.contents.revision < before.revision && now.contents.revision >= before.revision;
  // New writes that pass the old revision fix nothing, because a client that saw that revision misses them.
  return hasRegainedRevision && isAnotherProcess(last, now);
}
