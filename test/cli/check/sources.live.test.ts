import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Load, startLoad } from '../../../lab/clients/load.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickRefusedUrl } from '../../../lab/fakes/hostile-tcp.ts';
import { checkUntilVerdict, retryUntilPassing, runJsonCheck, writeLenientConfig } from './run-check.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-check-'));
let config: string[];
beforeAll(() => {
  config = ['--window', '1', '--config', writeLenientConfig(directory)];
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe('only a metrics URL, as on a node with unreadable certificates', () => {
  let cluster: LabCluster;
  let load: Load;
  let page: string;
  beforeAll(async () => {
    cluster = await startCluster({ members: 3, tls: 'mtls', metricsUrls: true });
    load = startLoad(cluster, { putsPerSecond: 20, seconds: 600 });
    page = cluster.members[0]?.metricsUrl ?? '';
  });
  afterAll(async () => {
    await load?.stop();
    await cluster?.stop();
  });

  test.each([
    ['nobody listens at the endpoint', async () => await pickRefusedUrl(), 'nothing is listening on'],
    ['the endpoint wants a certificate', async () => cluster.endpoints[0] ?? '', 'certificate'],
  ])('%s', async (_, endpoint, why) => {
    const asked = ['--metrics-urls', page, '--endpoints', await endpoint(), ...config];
    await retryUntilPassing(async () => {
      const report = await runJsonCheck(...asked);
      expect(report).toMatchObject({ verdict: 'healthy', exitCode: 0 });
      expect(report.cluster).toMatchObject({ id: null, voters: null, quorum: null, canLose: null });
      const [member] = report.members;
      expect(member).toMatchObject({ id: cluster.members[0]?.id, source: 'metrics-only' });
      expect(member.readings.walFsyncP99.value).toBeGreaterThan(0);
      // etcd's /health shows the alarms.
      expect(report.unmeasured).not.toContainEqual(expect.objectContaining({ check: 'alarm-nospace' }));
    });
    const { code, stdout } = await checkUntilVerdict('HEALTHY', '-v', ...asked);
    expect(code).toBe(0);
    expect(stdout).toMatch(/^HEALTHY \(metrics only\): /);
    const unwrapped = stdout.replaceAll(/\n +/g, ' ');
    expect(unwrapped).toContain(why);
    expect(unwrapped).toContain('The API is unreachable, so other members');
    expect(unwrapped).toMatch(/Pass a member with --endpoints, and --cacert, --cert and --key/);
  });

  test('a finding from metrics alone fails the check', async () => {
    const bounds = writeLenientConfig(directory, { dbSizeBytes: { critical: 1 } });
    const asked = ['--metrics-urls', page, '--endpoints', await pickRefusedUrl(), '--window', '1', '--config', bounds];
    await retryUntilPassing(async () =>
      expect(await runJsonCheck(...asked)).toMatchObject({ verdict: 'unhealthy', exitCode: 1 }),
    );
  });
});

describe('only gRPC: HTTP is elsewhere, as on RKE2 and K3s', () => {
  let cluster: LabCluster;
  beforeAll(async () => {
    cluster = await startCluster({ members: 3, version: '3.5', tls: 'mtls', splitHttp: true });
  });
  afterAll(() => cluster?.stop());

  test('is healthy as far as gRPC shows, and explains how to get disk metrics', async () => {
    const { tls } = cluster;
    if (tls === undefined) throw new Error('the cluster has TLS files');
    const asked = ['--endpoints', cluster.endpoints[0] ?? '', '--cacert', tls.ca, '--cert', tls.cert, '--key', tls.key];
    await retryUntilPassing(async () => {
      const report = await runJsonCheck(...asked, ...config);
      expect(report).toMatchObject({ verdict: 'healthy', exitCode: 0 });
      expect(report.cluster).toMatchObject({ members: 3, reachable: 3, canLose: 1 });
      for (const member of report.members) {
        expect(member).toMatchObject({ source: 'api-only', version: expect.stringMatching(/^3\.5\./) });
        expect(member.readings.walFsyncP99).toMatchObject({ value: null, level: 'unknown', unknown: 'no-metrics' });
        expect(member.readings.dbSizeBytes.value).toBeGreaterThan(0);
      }
      expect(report.unmeasured).toContainEqual(expect.objectContaining({ check: 'wal-fsync-p99' }));
    });
    const { code, stdout } = await checkUntilVerdict('HEALTHY', '-v', ...asked, ...config);
    expect(code).toBe(0);
    expect(stdout).toMatch(/^HEALTHY: 3\/3 members up/);
    const unwrapped = stdout.replaceAll(/\n +/g, ' ');
    expect(unwrapped).toContain('m1, m2, m3: no disk latency, RTT or rates');
    expect(unwrapped).toMatch(/wal-fsync-p99; .*its metrics cannot be read/);
    expect(unwrapped).toContain(
      'do    Expose the metrics with --listen-metrics-urls (etcd-expose-metrics: true on RKE2 and K3s), pass',
    );
    expect(unwrapped).not.toContain(tls.key);
  });
});
