import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { type MemberPlan, pageAfter, sampleOf } from '../../samples.ts';
import { all, samplesUntil } from '../views.ts';

/** Plans a member with this raft index, revision and key count. */
export const holding = (at: number, entries: number, revision: number, keys: number): MemberPlan => ({
  page: pageAfter(at, { etcd_debugging_mvcc_keys_total: keys }),
  status: { raftIndex: BigInt(entries), appliedIndex: BigInt(entries), revision: BigInt(revision) },
});

type StoreState = readonly [entries: number, revision: number, keys: number];

/** Simulates three members that hold 170 keys at revision 171, and change to the state `after` at second 10. */
export const becoming = (after: StoreState, seconds = 20): readonly ClusterSample[] =>
  samplesUntil(
    seconds,
    all((at) => holding(at, ...(at < 10 ? ([200, 171, 170] as const) : after))),
  );

export const wentBack: readonly (readonly ClusterSample[])[] = [
  becoming([5, 21, 20]),
  becoming([5, 1_000_000_021, 20]),
  becoming([201, 172, 3]),
  [...becoming([200, 171, 170], 8), sampleOf({ seconds: 10, members: { a: holding(10, 203, 171, 170) } })],
];
