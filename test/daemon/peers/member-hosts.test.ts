import { expect, test } from 'vitest';
import { sampleCluster } from '../../../lab/samples/samples.ts';
import { watchMemberHosts } from '../../../src/daemon/peers/member-hosts.ts';

function startWatching(records: Record<string, readonly string[]>) {
  return watchMemberHosts(async (name) => records[name] ?? Promise.reject(new Error('ENOTFOUND')));
}

const withoutList = (seconds: number) => ({ ...sampleCluster(seconds), clusterId: undefined });

test('follows the member list, and ignores the peers name while there is one', async () => {
  const hosts = startWatching({ a: ['10.0.0.1'], b: ['10.0.0.2', 'fd00::2'], etcdoc: ['10.0.0.9'] });
  await hosts.update(sampleCluster(0), 'etcdoc');
  expect(['10.0.0.1', 'fd00::2', '10.0.0.9'].map(hosts.has)).toEqual([true, true, false]);
  await hosts.update(sampleCluster(2, { b: 'gone' }), 'etcdoc');
  expect(['10.0.0.1', 'fd00::2'].map(hosts.has)).toEqual([true, false]);
  expect(hosts.problem()).toBeUndefined();
});

test('uses the peers name without a member list, and keeps its addresses while DNS fails', async () => {
  const records: Record<string, readonly string[]> = {};
  const hosts = startWatching(records);
  await hosts.update(withoutList(0), 'etcdoc');
  expect(hosts.problem()).toMatch(/^serve\.peers: etcdoc resolves to no hosts/);
  records.etcdoc = ['10.0.0.9'];
  await hosts.update(withoutList(30), 'etcdoc');
  delete records.etcdoc;
  await hosts.update(withoutList(60), 'etcdoc');
  expect([hosts.has('10.0.0.9'), hosts.problem()]).toEqual([true, undefined]);
});
