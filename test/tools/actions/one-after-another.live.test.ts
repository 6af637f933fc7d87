// @module-tag safety

import { afterEach, expect, test } from 'vitest';
import { fillQuota } from '../../../lab/clients/quota.ts';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { runWithShortTimings } from '../../scenarios/with-short-timings.ts';
import { assertSerialDefrags, createClusterRunner, leaveUnusedSpace } from './cluster-runner.ts';

runWithShortTimings();

const openClusters: LabCluster[] = [];
afterEach(() => Promise.all(openClusters.splice(0).map((cluster) => cluster.stop())));

async function startTestCluster(options: Parameters<typeof startCluster>[0]) {
  const cluster = await startCluster({ members: 3, version: '3.6', ...options });
  openClusters.push(cluster);
  return { cluster, program: createClusterRunner(cluster) };
}

const oneDone = / done +m\d is defragmented/;

test("a killed run's lock expires, and the next run waits for it", async () => {
  const { cluster, program } = await startTestCluster({});
  await leaveUnusedSpace(cluster);
  const kill = new AbortController();
  const killed = await program.run(['defrag', '--cluster', '--wait-between-defrags', '60s'], {
    signal: kill.signal,
    killSignal: 'SIGKILL',
    onStdout: (text) => oneDone.test(text) && kill.abort(),
  });
  expect(killed.stdout).toMatch(oneDone);
  const readReservation = () => program.etcdctl('get', 'etcdoc/reservation', '--print-value-only');
  expect(JSON.parse(await readReservation())).toMatchObject({ action: 'defrag', by: expect.any(String) });
  const { code, stdout } = await program.run(['defrag', '--cluster']);
  expect(code, stdout).toBe(0);
  expect(stdout).toMatch(/^\S+Z waiting etcdoc defrag is running on host \S+ \(since \d\d:\d\d\), .*release/m);
  expect(assertSerialDefrags(cluster)).toBe(4);
  expect(await readReservation()).toBe('');
});

// Nothing serializes the two rescues here, so the test does not assert their order.
test('two rescues of a full, unwritable database do not block each other', async () => {
  const { cluster, program } = await startTestCluster({ quotaBytes: 8 * 2 ** 20 });
  await leaveUnusedSpace(cluster, 5);
  await fillQuota(cluster);
  const runs = await Promise.all([1, 2].map(() => program.run(['rescue', 'nospace', '--yes'])));
  expect(
    runs.map(({ code }) => code),
    runs.map(({ stdout }) => stdout).join('\n'),
  ).toContain(0);
  await cluster.members[0]?.api.put('it', 'works');
});
