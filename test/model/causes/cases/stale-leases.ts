import { type MemberPlan, makePage, startTimeMs } from '../../../../lab/samples/samples.ts';
import type { ComponentLease } from '../../../../src/model/sample/kubernetes-sample.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';

export const minute = 60_000;

/** A member of a cluster without writes. */
export const makeIdleMember = (at: number, page = {}): MemberPlan => ({
  page: makePage(at, { etcd_mvcc_put_total: 7, ...page }),
});

export const withLeases = (samples: readonly ClusterSample[], renewedAt: (at: number) => number, problem?: string) =>
  samples.map((sample): ClusterSample => {
    const leases: ComponentLease[] = [{ kind: 'scheduler', host: 'a', renewedAt: renewedAt(sample.at), seconds: 15 }];
    return { ...sample, controlPlane: { readAt: sample.at, leases, problem } };
  });

export const getStaleRenewalTime = () => startTimeMs - 10 * minute;
