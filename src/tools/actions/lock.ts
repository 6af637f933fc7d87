import { hostname } from 'node:os';
import type { KeyWithValue } from '../../etcd/transport/grpc/etcd-client.ts';
import { isAlarmRefusal, isDenied } from '../../etcd/transport/grpc/rpc-errors.ts';
import { decodeLock, encodeLock, lockKey } from '../../etcd/transport/lock-key.ts';
import type { MemberClients } from '../../etcd/transport/member-clients.ts';
import type { ActionEvent } from '../../model/actions/outcome.ts';
import type { ActionPlan, PlanStep } from '../../model/actions/plan.ts';
import { isDisruptive } from '../../model/actions/steps.ts';
import { blocked, type GuardResult, notChecked, passed } from '../../model/core/guard.ts';
import { formatStep } from '../../model/core/step.ts';
import { timings } from '../../model/core/timings.ts';
import { describeLock, isLockObsolete, toPreparedLock } from '../../model/maintenance/lock.ts';
import type { LeaseClock, MaintenanceLock } from '../../model/sample/lock-sample.ts';
import { hasIssue, isUnavailable } from '../../model/view/members/member-state.ts';
import { isVoter } from '../../model/view/quorum.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { errorMessage } from '../../text/errors.ts';
import { pause } from './pause.ts';

export type LockContext = Pick<MemberClients, 'client' | 'writer'> & {
  readonly getView: () => ClusterView;
  /** Takes a new sample. */
  readonly refresh: () => Promise<ClusterView>;
  readonly cancelled: AbortSignal;
  readonly deadlineMs: number;
};

/** One run's access to the maintenance lock. */
export type Lock = {
  readonly tryAcquire: (step: PlanStep) => Promise<GuardResult>;
  /** Ends this run's own leases, and with them its lock. A lease that cannot be revoked expires. */
  readonly giveUp: () => Promise<unknown>;
  /** Waits until this run holds the lock. A plan that cannot make a member unavailable needs none. */
  readonly acquire: (step: PlanStep) => AsyncGenerator<ActionEvent, GuardResult>;
  /** Waiting for a member to return harms nobody, so it needs no lock, but takes it whenever it is free. */
  readonly holdIfFree: () => Promise<void>;
  /** Writes the lock that outlives this run. Returns true only if etcd has confirmed the write. */
  readonly prepare: (view: ClusterView, member: MemberView, leaseClock: LeaseClock | undefined) => Promise<boolean>;
  /** Reads the lock if it is held for this member by anyone but this run. */
  readonly readForMember: (memberId: string) => Promise<KeyWithValue | undefined>;
  /** Removes a lock that `readForMember` returned. A newer lock has a different lease and is unaffected. */
  readonly release: (stored: KeyWithValue) => Promise<void>;
};

/** The user has no permission to read or write the lock, so the run cannot be protected. */
export class LockDeniedError extends Error {}

const defaultWaitSeconds = 30 * 60;
/** An election cannot explain more consecutive failures than this. */
const maxFailures = 3;
/** Much longer than it takes for another run's defragmentation to appear in a sample. */
const maxJitterMs = 8000;

/**
 * Creates one run's handle on the maintenance lock. On exit, a run revokes only its own short leases, so the lock that
 * `prepare` writes survives timeouts, signals and other runs for the same member.
 */
