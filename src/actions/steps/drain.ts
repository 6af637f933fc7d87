import { decodeLock } from '../../collector/transport/lock-key.ts';
import type { ReleaseStep, WaitForRestartStep, WaitUntilSafeStep } from '../../model/actions/plan.ts';
import { describeLagging } from '../../model/actions/preconditions.ts';
import { formatStep } from '../../model/core/step.ts';
import { timings } from '../../model/core/timings.ts';
import { assessDrain, type DrainAssessment } from '../../model/maintenance/can-drain.ts';
import { isLockObsolete } from '../../model/maintenance/lock.ts';
import { explainIneligibility, isCaughtUp } from '../../model/maintenance/voter-problems.ts';
import { getLinkDetectionSeconds } from '../../model/metrics/silent-links.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { formatDuration } from '../../util/format.ts';
import { getElapsedSeconds, type RunStep, type StepContext, toProgress } from '../action-context.ts';
import { applyProbe, assumeProbePasses, probeWrites } from '../write-probe.ts';

/** Allows for the delay between scrapes. */
const marginSeconds = 3;

/** Waits until the member is safe to stop, for as long as waiting can help. */
export const runReadyStep: RunStep<WaitUntilSafeStep> = async function* (step, context) {
  const { member, seconds: timeout } = step;
  const { refresh, cancelled } = context;
  const started = performance.now();
  const elapsed = () => getElapsedSeconds(started);
  const isGraceOver = (since?: number) => since !== undefined && elapsed() - since > timings.drainBlockerGraceSeconds;
  let blockedSince: number | undefined;
  for (let view = context.view; ; view = await refresh(1000)) {
    const expected = assessMemberDrain(assumeProbePasses(view), step);
    // A broken link between followers shows only in their heartbeat metrics, which take a while to change.
    const isCheckingLinks =
      expected.answer === 'after' && elapsed() <= getLinkDetectionSeconds(view.members.length) + marginSeconds;
    const shouldVerify = isSafeToStop(expected, step) && !isCheckingLinks;
    const { drain, isApproved, text } = shouldVerify ? await verifyDrain(view, step, context) : toRefusal(expected);
    if (isApproved) return { text, seconds: elapsed() };
    blockedSince = drain.isTransient || isSafeToStop(drain, step) ? undefined : (blockedSince ?? elapsed());
    if (cancelled.aborted || isGraceOver(blockedSince)) throw new Error(text);
    if (isSafeToStop(drain, step) && isCheckingLinks)
      yield toProgress(`checking that the others can reach each other without ${member.label}`);
    else if (elapsed() > timeout) throw new Error(`timed out after ${formatDuration(timeout)}: ${text}`);
    else yield toProgress(`${member.label} is not safe to take down yet: ${text}`);
  }
};

const assessMemberDrain = (view: ClusterView, { member }: WaitUntilSafeStep) =>
  assessDrain(view, findMember(view, member));

const isSafeToStop = ({ answer }: DrainAssessment, { allowsLeader }: WaitUntilSafeStep) =>
  answer === 'yes' || (allowsLeader && answer === 'after');

/** Approval must immediately follow a write probe, a new sample and a write of the lock, in that order. */
async function verifyDrain(view: ClusterView, step: WaitUntilSafeStep, context: StepContext) {
  const { label } = step.member;
  const probe = await probeWrites(view, context);
  const fresh = applyProbe(await context.refresh(0), probe);
  const drain = assessMemberDrain(fresh, step);
  if (!isSafeToStop(drain, step)) return toRefusal(drain, probe.error);
  if (step.allowsLeader) return { drain, isApproved: true, text: `the other members keep quorum without ${label}` };
  if (!context.cancelled.aborted && (await context.lock.prepare(findMember(fresh, step.member))))
    return { drain, isApproved: true, text: `${label} is safe to take down now: ${drain.reasons.join('; ')}` };
  return toRefusal(drain, probe.error ?? 'the lock is not confirmed');
}

const toRefusal = (drain: DrainAssessment, text = describeRefusal(drain)) => ({ drain, isApproved: false, text });

function describeRefusal({ reasons, blockers }: DrainAssessment): string {
  const remedies = blockers.filter(({ id }) => id === 'lock').map(({ remedy }) => formatStep(remedy));
  return [...reasons, ...remedies].join('; ');
}

/** Waits until a member has restarted and caught up. Being up is not enough, as the reboot may be pending. */
export const runBackStep: RunStep<WaitForRestartStep> = async function* ({ member, seconds: timeout, since }, context) {
  const { refresh, lock, cancelled } = context;
  const started = performance.now();
  const elapsed = () => getElapsedSeconds(started);
  const prepared = await lock.readForMember(member.id).catch(() => undefined);
  for (let view = context.view; ; view = await refresh(1000)) {
    const current = findMember(view, member);
    const problem = describeNotReady(current);
    const sawRestart = current.restartedAt !== undefined;
    if (problem === undefined && (sawRestart || (current.startedAt ?? 0) > (since ?? context.view.at))) {
      // `--since` can match a restart from before the drain was approved, which must not release the lock.
      if (prepared && (sawRestart || isLockObsolete(decodeLock(prepared), view)))
        await lock.release(prepared).catch(() => undefined);
      return { text: `${member.label} is back and caught up`, seconds: elapsed() };
    }
    const state = problem ?? `${member.label} has not gone down yet`;
    if (cancelled.aborted) throw new Error(state);
    if (problem === undefined && elapsed() > timings.rebootSeconds)
      throw new Error(describeNoRestart(member.label, current));
    if (elapsed() > timeout) throw new Error(`timed out after ${formatDuration(timeout)}: ${state}`);
    yield toProgress(`waiting for ${member.label}: ${state}`);
  }
};

const describeNotReady = (member: MemberView): string | undefined =>
  explainIneligibility(member) ?? (isCaughtUp(member) ? undefined : describeLagging([member]));

function describeNoRestart(label: string, { sample }: MemberView): string {
  const caveat = sample.metrics ? '' : ' since then, and an earlier restart cannot be seen without its metrics';
  return `${label} did not go down within ${formatDuration(timings.rebootSeconds)}: it has not been restarted${caveat}`;
}

/** Releases the lock of a member whose maintenance was called off. */
export const runReleaseStep: RunStep<ReleaseStep> = async function* ({ member }, { lock }) {
  yield toProgress('reading the lock');
  const existing = await lock.readForMember(member.id);
  if (existing === undefined) return { text: `${member.label} holds no maintenance lock` };
  await lock.release(existing);
  return { text: `${member.label} stays up: the maintenance lock is released` };
};

function findMember({ members }: ClusterView, { id, label }: WaitUntilSafeStep['member']): MemberView {
  const member = members.find((candidate) => candidate.id === id);
  if (member === undefined) throw new Error(`${label} is no longer a member`);
  return member;
}
