import { execFileSync } from 'node:child_process';
import { totalmem } from 'node:os';
import { expect, test } from 'vitest';
import { createFakeKubernetes } from '../../lab/clients/kubernetes-nodes.ts';
import { toLabConnection } from '../../lab/cluster/connection.ts';
import { kill9, restart } from '../../lab/inject/signals.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import { formatControlPlane } from '../../src/report/control-plane-report.ts';
import { createSampler } from './nodes/cluster-nodes.ts';
import { setUpPolling } from './polling.ts';

const { startTestCluster } = setUpPolling();

test('a local member has host and data directory stats across restarts, and only disk stats while down', async () => {
  // The name is unique, because a process is matched by name and start time, and other tests start members too.
  const cluster = await startTestCluster({ names: ['host-stats'], quotaBytes: 16 * 2 ** 30 });
  const [member = expect.fail()] = cluster.members;
  const { until } = createSampler(toLabConnection(cluster));
  const monitor = createMonitor({ windowSeconds: 10 });
  const used = Number.parseInt(execFileSync('du', ['-sB1', member.dataDir], { encoding: 'utf8' }), 10);
  await until((sample) => {
    const { hostCpuRatio, dataDirectoryBytes } = monitor.push(sample).members[0]?.readings ?? expect.fail();
    return hostCpuRatio.value !== undefined && dataDirectoryBytes.value !== undefined;
  });
  const { readings, sample } = monitor.latest?.members[0] ?? expect.fail();
  expect((readings.dataDirectoryBytes.value ?? 0) / used).toBeCloseTo(1, 1);
  expect(sample.host?.memoryBytes).toBe(totalmem());
  expect(monitor.latest?.findings.find(({ check }) => check === 'large-quota')?.severity).toBe('info');

  await kill9(member);
  await until(({ members: [one] }) => one?.host?.diskBytes !== undefined && one.host.etcdStartSeconds === undefined);
  await restart(cluster, member);
  await until(({ members }) => (members[0]?.host?.etcdStartSeconds ?? 0) > (sample.host?.etcdStartSeconds ?? 0));
});

test('the control plane is read without a write, unless nodes are turned off', async () => {
  const cluster = await startTestCluster({ names: ['cp-1'] });
  const [{ api } = expect.fail()] = cluster.members;
  const kubernetes = createFakeKubernetes(cluster);
  await kubernetes.addNodes(['cp-1', 'cp-2']);
  await kubernetes.putNode('w-1', 'ready', { roles: [] });
  const holder = 'cp-2_0b0c1f1e-7c0a-4f5e-9d55-3c1f6f0a8e11';
  await kubernetes.holdLease('kube-scheduler', {
    holder,
    since: 1_790_000_000_000,
    renewedAt: Date.now(),
    seconds: 600,
  });
  await api.put('/registry/masterleases/10.0.0.11', 'x');
  const { raftIndex } = await api.status();
  const sample = await createSampler(toLabConnection(cluster)).until(({ controlPlane }) => controlPlane?.roleNodes);
  const view = createMonitor({ windowSeconds: 10 }).push(sample);
  expect(formatControlPlane(view).split('\n')).toEqual([
    '  API servers         10.0.0.11 is alive',
    '  scheduler           cp-2 has been the leader since 2026-09-21 14:13',
    '  controller manager  no lease in etcd',
    '',
  ]);
  expect(view.findings.map(({ text }) => text)).toContain(
    'no member was found on node cp-2 with the control-plane role',
  );
  expect((await api.status()).raftIndex).toBe(raftIndex);
  expect((await createSampler(toLabConnection(cluster, { skipNodes: true })).next()).controlPlane).toBeUndefined();
});
