import { slowReadSeconds } from '../../model/metrics/evaluate-query.ts';
import { findHighestStatus } from '../../model/sample/raft-status.ts';
import type { ClusterSample, LinearizableSample } from '../../model/sample/sample.ts';
import { EtcdError, toSampleError } from '../transport/etcd-error.ts';
import type { EtcdClient } from '../transport/grpc/etcd-client.ts';
import { grpcCodes } from '../transport/grpc/grpc-call.ts';
import { isDenied, needsNewToken } from '../transport/grpc/rpc-errors.ts';
import { StalledConnectionError } from '../transport/hedged-request.ts';
import { decodeLock, lockKey } from '../transport/lock-key.ts';

export type VoterClient = { readonly id: string; readonly client: EtcdClient };

const retrySeconds = 5;

/**
 * Runs linearizable reads on their own schedule and deadline. Each costs the leader a round of heartbeats (but no raft
 * entry), so members read one at a time, round-robin. A failed or slow read is repeated soon.
 */
export function createLinearizableReads(everySeconds: number, deadlineMs: number, signal: AbortSignal) {
  const last = new Map<string, LinearizableSample>();
  /** The members whose last read failed or was slow, the oldest read first. */
  const retryIds = new Set<string>();
  let readAt = Number.NEGATIVE_INFINITY;
  let busy = false;
  let nextIndex = 0;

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
      busy = false;
    }
  };

  return {
    /** Starts a read in the background if one is due and none is running. */
    readIfDue: (readers: readonly VoterClient[]) => {
      const [retry] = [...retryIds].flatMap((id) => readers.find((reader) => reader.id === id) ?? []);
      const reader = retry ?? readers[nextIndex % Math.max(1, readers.length)];
      const waitSeconds = retry === undefined ? everySeconds : Math.min(retrySeconds, everySeconds);
      if (busy || reader === undefined || performance.now() < readAt + waitSeconds * 1000) return;
      busy = true;
      if (retry === undefined) nextIndex += 1;
      readAt = performance.now();
      void read(reader);
    },
    getLast: (id: string) => last.get(id),
  };
}

type LockState = Pick<ClusterSample, 'reservation' | 'lockProblem'>;

/** etcd counts and logs each denied request. */
const retryDeniedMs = 30_000;

/**
 * Reads the maintenance lock for every sample, so that no safety decision rests on an older read. The read is
 * serializable, goes to the member with the highest revision, and is skipped while that revision is unchanged.
 */
export function createLockReader() {
  let last: { readonly sample: ClusterSample; readonly revision?: bigint; readonly state: LockState } | undefined;

  return async (sample: ClusterSample, readers: readonly VoterClient[], deadlineMs: number): Promise<LockState> => {
    const newest = findHighestStatus(sample, 'revision');
    if (last !== undefined && last.sample.clusterId === sample.clusterId) {
      const isStillDenied = last.state.lockProblem === 'denied' && sample.mono - last.sample.mono < retryDeniedMs;
      if (isStillDenied || (newest !== undefined && newest.revision === last.revision)) return last.state;
    }
    const isCurrent = ({ id }: VoterClient) =>
      sample.members.some((member) => member.id === id && member.status?.revision === newest?.revision);
    const reader = readers.find(isCurrent) ?? readers[0];
    try {
      if (reader === undefined) return { lockProblem: 'unreadable' };
      const { kvs, revision } = await reader.client.values({ key: lockKey, limit: 1 }, deadlineMs);
      last = { sample, revision, state: kvs[0] ? { reservation: decodeLock(kvs[0]) } : {} };
    } catch (error) {
      last = { sample, state: { lockProblem: isDenied(error) ? 'denied' : 'unreadable' } };
    }
    return last.state;
  };
}
