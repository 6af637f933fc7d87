import { dropUnlistedIds } from '../../util/collections.ts';
import { getUniqueLabel, isLearner, isUnstarted } from '../sample/access.ts';
import { findHighestStatus, findLeaderSample } from '../sample/raft-status.ts';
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
 * `log`: the raft log is new, but neither the revision nor the key count shows a loss.
 * `voters`: most voters left at once.
 * `deleted`: most keys were deleted.
 */
export type Rollback = {
  readonly kind: 'revision' | 'keys' | 'log' | 'voters' | 'deleted';
  readonly before: ClusterContents;
  readonly after: ClusterContents;
};

/** A rollback is reported for a fixed time, because etcdoc cannot see whether the clients were restarted. */
export const rollbackReportSeconds = 600;
/** In a smaller keyspace, it is normal for half of the keys to come and go. */
const minKeys = 20;

/** A sample in which the leader responded. In the first one, another member can take its place. */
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
  /** The last Status of each member in the current raft log. */
  const statuses = new Map<string, StatusSample>();
  const remember = (observation: Observation): void => {
    last = observation;
    const { members } = observation.sample;
    dropUnlistedIds(statuses, members);
    for (const { id, status } of members) if (status) statuses.set(id, status);
  };
  const classify = (before: Observation, now: Observation): Rollback['kind'] | undefined => {
    const kind = detectDataRollback(before, now, statuses.get(now.leader.id));
    if (kind !== undefined) statuses.clear();
    if (kind !== undefined && kind !== 'log') return kind;
    if (now.sample.at - startedAt <= memberListDelayMs && hasLostMostVoters(before.contents, now.contents))
      return 'voters';
    return kind ?? (rollback === undefined && hasLostMostKeys(fewestKeys, before, now) ? 'deleted' : undefined);
  };
  return (sample) => {
    if (rollback && sample.at - rollback.after.at > rollbackReportSeconds * 1000) rollback = undefined;
    const now = observeLeader(sample, last === undefined);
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
    remember(now);
    fewestKeys = Math.min(fewestKeys, now.contents.keys ?? fewestKeys);
    return rollback;
  };
}

/** Lost data matters more than the voters that left with it. */
const isSuperseded = (kind: Rollback['kind'], current?: Rollback) => kind === 'voters' && current?.kind === 'revision';

function findMostAdvanced(sample: ClusterSample): MemberSample | undefined {
  const highest = findLeaderSample(sample)?.status ?? findHighestStatus(sample, 'raftIndex');
  return sample.members.find(({ status }) => status === highest);
}

function observeLeader(sample: ClusterSample, isFirst: boolean): Observation | undefined {
  // If etcdoc starts during an outage, a surviving member shows what a restore then loses.
  const leader = isFirst ? findMostAdvanced(sample) : findLeaderSample(sample);
  if (!hasStatus(leader)) return undefined;
  const contents = {
    at: sample.at,
    clusterId: sample.clusterId,
    revision: leader.status.revision,
    keys: readOwnPage(leader, keysFamily),
    voters: sample.members.flatMap((member) =>
      isLearner(member) || isUnstarted(member) ? [] : { id: member.id, label: getUniqueLabel(sample.members, member) },
    ),
  };
  return { contents, sample, leader };
}

const keysFamily = 'etcd_debugging_mvcc_keys_total';
/** Unlike the start time, this counter shows a restart even if the host's clock was set. */
const cpuFamily = 'process_cpu_seconds_total';

/** A relayed page can be from an earlier process. */
const readOwnPage = ({ metrics }: MemberSample, family: string): number | undefined =>
  metrics === undefined || metrics.relay ? undefined : sumSeries(metrics.set, family);

const hasStatus = (member: MemberSample | undefined): member is MemberWithStatus => member?.status !== undefined;

/** A restore gives the cluster a new id, but keeps its peer URLs. */
const isSameDeployment = (last: Observation, { contents, leader }: Observation): boolean =>
  last.contents.clusterId === contents.clusterId ||
  last.sample.members.some(({ peerUrls }) => peerUrls.some((url) => leader.peerUrls.includes(url)));

