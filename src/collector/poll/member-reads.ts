import { Code } from '@connectrpc/connect';
import { EtcdError, toSampleError } from '../../etcd/transport/etcd-error.ts';
import type { EtcdClient, KeyWithValue } from '../../etcd/transport/grpc/etcd-client.ts';
import { isDenied, needsNewToken } from '../../etcd/transport/grpc/rpc-errors.ts';
import { decodeLock, lockKey } from '../../etcd/transport/lock-key.ts';
import { timings } from '../../model/core/timings.ts';
import { isLearner, seesLeader } from '../../model/sample/access.ts';
import { findHighestStatus, findLeaderSample } from '../../model/sample/raft-status.ts';
import type { ClusterSample, LinearizableSample, MemberSample } from '../../model/sample/sample.ts';
import { waitAtMost } from '../../system/deadline.ts';

export type VoterClient = { readonly id: string; readonly client: EtcdClient };

type ReadOptions = {
  readonly deadlineMs: number;
  /** Whether a sample waits for its reads until their deadline, because no later sample can take the result. */
  readonly waitsForResult: boolean;
  readonly signal: AbortSignal;
};

type StoredLock = { readonly revision: bigint; readonly found: KeyWithValue | undefined };
type LockState = Pick<ClusterSample, 'reservation' | 'lockProblem'>;

type Read = {
  /** Monotonic ms. */
  readonly startedMono: number;
  readonly term: bigint | undefined;
  readonly done: Promise<void>;
  /** Undefined while the read is running. */
  outcome?: ReadOutcome;
};

type ReadOutcome = {
  readonly result: LinearizableSample;
  readonly lock?: StoredLock | undefined;
  readonly isDenied?: boolean | undefined;
};

/** `last` is the result of the newest read that has ended. */
type MemberReads = { newest?: Read | undefined; last?: LinearizableSample | undefined; slowCount: number };

const overdueMs = timings.overdueReadSeconds * 1000;

/** No read can complete until a failed leader is replaced, and the sample that shows the failure must not wait. */
const failoverWaitMs = 200;

/** etcd counts a request as a slow apply after 100 ms. The margin allows for the error in the round trip. */
const slowApplySeconds = 0.08;

/**
 * Reads the maintenance lock through every voter on every poll. The read is linearizable, so it completes only if the
 * member reaches the leader, the leader has quorum, and the member has applied every committed entry. It costs the
 * leader a round of heartbeats, but no raft entry.
 */
