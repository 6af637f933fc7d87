import { isMaintenanceLikely } from '../../model/history/cordoned-nodes.ts';
import { slowReadSeconds } from '../../model/metrics/evaluate-query.ts';
import { seesLeader } from '../../model/sample/access.ts';
import { findHighestStatus, findLeaderSample } from '../../model/sample/raft-status.ts';
import type { ClusterSample, LinearizableSample, MemberSample } from '../../model/sample/sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { getOrCreate } from '../../util/collections.ts';
import { EtcdError, toSampleError } from '../transport/etcd-error.ts';
import type { EtcdClient } from '../transport/grpc/etcd-client.ts';
import { grpcCodes } from '../transport/grpc/grpc-call.ts';
import { isDenied, needsNewToken } from '../transport/grpc/rpc-errors.ts';
import { StalledConnectionError, sendToAny } from '../transport/hedged-request.ts';
import { decodeLock, lockKey } from '../transport/lock-key.ts';

export type VoterClient = { readonly id: string; readonly client: EtcdClient };

const retrySeconds = 5;
/** How often every voter reads if that is the only proof that it reaches the leader, and during a maintenance. */
const proofSeconds = { normal: 5, maintenance: 1.5 };
const overdueMs = 1000;
const readWaitMs = 200;

/**
 * Runs linearizable reads on their own schedule and deadline. Each costs the leader a round of heartbeats (but no raft
 * entry), so members normally take turns. A failed or slow read is repeated soon.
 */
export function createLinearizableReads(everySeconds: number, deadlineMs: number, signal: AbortSignal) {
  const last = new Map<string, LinearizableSample>();
  /** The members whose last read failed or was slow, the oldest read first. */
  const retryIds = new Set<string>();
  let readAt = Number.NEGATIVE_INFINITY;
  let turnAt = Number.NEGATIVE_INFINITY;
  let turnTerm: bigint | undefined;
  /** At most one read per member, with its start in monotonic ms. */
  const running = new Map<string, { readonly since: number; readonly done: Promise<void> }>();
  let nextIndex = 0;
  let proof: { readonly mono: number; readonly leaderId: string } | undefined;

  const read = async ({ id, client }: VoterClient) => {
    const at = Date.now();
    const started = performance.now();
    try {
      const readKey = () => client.getLinearizable(lockKey, deadlineMs, signal);
      const { seconds } = await readKey().catch((error) => {
        if (error instanceof StalledConnectionError) return readKey();
        throw error;
      });
      last.set(id, { at, seconds });
    } catch (error) {
      // etcd checks permissions after confirming leadership, so a denial counts as success.
      const denied =
        needsNewToken(error) || (error instanceof EtcdError && error.grpcCode === grpcCodes.permissionDenied);
      const seconds = (performance.now() - started) / 1000;
      last.set(id, denied ? { at, seconds } : { at, error: toSampleError(error) });
    } finally {
      const { seconds = Number.POSITIVE_INFINITY } = last.get(id) ?? {};
      const wasSlow = retryIds.delete(id);
      if (seconds > slowReadSeconds) retryIds.add(id);
      // The first slow read is confirmed or refuted with the next sample.
      if (seconds > slowReadSeconds && Number.isFinite(seconds) && !wasSlow) readAt = Number.NEGATIVE_INFINITY;
      running.delete(id);
    }
  };

  const start = (reader: VoterClient): Promise<void> =>
    getOrCreate(running, reader.id, () => ({ since: performance.now(), done: read(reader) })).done;

  return {
    /** Starts a read in the background if one is due or the term is new. */
    readIfDue: (readers: readonly VoterClient[], term?: bigint) => {
      const [retry] = [...retryIds].flatMap((id) => readers.find((reader) => reader.id === id) ?? []);
      const now = performance.now();
      // Retries do not postpone the turn of the next member.
      const isTurnDue = now >= turnAt + everySeconds * 1000 || term !== turnTerm;
      const isRetryDue = now >= readAt + retrySeconds * 1000;
      const reader = isTurnDue ? readers[nextIndex % readers.length] : isRetryDue && retry;
      if (!reader || running.has(reader.id)) return;
      readAt = now;
      if (isTurnDue) {
        nextIndex += 1;
        turnAt = now;
        turnTerm = term;
      }
      void start(reader);
    },
    /** Starts a read unless one is running, and waits briefly. A slower result goes into a later sample. */
    readNow: async (reader: VoterClient) => {
      await waitAtMost(start(reader), readWaitMs);
    },
    /** The drain gate needs recent proof from each follower. The leader's own page gives that at no cost. */
    readAllIfDue: (sample: ClusterSample, readers: readonly VoterClient[]) => {
      const { mono, lockProblem } = sample;
      const leader = findLeaderSample(sample);
      // etcd counts and logs each denied request, and the gate is closed to such a user anyway.
      if (leader?.status === undefined || lockProblem === 'denied') return;
      const isUrgent = isMaintenanceLikely(sample);
      if (!isUrgent && leader.metrics !== undefined && leader.metrics.relay === undefined) return;
      const seconds = isUrgent ? proofSeconds.maintenance : proofSeconds.normal;
      if (proof?.leaderId === leader.id && mono < proof.mono + seconds * 1000) return;
      proof = { mono, leaderId: leader.id };
      for (const reader of readers) if (isUrgent || reader.id !== leader.id) void start(reader);
    },
    getResult: (id: string): Pick<MemberSample, 'linearizable' | 'isReadOverdue'> => ({
      linearizable: last.get(id),
      ...(performance.now() - (running.get(id)?.since ?? Infinity) > overdueMs && { isReadOverdue: true }),
    }),
  };
}

