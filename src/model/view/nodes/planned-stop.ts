import { isDowntime, listEpisodes } from '../../history/episodes/episodes.ts';
import type { Moment } from '../../history/moment.ts';
import type { NodeMaintenance } from '../../history/node-maintenance.ts';
import { isSameLock } from '../../sample/lock-sample.ts';

/** A member's downtime that a cordon or the maintenance lock has announced. */
export type PlannedStop = Pick<NodeMaintenance, 'memberId' | 'downAt' | 'wasAlreadyDown' | 'wasLeader'>;

/** Returns the downtime of a member that went down while it held the maintenance lock, and still holds it. */
export function findLockedStop(moment: Moment, id: string): PlannedStop | undefined {
  const { lock, seenAt = 0, isSpent } = moment.changes('lock').at(-1)?.value ?? {};
  if (lock?.memberId !== id || isSpent) return undefined;
  // The lock can be unreadable during the election that the stop causes.
  const { reservation, lockProblem } = moment.sample;
  if (lockProblem === undefined && !(reservation && isSameLock(reservation, lock))) return undefined;
  // `since` is on the holder's clock, and `seenAt` can be a poll late.
  const lockedAt = Math.min(lock.since, seenAt);
  const downtimes = listEpisodes(moment, id).filter((one) => isDowntime(one) && (one.end ?? moment).at >= lockedAt);
  const first = downtimes.find(({ start }) => start.at >= lockedAt);
  if (first === undefined || downtimes.at(-1)?.end !== undefined) return undefined;
  return { memberId: id, downAt: first.start.at, wasAlreadyDown: !first.lastSeenAt, wasLeader: first.wasLeader };
}
