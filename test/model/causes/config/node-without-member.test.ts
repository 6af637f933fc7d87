import { describe, expect, test } from 'vitest';
import { startTimeMs } from '../../../../lab/samples/samples.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { assessCluster } from '../../../../src/model/summary/verdict.ts';
import { changeMember, simulateMemberlessNode } from '../cases/witnesses.ts';
import { makeView, simulateSamples, summarizeFirstCauseOf } from '../views.ts';

describe('a control-plane node without a member', () => {
  const getVerdict = (samples: readonly ClusterSample[]) => assessCluster(makeView(samples)).verdict;

  test('is a problem while it renews its lease, and a split if etcd responds on it', () => {
    expect(summarizeFirstCauseOf(simulateMemberlessNode())[0]).toBe('Node d is running, but has no etcd member.');
    expect(getVerdict(simulateMemberlessNode())).toBe('degraded');
    expect(getVerdict(simulateMemberlessNode({ kubeletAt: undefined, etcdUrl: 'https://10.0.0.4:2380' }))).toBe(
      'unhealthy',
    );
  });

  test.each<[string, ClusterSample[]]>([
    ['is joining', simulateMemberlessNode({ since: startTimeMs - 100_000 })],
    ['has just lost its member', simulateMemberlessNode({ since: startTimeMs - 30_000, hadMember: true })],
    ['is being drained', simulateMemberlessNode({ cordoned: true })],
    ['is off', simulateMemberlessNode({ kubeletAt: startTimeMs - 30_000 })],
    [
      'belongs to a cluster whose etcd is placed separately',
      changeMember(simulateMemberlessNode(), 'a', { name: 'etcd1' }),
    ],
    [
      'can be the host of a new member',
      changeMember(simulateMemberlessNode({ etcdUrl: 'https://d:2380' }), 'c', { node: undefined }),
    ],
  ])('is no problem if it %s', (_, samples) => expect(getVerdict(samples)).toBe('healthy'));
});

test('a sole member among silent control-plane nodes is not healthy', () => {
  const assess = (kubeletAt: number) => {
    const memberless = ['b', 'c'].map((name) => ({ name, cordoned: false, since: startTimeMs, kubeletAt }));
    const roleNodes = { role: 'control-plane', names: ['a', 'b', 'c'], memberless };
    const samples = simulateSamples(4, () => ({ a: { node: { kubeletAt: startTimeMs } }, b: 'gone', c: 'gone' }));
    return assessCluster(
      makeView(samples.map((one) => ({ ...one, controlPlane: { readAt: one.at, leases: [], roleNodes } }))),
    ).verdict;
  };
  // Nodes that renew their leases are still joining.
  expect([startTimeMs - 60_000, startTimeMs].map(assess)).toEqual(['degraded', 'healthy']);
});