type LockState = Pick<ClusterSample, 'reservation' | 'lockProblem'>;

/** etcd counts and logs each denied request. */
const retryDeniedMs = 30_000;

/**
 * Reads the maintenance lock for every sample, so that no safety decision rests on an older read. The read is
 * serializable, goes to the member with the highest revision, and is skipped while that revision is unchanged. If that
 * member fails or is slow, the next one is asked.
 */
export function createLockReader() {
  let last: { readonly sample: ClusterSample; readonly revision?: bigint; readonly state: LockState } | undefined;

  return async (sample: ClusterSample, readers: readonly VoterClient[], deadlineMs: number): Promise<LockState> => {
    const newest = findHighestStatus(sample, 'revision');
    if (last !== undefined && last.sample.clusterId === sample.clusterId) {
      const isStillDenied = last.state.lockProblem === 'denied' && sample.mono - last.sample.mono < retryDeniedMs;
      if (isStillDenied || (newest !== undefined && newest.revision === last.revision)) return last.state;
    }
    const ranked = rankLockReaders(sample, readers);
    if (ranked.length === 0) return { lockProblem: 'unreadable' };
    const read = async (reader: VoterClient, timeoutMs: number) => {
      try {
        const { kvs, revision } = await reader.client.values({ key: lockKey, limit: 1 }, timeoutMs);
        // A fallback counts only if it provably has every write that the sample has seen.
        if (reader !== ranked[0] && (newest === undefined || revision < newest.revision))
          throw new Error('the member is lagging');
        return { revision, state: kvs[0] ? { reservation: decodeLock(kvs[0]) } : {} };
      } catch (error) {
        // Every member would deny the same credentials.
        if (isDenied(error) && error.errorCode !== 'password-withheld') return { state: toLockProblem(error) };
        throw error;
      }
    };
    const result = sendToAny(ranked, read, performance.now() + deadlineMs);
    last = { sample, ...(await result.catch((error) => ({ state: toLockProblem(error) }))) };
    return last.state;
  };
}

const toLockProblem = (error: unknown): LockState => ({ lockProblem: isDenied(error) ? 'denied' : 'unreadable' });

/** Highest revision first. Among equals, a member without a leader comes last. */
function rankLockReaders({ members }: ClusterSample, readers: readonly VoterClient[]): VoterClient[] {
  const getRevision = ({ status }: MemberSample) => status?.revision ?? 0n;
  const isLeaderless = (member: MemberSample) => Number(seesLeader(member) === false);
  return members
    .toSorted((a, b) => Number(getRevision(b) - getRevision(a)) || isLeaderless(a) - isLeaderless(b))
    .flatMap((member) => readers.find(({ id }) => id === member.id) ?? []);
}
