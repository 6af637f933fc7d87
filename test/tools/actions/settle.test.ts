import { expect, test } from 'vitest';
import { makeClusterView, makeDownMember, makeMemberView } from '../../../lab/samples/views.ts';
import type { ClusterView, MemberView } from '../../../src/model/view/view.ts';
import { sampleUntil } from '../../../src/tools/actions/watch-cluster.ts';

const leader = makeMemberView('m1', { role: 'leader' });
const healthy = makeMemberView('m2');
const error = { kind: 'timeout', text: 'no response within 1500 ms' } as const;
const withoutMetrics: MemberView = {
  ...healthy,
  sample: { ...healthy.sample, metrics: undefined, metricsError: error },
};

/** Returns the sample count and m2's final access. `found` has m2's state in each sample; the last one repeats. */
async function probeMember(...found: readonly MemberView[]) {
  let looks = 0;
  const sampleNow = async () => {
    looks += 1;
    return makeClusterView([leader, found[looks - 1] ?? found.at(-1) ?? healthy]);
  };
  const getAccess = ({ members }: ClusterView) => members[1]?.access;
  const { value } = await sampleUntil({ sampleNow }, getAccess, (access) => access !== 'down');
  return { looks, access: value };
}

test('probes a healthy member once', async () => {
  expect(await probeMember(healthy)).toEqual({ looks: 1, access: 'full' });
});

test('probes again if a member returns status but no more metrics, as it may have frozen in between', async () => {
  expect(await probeMember(withoutMetrics, makeDownMember('m2'), healthy)).toEqual({ looks: 3, access: 'full' });
});

test('does not wait for a member that never serves metrics', async () => {
  expect(await probeMember(withoutMetrics)).toEqual({ looks: 2, access: 'full' });
});
