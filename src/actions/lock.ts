import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import type { KeyWithValue } from '../collector/transport/grpc/etcd-client.ts';
import { isAlarmRefusal, isDenied } from '../collector/transport/grpc/rpc-errors.ts';
import { decodeLock, encodeLock, lockKey } from '../collector/transport/lock-key.ts';
import type { MemberClients } from '../collector/transport/member-clients.ts';
import type { ActionEvent } from '../model/actions/outcome.ts';
import type { ActionPlan, PlanStep } from '../model/actions/plan.ts';
import { isDisruptive } from '../model/actions/steps.ts';
import { formatStep } from '../model/core/step.ts';
import { timings } from '../model/core/timings.ts';
import { describeLock, isLockObsolete, toPreparedLock } from '../model/maintenance/lock.ts';
import type { MaintenanceLock } from '../model/sample/sample.ts';
import { hasIssue, isUnavailable } from '../model/view/member-state.ts';
import { isVoter } from '../model/view/quorum.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import { errorMessage } from '../text/errors.ts';

export type LockContext = Pick<MemberClients, 'client' | 'writer'> & {
  /** Returns the latest view. */
  readonly view: () => ClusterView;
  /** Takes a new sample. */
  readonly refresh: () => Promise<ClusterView>;
  readonly cancelled: AbortSignal;
  readonly deadlineMs: number;
};

export type Lock = ReturnType<typeof createLock>;

/** The user has no permission to read or write the lock, so a drain cannot be protected. */
export class LockDeniedError extends Error {}

const defaultWaitSeconds = 30 * 60;
/** More failures in a row than this are not explained by an election. */
const maxFailures = 3;
/** Long compared with the time in which a sample shows another run's defragmentation. */
const maxJitterMs = 8000;

/**
 * The maintenance lock, as one run uses it. A run only ever revokes leases that it has granted for its own duration.
 * A prepared lock therefore survives timeouts, signals and other runs for the same member.
 */
