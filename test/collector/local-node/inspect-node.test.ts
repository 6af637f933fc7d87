import { chmodSync, rmSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { makeSample } from '../../../lab/samples/samples.ts';
import { listIgnoredPeers, trackFileChanges } from '../../../src/collector/local-node/inspect-node.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

test.each<[string, (path: string) => void]>([
  ['written', (path) => writeFileSync(path, 'b')],
  ['made unreadable', (path) => chmodSync(path, 0)],
  ['removed', (path) => rmSync(path, { force: true })],
])('notices a file that is %s', async (_, change) => {
  const path = `${makeTempDirectory({ key: 'a' })}/key`;
  const hasChanged = await trackFileChanges([`${path}.absent`, path], Date.now() + 5000);
  expect(await hasChanged()).toBe(false);
  // The change is repeated until the file system's clock has advanced.
  await expect.poll(() => Promise.resolve(change(path)).then(hasChanged)).toBe(true);
});

test('a file that was written while it was being inspected counts as changed', async () => {
  const since = Date.now();
  const hasChanged = await trackFileChanges([`${makeTempDirectory({ key: 'a' })}/key`], since);
  expect(await hasChanged()).toBe(true);
});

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
