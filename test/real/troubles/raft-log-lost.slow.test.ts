import { rmSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { runProgram } from '../../cli/program.ts';
import { startCluster } from '../../lab/cluster.ts';
import { kill9 } from '../../lab/faults.ts';
import { pickFollower } from '../../lab/leadership.ts';
import { joinCluster } from '../../lab/member.ts';
import { supervise } from '../../lab/supervisor.ts';
import { eventually } from '../../lab/wait.ts';
import { programsInPath } from '../programs-in-path.ts';
import { runLine } from '../run-line.ts';

test('a member without its WAL crash-loops, and rejoins after the printed steps', async () => {
  const cluster = await startCluster({ members: 3, version: '3.5', tls: 'mtls' });
  onTestFinished(cluster.stop);
  const member = await pickFollower(cluster);
  const other = cluster.members.find((one) => one !== member);
  const { ca = '', cert = '', key = '' } = cluster.tls ?? {};
  const flags = [
    '--endpoints',
    other?.clientUrl ?? '',
    '--cacert',
    ca,
    '--cert',
    cert,
    '--key',
    key,
    '--daemon-port',
    '0',
  ];
  await other?.api.put('kept', 'yes');
  await kill9(member);
  rmSync(member.dataDir, { recursive: true });
  const stop = supervise(cluster, member, 500);
  onTestFinished(stop);

  const commandsIn = (text: string) =>
    text.replaceAll(/ ?\\\n */g, ' ').match(/ETCDCTL_\w+=.* etcdctl member .*/g) ?? [];
  const keepsRestarting = async () => {
    const { stdout } = await runProgram(['check', '--window', '3', ...flags]);
    return /^AT RISK/m.test(stdout) && commandsIn(stdout).length === 2 ? stdout : undefined;
  };
  const report = await eventually(keepsRestarting, {
    timeoutMs: 90_000,
    label: 'the commands that replace the member',
  });
  await stop();
  await kill9(member);
  const logs = await runProgram(['diagnose', 'logs', '--log-file', member.logFile, ...flags]);
  expect(logs.stdout).toMatch(/^CRIT logs: data lost: /);
  expect((await runProgram(['inspect', member.dataDir])).stdout).toMatch(/^WARNING +These files contain/);

  for (const command of commandsIn(report))
    expect(logs.stdout).toContain(`- ${command.replace(/^.* (?=etcdctl)/, '')}\n`);
  rmSync(member.dataDir, { recursive: true });
  const env = { PATH: await programsInPath(cluster.directory, member.version) };
  // etcd changes no member until its peers have been connected for five seconds.
  for (const command of commandsIn(report))
    await eventually(async () => (await runLine(command, env)).code === 0, {
      label: command,
      intervalMs: 500,
    });
  const [, initialCluster = ''] =
    /--initial-cluster-state\s+existing\s.*?--initial-cluster\s+(\S+)/s.exec(report) ?? [];
  await joinCluster(member, initialCluster);
  await eventually(async () => (await member.api.status()).revision > 1n, { label: 'its data' });
});
