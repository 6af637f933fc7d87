import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { retryUntilPassing, runJsonCheck, writeLenientConfig } from './run-check.ts';

let cluster: LabCluster;
let connectionFlags: string[];

beforeAll(async () => {
  cluster = await startCluster({ members: 3, proxyPeers: true, electionMs: 3000 });
  // Lenient thresholds keep the disks of the test machine from affecting the result.
  const config = writeLenientConfig(cluster.directory, { peerRttP99: { warning: 0.05, critical: 0.15 } });
  connectionFlags = ['--endpoints', cluster.endpoints[0] ?? '', '--config', config];
  // etcd smooths the RTT, so its first observation can be as low as half the delay. That must be critical too.
  for (const from of cluster.members)
    for (const to of cluster.members) if (from !== to) cluster.links?.link(from, to).delay(200);
});
afterAll(() => cluster?.stop());

test('a short check says that round trips were not evaluated, and suggests a window', () =>
  retryUntilPassing(async () => {
    const report = await runJsonCheck(...connectionFlags, '--window', '2');
    expect(report).toMatchObject({ verdict: 'healthy', exitCode: 0 });
    expect(report.diagnosis.unjudged).toMatchObject([{ check: 'peer-rtt-p99', windowSeconds: 65 }]);
  }));

test('the suggested window evaluates round trips', async () => {
  const report = await runJsonCheck(...connectionFlags, '--window', '65');
  expect(report).toMatchObject({ verdict: 'unhealthy', exitCode: 1 });
  expect(report.causes).toContainEqual(expect.objectContaining({ cause: 'slow-network', severity: 'critical' }));
  expect(report.diagnosis.unjudged).toEqual([]);
});
