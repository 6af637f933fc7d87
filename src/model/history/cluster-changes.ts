import { dropOldestEntries, dropUnlistedIds } from '../../util/collections.ts';
import { timings } from '../core/timings.ts';
import {
  type Access,
  countVoters,
  getAccess,
  hasNoData,
  hasResponded,
  isUnstarted,
  isWitnessed,
} from '../sample/access.ts';
import { handledCallsFamily } from '../sample/client-errors.ts';
import { findLastFactTime } from '../sample/past-sample.ts';
import { findHighestStatus, findReportedLeader, isSameLeader, type ReportedLeader } from '../sample/raft-status.ts';
import type { ClusterSample, MemberSample, StatusSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';
import { createCommitStallDetector } from './commit-stall.ts';
import { type CordonedNode, createCordonTracker } from './cordoned-nodes.ts';
import { createEpisodeTracker } from './episodes/episode-tracker.ts';
import type { Episode } from './episodes/episodes.ts';
import { createResetDetector } from './episodes/restart-detector.ts';
import { createRenewalTracker, type LeaseRenewals } from './lease-renewals.ts';
import { createLockTracker, type LockProgress } from './lock-progress.ts';
import { createMaintenanceTracker, type NodeMaintenance } from './node-maintenance.ts';
import { derivePast, type Past, type PastEnd } from './past/past.ts';
import { createQuorumTracker, type QuorumProof } from './quorum-proof.ts';
import { createRollbackDetector, type Rollback } from './rollback.ts';
import { createValueChanges, type SampleTime, type ValueChanges } from './store/value-changes.ts';
import { deriveWritesState, type WritesState } from './write-availability.ts';

/** Cluster state that is derived across samples and stored as a list of changes. */
export type ClusterValues = {
  readonly leader: ReportedLeader;
  readonly quorumProof: QuorumProof;
  /** The number of voters, in the samples that have a member list. */
  readonly voterCount: number;
  /** Since when (wall ms) the leader has had pending proposals without a commit. Undefined while it commits. */
  readonly commitStall: number | undefined;
  readonly writes: WritesState;
  /** A recent loss of data or voters. */
  readonly rollback: Rollback | undefined;
  /** Whether every member that was ever started responded. */
  readonly allResponded: boolean;
  readonly anyResponded: boolean;
  readonly cordoned: readonly CordonedNode[];
  /** Each maintenance of a member's node, oldest first. */
  readonly maintenances: readonly NodeMaintenance[];
  /** The progress of the last prepared lock. */
  readonly lock: LockProgress | undefined;
  /** This value is set once, by the sample that contains the facts. */
  readonly past: Past;
};

export type MemberValues = {
  readonly access: Access;
  readonly episodes: readonly Episode[];
  readonly renewals: LeaseRenewals;
  readonly divergence: Divergence | undefined;
  /** Changes with the first metrics page after each restart. The value is the sample number of the previous page. */
  readonly reset: number;
  /** How many MoveLeader calls the process has served. */
  readonly leaderMoves: number;
};

type ChangeLists<Values> = { readonly [Key in keyof Values]: ValueChanges<Values[Key]> };

export type ClusterChanges = {
  /** If samples are missing before this one, `gapFrom` is the wall ms of the last sample before the gap. */
  record(time: SampleTime, sample: ClusterSample, gapFrom?: number): void;
  readonly cluster: ChangeLists<ClusterValues>;
  member(id: string): ChangeLists<MemberValues> | undefined;
};

export function createClusterChanges(): ClusterChanges {
  const cluster: ChangeLists<ClusterValues> = {
    leader: createValueChanges(isSameLeader),
    quorumProof: createValueChanges(),
    voterCount: createValueChanges(),
    commitStall: createValueChanges(),
    writes: createValueChanges(),
    rollback: createValueChanges(),
    allResponded: createValueChanges(),
    anyResponded: createValueChanges(),
    cordoned: createValueChanges(),
    maintenances: createValueChanges(),
    lock: createValueChanges(),
    past: createValueChanges(),
  };
  const trackQuorum = createQuorumTracker();
  const detectCommitStall = createCommitStallDetector();
  const detectRollback = createRollbackDetector();
  const trackCordons = createCordonTracker();
  const detectDivergence = createDivergenceDetector();
  const trackMaintenance = createMaintenanceTracker();
  const trackLock = createLockTracker();
  const members = new Map<string, ReturnType<typeof createMemberChanges>>();
  let first: PastEnd | undefined;
  let hadGap = false;
  let past: Past | undefined;

  /** A gap can be a slow start. Only the facts of a later run are left out, because samples cover part of their time. */
  function addPast(time: SampleTime, sample: ClusterSample): void {
    const facts = sample.diagnostics?.past;
    if (facts === undefined || first === undefined || (hadGap && findLastFactTime(facts) > first.at)) return;
    past = derivePast(facts, sample, first);
    first = undefined;
    cluster.past.record(time, past);
    cluster.leader.prepend(time.sampleNumber, past.leaders);
    cluster.writes.prepend(time.sampleNumber, past.writes);
  }

  return {
    cluster,
    member: (id) => members.get(id),
    record(time, sample, gapFrom) {
      if (time.sampleNumber === 0)
        first = { sampleNumber: 0, at: time.at, mono: time.mono, term: findHighestStatus(sample, 'raftIndex')?.term };
      hadGap ||= gapFrom !== undefined;
      addPast(time, sample);
      cluster.leader.record(time, findReportedLeader(sample));
      const quorum = trackQuorum(sample, gapFrom !== undefined);
      cluster.quorumProof.record(time, quorum);
      const voters = countVoters(sample);
      if (sample.clusterId !== undefined && voters.polled.length > 0)
        cluster.voterCount.record(time, voters.polled.length + voters.unpolled);
      const stalledSince = detectCommitStall(sample);
      cluster.commitStall.record(time, stalledSince);
      if (gapFrom !== undefined)
        cluster.writes.record({ sampleNumber: time.sampleNumber, mono: time.mono, at: gapFrom }, 'unknown');
      cluster.writes.record(time, deriveWritesState(sample, quorum, stalledSince !== undefined));
      cluster.rollback.record(time, detectRollback(sample));
      const started = sample.members.filter((member) => !isUnstarted(member));
      cluster.allResponded.record(
        time,
        started.length > 0 && !started.some((one) => hasNoData(one) && !isWitnessed(one)),
      );
      cluster.anyResponded.record(time, sample.members.some(hasResponded));
      const cordoned = trackCordons(sample);
      cluster.cordoned.record(time, cordoned);
      const episodes = new Map<string, readonly Episode[]>();
      const divergence = detectDivergence(sample);
      for (const member of sample.members) {
        const changes = members.get(member.id) ?? createMemberChanges();
        members.delete(member.id);
        members.set(member.id, changes);
        changes.divergence.record(time, divergence.get(member.id));
        episodes.set(member.id, changes.record(time, sample, member, past));
      }
      cluster.maintenances.record(time, trackMaintenance(sample, { cordoned, episodes }));
      cluster.lock.record(time, trackLock(sample, episodes));
      dropOldestEntries(members, Math.max(64, 2 * sample.members.length));
    },
  };
}

const movedLeader = { grpc_method: 'MoveLeader', grpc_code: 'OK' };

function createMemberChanges() {
  const access = createValueChanges<Access>();
  const episodes = createValueChanges<readonly Episode[]>();
  const trackEpisodes = createEpisodeTracker();
  const renewals = createValueChanges<LeaseRenewals>();
  const trackRenewals = createRenewalTracker();
  const reset = createValueChanges<number>();
  const leaderMoves = createValueChanges<number>();
  const detectReset = createResetDetector();
  let last: { readonly list?: readonly Episode[]; readonly read?: readonly Episode[] | undefined } = {};
  return {
    access,
    episodes,
    renewals,
    reset,
    leaderMoves,
    divergence: createValueChanges<Divergence | undefined>(),
    /** Returns the watched episodes. */
    record(time: SampleTime, sample: ClusterSample, member: MemberSample, past?: Past) {
      access.record(time, getAccess(member));
      renewals.record(time, trackRenewals(sample, member));
      if (member.metrics) leaderMoves.record(time, sumSeries(member.metrics.set, handledCallsFamily, movedLeader) ?? 0);
      const lastBeforeReset = detectReset(time.sampleNumber, sample, member);
      if (lastBeforeReset !== undefined) reset.record(time, lastBeforeReset.sampleNumber);
      const list = trackEpisodes(time, sample, member);
      const read = past?.episodes.get(member.id);
      if (list !== last.list || read !== last.read) episodes.record(time, read?.length ? [...read, ...list] : list);
      last = { list, read };
      return list;
    },
  };
}

/** The fields of a Status response are not read atomically, so one contradiction can be a race. */
type Divergence = 'suspected' | 'confirmed';

type Mismatch = { readonly level: Divergence; readonly sign: number; readonly seenMono: number };

/** Members that applied the same entries have the same revision, so a gap of any size means different data. */
function createDivergenceDetector(): (sample: ClusterSample) => ReadonlyMap<string, Divergence> {
  const mismatches = new Map<string, Mismatch>();
  return ({ members, mono }) => {
    const statuses = members.flatMap(({ id, status }) => (status ? [{ id, status }] : []));
    for (const member of statuses) updateMismatch(mismatches, member, statuses, mono);
    dropUnlistedIds(mismatches, members);
    return mismatches.size === 0 ? noDivergence : new Map([...mismatches].map(([id, { level }]) => [id, level]));
  };
}

const noDivergence: ReadonlyMap<string, Divergence> = new Map();

type Responder = { readonly id: string; readonly status: StatusSample };

function updateMismatch(mismatches: Map<string, Mismatch>, member: Responder, statuses: Responder[], mono: number) {
  const { id, status } = member;
  const trusted = statuses.filter((other) => other.id !== id && mismatches.get(other.id)?.level !== 'confirmed');
  // If every other member has diverged, they are compared with each other.
  const others = trusted.length > 0 || !mismatches.has(id) ? trusted : statuses.filter((other) => other.id !== id);
  const signs = others.map((other) => compareRevisions(status, other.status)).filter((sign) => sign !== undefined);
  const contradictions = signs.filter((sign) => sign !== 0);
  const [sign] = contradictions;
  const before = mismatches.get(id);
  if (sign !== undefined && contradictions.length > others.length / 2)
    mismatches.set(id, { level: before?.sign === sign ? 'confirmed' : 'suspected', sign, seenMono: mono });
  else if (signs.includes(0) || (before && mono - before.seenMono > timings.divergenceSeconds * 1000))
    mismatches.delete(id);
}

/**
 * Returns 1 or -1 if `a` is further ahead or behind than unapplied entries can explain, 0 if both provably agree, and
 * undefined if writes in flight prevent a comparison. An entry raises the revision by at most one.
 */
function compareRevisions(a: StatusSample, b: StatusSample): number | undefined {
  const isAhead = (high: StatusSample, low: StatusSample) =>
    high.revision > low.revision && high.revision - low.revision > high.raftIndex - low.appliedIndex;
  if (isAhead(a, b)) return 1;
  if (isAhead(b, a)) return -1;
  return a.appliedIndex === b.appliedIndex && a.revision === b.revision ? 0 : undefined;
}
