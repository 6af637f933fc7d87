import { expect, test } from 'vitest';
import { listIgnoredPeers } from '../../../src/collector/local-node/ignored-peers.ts';
import { makeSample } from '../../model/samples.ts';

// The IDs of an etcd that was started with the default settings.
const [clusterId, id] = ['cdf818194e3a8c32', '8e9e05c52164694d'];
const three = { name: 'a', 'initial-cluster': 'a=http://a:2380,b=http://b:2380,b=http://b2:2380, c=http://c:2380' };

test.each([
  ['created alone', three, {}, ['b', 'c']],
  ['created with the others, which were removed', three, { clusterId: '99aa4484c3b1f0d2' }, undefined],
  ['grown since', three, { members: { a: { id }, b: {} } }, undefined],
  ['restored on a node that had joined', { ...three, 'initial-cluster-state': 'existing' }, {}, undefined],
  ['configured alone', { name: 'a', 'initial-cluster': 'a=http://a:2380,a=http://a2:2380' }, {}, undefined],
])('a cluster that was %s', (_, settings, plan, expected) => {
  expect(listIgnoredPeers(settings, makeSample({ seconds: 0, clusterId, members: { a: { id } }, ...plan }))).toEqual(
    expected,
  );
});
