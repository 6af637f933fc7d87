import { seesLeader } from '../../model/sample/access.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { endsWithin } from '../../system/deadline.ts';
import { errorMessage } from '../../text/errors.ts';
import { shorten } from '../../text/shorten.ts';
import { isDenied } from '../wire/grpc/rpc-error-text.ts';
import type { ReadValues } from './node-keys.ts';
import { afterRefusalMs, readNodes, type StoredNodes } from './read-nodes.ts';

/** The voters that answer, by id. */
export type NodeReaders = ReadonlyMap<string, ReadValues>;

/** The last read that worked. */
export type LastRead = StoredNodes & {
  /** The sample for which it was made, and the member that was asked as it was in that sample. */
  readonly sample: ClusterSample;
  readonly from: MemberSample;
};

/** After so many failures in a row, half a minute, what was read before no longer counts. */
const mostFailures = 6;
const longestPauseMs = 60_000;

/** Reads the nodes from the member that is furthest on. No answer replaces a newer one, and no member has two reads open. */
export function createNodeReads() {
  let last: LastRead | undefined;
  /** Data before this revision are older than what is known. */
  let leastRevision = 0n;
  let failure: { count: number; memberId: string; againAt: number; text: string; mayPass: boolean } | undefined;
  const busy = new Set<string>();

  const readFrom = async (from: MemberSample, values: ReadValues, sample: ClusterSample, whole: boolean) => {
    const checked = readingCluster(values, sample.clusterId, leastRevision);
    let revision = leastRevision;
    const read: ReadValues = async (wanted) => {
      const answer = await checked(wanted);
      if (answer.revision > revision) revision = answer.revision;
      return answer;
    };
    const isNewest = () => last === undefined || last.sample.mono < sample.mono;
    busy.add(from.id);
    try {
      const stored = await readNodes({ read, members: sample.members, whole, now: sample.mono }, last);
      if (!isNewest() || revision < leastRevision) return;
      last = { ...stored, sample, from };
      leastRevision = revision;
      failure = undefined;
    } catch (error) {
      if (isNewest()) noteFailure(error, from.id, sample.mono);
    } finally {
      busy.delete(from.id);
    }
  };

  const noteFailure = (error: unknown, memberId: string, mono: number) => {
    const count = (failure?.count ?? 0) + 1;
    if (count >= mostFailures) {
      last = undefined;
      leastRevision = 0n;
    }
    const isRefused = isDenied(error) && last?.prefix === undefined;
    const pauseMs = isRefused ? afterRefusalMs : Math.min((2 ** (count - 1) - 1) * 1000, longestPauseMs);
    const text = isRefused ? 'this user is not allowed to read nodes' : `nodes cannot be read: ${errorMessage(error)}`;
    failure = {
      count,
      memberId,
      againAt: mono + pauseMs,
      text: shorten(text),
      mayPass: !isRefused && count < mostFailures / 2,
    };
  };

  const bestFirst = (a: MemberSample, b: MemberSample): number =>
    Number(a.id === failure?.memberId) - Number(b.id === failure?.memberId) ||
    Number(seesLeader(b) === true) - Number(seesLeader(a) === true) ||
    Number((b.status?.revision ?? 0n) - (a.status?.revision ?? 0n)) ||
    Number(leads(b)) - Number(leads(a));

  return {
    /** Waits no longer than `waitMs`; for a whole read a second member is asked after half of it. A later answer counts for the next sample. */
    read: async (sample: ClusterSample, readers: NodeReaders, whole: boolean, waitMs: number): Promise<void> => {
      const present = presentRevision(sample);
      if (whole && present !== undefined && present < leastRevision) leastRevision = present;
      const able = sample.members.filter(
        ({ id, status }) => readers.has(id) && !busy.has(id) && (status?.revision ?? leastRevision) >= leastRevision,
      );
      let open: Promise<void>[] = [];
      const [first, second] = able.sort(bestFirst);
      for (const member of [first, whole ? second : undefined]) {
        if (last?.sample === sample || sample.mono < (failure?.againAt ?? 0)) return;
        const values = member && readers.get(member.id);
        if (values) open.push(readFrom(member, values, sample, whole));
        if (open.length > 0 && (await endsWithin(Promise.race(open), waitMs / 2))) open = [];
      }
    },
    last: (): LastRead | undefined => last,
    /** Whether the first answer, or the end of a search by address, is still to come. */
    isPending: (): boolean => (last ? last.search?.next !== undefined : (failure?.mayPass ?? busy.size > 0)),
    /** Why nothing is known. */
    problem: (): string | undefined =>
      last ? undefined : (failure?.text ?? (busy.size > 0 ? 'the nodes have not been read yet' : undefined)),
  };
}

/** Rejects answers of another cluster, and those before a revision: behind a load balancer another server may answer than the one that told its Status. */
export const readingCluster =
  (values: ReadValues, clusterId: string | undefined, leastRevision: bigint): ReadValues =>
  async (wanted) => {
    const answer = await values(wanted);
    if (answer.from.clusterId !== clusterId) throw new Error('a different cluster responded');
    if (answer.revision < leastRevision) throw new Error('the member that responded is lagging');
    return answer;
  };

const leads = ({ id, status }: MemberSample): boolean => status?.leaderId === id;

/** The revision of a member that cannot be behind. When that is lower than before, the cluster was restored. */
function presentRevision({ members }: ClusterSample): bigint | undefined {
  const { status } = members.find((member) => leads(member) || members.length === 1) ?? {};
  return status && status.appliedIndex >= status.raftIndex ? status.revision : undefined;
}
