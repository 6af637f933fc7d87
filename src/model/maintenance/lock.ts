import { formatDuration } from '../../util/format.ts';
import { quoteShellArg } from '../../util/strings.ts';
import { formatClock } from '../../util/time.ts';
import type { Step } from '../core/step.ts';
import { timings } from '../core/timings.ts';
import { markProcess } from '../history/episodes/restart-evidence.ts';
import type { LockProgress } from '../history/lock-progress.ts';
import { getMemberLabel } from '../sample/access.ts';
import { isPreparedLock, isSameLock, type MaintenanceLock } from '../sample/lock-sample.ts';
import type { MemberSample } from '../sample/sample.ts';
import type { Facts } from '../view/facts.ts';
import { isUnavailable } from '../view/members/member-state.ts';

/** The etcd key of the maintenance lock. All releases must agree on it. */
export const lockKeyName = 'etcdoc/reservation';

export const lockPermission = `readwrite permission on ${lockKeyName}`;

export const grantLockPermission: Step = {
  where: 'as root, grant it to a role of this user',
  command: 'etcdctl role grant-permission ROLE readwrite etcdoc/ --prefix',
};

/** Turns a lock into one that outlives its run, because the member can now go down at any moment. */
export function toPreparedLock(
  lock: MaintenanceLock,
  facts: Facts,
  member: MemberSample,
  now: number,
): MaintenanceLock {
  const mark = markProcess(member, { at: now, members: facts.members.map(({ sample }) => sample) });
  const term = facts.term === undefined ? undefined : Number(facts.term);
  return { ...lock, ...mark, phase: 'prepared', expiresAt: now + timings.drainLockSeconds * 1000, term };
}

/** Returns the lock unless it is obsolete. */
export const findActiveLock = (facts: Facts): MaintenanceLock | undefined =>
  facts.lock === undefined || isLockObsolete(facts.lock, facts) ? undefined : facts.lock;

/** Whether a lock is spent, or its member was removed, although its key still exists. */
export function isLockObsolete(lock: MaintenanceLock, facts: Facts): boolean {
  if (!isPreparedLock(lock) || facts.clusterId === undefined) return false;
  return findLockProgress(lock, facts)?.isSpent === true || findLockedName(lock, facts) === undefined;
}

/** Returns undefined unless a sample has shown this lock. */
export const findLockProgress = (lock: MaintenanceLock, { lockProgress }: Facts): LockProgress | undefined =>
  lockProgress && isSameLock(lockProgress.lock, lock) ? lockProgress : undefined;

type LockDescription = { readonly brief: string; readonly reason: string; readonly release: Step };

/** Describes who holds a lock, until when, and how to release it. */
export function describeLock(lock: MaintenanceLock, facts: Facts): LockDescription {
  const { action, by, since, isPermanent } = lock;
  const name = findLockedName(lock, facts);
  const isPrepared = name !== undefined && isPreparedLock(lock);
  const command = `etcdoc ${action}${name === undefined ? '' : ` for ${name}`}`;
  const activity = isPermanent ? `${command} on host ${by} took the lock` : `${command} is running on host ${by}`;
  const brief = isPrepared
    ? `${name} is prepared to be taken down by etcdoc on host ${by} since ${formatMinute(since)}`
    : activity;
  const exports = `eval "$(${`etcdoc env ${facts.connectionFlags ?? ''}`.trimEnd()})"`;
  if (isPermanent)
    return {
      brief,
      reason: `${brief}, and the key ${lockKeyName} never expires because it has no lease`,
      release: { where: 'if the lock is not needed, delete it', command: `${exports} && etcdctl del ${lockKeyName}` },
    };
  if (isPrepared) return describePreparedLock(lock, facts, name, brief);
  return {
    brief,
    reason: `${brief} (since ${formatMinute(since)}), and holds the lock until it finishes`,
    release: `wait for it, or stop that run on ${by} to release the lock`,
  };
}

/** A release is advised only while the member is up and has not been seen to restart. */
function describePreparedLock(lock: MaintenanceLock, facts: Facts, name: string, brief: string): LockDescription {
  const { expiresAt = 0 } = lock;
  const deadline =
    expiresAt < facts.at
      ? `for ${formatDuration(timings.drainLockSeconds)} at most`
      : `${formatMinute(expiresAt)} at the latest`;
  const member = facts.members.find(({ id }) => id === lock.memberId);
  const waitForIt = `wait until ${name} is back and caught up`;
  if (findLockProgress(lock, facts)?.hasRestarted) {
    const restarted = `${name} has restarted, and holds the maintenance lock until it has caught up`;
    return { brief: `${name} is catching up`, reason: `${restarted} (${deadline})`, release: waitForIt };
  }
  if (member !== undefined && isUnavailable(member))
    return { brief, reason: `${brief}, until it is back (${deadline})`, release: waitForIt };
  const command = `etcdoc drain-ready ${quoteShellArg(name)} --release ${facts.connectionFlags ?? ''}`.trimEnd();
  if (member !== undefined && canSeeRestart(lock, member.sample, facts))
    return {
      brief,
      reason: `${brief}, until it has restarted (${deadline})`,
      release: { where: `if ${name} stays up, release the lock`, command },
    };
  return {
    brief,
    reason: `${brief} (${deadline}), and its restart cannot be seen from here`,
    release: { where: `if ${name} has restarted or stays up, release the lock`, command },
  };
}

const canSeeRestart = (lock: MaintenanceLock, { metrics, leaseClock }: MemberSample, { writes }: Facts): boolean =>
  metrics !== undefined || leaseClock !== undefined || (lock.raftIndex !== undefined && writes?.memberId !== undefined);

function findLockedName({ memberId }: MaintenanceLock, { members, unpolled = [] }: Facts): string | undefined {
  const listed = unpolled.find(({ id }) => id === memberId);
  return listed ? getMemberLabel(listed) : members.find(({ id }) => id === memberId)?.label;
}

const formatMinute = (at: number): string => formatClock(at).slice(0, 5);
