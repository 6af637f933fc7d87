import type { StepOutcome } from '../../../model/actions/outcome.ts';
import type { WaitUntilSafeStep } from '../../../model/actions/plan.ts';
import { pickLeaderOrVoter } from '../../../model/causes/evidence.ts';
import { formatStep, isPresent } from '../../../model/core/step.ts';
import { timings } from '../../../model/core/timings.ts';
import { getLinkDetectionSeconds } from '../../../model/history/peer-traffic.ts';
import { assessDrain, type DrainAssessment } from '../../../model/maintenance/can-drain.ts';
import { describeApproval, suggestIgnoreFlag } from '../../../model/maintenance/condition-text.ts';
import { describeUnseenLinks } from '../../../model/maintenance/peer-links.ts';
import { hasIssue } from '../../../model/view/members/member-state.ts';
import { isVoter } from '../../../model/view/quorum.ts';
import type { ClusterView, MemberView } from '../../../model/view/view.ts';
import { formatDuration } from '../../../util/format.ts';
import {
  findMember,
  getElapsedSeconds,
  type RunStep,
  type StepContext,
  StepStoppedError,
  StepUnknownError,
} from '../action-context.ts';
import { fetchLeaseClock } from '../lease-clock.ts';
import { applyProbe, assumeProbePasses, ignoreSlowWrites, listRemainingMembers, probeWrites } from '../write-probe.ts';

/** Allows for the delay between scrapes. */
const marginSeconds = 3;

type Approval = Pick<StepOutcome, 'text' | 'nextSteps' | 'conditions'> & { readonly isApproved: true };

/** Why an attempt has to be repeated: the gate's refusals, or a change of the lock or the leader. */
type FailedAttempt = {
  readonly isApproved: false;
  readonly text: string;
  readonly id: string;
  /** A log gets a new line when this changes. Defaults to the id, because the text can contain a countdown. */
  readonly key?: string | undefined;
  /** Whether waiting can help. */
  readonly isTransient: boolean;
  /** The gate lacks evidence, which another host can have. */
  readonly isUnknown?: boolean;
};

/** Waits until the member is safe to stop, for as long as waiting can help. */
export const runReadyStep: RunStep<WaitUntilSafeStep> = async function* (step, context) {
  const { member, seconds: timeout } = step;
  const { refresh, cancelled } = context;
  const started = performance.now();
  const elapsed = () => getElapsedSeconds(started);
  const graceSeconds = timings.drainBlockerGraceSeconds;
  // All steps share the timeout, but the members get time to settle after a leader transfer.
  const isTimedOut = () =>
    getElapsedSeconds(context.startedMono) > timeout && (!hasMovedLeader(context) || elapsed() > graceSeconds);
  const waitList = createWaitList(member.id, context);
  const keepTurn = createTurnKeeper(step, context);
  let blockedSince: number | undefined;
  let reportedKey: string | undefined;
  try {
    for (let view = context.view; ; view = await refresh(1000)) {
      const waitingIds = await consultWaitList(view, step, waitList);
      const attempt = await attemptDrain({ ...view, waitingIds }, step, context, elapsed());
      if (attempt.isApproved) {
        const { text, nextSteps, conditions } = attempt;
        return { text, seconds: elapsed(), nextSteps, conditions };
      }
      const { id, text, key = id } = attempt;
      blockedSince = attempt.isTransient ? undefined : (blockedSince ?? elapsed());
      if (cancelled.aborted) throw new Error(text);
      if (elapsed() - (blockedSince ?? elapsed()) > graceSeconds) throw createLastingError(attempt);
      if (id !== 'links' && isTimedOut()) throw createTimeoutError(attempt, timeout);
      await keepTurn(attempt);
      // The check of the links is part of every run on the leader.
      const blockedBy = key === reportedKey || id === 'links' ? undefined : text;
      reportedKey = key;
      yield { kind: 'progress', text: `${member.label} is not safe to take down yet: ${text}`, blockedBy };
    }
  } finally {
    await waitList.leave();
  }
};

function createLastingError({ text, isUnknown }: FailedAttempt): Error {
  const message = `${text}; waiting is unlikely to help`;
  return isUnknown ? new StepUnknownError(message) : new Error(message);
}

