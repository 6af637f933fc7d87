// @module-tag safety
import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import type { ClusterOptions } from '../../../lab/cluster/options.ts';
import { kill9, restart } from '../../../lab/inject/signals.ts';
import { filterTestable } from '../../../lab/servers/binaries.ts';
import { createHealthAlarms } from '../../../src/collector/poll/health-alarms.ts';
import { createScraper } from '../../../src/etcd/metrics/scrape.ts';
import { openTlsStore } from '../../../src/etcd/transport/tls-store.ts';
import { collectedFamilies } from '../../../src/model/metrics/registry.ts';
import { listActiveAlarms } from '../../../src/model/sample/alarms.ts';

/** Polls only the metrics page of a new member. Each poll seems to come two minutes after the last. */
async function watchMember(options: ClusterOptions) {
  const cluster = await startCluster({ metricsUrls: true, ...options });
  const closing = new AbortController();
  const shared = { tls: openTlsStore({}), dialTimeoutMs: 10_000, signal: closing.signal, urls: new Map() };
  const scraper = createScraper({ ...shared, families: collectedFamilies });
  const alarms = createHealthAlarms(shared);
  onTestFinished(async () => {
    closing.abort();
    scraper.drop();
    alarms.drop();
    await cluster.stop();
  });
  const member = cluster.members[0] as LabMember;
  let mono = 0;
  const poll = async () => {
    mono += 120_000;
    const metrics = { ...(await scraper.scrape(`${member.metricsUrl}/metrics`, 10_000)), mono };
    const page = { id: member.id, name: '', endpoint: '', peerUrls: [], clientUrls: [], learner: false, metrics };
    const sample = await alarms.add({ at: 0, mono, intervalSeconds: 15, members: [page], endpoints: [] });
    return sample.members[0]?.healthAlarms && listActiveAlarms(sample).map(({ type }) => type);
  };
  const countEntries = async () => {
    await expect.poll(poll).toBeDefined();
    const before = (await member.api.status()).raftIndex;
    for (let count = 0; count < 5; count += 1) await poll();
    return Number((await member.api.status()).raftIndex - before);
  };
  return { cluster, member, poll, countEntries };
}

test.each(filterTestable('3.4', '3.5', '3.6', '3.7'))('etcd %s shows its alarms without its API', async (version) => {
  const { cluster, member, poll, countEntries } = await watchMember({ version });
  const expectAlarms = (types: readonly string[]) => expect.poll(poll, { timeout: 30_000 }).toEqual(types);
  await expectAlarms([]);
  expect(await countEntries()).toBe(0);

  await member.api.raiseAlarm(member.id, 'NOSPACE');
  await expect(member.api.put('a', 'b')).rejects.toThrow(/space exceeded/);
  await expectAlarms(['NOSPACE']);
  expect(await countEntries()).toBe(0);

  await kill9(member);
  await restart(cluster, member);
  await expectAlarms(['NOSPACE']);
  await member.api.disarmAlarm(member.id, 'NOSPACE');
  await expectAlarms([]);

  await member.api.raiseAlarm(member.id, 'CORRUPT');
  await expect(member.api.put('a', 'b')).rejects.toThrow(/corrupt/);
  await expectAlarms(['CORRUPT']);
});

test('polls write nothing through a client port that serves the v2 API', async () => {
  const { countEntries } = await watchMember({ version: '3.5', metricsUrls: false, extraArgs: ['--enable-v2'] });
  expect(await countEntries()).toBe(0);
});