export function createLock(plan: ActionPlan, context: LockContext) {
  const { view, refresh, cancelled, deadlineMs } = context;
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
  let renewal: NodeJS.Timeout | undefined;
  let queue: Promise<unknown> = Promise.resolve();

  /** Runs one change of the key at a time, so that a renewal cannot overtake `prepare` or `close`. */
  function serialize<T>(work: () => Promise<T>): Promise<T> {
    const result = queue.then(work);
    queue = result.catch(() => undefined);
    return result;
  }

  const read = () => callVoter(context, async (id) => (await context.client(id).getLatest(lockKey, deadlineMs)).found);

  function findConflict(found: KeyWithValue | undefined): MaintenanceLock | undefined {
    if (found === undefined || ownLeases.has(found.lease)) return undefined;
    const existing = decodeLock(found);
    const isSameMember = ownLock.memberId !== undefined && existing.memberId === ownLock.memberId;
    return isSameMember || isLockObsolete(existing, view()) ? undefined : existing;
  }

  /** Replaces `found`, unless the key has changed since it was read. */
  const write = (lock: MaintenanceLock, seconds: number, found: KeyWithValue | undefined) =>
    callVoter(context, async (id) => {
      const lease = await context.writer(id).grantLease(seconds, deadlineMs);
      if (lock.phase === 'running') ownLeases.add(lease);
      return context
        .writer(id)
        .putIf({ key: lockKey, value: encodeLock(lock), lease }, found?.modRevision ?? 0n, deadlineMs);
    });

  /** Takes or renews the lock. Returns the lock of another run if that is in the way. */
  async function hold(): Promise<MaintenanceLock | undefined> {
    for (let attempt = 0; attempt < maxFailures; attempt += 1) {
      const found = await read();
      const conflict = findConflict(found);
      if (conflict !== undefined) return conflict;
      if (found !== undefined && ownLeases.has(found.lease)) {
        if (await callVoter(context, (id) => context.writer(id).renewLease(found.lease, deadlineMs))) return undefined;
      } else if (found !== undefined && !isLockObsolete(decodeLock(found), view())) {
        // Another run holds the lock for the same member, and that protects this run too.
        return undefined;
      } else if (await write(ownLock, leaseSeconds, found)) return undefined;
    }
    throw new Error('the lock keeps changing');
  }

  function startRenewal(): void {
    renewal ??= setInterval(() => void serialize(hold).catch(() => undefined), (leaseSeconds * 1000) / 4);
  }

  /** Makes one attempt. Returns why the run has to wait, or undefined if it can go on. */
  async function tryAcquire(step: PlanStep): Promise<{ readonly text: string; readonly isError: boolean } | undefined> {
    try {
      const conflict = await serialize(hold);
      if (conflict === undefined) return void startRenewal();
      const { reason, release } = describeLock(conflict, view());
      return { text: `${reason}; ${formatStep(release)}`, isError: false };
    } catch (error) {
      if (isDenied(error) && drainStep?.kind === 'ready')
        throw new LockDeniedError(errorMessage(error), { cause: error });
      if (!isDenied(error) && !isAlarmRefusal(error))
        return {
          text: `cannot check whether another run is changing the cluster: ${errorMessage(error)}`,
          isError: true,
        };
      // A rescue has to work although no key can be written. Jitter keeps runs that start together apart.
      if (isDisruptive(step)) await pause(Math.random() * maxJitterMs);
      return undefined;
    }
  }

  return {
    /** Waits until this run holds the lock. Returns the reason if it gives up. */
    async *acquire(step: PlanStep): AsyncGenerator<ActionEvent, string | undefined> {
      // Waiting for a member to return harms nobody, so it takes the lock only if that is free.
      if (step.kind === 'back') return void (await tryAcquire(step).finally(startRenewal));
      if (!plan.steps.some(isDisruptive)) return undefined;
      const giveUpAt = performance.now() + (drainStep?.seconds ?? defaultWaitSeconds) * 1000;
      for (let failures = 0; ; await pause(1000).then(refresh)) {
        const blocker = await tryAcquire(step);
        if (blocker === undefined) return undefined;
        failures = blocker.isError ? failures + 1 : 0;
        // If another run has taken over the lock in mid-plan, the rest of the plan may be outdated.
        const wasTakenOver = renewal !== undefined && !blocker.isError;
        const shouldGiveUp = wasTakenOver || (failures >= maxFailures && !isLeaderBusy(view()));
        if (cancelled.aborted || shouldGiveUp || performance.now() > giveUpAt) return blocker.text;
        yield { kind: 'progress', text: `waiting: ${blocker.text}`, waitsFor: blocker.text };
      }
    },

    /** Writes the lock that outlives this run. Returns true only if etcd has confirmed the write. */
    prepare: (member: MemberView): Promise<boolean> =>
      serialize(async () => {
        const found = await read();
        if (findConflict(found) !== undefined) return false;
        return write(toPreparedLock(ownLock, member, Date.now()), timings.drainLockSeconds, found);
      }).catch((error: unknown) => {
        if (isDenied(error)) throw new LockDeniedError(errorMessage(error), { cause: error });
        throw new Error(`the lock could not be written: ${errorMessage(error)}`, { cause: error });
      }),

    /** Reads the lock if it is held for this member by anyone but this run. */
    async readFor(memberId: string): Promise<KeyWithValue | undefined> {
      const found = await read();
      return found && !ownLeases.has(found.lease) && decodeLock(found).memberId === memberId ? found : undefined;
    },

    /** Removes a lock that `readFor` has returned. A newer lock has another lease, and stays. */
    release: ({ lease }: KeyWithValue): Promise<void> =>
      callVoter(context, (id) =>
        // Unlike a transaction, both calls work while the database is full.
        lease === 0n
          ? context.writer(id).delete(lockKey, deadlineMs)
          : context.writer(id).revokeLease(lease, deadlineMs),
      ),

    close(): Promise<unknown> {
      clearInterval(renewal);
      const revoke = (lease: bigint) => callVoter(context, (id) => context.writer(id).revokeLease(lease, deadlineMs));
      // A lease that cannot be revoked expires.
      return serialize(() => Promise.allSettled([...ownLeases].map(revoke)));
    },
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
async function callVoter<T>({ view }: LockContext, call: (memberId: string) => Promise<T>): Promise<T> {
  const voters = view().members.filter((member) => isVoter(member) && !isUnavailable(member));
  const [first, second] = voters.toSorted((a, b) => Number(b.role === 'leader') - Number(a.role === 'leader'));
  if (first === undefined) throw new Error('all voters are unreachable');
  try {
    return await call(first.id);
  } catch (error) {
    if (second === undefined || isDenied(error)) throw error;
    return call(second.id);
  }
}
