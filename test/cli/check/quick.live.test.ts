// @module-tag safety

import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { fillQuota } from '../../../lab/clients/quota.ts';
import { disableAuth, enableAuth } from '../../../lab/cluster/auth.ts';
import { createAuthority, issueClientCert, writePem } from '../../../lab/cluster/certificates.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower, waitForLeader } from '../../../lab/cluster/leadership.ts';
import { addLearner, removeMember } from '../../../lab/cluster/membership.ts';
import { pickRefusedUrl } from '../../../lab/fakes/hostile-tcp.ts';
import { kill9, pause, resume } from '../../../lab/inject/signals.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { checkUntilVerdict, retryUntilPassing, runJsonCheck, runTextCheck } from './run-check.ts';

// One cluster, which gets worse from test to test.

let cluster: LabCluster;
let connectionFlags: string[];

beforeAll(async () => {
  cluster = await startCluster({ members: 3, tls: 'mtls', quotaBytes: 4 * 2 ** 20 });
  const { ca, cert, key } = cluster.tls ?? expect.fail('the cluster has TLS files');
  connectionFlags = [
    '--quick',
    '--endpoints',
    cluster.endpoints[0] ?? '',
    '--cacert',
    ca,
    '--cert',
    cert,
    '--key',
    key,
  ];
});
afterAll(() => cluster?.stop());

test('prints a line per member and does not call unmeasured values healthy', async () => {
  const { code, stdout } = await checkUntilVerdict('HEALTHY', ...connectionFlags);
  expect(code).toBe(0);
  expect(stdout).toMatch(/^HEALTHY \(quick check\): 3\/3 members up\. Disk latency is unknown\./);
  for (const { name } of cluster.members)
    expect(stdout).toMatch(new RegExp(`^${name} +(leader|follower) +up +3\\.`, 'm'));
  expect(stdout.replaceAll('\n', ' ')).toContain(
    'Not checked: latencies and rates. Run etcdoc check without --quick for these',
  );
});

test('as JSON: rates and latencies have no value, and their checks do not pass', async () =>
  retryUntilPassing(async () => {
    const report = await runJsonCheck(...connectionFlags);
    expect(report).toMatchObject({ verdict: 'healthy', exitCode: 0, windowSeconds: 0, from: { samples: 1 } });
    expect(report.cluster).toMatchObject({ members: 3, reachable: 3, quorum: 2, canLose: 1, alarms: [] });
    for (const { readings } of report.members) {
      expect(readings.dbSizeBytes.value).toBeGreaterThan(0);
      expect(readings.raftIndexLag.value).not.toBeNull();
      for (const id of ['walFsyncP99', 'peerRttP99', 'putsPerSecond'])
        expect(readings[id]).toMatchObject({ value: null, level: 'unknown', unknown: 'not-asked' });
    }
    const unmeasured = report.unmeasured.map(({ check }: { check: string }) => check);
    expect(unmeasured).toEqual(expect.arrayContaining(['wal-fsync-p99', 'peer-rtt-p99', 'metrics-unavailable']));
    expect(report.findings.filter(({ severity }: { severity: string }) => severity !== 'info')).toEqual([]);
  }));

test('top --quick prints the same probe in one line, with unmeasured values unknown', async () =>
  retryUntilPassing(async () => {
    const { code, stdout } = await runProgram(['top', ...connectionFlags]);
    expect(stdout).toMatch(/^\w{8} 3\/3 OK L=m\d t\d+ fsync \? [^\n]*\n$/);
    expect(code).toBe(0);
  }));

test('logs in when authentication is enabled', async () => {
  await enableAuth(cluster, 'secret');
  try {
    await retryUntilPassing(async () => {
      const report = await runJsonCheck(...connectionFlags, '--user', 'root:secret');
      expect(report.cluster).toMatchObject({ members: 3, reachable: 3 });
    });
  } finally {
    await disableAuth(cluster);
  }
});

test('reports a certificate from another CA and makes no claim about the cluster', async () => {
  const stranger = writePem(cluster.directory, 'stranger', await issueClientCert(await createAuthority('another CA')));
  const others = ['--cert', join(stranger.cert), '--key', join(stranger.key)];
  const { code, stdout } = await runProgram(['check', ...connectionFlags.slice(0, 5), ...others]);
  expect({ code, first: stdout.split(':')[0] }).toEqual({ code: 3, first: 'UNKNOWN' });
  expect(stdout).toMatch(/certificate/);
});