export function createLock(plan: ActionPlan, context: LockContext): Lock {
  const { getView, refresh, cancelled, deadlineMs } = context;
  const drainStep = plan.steps.find((step) => step.kind === 'ready' || step.kind === 'back');
  const ownLock: MaintenanceLock = {
    action: plan.action,
    by: hostname(),
    since: Date.now(),
    memberId: drainStep?.member.id,
    phase: 'running',
  };
  const leaseSeconds = Math.max(...plan.steps.map(estimateLeaseSeconds));
  const ownLeases = new Set<bigint>();
  let renewalTimer: NodeJS.Timeout | undefined;
  /** Whether the last attempt could read the key. */
  let wasRead = false;
  let hasPaused = false;
  let queue: Promise<unknown> = Promise.resolve();

  /** Runs one change of the key at a time, so that a renewal cannot overtake `prepare` or `giveUp`. */
  function serialize<T>(work: () => Promise<T>): Promise<T> {
    const result = queue.then(work);
    queue = result.catch(() => undefined);
    return result;
  }

  const read = () =>
    callVoter(context, async (id) => (await context.client(id).getLinearizable(lockKey, deadlineMs)).found);

  function findConflict(stored: KeyWithValue | undefined): MaintenanceLock | undefined {
    if (stored === undefined || ownLeases.has(stored.lease)) return undefined;
    const existing = decodeLock(stored);
    const isSameMember = ownLock.memberId !== undefined && existing.memberId === ownLock.memberId;
    return isSameMember || isLockObsolete(existing, getView()) ? undefined : existing;
  }

  /** Replaces `stored`, unless the key has changed since it was read. */
  const write = (lock: MaintenanceLock, seconds: number, stored: KeyWithValue | undefined) =>
    callVoter(context, async (id) => {
      const lease = await context.writer(id).grantLease(seconds, deadlineMs);
      if (lock.phase === 'running') ownLeases.add(lease);
      return context
        .writer(id)
        .putIf({ key: lockKey, value: encodeLock(lock), lease }, stored?.modRevision ?? 0n, deadlineMs);
    });

  /** Acquires or renews the lock. Returns the conflicting lock if another run holds it. */
  async function acquireOrRenew(): Promise<MaintenanceLock | undefined> {
    for (let attempt = 0; attempt < maxFailures; attempt += 1) {
      wasRead = false;
      const stored = await read();
      wasRead = true;
      const conflict = findConflict(stored);
      if (conflict !== undefined) return conflict;
      if (stored !== undefined && ownLeases.has(stored.lease)) {
        if (await callVoter(context, (id) => context.writer(id).renewLease(stored.lease, deadlineMs))) return undefined;
      } else if (stored !== undefined && !isLockObsolete(decodeLock(stored), getView())) {
        // Another run holds the lock for the same member, and that protects this run too.
        return undefined;
      } else if (await write({ ...ownLock, since: Date.now() }, leaseSeconds, stored)) return undefined;
    }
    throw new Error('the lock keeps changing');
  }

  function startRenewal(): void {
    renewalTimer ??= setInterval(
      () => void serialize(acquireOrRenew).catch(() => undefined),
      (leaseSeconds * 1000) / 4,
    );
  }

  /** Writes are down during a rescue, so it pauses only once. Two rescues take the members in the same order. */
  async function pauseAtRandom(): Promise<void> {
    if (hasPaused && plan.action === 'rescue') return;
    hasPaused = true;
    await pause(Math.random() * maxJitterMs);
  }

  async function tryAcquire(step: PlanStep): Promise<GuardResult> {
    try {
      const conflict = await serialize(acquireOrRenew);
      if (conflict !== undefined) {
        const { reason, release } = describeLock(conflict, getView());
        return blocked(`${reason}; ${formatStep(release)}`);
      }
      startRenewal();
      return passed;
    } catch (error) {
      const isDrain = drainStep?.kind === 'ready';
      if (isDenied(error) && (isDrain || !wasRead)) throw new LockDeniedError(errorMessage(error), { cause: error });
      if (isDrain || !wasRead || !(isDenied(error) || isAlarmRefusal(error)))
        return notChecked(`cannot check whether another run is changing the cluster: ${errorMessage(error)}`);
      // The lock is free, and recovery must work even if no key can be written. Jitter separates simultaneous runs.
      if (isDisruptive(step)) await pauseAtRandom();
      return passed;
    }
  }

  function giveUp(): Promise<unknown> {
    clearInterval(renewalTimer);
    renewalTimer = undefined;
    const revoke = async (lease: bigint) => {
      await callVoter(context, (id) => context.writer(id).revokeLease(lease, deadlineMs));
      ownLeases.delete(lease);
    };
    return serialize(() => Promise.allSettled([...ownLeases].map(revoke)));
  }

  return {
    tryAcquire,
    giveUp,

    async *acquire(step: PlanStep): AsyncGenerator<ActionEvent, GuardResult> {
      if (!plan.steps.some(isDisruptive)) return passed;
      const giveUpAt = performance.now() + (drainStep?.seconds ?? defaultWaitSeconds) * 1000;
      for (let failures = 0; ; await pause(1000).then(refresh)) {
        const result = await tryAcquire(step);
        if (result.kind === 'passed') return result;
        failures = result.kind === 'not-checked' ? failures + 1 : 0;
        // If another run has taken over the lock in mid-plan, the rest of the plan may be outdated.
        const wasTakenOver = renewalTimer !== undefined && result.kind === 'blocked';
        const shouldGiveUp = wasTakenOver || (failures >= maxFailures && !isLeaderBusy(getView()));
        if (cancelled.aborted || shouldGiveUp || performance.now() > giveUpAt) return result;
        yield { kind: 'progress', text: `waiting: ${result.reason}`, blockedBy: result.reason };
      }
    },

    async holdIfFree(): Promise<void> {
      await serialize(acquireOrRenew).catch(() => undefined);
      startRenewal();
    },

    prepare: (view: ClusterView, member: MemberView, leaseClock: LeaseClock | undefined): Promise<boolean> =>
      serialize(async () => {
        const stored = await read();
        if (findConflict(stored) !== undefined) return false;
        const lock = toPreparedLock(ownLock, view, { ...member.sample, leaseClock }, Date.now());
        return write(lock, timings.drainLockSeconds, stored);
      }).catch((error: unknown) => {
        if (isDenied(error)) throw new LockDeniedError(errorMessage(error), { cause: error });
        throw new Error(`the lock could not be written: ${errorMessage(error)}`, { cause: error });
      }),

    async readForMember(memberId: string): Promise<KeyWithValue | undefined> {
      const stored = await read();
      return stored && !ownLeases.has(stored.lease) && decodeLock(stored).memberId === memberId ? stored : undefined;
    },

    release: ({ lease }: KeyWithValue): Promise<void> =>
      callVoter(context, (id) =>
        // Unlike a transaction, both calls work while the database is full.
        lease === 0n
          ? context.writer(id).delete(lockKey, deadlineMs)
          : context.writer(id).revokeLease(lease, deadlineMs),
      ),
  };
}

/** No lease can be renewed while the leader is being defragmented. */
const estimateLeaseSeconds = (step: PlanStep): number =>
  timings.lockLeaseSeconds + (step.kind === 'defragment' ? Math.ceil(2 * (step.seconds ?? 0)) : 0);

/** The leader serves no request while another run defragments it. */
const isLeaderBusy = ({ members }: ClusterView): boolean =>
  members.some(
    (member) => member.role === 'leader' && (hasIssue(member, 'defragmenting') || member.state.kind === 'hung'),
  );

/** Calls the leader, and another voter if that fails, because the leader may be the member under maintenance. */
async function callVoter<T>({ getView }: LockContext, call: (memberId: string) => Promise<T>): Promise<T> {
  const voters = getView().members.filter(
    (member) => isVoter(member) && !isUnavailable(member) && !member.sample.witness,
  );
  const rank = (member: MemberView) => (hasIssue(member, 'not-serving') ? 2 : Number(member.role !== 'leader'));
  const [first, second] = voters.toSorted((a, b) => rank(a) - rank(b));
  if (first === undefined) throw new Error('all voters are unreachable');
  try {
    return await call(first.id);
  } catch (error) {
    if (second === undefined || isDenied(error)) throw error;
    return call(second.id);
  }
}
