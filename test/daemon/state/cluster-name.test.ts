import { expect, test } from 'vitest';
import { sampleCluster } from '../../../lab/samples/samples.ts';
import { nameCluster } from '../../../src/daemon/state/cluster-name.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';

/** The sample of a metrics-only daemon beside the member `id`. */
function sampleMetrics(id: string, peers: readonly string[], hasLeader = 1): ClusterSample {
  const links = peers.map((peer) => [`etcd_network_active_peers{Local="${id}",Remote="${peer}"}`, hasLeader]);
  const page = { etcd_server_has_leader: hasLeader, ...Object.fromEntries(links) };
  const sample = sampleCluster(0, { a: { status: false, page } });
  return { ...sample, clusterId: undefined, members: sample.members.slice(0, 1).map((member) => ({ ...member, id })) };
}

test('the name is the cluster ID if that is known', () => {
  const sample = sampleCluster(0);
  expect(nameCluster(sample, 'member-a1')).toBe(sample.clusterId);
});

test('the metrics-only daemons of one cluster agree on a name, even without quorum, and others differ', () => {
  const samples = [
    sampleMetrics('a1', ['b2', 'c3']),
    sampleMetrics('c3', ['a1', 'b2'], 0),
    sampleMetrics('d4', ['e5']),
  ];
  expect(samples.map((sample) => nameCluster(sample, undefined))).toEqual(['member-a1', 'member-a1', 'member-d4']);
});

test('the name stays while the member is down or starting, and follows a replacement', () => {
  const starting = sampleMetrics('c3', [], 0);
  expect(nameCluster(starting, 'member-a1')).toBe('member-a1');
  expect(nameCluster({ ...starting, members: [] }, 'member-a1')).toBe('member-a1');
  expect(nameCluster({ ...starting, members: [] }, undefined)).toBeUndefined();
  expect(nameCluster(sampleMetrics('c3', ['b2', 'f6']), 'member-a1')).toBe('member-b2');
});
