import { seesLeader } from '../../model/sample/access.ts';
import { findHighestStatus } from '../../model/sample/raft-status.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import type { LastNodeRead } from './node-cache.ts';
import type { NodeWalActivity } from './node-wal-tracker.ts';

/** Minimum time between reads. While one node is cordoned, a second cordon must be seen immediately. */
const intervalMs = { cordoned: 900, normal: 2900, withoutNodes: 7900 };

/** Every sample reads for this long after a change, because a lost leader's last writes apply after the election. */
const afterChangeMs = 2500;

/** How long a sample waits for its read. The first waits longer, because one-shot commands take no other. */
const waitMs = { first: 1500, urgent: 800, normal: 150 };

/** See `NodeRequest` for `isFull`. */
type DueRead = { readonly isFull: boolean; readonly waitMs: number };

/** Decides for which samples the nodes are read. */
export function createReadSchedule() {
  let fingerprint: string | undefined;
  /** Time of the last election, or of a member joining, leaving or restarting, in monotonic ms. */
  let changedAt = 0;
  /** The WAL is trusted only after a read at or after this time, from a member that has applied this index. */
  let barrier = { mono: 0, index: 0 };
  let isChangePending = false;

  const isConfirmed = (last: LastNodeRead | undefined): boolean =>
    last !== undefined &&
    last.sample.mono >= barrier.mono &&
    (last.from.status?.appliedIndex ?? barrier.index) >= barrier.index;

  const moveBarrier = (sample: ClusterSample, wal: NodeWalActivity, hasChanged: boolean, last?: LastNodeRead) => {
    const { mono, writes } = sample;
    const lacksNode = sample.members.some(({ id }) => last?.nodes.get(id)?.name === undefined);
    if (hasChanged || wal.hasStateChange || wal.hasGap || (wal.hasNodeWrite && lacksNode) || !isWalCaughtUp(sample))
      barrier = { mono, index: writes?.index ?? 0 };
  };

  const shouldRefresh = (sample: ClusterSample, last: LastNodeRead, isFull: boolean, isForced: boolean): boolean => {
    const hasNodes = last.prefix !== undefined;
    if (isFull && hasNodes) return true;
    const isUnchanged = isConfirmed(last) || (!isFull && isStillEmpty(sample, last));
    if (isUnchanged && last.search?.nextKey === undefined) return false;
    const isUrgent = hasNodes && (isForced || sample.mono - changedAt < afterChangeMs);
    return isChangePending || isUrgent || sample.mono - last.sample.mono >= pickIntervalMs(last);
  };

  return {
    /** Call once per sample. Returns undefined if no read is due. */
    planRead: (
      sample: ClusterSample,
      wal: NodeWalActivity,
      last: LastNodeRead | undefined,
      isForced: boolean,
    ): DueRead | undefined => {
      const previous = fingerprint;
      fingerprint = sample.members.map(fingerprintMember).join();
      const hasChanged = fingerprint !== previous;
      if (hasChanged) changedAt = sample.mono;
      isChangePending = wal.hasStateChange || (isChangePending && !isConfirmed(last));
      moveBarrier(sample, wal, hasChanged, last);
      if (last === undefined) return { isFull: true, waitMs: previous === undefined ? waitMs.first : waitMs.normal };
      const isFull = last.sample.mono < changedAt;
      const hasNodes = last.prefix !== undefined;
      if (hasChanged && hasNodes) return { isFull, waitMs: waitMs.urgent };
      if (!wal.hasStateChange && !shouldRefresh(sample, last, isFull, isForced)) return undefined;
      return { isFull, waitMs: isForced && hasNodes ? waitMs.urgent : waitMs.normal };
    },
  };
}

const fingerprintMember = ({ id, name, status, statusError }: MemberSample): string =>
  [id, name, status?.term, status?.leaderId, status?.connectedMono, statusError?.kind === 'auth'].join();

/** Whether all committed entries have been read from the WAL of a member that has a leader. */
export function isWalCaughtUp(sample: ClusterSample): boolean {
  const { index, memberId } = sample.writes ?? {};
  const member = sample.members.find(({ id }) => id === memberId);
  const committed = findHighestStatus(sample, 'raftIndex')?.raftIndex;
  if (index === undefined || committed === undefined) return false;
  return index >= committed && (member === undefined || seesLeader(member) === true);
}

/** Whether etcd had no nodes, and nothing has been written since. */
function isStillEmpty(sample: ClusterSample, { from, nodes }: LastNodeRead): boolean {
  if (nodes.size > 0 || from.status === undefined) return false;
  return findHighestStatus(sample, 'revision')?.revision === from.status.revision;
}

function pickIntervalMs({ nodes, search }: LastNodeRead): number {
  const states = [...nodes.values()].flatMap(({ state }) => state ?? []);
  if (search?.nextKey !== undefined) return intervalMs.normal;
  if (states.length === 0) return intervalMs.withoutNodes;
  // Some clusters keep all of these nodes cordoned permanently.
  const cordoned = states.filter((state) => state.cordoned).length;
  return cordoned > 0 && cordoned < states.length ? intervalMs.cordoned : intervalMs.normal;
}