/** `own` is the last Status of the member that now leads. */
function detectDataRollback(last: Observation, now: Observation, own?: StatusSample): Rollback['kind'] | undefined {
  if (!isAnotherProcess(last, now)) return undefined;
  const { revision, raftIndex, appliedIndex } = now.leader.status;
  // Each unapplied entry adds at most one revision.
  if (revision + raftIndex - appliedIndex < last.contents.revision && !isOnlyLagging(last, now, own)) return 'revision';
  if (!hasNewLog(last, now, own)) return undefined;
  return (now.contents.keys ?? Number.NaN) < (last.contents.keys ?? Number.NaN) ? 'keys' : 'log';
}

/** Whether the leader's state is impossible in a raft log that has continued since the last observation. */
function hasNewLog(last: Observation, now: Observation, own: StatusSample | undefined): boolean {
  const { status } = now.leader;
  if (last.contents.clusterId !== now.contents.clusterId || (own && hasLogShrunk(own, status))) return true;
  // A new log can already be longer than the old one. That evidence is indirect, so it needs a new connection.
  return status.connectedMono !== undefined && (isRevisionBumped(last.leader.status, status) || reusesTerm(last, now));
}

function hasLogShrunk(before: StatusSample, after: StatusSample): boolean {
  // After a crash, a new leader can briefly report a slightly lower commit index.
  if (after.term > before.term) return 2n * after.raftIndex < before.raftIndex;
  return after.term < before.term || after.raftIndex < before.raftIndex;
}

/** etcd does not read the fields of a Status at the same instant. */
const revisionTolerance = 1000n;

function isRevisionBumped(before: StatusSample, after: StatusSample): boolean {
  const added = after.revision - before.revision - revisionTolerance;
  return added > 0n && added > after.raftIndex - before.appliedIndex;
}

/** A term has one leader, which cannot keep that term across a restart. */
function reusesTerm({ leader: before }: Observation, { leader: after }: Observation): boolean {
  // Another member can report an election before its winner does.
  const areLeading = [before, after].every(({ id, status }) => status.leaderId === id);
  if (!areLeading || before.status.term !== after.status.term) return false;
  const cpuSeconds = readOwnPage(after, cpuFamily) ?? Number.POSITIVE_INFINITY;
  return before.id !== after.id || cpuSeconds < (readOwnPage(before, cpuFamily) ?? 0);
}

/** The member list can arrive a few samples after a process first responds. */
const memberListDelayMs = 10_000;

/** Regular removals happen one at a time and need a majority. */
function hasLostMostVoters(before: ClusterContents, after: ClusterContents): boolean {
  const remaining = before.voters.filter(({ id }) => after.voters.some((member) => member.id === id));
  return after.voters.length < before.voters.length && 2 * remaining.length < before.voters.length;
}

/** Only a new process can lose data, and it needs a new connection. An unknown connection can be new. */
function isAnotherProcess({ sample }: Observation, { leader }: Observation): boolean {
  const before = sample.members.find(({ id }) => id === leader.id)?.status;
  return before?.connectedMono === undefined || before.connectedMono !== leader.status.connectedMono;
}

/** A partitioned leader can lag behind its successor without having lost anything. */
function isOnlyLagging({ sample }: Observation, { leader }: Observation, own: StatusSample | undefined): boolean {
  if (own === undefined || own.revision > leader.status.revision || own.raftIndex > leader.status.raftIndex)
    return false;
  return own.term === leader.status.term || sample.members.some(({ status }) => status === own);
}

/** Deleting keys that were written during the observation, as a benchmark does, is not a loss. */
const hasLostMostKeys = (fewestKeys: number, last: Observation, now: Observation): boolean =>
  fewestKeys >= minKeys && (now.contents.keys ?? Number.NaN) < Math.min(fewestKeys, last.contents.keys ?? 0) / 2;

function isRecovered({ kind, before }: Rollback, last: Observation, now: Observation): boolean {
  if (kind === 'log') return false;
  if (kind === 'voters') return now.contents.voters.length >= before.voters.length;
  if (kind !== 'revision') return (now.contents.keys ?? Number.NaN) >= (before.keys ?? Number.NaN);
  const hasRegainedRevision = last.contents.revision < before.revision && now.contents.revision >= before.revision;
  // New writes that pass the old revision fix nothing, because a client that saw that revision misses them.
  return hasRegainedRevision && isAnotherProcess(last, now);
}
