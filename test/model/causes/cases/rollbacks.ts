import { type MemberPlan, makePage, makeSample } from '../../../../lab/samples/samples.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { planAll, simulateSamples } from '../views.ts';

/** Plans a member with this raft index, revision and key count. */
export const withStore = (at: number, entries: number, revision: number, keys: number): MemberPlan => ({
  page: makePage(at, { etcd_debugging_mvcc_keys_total: keys }),
  status: { raftIndex: BigInt(entries), appliedIndex: BigInt(entries), revision: BigInt(revision) },
});

type StoreState = readonly [entries: number, revision: number, keys: number];

/** Simulates three members that hold 170 keys at revision 171, and change to the state `after` at second 10. */
export const simulateStoreChange = (after: StoreState, seconds = 20): readonly ClusterSample[] =>
  simulateSamples(
    seconds,
    planAll((at) => withStore(at, ...(at < 10 ? ([200, 171, 170] as const) : after))),
  );

export const rollbacks: readonly (readonly ClusterSample[])[] = [
  simulateStoreChange([5, 21, 20]),
  simulateStoreChange([5, 1_000_000_021, 20]),
  simulateStoreChange([201, 172, 3]),
  [
    ...simulateStoreChange([200, 171, 170], 8),
    makeSample({ seconds: 10, members: { a: withStore(10, 203, 171, 170) } }),
  ],
];
