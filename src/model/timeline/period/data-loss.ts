import { shiftTimes } from '../../history/elapsed-time.ts';
import { listActiveAlarms } from '../../sample/alarms.ts';
import type { ClusterSample } from '../../sample/sample.ts';
import { getMaxRevision } from '../../view/revision.ts';

/** Whether the revisions of a period show data loss. `unknown` means too few revisions. Times are wall-clock ms. */
export type DataVerdict =
  | { readonly kind: 'intact' | 'behind'; readonly from: bigint; readonly to: bigint }
  | { readonly kind: 'rolled-back'; readonly at: number; readonly from: bigint; readonly to: bigint }
  | { readonly kind: 'other-cluster' | 'corrupt'; readonly at: number }
  | { readonly kind: 'unknown' };

/** Checks that the cluster retains every revision that any member has reported. */
export function createRevisionTracker() {
  let clusterId: string | undefined;
  let first: bigint | undefined;
  let last: bigint | undefined;
  let highest = 0n;
  let suspected: DataVerdict | undefined;
  let rollback: DataVerdict | undefined;
  let anomaly: DataVerdict | undefined;
  return {
    add(sample: ClusterSample) {
      const { at } = sample;
      clusterId ??= sample.clusterId;
      if ((sample.clusterId ?? clusterId) !== clusterId) anomaly ??= { kind: 'other-cluster', at };
      if (listActiveAlarms(sample).some(({ type }) => type === 'CORRUPT')) anomaly ??= { kind: 'corrupt', at };
      const revision = getMaxRevision(sample);
      last = first === undefined ? undefined : revision;
      first ??= revision;
      if (revision === undefined) return;
      const isLower = revision < highest && isLeaderCaughtUp(sample);
      // Require two samples in a row, because a new leader learns the commit index only with its first entry.
      if (isLower) rollback ??= suspected;
      suspected = isLower ? { kind: 'rolled-back', at, from: highest, to: revision } : undefined;
      if (revision > highest) highest = revision;
    },
    shiftClock(ms: number) {
      [suspected, rollback, anomaly] = [suspected, rollback, anomaly].map((verdict) =>
        verdict && 'at' in verdict ? shiftTimes(verdict, ms) : verdict,
      );
    },
    result(): DataVerdict {
      const problem = rollback ?? anomaly;
      if (problem) return problem;
      if (first === undefined || last === undefined) return { kind: 'unknown' };
      return last < highest ? { kind: 'behind', from: highest, to: last } : { kind: 'intact', from: first, to: last };
    },
  };
}

/** A follower can lag, and so can a leader that is still applying entries. */
const isLeaderCaughtUp = ({ members }: ClusterSample): boolean =>
  members.some(({ id, status }) => status?.leaderId === id && status.appliedIndex === status.raftIndex);
