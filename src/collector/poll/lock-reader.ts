import { furthestStatus } from '../../model/sample/furthest-status.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { isDenied } from '../wire/grpc/rpc-error-text.ts';
import { decodeLock, lockKey } from '../wire/lock-key.ts';
import type { Reader } from './linearizable-reads.ts';

type LockState = Pick<ClusterSample, 'reservation' | 'lockProblem'>;

/** etcd counts and logs each denied request. */
const retryDeniedMs = 30_000;

/**
 * Returns a function that reads the maintenance lock for a sample, so that no yes rests on an older read. It is a
 * serializable read from the member with the highest revision, and it is skipped while that revision is unchanged.
 */
export function createLockReader() {
  let last: { readonly sample: ClusterSample; readonly revision?: bigint; readonly state: LockState } | undefined;

  return async (sample: ClusterSample, readers: readonly Reader[], deadlineMs: number): Promise<LockState> => {
    const furthest = furthestStatus(sample, 'revision');
    if (last !== undefined && last.sample.clusterId === sample.clusterId) {
      const isDeniedStill = last.state.lockProblem === 'denied' && sample.mono - last.sample.mono < retryDeniedMs;
      if (isDeniedStill || (furthest !== undefined && furthest.revision === last.revision)) return last.state;
    }
    const isCurrent = ({ id }: Reader) =>
      sample.members.some((member) => member.id === id && member.status?.revision === furthest?.revision);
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
