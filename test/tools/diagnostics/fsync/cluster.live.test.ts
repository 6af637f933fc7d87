import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startLoad } from '../../../../lab/clients/load.ts';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../../lab/cluster/connection.ts';
import { eventually } from '../../../../lab/wait.ts';
import { createPoller } from '../../../../src/collector/poll/poller.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import { fsyncDiagnostic } from '../../../../src/tools/diagnostics/fsync/fsync.ts';
import { probeFileName } from '../../../../src/tools/diagnostics/fsync/probe.ts';
import { runWithConsent } from '../run-with-consent.ts';

test('the disk of a running etcd is measured beside its data, and the file is removed', async () => {
  const cluster = await startCluster({ members: 1 });
  onTestFinished(() => cluster.stop());
  const [member] = cluster.members;
  if (member === undefined) throw new Error('a cluster of one');
  const load = startLoad(cluster, { putsPerSecond: 50, seconds: 60 });
  onTestFinished(async () => void (await load.stop()));
  const connection = toLabConnection(cluster, { dataDir: member.dataDir });
  const monitor = createMonitor({ windowSeconds: 2 });
  const poller = createPoller(connection, { intervalSeconds: 1 });
  for await (const sample of poller) if (monitor.push(sample) && monitor.newest > 1) break;
  poller.close();

  const beside = dirname(member.dataDir);
  const run = runWithConsent(fsyncDiagnostic, { view: monitor.latest, connection });
  await eventually(() => readdirSync(beside).includes(probeFileName), { label: 'the file of the probe' });
  const { question, result } = await run;
  expect(question).toContain(`to a file in ${beside} (`);
  expect(question).toContain('competes with etcd for the disk');
  expect(readdirSync(beside)).not.toContain(probeFileName);
  expect(result?.summary).toMatch(/takes \S+ m?s \(p99\); etcd needs less than 10 ms$/);
  expect(result?.table?.rows.map(([who]) => who)).toEqual(['this probe', `etcd (${member.name})`]);
  expect(result?.data).toMatchObject({ etcdP99Seconds: expect.any(Number) });
});
