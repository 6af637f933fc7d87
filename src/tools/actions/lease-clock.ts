import { isAlarmRefusal, isDenied } from '../../etcd/transport/grpc/rpc-errors.ts';
import type { MemberClients } from '../../etcd/transport/member-clients.ts';
import { readLeaseClock } from '../../model/history/episodes/restart-evidence.ts';
import { seesLeader } from '../../model/sample/access.ts';
import { isPreparedLock, type LeaseClock } from '../../model/sample/lock-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { waitAtMost } from '../../system/deadline.ts';

type ClockContext = Pick<MemberClients, 'writer'> & { readonly deadlineMs: number };

/** The lease expires after this time if it cannot be revoked. */
const leaseSeconds = 10;
const retryMs = 5000;
/** A slower read continues in the background, so that one member cannot delay the samples. */
const maxWaitMs = 500;

/** Grants an empty lease through the member and revokes it. Its id shows when the member's process started. */
export async function fetchLeaseClock(
  id: string,
  { writer, deadlineMs }: ClockContext,
): Promise<LeaseClock | undefined> {
  const lease = await writer(id).grantOwnLease(leaseSeconds, deadlineMs);
  const clock = readLeaseClock(lease, id, Date.now());
  await writer(id)
    .revokeLease(lease, deadlineMs)
    .catch(() => undefined);
  return clock;
}

type Reading = { connectedMono: number | undefined; retryAtMono: number; clock?: LeaseClock | undefined };

/**
 * Adds the lease clock to the member whose restart a run waits for, if it has no metrics. A restart needs a new
 * connection, so the clock is read once per connection.
 */
export function createLeaseClockReader(context: ClockContext, awaitedId: string | undefined) {
  const readings = new Map<string, Reading>();
  const running = new Set<Promise<void>>();

  function readIfDue(member: MemberSample): readonly Promise<void>[] {
    const { id, status, metrics } = member;
    const last = readings.get(id);
    // A proxy keeps its connection while the member restarts.
    if (last !== undefined && status === undefined) last.retryAtMono = 0;
    if (status === undefined || metrics !== undefined || !seesLeader(member)) return [];
    if (last !== undefined && last.connectedMono === status.connectedMono && performance.now() < last.retryAtMono)
      return [];
    const reading: Reading = { ...last, connectedMono: status.connectedMono, retryAtMono: Number.POSITIVE_INFINITY };
    readings.set(id, reading);
    const work = fetchLeaseClock(id, context).then(
      (clock) => {
        reading.clock = clock;
      },
      (error: unknown) => {
        if (!isDenied(error) && !isAlarmRefusal(error)) reading.retryAtMono = performance.now() + retryMs;
      },
    );
    running.add(work);
    void work.finally(() => running.delete(work));
    return [work];
  }

  return {
    /** Starts the reads that are due. Returns whether they finished quickly, so that a new sample would have them. */
    async update({ lock, members }: ClusterView): Promise<boolean> {
      const lockedId = lock && isPreparedLock(lock) ? lock.memberId : undefined;
      const reads = members.flatMap(({ id, sample }) => (id === awaitedId || id === lockedId ? readIfDue(sample) : []));
      return reads.length > 0 && waitAtMost(Promise.all(reads), maxWaitMs);
    },
    addTo(sample: ClusterSample): ClusterSample {
      const members = sample.members.map((member) => ({ ...member, leaseClock: readings.get(member.id)?.clock }));
      return { ...sample, members };
    },
    /** Waits until no lease is left. */
    close: (): Promise<unknown> => Promise.all(running),
  };
}