function createTimeoutError({ id, text }: FailedAttempt, seconds: number): Error {
  const message = `timed out after ${formatDuration(seconds)}: ${text}`;
  return id === 'lock' ? new StepStoppedError(message) : new Error(message);
}

/**
 * A waiting run holds the lock, so that the first caller goes first. It gives the lock up if it waits for more than
 * time to pass, because the maintenance of another member can be what it is waiting for.
 */
function createTurnKeeper(step: WaitUntilSafeStep, { lock }: StepContext): (attempt: FailedAttempt) => Promise<void> {
  let lastCountdown = performance.now();
  return async ({ id }) => {
    if (['uptime', 'links', 'round-trips'].includes(id)) lastCountdown = performance.now();
    if (id === 'lock' || getElapsedSeconds(lastCountdown) > timings.drainBlockerGraceSeconds) await lock.giveUp();
    else await lock.tryAcquire(step);
  };
}

const hasMovedLeader = ({ outcomes }: StepContext): boolean =>
  outcomes.some(({ step, status }) => step.kind === 'move-leader' && status === 'done');

/** The list matters only while several nodes are cordoned, so nothing is written otherwise. */
async function consultWaitList(
  view: ClusterView,
  { member }: WaitUntilSafeStep,
  waitList: ReturnType<typeof createWaitList>,
): Promise<readonly string[] | undefined> {
  const cordoned = view.members.filter((voter) => isVoter(voter) && voter.sample.node?.cordoned);
  const via = view.leader.id && pickLeaderOrVoter(view)?.id;
  if (via === undefined || cordoned.every(({ id }) => id === member.id)) return undefined;
  if (cordoned.some(({ id }) => id === member.id)) await waitList.join(via);
  return waitList.list(via);
}

/** An approval immediately follows the lock, the write test, a new sample and a write of the lock, in that order. */
async function attemptDrain(
  view: ClusterView,
  step: WaitUntilSafeStep,
  context: StepContext,
  waitedSeconds: number,
): Promise<Approval | FailedAttempt> {
  const { id, label } = step.member;
  const assess = (current: ClusterView) =>
    assessDrain({ ...current, ignoredReasons: step.ignoredReasons }, findMember(current, step.member));
  const expected = assess(assumeProbePasses(view));
  if (!isGateOpen(expected, step)) return refuseDrain(expected, view, context);
  // A broken link between followers shows only in their heartbeat metrics, which take a while to change.
  const isCheckingLinks =
    expected.leader && waitedSeconds <= getLinkDetectionSeconds(view.members.length) + marginSeconds;
  if (isCheckingLinks) return wait('links', `checking that the others can reach each other without ${label}`);
  const locked = await context.lock.tryAcquire(step);
  if (locked.kind !== 'passed') return wait(locked.kind === 'blocked' ? 'lock' : 'lock-unknown', locked.reason);

  const isLastStep = !expected.leader && !step.allowsLeader;
  const canMark = isLastStep && findMember(view, step.member).sample.status !== undefined;
  // Other hosts possibly cannot read the member's metrics, even if this one can.
  const leaseClock = canMark ? await fetchLeaseClock(id, context).catch(() => undefined) : undefined;
  const tested = await probeWrites(listRemainingMembers(view, id), context);
  // A slow leader delays every write, and the test is repeated after the transfer.
  const probe = expected.leader ? ignoreSlowWrites(tested) : tested;
  const fresh = applyProbe({ ...(await context.refresh(0)), waitingIds: view.waitingIds }, probe);
  const drain = assess(fresh);
  if (!isGateOpen(drain, step)) return refuseDrain(drain, fresh, context);
  if (drain.leader !== expected.leader) return wait('leader', 'the leader has just changed');
  if (!isLastStep) return approveTransfer(fresh, step);
  if (context.cancelled.aborted || !(await context.lock.prepare(fresh, findMember(fresh, step.member), leaseClock)))
    return wait('lock-unknown', 'the lock is not confirmed');
  return {
    isApproved: true,
    text: `${describeApproval(label)}: ${[...drain.reasons, ...drain.caveats].join('; ')}`,
    conditions: drain.conditions,
  };
}

