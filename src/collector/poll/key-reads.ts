import { slowReadSeconds } from '../../model/metrics/evaluate-query.ts';
import { getAccess, seesLeader } from '../../model/sample/access.ts';
import { findHighestStatus } from '../../model/sample/raft-status.ts';
import type { ClusterSample, LinearizableSample, MemberSample } from '../../model/sample/sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { EtcdError, toSampleError } from '../transport/etcd-error.ts';
import type { EtcdClient } from '../transport/grpc/etcd-client.ts';
import { grpcCodes } from '../transport/grpc/grpc-call.ts';
import { isDenied, needsNewToken } from '../transport/grpc/rpc-errors.ts';
import { StalledConnectionError, sendToAny } from '../transport/hedged-request.ts';
import { decodeLock, lockKey } from '../transport/lock-key.ts';

export type VoterClient = { readonly id: string; readonly client: EtcdClient };

const retrySeconds = 5;
const maintenanceSeconds = 3;
const readWaitMs = 200;

/**
 * Runs linearizable reads on their own schedule and deadline. Each costs the leader a round of heartbeats (but no raft
 * entry), so members read one at a time, round-robin. A failed or slow read is repeated soon.
 */
export function createLinearizableReads(everySeconds: number, deadlineMs: number, signal: AbortSignal) {
  const last = new Map<string, LinearizableSample>();
  /** The members whose last read failed or was slow, the oldest read first. */
  const retryIds = new Set<string>();
  let readAt = Number.NEGATIVE_INFINITY;
  let turnAt = Number.NEGATIVE_INFINITY;
  let turnTerm: bigint | undefined;
  let running: Promise<void> | undefined;
  let nextIndex = 0;
  let turnSeconds = everySeconds;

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
      running = undefined;
    }
  };

  return {
    /** Starts a read in the background if none is running, and one is due or the term is new. */
    readIfDue: (readers: readonly VoterClient[], term?: bigint) => {
      const [retry] = [...retryIds].flatMap((id) => readers.find((reader) => reader.id === id) ?? []);
      const now = performance.now();
      // Retries do not postpone the turn of the next member.
      const isTurnDue = now >= turnAt + turnSeconds * 1000 || term !== turnTerm;
      const isRetryDue = now >= readAt + retrySeconds * 1000;
      const reader = isTurnDue ? readers[nextIndex % readers.length] : isRetryDue && retry;
      if (running || !reader) return;
      readAt = now;
      if (isTurnDue) {
        nextIndex += 1;
        turnAt = now;
        turnTerm = term;
      }
      running = read(reader);
    },
    /** Starts a read unless one is running, and waits briefly. A slower result goes into a later sample. */
    readNow: async (reader: VoterClient) => {
      running ??= read(reader);
      await waitAtMost(running, readWaitMs);
    },
    /** Reads more often during a maintenance without metrics, because only these reads then show a slow member. */
    adjustInterval: ({ members, reservation }: ClusterSample) => {
      const isMaintenance = reservation !== undefined || members.some(({ node }) => node?.cordoned);
      const isUnmeasured = members.some((member) => getAccess(member) === 'api-only');
      turnSeconds = isMaintenance && isUnmeasured ? Math.min(maintenanceSeconds, everySeconds) : everySeconds;
    },
    getLast: (id: string) => last.get(id),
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
