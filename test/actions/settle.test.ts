import { expect, test } from 'vitest';
import { sampleUntil } from '../../src/actions/watch-cluster.ts';
import type { ClusterView, MemberView } from '../../src/model/view/view.ts';
import { makeClusterView, makeDownMember, makeMemberView } from '../model/views.ts';

const leader = makeMemberView('m1', { role: 'leader' });
const well = makeMemberView('m2');
const error = { kind: 'timeout', text: 'no response within 1500 ms' } as const;
const withoutPage: MemberView = { ...well, sample: { ...well.sample, metrics: undefined, metricsError: error } };

/** How many looks are taken, and what the last one says of m2, when the looks find it so. The last one stays. */
async function looksAt(...found: readonly MemberView[]) {
  let looks = 0;
  const sampleNow = async () => {
    looks += 1;
    return makeClusterView([leader, found[looks - 1] ?? found.at(-1) ?? well]);
  };
  const accessOf = ({ members }: ClusterView) => members[1]?.access;
  const { value } = await sampleUntil({ sampleNow }, accessOf, (access) => access !== 'down');
  return { looks, access: value };
}

test('probes a healthy member once', async () => {
  expect(await looksAt(well)).toEqual({ looks: 1, access: 'full' });
});

test('probes again if a member returns status but no more metrics, as it may have frozen in between', async () => {
  expect(await looksAt(withoutPage, makeDownMember('m2'), well)).toEqual({ looks: 3, access: 'full' });
});

test('does not wait for a member that never serves metrics', async () => {
  expect(await looksAt(withoutPage)).toEqual({ looks: 2, access: 'full' });
});
