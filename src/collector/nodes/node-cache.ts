import { isDenied } from '../../etcd/transport/grpc/rpc-errors.ts';
import { seesLeader } from '../../model/sample/access.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { errorMessage } from '../../text/errors.ts';
import { shorten } from '../../util/shorten.ts';
import type { ReadValues } from './node-keys.ts';
import { deniedBackoffMs, readNodes, type StoredNodes } from './read-nodes.ts';

/** The reachable voters, by member ID. */
export type NodeReaders = ReadonlyMap<string, ReadValues>;

/** The last successful read. */
export type LastNodeRead = StoredNodes & {
  /** The sample that triggered the read. `from` is the queried member in that sample. */
  readonly sample: ClusterSample;
  readonly from: MemberSample;
};

/** The last result is dropped after this many consecutive failures, which take half a minute. */
const maxFailures = 6;
const maxBackoffMs = 60_000;

/** Reads nodes from the most up-to-date member, one read per member at a time. Stale responses are dropped. */
export function createNodeCache(readsEvents = false) {
  let last: LastNodeRead | undefined;
  /** Responses below this revision are stale. */
  let minRevision = 0n;
  let failure: { count: number; memberId: string; retryAt: number; text: string; isTransient: boolean } | undefined;
  const busyIds = new Set<string>();

  const readFrom = async (from: MemberSample, reader: ReadValues, sample: ClusterSample, isFull: boolean) => {
    const guarded = guardReader(reader, sample.clusterId, minRevision);
    let revision = minRevision;
    const read: ReadValues = async (request) => {
      const response = await guarded(request);
      if (response.revision > revision) revision = response.revision;
      return response;
    };
    const isNewest = () => last === undefined || last.sample.mono < sample.mono;
    busyIds.add(from.id);
    try {
      const stored = await readNodes({ read, members: sample.members, isFull, readsEvents, now: sample.mono }, last);
      if (!isNewest() || revision < minRevision) return;
      last = { ...stored, sample, from };
      minRevision = revision;
      failure = undefined;
    } catch (error) {
      if (isNewest()) recordFailure(error, from.id, sample.mono);
    } finally {
      busyIds.delete(from.id);
    }
  };

  const recordFailure = (error: unknown, memberId: string, mono: number) => {
    const count = (failure?.count ?? 0) + 1;
    if (count >= maxFailures) {
      last = undefined;
      minRevision = 0n;
    }
    const isRefused = isDenied(error) && last?.prefix === undefined;
    const pauseMs = isRefused ? deniedBackoffMs : Math.min((2 ** (count - 1) - 1) * 1000, maxBackoffMs);
    const text = isRefused ? 'this user is not allowed to read nodes' : `nodes cannot be read: ${errorMessage(error)}`;
    const isTransient = !isRefused && count < maxFailures / 2;
    failure = { count, memberId, retryAt: mono + pauseMs, text: shorten(text), isTransient };
  };

  const detectRestore = (sample: ClusterSample) => {
    const revision = findCurrentRevision(sample);
    if (revision !== undefined && revision < minRevision) minRevision = revision;
  };

  const compareReaders = (a: MemberSample, b: MemberSample): number =>
    Number(a.id === failure?.memberId) - Number(b.id === failure?.memberId) ||
    Number(seesLeader(b) === true) - Number(seesLeader(a) === true) ||
    Number((b.status?.revision ?? 0n) - (a.status?.revision ?? 0n)) ||
    Number(isLeader(b)) - Number(isLeader(a));

  return {
    /**
     * Waits up to `waitMs`, and leaves a slower response to the next sample. A full read is hedged on a second member.
     */
    read: async (sample: ClusterSample, readers: NodeReaders, isFull: boolean, waitMs: number): Promise<void> => {
      if (isFull) detectRestore(sample);
      const eligible = sample.members.filter(
        ({ id, status }) => readers.has(id) && !busyIds.has(id) && (status?.revision ?? minRevision) >= minRevision,
      );
      let inFlight: Promise<void>[] = [];
      const [first, second] = eligible.sort(compareReaders);
      for (const member of [first, isFull ? second : undefined]) {
        if (last?.sample === sample || sample.mono < (failure?.retryAt ?? 0)) return;
        const reader = member && readers.get(member.id);
        if (reader) inFlight.push(readFrom(member, reader, sample, isFull));
        if (inFlight.length > 0 && (await waitAtMost(Promise.race(inFlight), waitMs / 2))) inFlight = [];
      }
    },
    last: (): LastNodeRead | undefined => last,
    /** Whether the first response or a search by address is still outstanding. */
    isPending: (): boolean => (last ? last.search?.nextKey !== undefined : (failure?.isTransient ?? busyIds.size > 0)),
    /** Explains why there is no result. */
    problem: (): string | undefined =>
      last ? undefined : (failure?.text ?? (busyIds.size > 0 ? 'the nodes have not been read yet' : undefined)),
  };
}

/** Rejects stale or foreign responses, because a load balancer can route the read and Status differently. */
export const guardReader =
  (reader: ReadValues, clusterId: string | undefined, minRevision: bigint): ReadValues =>
  async (request) => {
    const response = await reader(request);
    if (response.from.clusterId !== clusterId) throw new Error('a different cluster responded');
    if (response.revision < minRevision) throw new Error('the member that responded is lagging');
    return response;
  };

const isLeader = ({ id, status }: MemberSample): boolean => status?.leaderId === id;

/** Returns the revision of a member that cannot be lagging. A decrease means that the cluster was restored. */
function findCurrentRevision({ members }: ClusterSample): bigint | undefined {
  const { status } = members.find((member) => isLeader(member) || members.length === 1) ?? {};
  return status && status.appliedIndex >= status.raftIndex ? status.revision : undefined;
}