export function createMemberReads({ deadlineMs, waitsForResult, signal }: ReadOptions) {
  const members = new Map<string, MemberReads>();
  const getReads = (id: string) => members.getOrInsertComputed(id, (): MemberReads => ({ slowCount: 0 }));
  const maxWaitMs = waitsForResult ? 2 * deadlineMs : overdueMs;
  let lastLock: { readonly clusterId: string | undefined; readonly lock: StoredLock } | undefined;

  function startRead(reads: MemberReads, { status }: MemberSample, client: EtcdClient): Read {
    const record = (outcome: ReadOutcome) => {
      read.outcome = outcome;
      if (reads.newest === read) reads.last = outcome.result;
      const seconds = (performance.now() - read.startedMono) / 1000;
      if (seconds - (status?.rttSeconds ?? 0) > slowApplySeconds) reads.slowCount += 1;
    };
    const startedMono = performance.now();
    const read: Read = { startedMono, term: status?.term, done: sendRead(client, deadlineMs, signal).then(record) };
    return read;
  }

  const listNewest = (sample: Pick<ClusterSample, 'members'>): readonly Read[] =>
    sample.members.flatMap(({ id }) => members.get(id)?.newest ?? []);

  /** Without a linearizable read, as during an election, the member with the highest revision knows the most. */
  async function readLockLocally(sample: ClusterSample, voters: readonly VoterClient[]) {
    const newest = findHighestStatus(sample, 'revision');
    if (lastLock && lastLock.clusterId === sample.clusterId && lastLock.lock.revision === newest?.revision)
      return lastLock.lock;
    const voter = voters.find(({ id }) =>
      sample.members.some((member) => member.id === id && member.status === newest),
    );
    const response = await voter?.client.values({ key: lockKey, limit: 1 }, overdueMs);
    return response && { revision: response.revision, found: response.kvs[0] };
  }

  return {
    /** Call this as soon as a member has been polled, so that it need not wait for a slower one. */
    start: (member: MemberSample, client: EtcdClient | undefined): void => {
      const reads = getReads(member.id);
      // A learner rejects the read, and a member without a leader would block it.
      if (client === undefined || isLearner(member) || seesLeader(member) === false) {
        reads.newest = undefined;
        reads.last = undefined;
      } else if (isDue(reads.newest, member)) reads.newest = startRead(reads, member, client);
    },

    /** Waits until each read has ended or is overdue. A later result goes into a later sample. */
    addResults: async (polled: ClusterSample, voters: readonly VoterClient[]): Promise<readonly MemberSample[]> => {
      for (const id of members.keys()) if (!polled.members.some((member) => member.id === id)) members.delete(id);
      const isLeaderSilent = findLeaderSample(polled)?.statusError !== undefined;
      await waitForReads(listNewest(polled), isLeaderSilent ? failoverWaitMs : maxWaitMs);
      return polled.members.map((member) => {
        const { newest, last, slowCount } = getReads(member.id);
        const isOverdue = newest && newest.outcome === undefined && performance.now() - newest.startedMono >= overdueMs;
        const total = voters.find(({ id }) => id === member.id)?.client.countReads() ?? 0;
        return {
          ...member,
          linearizable: last,
          ...(isOverdue && { isReadOverdue: true }),
          ownReads: { total, slow: slowCount },
        };
      });
    },

    /** No safety decision rests on a lock that was read before this sample began, unless nothing was written since. */
    readLock: async (sample: ClusterSample, voters: readonly VoterClient[]): Promise<LockState> => {
      const reads = listNewest(sample);
      const locks = reads.flatMap(({ startedMono, outcome }) => (startedMono >= sample.mono && outcome?.lock) || []);
      const [newest] = locks.sort((a, b) => Number(b.revision - a.revision));
      if (newest === undefined && reads.some(({ outcome }) => outcome?.isDenied)) return { lockProblem: 'denied' };
      try {
        const lock = newest ?? (await readLockLocally(sample, voters));
        if (lock === undefined) return { lockProblem: 'unreadable' };
        lastLock = { clusterId: sample.clusterId, lock };
        return lock.found ? { reservation: decodeLock(lock.found) } : {};
      } catch (error) {
        return { lockProblem: isDenied(error) ? 'denied' : 'unreadable' };
      }
    },
  };
}

/** Waits until each read has ended or is `maxAgeMs` old. The margin is for a timer that fires early. */
async function waitForReads(reads: readonly Read[], maxAgeMs: number): Promise<void> {
  const now = performance.now();
  const awaited = reads.filter(({ outcome, startedMono }) => outcome === undefined && now - startedMono < maxAgeMs);
  if (awaited.length === 0) return;
  const newestMono = Math.max(...awaited.map(({ startedMono }) => startedMono));
  await waitAtMost(Promise.all(awaited.map(({ done }) => done)), newestMono + maxAgeMs + 5 - now);
}

/** A member has one read at a time, but a read from an earlier term says nothing about the current leader. */
function isDue(read: Read | undefined, { status }: MemberSample): boolean {
  if (read === undefined || read.term !== status?.term) return true;
  // etcd counts and logs each denied request.
  if (read.outcome?.isDenied) return performance.now() - read.startedMono >= timings.deniedReadSeconds * 1000;
  return read.outcome !== undefined;
}

async function sendRead(client: EtcdClient, deadlineMs: number, signal: AbortSignal): Promise<ReadOutcome> {
  const at = Date.now();
  const started = performance.now();
  try {
    const { seconds, ...lock } = await client.getLinearizable(lockKey, deadlineMs, signal);
    return { result: { at, seconds }, lock };
  } catch (error) {
    // etcd checks permissions last, so the member has done all the work of a read.
    const isServed = needsNewToken(error) || (error instanceof EtcdError && error.grpcCode === Code.PermissionDenied);
    const seconds = (performance.now() - started) / 1000;
    return { result: isServed ? { at, seconds } : { at, error: toSampleError(error) }, isDenied: isDenied(error) };
  }
}
