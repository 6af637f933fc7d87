// @module-tag safety

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { describe, expect, onTestFinished, test } from 'vitest';
import { labIgnoreEnv } from '../../lab/cluster/ignored-reasons.ts';
import { installPrograms } from '../../lab/hosts/install-programs.ts';
import { type LayoutCluster, startLayout } from '../../lab/hosts/layouts.ts';
import { retryUntilPassing, writeLenientConfig } from '../cli/check/run-check.ts';
import { needsRoot } from '../skips.ts';
import { runWithShortTimings } from './with-short-timings.ts';

runWithShortTimings();

type Member = LayoutCluster['members'][number];

async function openLayout(...args: Parameters<typeof startLayout>) {
  const cluster = await startLayout(...args);
  onTestFinished(cluster.stop);
  const config = writeLenientConfig(cluster.directory);
  /** Repeats `etcdoc check` on a host until its report has these fields. */
  const expectCheck = (member: Member, expected: object, ...flags: string[]) =>
    retryUntilPassing(async () => {
      const { stdout } = await member.etcdoc('check', '-w', '1', '-o', 'json', '--config', config, ...flags);
      const { verdict, causes, members } = JSON.parse(stdout);
      const sources = members.map(({ source }: { source: string }) => source).join();
      expect({ verdict, sources, causes: causes.map(({ cause }: { cause: string }) => cause) }).toMatchObject(expected);
    });
  return { ...cluster, members: cluster.members as [Member, Member, Member], config, expectCheck };
}

const including = (cause: string) => ({ causes: expect.arrayContaining([cause]) });

describe('layouts', needsRoot, () => {
  test.each(['k0s', 'private'] as const)('%s is healthy, and its dead members are named', async (id) => {
    const { members, expectCheck } = await openLayout(id);
    const [first, second, third] = members;
    await expectCheck(first, { verdict: 'healthy', sources: 'full,indirect,indirect' });
    await expectCheck(second, { verdict: 'healthy', sources: 'indirect,full,indirect' });
    third.signal('SIGSTOP');
    await expectCheck(first, { verdict: 'unhealthy', sources: 'full,indirect,down', ...including('member-hung') });
    await Promise.all([second.kill(), third.kill()]);
    await expectCheck(first, { sources: 'full,down,down', ...including('quorum-lost') });
  });

  test('a loopback URL that is advertised by mistake is reported', async () => {
    const { members, expectCheck } = await openLayout('misadvertised');
    await expectCheck(members[0], { sources: 'full,full,full', ...including('address-unknown') });
  });

  test('kubeasz is healthy, also for an etcdoc without its certificates', async () => {
    const { members, expectCheck } = await openLayout('kubeasz');
    const [first] = members;
    await expectCheck(first, { verdict: 'healthy', sources: 'full,full,full' });
    expect((await first.etcdoc('env')).stdout).not.toContain('http:');
    const plain = ['--endpoints', 'http://127.0.0.1:2379'];
    await expectCheck(first, { verdict: 'healthy', sources: 'full,indirect,indirect' }, ...plain);
  });

  test('rescue nospace frees a full k0s host by host, and names the hosts that are left', async () => {
    const { members, waitForWrites } = await openLayout('k0s', ['--quota-backend-bytes=2097152']);
    const [first, second, third] = members;
    while (!(await first.etcdctl('alarm', 'list')).stdout.includes('NOSPACE'))
      await first.etcdctl('put', 'big', 'x'.repeat(120_000));
    const rescue = async (member: Member) => (await member.etcdoc('rescue', 'nospace', '--yes')).stdout;
    expect(await rescue(third)).toMatch(/on\s+cp-[12][\s\S]*etcdoc rescue nospace/);
    for (const member of [second, first]) await rescue(member);
    await waitForWrites();
  });

  test('the documented loop reboots all hosts of k0s', async () => {
    const { members, directory, config, waitForWrites } = await openLayout('k0s');
    const [loop = ''] = /^nodes=.*?^done$/ms.exec(readFileSync('docs/maintenance.md', 'utf8')) ?? [];
    const routes = members.map(({ name, command }) => `${name}) exec ${command.join(' ')} "$@";;`);
    const ssh = `[ "$3" = etcdoc ] || { echo "reboot $1"; read done; exit; }; h=$1; shift 3; case $h in ${routes.join(' ')} esac`;
    const env = { PATH: await installPrograms(directory, '3.5', { ssh }), ETCDOC_CONFIG: config };
    const shell = spawn('timeout', ['580', 'sh', '-c', `exec 2>&1; ${loop}`], { env: { ...env, ...labIgnoreEnv } });
    onTestFinished(() => void shell.kill());
    const closed = once(shell, 'close');
    const [output, rebooted]: [string[], string[]] = [[], []];
    let down: Member | undefined;
    for await (const line of createInterface(shell.stdout)) {
      output.push(line);
      // A host that is still up has begun to wait.
      if (down !== undefined && line.endsWith(`waiting ${down.name} is unreachable`)) {
        down.start();
        down = undefined;
      }
      const member = members.find(({ name }) => line === `reboot ${name}`);
      if (member === undefined) continue;
      await waitForWrites();
      await member.kill();
      down = member;
      rebooted.push(member.name);
      shell.stdin.write('\n');
    }
    expect(rebooted, output.join('\n')).toEqual(['cp-1', 'cp-2', 'cp-3']);
    expect(await closed, output.join('\n')).toEqual([0, null]);
  });
});
