import { decodeLock } from '../../../etcd/transport/lock-key.ts';
import type { ReleaseStep, WaitForRestartStep } from '../../../model/actions/plan.ts';
import { describeLagging } from '../../../model/actions/preconditions.ts';
import { timings } from '../../../model/core/timings.ts';
import { hasRestartedSince } from '../../../model/history/episodes/restart-evidence.ts';
import { findLockProgress } from '../../../model/maintenance/lock.ts';
import { explainIneligibility, isCaughtUp } from '../../../model/maintenance/voter-problems.ts';
import type { MaintenanceLock } from '../../../model/sample/lock-sample.ts';
import { describeShortfall } from '../../../model/view/nodes/node-return.ts';
import type { MemberView } from '../../../model/view/view.ts';
import { formatDuration } from '../../../util/format.ts';
import { findMember, getElapsedSeconds, type RunStep, toProgress } from '../action-context.ts';

/** Waits until a member has provably restarted and caught up, and the rest of its node is back. */
export const runBackStep: RunStep<WaitForRestartStep> = async function* (step, context) {
  const { member, seconds: timeout } = step;
  const { refresh, lock, cancelled } = context;
  const started = performance.now();
  const elapsed = () => getElapsedSeconds(started);
  const stored = await lock.readForMember(member.id).catch(() => undefined);
  const approval = stored && decodeLock(stored);
  await lock.holdIfFree();
  for (let view = context.view; ; view = await refresh(1000)) {
    const current = findMember(view, member);
    const spentLock = approval && findLockProgress(approval, view)?.hasRestarted ? approval : undefined;
    const state = describeNotReady(current) ?? describeMissing(current, hasRestartedInTime(current, step, spentLock));
    if (state === undefined) {
      // `--since` can match a restart from before the approval, which must not release the lock.
      if (stored && spentLock) await lock.release(stored).catch(() => undefined);
      return { text: describeBack(current), seconds: elapsed() };
    }
    if (cancelled.aborted) throw new Error(state);
    if (!step.hasExplicitTimeout && hasWaitedEnough(current, elapsed()))
      throw new Error(
        `gave up after ${formatDuration(timings.rebootSeconds)}: ${state}; pass --timeout to wait longer`,
      );
    if (elapsed() > timeout) throw new Error(`timed out after ${formatDuration(timeout)}: ${state}`);
    yield { kind: 'progress', text: `waiting for ${member.label}: ${state}`, blockedBy: state };
  }
};

const describeBack = ({ label, indirect }: MemberView): string =>
  `${label} is back${indirect ? '; its lag is not visible from here' : ' and caught up'}`;

/** `spentLock` is the member's lock, if it has restarted since that approval. */
function hasRestartedInTime(member: MemberView, step: WaitForRestartStep, spentLock?: MaintenanceLock): boolean {
  const { since, plannedAt } = step;
  if (spentLock !== undefined && spentLock.since >= (since ?? 0)) return true;
  return member.restartedAt !== undefined || hasRestartedSince({ since: since ?? plannedAt }, member.sample);
}

/** The evidence of a restart can follow the member's first response, and the rest of its node starts after etcd. */
function hasWaitedEnough(member: MemberView, seconds: number): boolean {
  const { observedUptimeSeconds = 0, shortfall } = member;
  const hasSettled = observedUptimeSeconds > (shortfall ? timings.rebootSeconds : timings.startSeconds);
  return describeNotReady(member) === undefined && hasSettled && seconds > timings.rebootSeconds;
}

const describeMissing = (member: MemberView, hasRestarted: boolean): string | undefined =>
  hasRestarted ? member.shortfall && describeShortfall(member.shortfall, member.label) : describeNoRestart(member);

const describeNotReady = (member: MemberView): string | undefined =>
  explainIneligibility(member) ?? (member.indirect || isCaughtUp(member) ? undefined : describeLagging([member]));

function describeNoRestart({ label, lastOutcome }: MemberView): string {
  if (lastOutcome === undefined) return `${label} has not gone down yet`;
  if (lastOutcome === 'same-process') return `${label} was unreachable for a while, but did not restart`;
  return `${label} was unreachable for a while, but nothing shows that it restarted`;
}

/** Releases the lock of a member whose maintenance was called off. */
export const runReleaseStep: RunStep<ReleaseStep> = async function* ({ member }, { lock }) {
  yield toProgress('reading the lock');
  const existing = await lock.readForMember(member.id);
  if (existing === undefined) return { text: `${member.label} holds no maintenance lock` };
  await lock.release(existing);
  return { text: `${member.label} stays up: the maintenance lock is released` };
};
