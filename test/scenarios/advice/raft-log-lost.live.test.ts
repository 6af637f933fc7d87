// @module-tag safety

import { rmSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { pickFollower } from '../../../lab/cluster/leadership.ts';
import { supervise } from '../../../lab/cluster/supervisor.ts';
import { kill9 } from '../../../lab/inject/signals.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { eventually } from '../../../lab/wait.ts';
import { createRescueFollower } from './follow-rescue.ts';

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

  const keepsRestarting = async () => {
    const { stdout } = await runProgram(['check', '--window', '3', ...flags]);
    // The report has the connection flags in its `etcdoc env` line.
    const [, connection, rescue] = /etcdoc env ([^)]+)\)".*?(etcdoc rescue member \S+)/s.exec(stdout) ?? [];
    const command = rescue !== undefined && `${rescue} ${connection}`;
    return /If one more voter fails.*Only if its data is permanently lost/s.test(stdout) && command;
  };
  const rescue = await eventually(keepsRestarting, { label: 'the command that replaces the member' });
  await stop();
  await kill9(member);
  // On a busy machine, the diagnostic can give up on the member list.
  const diagnose = async () => (await runProgram(['diagnose', 'logs', '--log-file', member.logFile, ...flags])).stdout;
  await expect.poll(diagnose).toMatch(new RegExp(`^CRIT logs: data lost: .*etcdoc rescue member ${member.name}`, 's'));
  expect((await runProgram(['inspect', member.dataDir])).stdout).toMatch(/^WARNING +These files contain/);

  const follow = await createRescueFollower(cluster);
  await follow(rescue, member, ['snapshot', 'remove', 'add', 'join', 'promote']);
  await eventually(async () => (await member.api.status()).revision > 1n, { label: 'its data' });
});