const isGateOpen = ({ answer }: DrainAssessment, { allowsLeader, canMoveLeader }: WaitUntilSafeStep): boolean =>
  answer === 'yes' || (answer === 'after' && (allowsLeader || canMoveLeader));

/** Adds the transfer to the plan if the member has become the leader while it waited. */
function approveTransfer(view: ClusterView, step: WaitUntilSafeStep): Approval {
  const unseen = describeUnseenLinks(view, findMember(view, step.member));
  const text = unseen
    ? `the other members are healthy, but ${unseen} (no metrics)`
    : `the other members keep quorum without ${step.member.label}`;
  if (step.allowsLeader) return { isApproved: true, text };
  return { isApproved: true, text, nextSteps: [{ kind: 'move-leader', from: step.member }, step] };
}

const wait = (id: string, text: string): FailedAttempt => ({ isApproved: false, id, text, isTransient: true });

function refuseDrain(drain: DrainAssessment, { members }: ClusterView, context: StepContext): FailedAttempt {
  const { answer, reasons, blockers, ignorable } = drain;
  if (answer === 'after') {
    const text = 'it has become the leader: run the command again, or add --yes to allow a leader transfer';
    return { isApproved: false, id: 'leader', text, isTransient: false };
  }
  const lock = blockers.find(({ id }) => id === 'lock');
  const advice = [lock && formatStep(lock.remedy), ignorable.length > 0 && suggestIgnoreFlag(ignorable)];
  const text = [...reasons, ...advice.filter(isPresent)].join('; ');
  // The transfer itself can have cut a voter off, and must then be undone soon.
  const isTransient = drain.isTransient && !(hasMovedLeader(context) && members.some(hasLostLeader));
  const isUnknown = answer === 'unknown' && !drain.isTransient;
  return { isApproved: false, id: blockers[0]?.id ?? '', key: lock?.reason, text, isTransient, isUnknown };
}

const lostLeaderIssues = ['no-leader', 'cut-off', 'old-term', 'stalled'] as const;

const hasLostLeader = (member: MemberView): boolean =>
  member.writeError !== undefined || lostLeaderIssues.some((issue) => hasIssue(member, issue));

const waitListPrefix = 'etcdoc/waiting/';
const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

/**
 * A cordoned node can go down at any moment, unless its own `drain-ready` is still waiting. Such a run says so in a key
 * with a lease. Otherwise, runs on several cordoned nodes would wait for each other forever.
 */
function createWaitList(memberId: string, { client, writer, deadlineMs }: StepContext) {
  let entry: { readonly lease: bigint; readonly via: string } | undefined;
  let renewAt = 0;

  async function join(via: string): Promise<void> {
    if (performance.now() < renewAt) return;
    renewAt = performance.now() + (timings.lockLeaseSeconds * 1000) / 4;
    if (entry !== undefined && (await writer(via).renewLease(entry.lease, deadlineMs))) {
      entry = { ...entry, via };
      return;
    }
    const lease = await writer(via).grantLease(timings.lockLeaseSeconds, deadlineMs);
    await writer(via).put({ key: encode(waitListPrefix + memberId), value: new Uint8Array(), lease }, deadlineMs);
    entry = { lease, via };
  }

  async function list(via: string): Promise<readonly string[]> {
    // "0" follows "/".
    const range = { key: encode(waitListPrefix), end: encode(`${waitListPrefix.slice(0, -1)}0`) };
    const { kvs } = await client(via).values({ ...range, limit: 100, serializable: false }, deadlineMs);
    return kvs.flatMap(({ key, lease }) =>
      lease === 0n ? [] : new TextDecoder().decode(key).slice(waitListPrefix.length),
    );
  }

  return {
    /** Adds or renews this run's key. A failure only makes the other runs wait. */
    join: (via: string): Promise<void> => join(via).catch(() => undefined),
    /** Returns the ids of the members whose runs are waiting, or none if that is unknown. */
    list: (via: string): Promise<readonly string[]> => list(via).catch(() => []),
    async leave(): Promise<void> {
      if (entry === undefined) return;
      await writer(entry.via)
        .revokeLease(entry.lease, deadlineMs)
        .catch(() => undefined);
    },
  };
}
