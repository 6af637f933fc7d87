import { formatDuration } from '../../util/format.ts';
import { quoteShellArg } from '../../util/strings.ts';
import { formatClock } from '../../util/time.ts';
import type { ActionId } from '../core/option-values.ts';
import type { Step } from '../core/step.ts';
import { timings } from '../core/timings.ts';
import { getClockOffsetMs, getStartTime } from '../history/process-start.ts';
import { getMemberLabel } from '../sample/access.ts';
import type { MaintenanceLock } from '../sample/sample.ts';
import type { Facts } from '../view/facts.ts';
import type { MemberView } from '../view/view.ts';
import { explainIneligibility, isCaughtUp } from './voter-problems.ts';

/** The etcd key of the maintenance lock. All releases must agree on it. */
export const lockKeyName = 'etcdoc/reservation';

export const lockPermission = `readwrite permission on ${lockKeyName}`;

export const grantLockPermission: Step = {
  where: 'as root, grant it to a role of this user',
  command: 'etcdctl role grant-permission ROLE readwrite etcdoc/ --prefix',
};

/** Turns a lock into one that outlives its run, because the member can now go down at any moment. */
export function toPreparedLock(lock: MaintenanceLock, member: MemberView, now: number): MaintenanceLock {
  const { metrics } = member.sample;
  const start = metrics && getStartTime(metrics.set);
  // Start times and clock offsets are each accurate to about a second.
  const restartAfter = metrics && start && Math.round(Math.max(start + 1000, now + getClockOffsetMs(metrics) - 3000));
  return { ...lock, phase: 'prepared', since: now, expiresAt: now + timings.drainLockSeconds * 1000, restartAfter };
}

/**
 * Whether a lock is obsolete although its key still exists: the member was removed, or has restarted since the approval
 * and caught up. Without metrics the restart time is unknown, so only lease expiry releases the lock.
 */
export function isLockObsolete(lock: MaintenanceLock, facts: Facts): boolean {
  if (lock.memberId === undefined || lock.phase === 'running' || facts.clusterId === undefined) return false;
  const member = facts.members.find(({ id }) => id === lock.memberId);
  if (member === undefined) return findLockedName(lock, facts) === undefined;
  const { metrics } = member.sample;
  const hasRestarted =
    lock.restartAfter === undefined
      ? (member.startedAt ?? 0) > lock.since
      : ((metrics && getStartTime(metrics.set)) ?? 0) > lock.restartAfter;
  return hasRestarted && explainIneligibility(member) === undefined && isCaughtUp(member);
}

const actionNouns: Readonly<Partial<Record<ActionId, string>>> = {
  defrag: 'defragmentation',
  compact: 'compaction',
  disarm: 'disarming',
  'move-leader': 'leader transfer',
};

/** Describes who holds a lock, until when, and how to release it. */
export function describeLock(lock: MaintenanceLock, facts: Facts): { brief: string; reason: string; release: Step } {
  const { action, by, since, phase, expiresAt, isPermanent } = lock;
  const name = findLockedName(lock, facts);
  const activity =
    name === undefined ? (actionNouns[action as ActionId] ?? action) : `${name} is prepared to be taken down`;
  const brief = `${activity} by ${by} since ${formatMinute(since)}`;
  if (isPermanent)
    return {
      brief,
      reason: `${brief}, and the key ${lockKeyName} never expires because it has no lease`,
      release: { where: 'if the lock is not needed, delete it', command: `etcdctl del ${lockKeyName}` },
    };
  if (name === undefined || phase === 'running')
    return {
      brief,
      reason: `${brief}, until that run finishes`,
      release: `wait for it, or stop that run on ${by} to release the lock`,
    };
  const deadline =
    expiresAt === undefined
      ? `for ${formatDuration(timings.drainLockSeconds)} at most`
      : `${formatMinute(expiresAt)} at the latest`;
  return {
    brief,
    reason: `${brief}, until it has restarted (${deadline})`,
    release: {
      where: `if ${name} stays up, release the lock`,
      command: `etcdoc drain-ready ${quoteShellArg(name)} --release ${facts.connectionFlags ?? ''}`.trimEnd(),
    },
  };
}

function findLockedName({ memberId }: MaintenanceLock, { members, unpolled = [] }: Facts): string | undefined {
  const listed = unpolled.find(({ id }) => id === memberId);
  return listed ? getMemberLabel(listed) : members.find(({ id }) => id === memberId)?.label;
}

const formatMinute = (at: number): string => formatClock(at).slice(0, 5);
