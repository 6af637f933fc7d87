import { timings } from '../core/timings.ts';
import { isWitnessed, seesLeader } from '../sample/access.ts';
import { isPreparedLock, isSameLock, type MaintenanceLock } from '../sample/lock-sample.ts';
import { findHighestStatus, maxCaughtUpLag } from '../sample/raft-status.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import { type Episode, findLastStart } from './episodes/episodes.ts';
import { getLocalStartTime, startErrorMs } from './episodes/process-start.ts';
import { hasRestartedSince } from './episodes/restart-evidence.ts';

/** How far the maintenance of a prepared lock has got. Each flag stays set once it is set. */
export type LockProgress = {
  readonly lock: MaintenanceLock;
  /** The first sample with the lock, in wall and monotonic ms. */
  readonly seenAt: number;
  readonly seenMono: number;
  readonly hasRestarted: boolean;
  /** The member has restarted and caught up, or the lock has expired. Its key can still exist. */
  readonly isSpent: boolean;
};

type LockTracker = (
  sample: ClusterSample,
  episodes: ReadonlyMap<string, readonly Episode[]>,
) => LockProgress | undefined;

/** Follows the last prepared lock across samples. The result keeps its identity until it changes. */
export function createLockTracker(): LockTracker {
  let progress: LockProgress | undefined;
  return (sample, episodes) => {
    const { reservation, at, mono } = sample;
    if (reservation && isPreparedLock(reservation) && !(progress && isSameLock(progress.lock, reservation)))
      progress = { lock: reservation, seenAt: at, seenMono: mono, hasRestarted: false, isSpent: false };
    if (progress === undefined || progress.isSpent) return progress;
    const { lock, seenAt } = progress;
    const member = sample.members.find(({ id }) => id === lock.memberId);
    if (member === undefined) return progress;
    const restart = findLastStart(episodes.get(member.id) ?? []);
    const sawRestart = restart?.mono === mono && restart.after >= seenAt - startErrorMs;
    const hasRestarted = progress.hasRestarted || sawRestart || hasRestartedSince(lock, member);
    const isSpent = (hasRestarted && hasRejoined(member, sample)) || hasExpired(progress, sample);
    if (hasRestarted !== progress.hasRestarted || isSpent) progress = { ...progress, hasRestarted, isSpent };
    return progress;
  };
}

/** A member that has run for a minute is an ordinary voter again, even if it is slow at the moment. */
function hasRejoined(member: MemberSample, sample: ClusterSample): boolean {
  const startedAt = getLocalStartTime(member.metrics) ?? sample.at;
  if (sample.at - startedAt > timings.minVoterUptimeSeconds * 1000) return true;
  // It has announced its start through raft, and the gate still requires a minute of uptime.
  if (isWitnessed(member)) return true;
  const highest = findHighestStatus(sample, 'raftIndex');
  if (member.status === undefined || highest === undefined || !seesLeader(member)) return false;
  return highest.raftIndex - member.status.appliedIndex <= maxCaughtUpLag;
}

/**
 * A new leader renews every lease, so the key can outlive its stated expiry. Within one term the lease is exact, and
 * safer than a comparison of our clock with the holder's.
 */
function hasExpired({ lock, seenMono }: LockProgress, sample: ClusterSample): boolean {
  const { since, expiresAt, term } = lock;
  const currentTerm = findHighestStatus(sample, 'term')?.term;
  if (expiresAt === undefined || currentTerm === undefined) return false;
  return sample.mono - seenMono > expiresAt - since || (Number(currentTerm) !== term && sample.at > expiresAt);
}
