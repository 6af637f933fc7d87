import { expect, onTestFinished, test } from 'vitest';
import { startKubernetesLoad } from '../../lab/clients/kubernetes-load.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { pickFollower, waitForLeader } from '../../lab/cluster/leadership.ts';
import { kill9, restart } from '../../lab/inject/signals.ts';
import { runProgram } from '../../lab/program/program.ts';
import { filterTestable } from '../../lab/servers/binaries.ts';
import { eventually } from '../../lab/wait.ts';
import { runTextCheck, writeLenientConfig } from '../cli/check/run-check.ts';

test.each(filterTestable('3.4', '3.6'))('on etcd %s, check names a leader that has restarted', async (version) => {
  const cluster = await startCluster({ members: 3, version, names: ['cp-1', 'cp-2', 'cp-3'] });
  const load = startKubernetesLoad(cluster);
  onTestFinished(() => load.stop().then(cluster.stop));
  const [leader, { api, clientUrl, name }] = [await waitForLeader(cluster), await pickFollower(cluster)];
  await eventually(async () => (await api.status()).revision > 30n, { label: 'a few seconds of writes' });
  await kill9(leader);
  await eventually(() => api.put('/probe', 'x', 1000), { label: 'a new leader' });
  await restart(cluster, leader);
  const config = writeLenientConfig(cluster.directory);
  const connection = ['--endpoints', clientUrl, '--host-root', '/', '--config', config];
  const check = (...flags: string[]) => runTextCheck(...connection, ...flags);

  const { code, stdout } = await check('--window', '1');
  const report = stdout.replaceAll(/\s+/g, ' ');
  expect(code).toBe(0);
  expect(report).toMatch(new RegExp(`past \\S+ ${leader.name} restarted.*leader moved to cp-\\d \\(log of ${name}\\)`));
  const details = await runProgram(['check', '-v', '--window', '1', ...connection]);
  expect(details.stdout.replaceAll(/\s+/g, ' ')).toMatch(/read the last .*the log and .*the WAL/);
  expect((await check('--quick')).stdout).not.toContain('restarted');
});