test('reports a missing etcd with the same exit code as check', async () => {
  const { code, stdout } = await runTextCheck('--quick', '--endpoints', await pickRefusedUrl());
  expect({ code, first: stdout.split(':')[0] }).toEqual({ code: 3, first: 'UNKNOWN' });
  expect(stdout).toContain('connection refused');
});

test.each([
  ['--window', '3'],
  ['--can-drain', 'm1'],
  ['--rules', 'mixin'],
  ['--replay', 'night.ndjson'],
  ['--endpoints', '', '--metrics-urls', 'http://127.0.0.1:2381'],
])('rejects %s with a one-line error', async (...flag) => {
  const { code, stderr } = await runProgram(['check', '--quick', ...flag]);
  expect({ code, lines: stderr.trimEnd().split('\n').length }).toEqual({ code: 2, lines: 1 });
  expect(stderr).toContain('--quick');
});

test.each([
  ['-o', 'json'],
  ['-n', '2'],
  ['-d', '1'],
  ['--record', 'night.ndjson'],
])('rejects top --quick %s %s with a one-line error', async (...flag) => {
  const { code, stderr } = await runProgram(['top', '--quick', ...flag]);
  expect({ code, lines: stderr.trimEnd().split('\n').length }).toEqual({ code: 2, lines: 1 });
  expect(stderr).toContain('--quick');
});

test('reports a frozen member and the time waited, which is below the command timeout', async () => {
  const frozen = await pickFollower(cluster);
  pause(frozen);
  try {
    await retryUntilPassing(async () => {
      const report = await runJsonCheck(...connectionFlags, '--endpoints', joinEndpointsExcept(frozen));
      expect(report).toMatchObject({ verdict: 'unhealthy', exitCode: 1, cluster: { reachable: 2, quorum: 2 } });
      const { health, error } = report.members.find(({ name }: { name: string }) => name === frozen.name);
      expect(health).toBe('HUNG');
      const [, waitedMs] = /(\d+) ms/.exec(error) ?? [];
      expect(Number(waitedMs)).toBeLessThanOrEqual(1500);
    });
  } finally {
    resume(frozen);
  }
});

test('shows the learner role', async () => {
  const learner = await addLearner(cluster, 'm4');
  await retryUntilPassing(async () => {
    const report = await runJsonCheck(...connectionFlags);
    expect(report.members).toContainEqual(expect.objectContaining({ name: learner.name, role: 'learner' }));
    expect(report.cluster).toMatchObject({ members: 4, reachable: 4, voters: 3 });
  });
  await removeMember(cluster, learner);
});

test('an alarm makes it unhealthy', async () => {
  await fillQuota(cluster);
  await retryUntilPassing(async () => {
    const report = await runJsonCheck(...connectionFlags);
    expect(report).toMatchObject({ verdict: 'unhealthy', exitCode: 1 });
    expect(report.cluster.alarms).toContainEqual(expect.objectContaining({ type: 'NOSPACE' }));
  });
});

test('reports a down member, then quorum loss', async () => {
  const first = await pickFollower(cluster);
  await kill9(first);
  await retryUntilPassing(async () => {
    const report = await runJsonCheck(...connectionFlags, '--endpoints', joinEndpointsExcept(first));
    expect(report).toMatchObject({ exitCode: 1, cluster: { reachable: 2, canLose: 0 } });
    expect(report.members).toContainEqual(expect.objectContaining({ name: first.name, health: 'DOWN' }));
  });
  const second = await waitForLeader(cluster);
  await kill9(second);
  await retryUntilPassing(async () => {
    const report = await runJsonCheck(...connectionFlags, '--endpoints', joinEndpointsExcept(first, second));
    expect(report).toMatchObject({ verdict: 'unhealthy', exitCode: 1, cluster: { leader: null } });
    expect(report.findings[0]).toMatchObject({ check: 'quorum-lost', severity: 'critical' });
  });
});

const joinEndpointsExcept = (...members: LabCluster['members']) =>
  cluster.members
    .filter((member) => !members.includes(member))
    .map(({ clientUrl }) => clientUrl)
    .join(',');
