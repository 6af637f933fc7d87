import { alarmsIn } from '../../sample/alarms.ts';
import type { ClusterSample } from '../../sample/sample.ts';
import { revisionOf } from '../../view/revision.ts';

/** What the revisions of a period say about lost data. Times are wall ms. */
export type DataVerdict =
  | { readonly kind: 'kept' | 'behind'; readonly from: bigint; readonly to: bigint }
  | { readonly kind: 'went-back'; readonly at: number; readonly from: bigint; readonly to: bigint }
  | { readonly kind: 'other-cluster' | 'corrupt'; readonly at: number }
  | { readonly kind: 'untold' };

type RevisionWatch = { add(sample: ClusterSample): void; result(): DataVerdict };

/** Watches whether the cluster keeps every revision that one of its members has told. */
export function createRevisionWatch(): RevisionWatch {
  let clusterId: string | undefined;
  let first: bigint | undefined;
  let last: bigint | undefined;
  let highest = 0n;
  let suspected: DataVerdict | undefined;
  let wentBack: DataVerdict | undefined;
  let doubt: DataVerdict | undefined;
  return {
    add(sample) {
      const { at } = sample;
      clusterId ??= sample.clusterId;
      if ((sample.clusterId ?? clusterId) !== clusterId) doubt ??= { kind: 'other-cluster', at };
      if (alarmsIn(sample).some(({ type }) => type === 'CORRUPT')) doubt ??= { kind: 'corrupt', at };
      const revision = revisionOf(sample);
      last = first === undefined ? undefined : revision;
      first ??= revision;
      if (revision === undefined) return;
      const isLower = revision < highest && leaderHasAppliedAll(sample);
      // Once is not enough: a new leader learns what was committed only with its own first entry.
      if (isLower) wentBack ??= suspected;
      suspected = isLower ? { kind: 'went-back', at, from: highest, to: revision } : undefined;
      if (revision > highest) highest = revision;
    },
    result() {
      const found = wentBack ?? doubt;
      if (found) return found;
      if (first === undefined || last === undefined) return { kind: 'untold' };
      return last < highest ? { kind: 'behind', from: highest, to: last } : { kind: 'kept', from: first, to: last };
    },
  };
}

/** A follower may be behind, and so may a leader that still applies its log. */
const leaderHasAppliedAll = ({ members }: ClusterSample): boolean =>
  members.some(({ id, status }) => status?.leaderId === id && status.appliedIndex === status.raftIndex);
