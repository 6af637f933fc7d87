import { renameSync } from 'node:fs';
import { expect } from 'vitest';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { joinCluster, type LabMember } from '../../../lab/cluster/member.ts';
import { installPrograms } from '../../../lab/hosts/install-programs.ts';
import { runShellLine } from '../../../lab/hosts/run-shell-line.ts';
import { kill9 } from '../../../lab/inject/signals.ts';
import { eventually } from '../../../lab/wait.ts';

type Guide = {
  result: string;
  stages: { id: string; state: string; steps: { command: string | null; text: string | null }[] }[];
};

/** Returns a function that follows a printed `etcdoc rescue member` through the expected stages until it is done. */
export async function createRescueFollower({ directory, options }: LabCluster) {
  const env = { PATH: await installPrograms(directory, options.version ?? '3.4'), ETCDOC_HOST_ROOT: directory };
  const run = (command: string) => runShellLine(`cd ${directory}; ${command}`, env);

  const expectNext = (command: string, expected: string) =>
    eventually(
      async () => {
        const { stdout, stderr } = await run(`${command} -o json`);
        expect(stderr).toBe('');
        const { stages, result }: Guide = JSON.parse(stdout);
        const next = stages.find(({ state }) => state === 'next');
        expect(next?.id ?? result, stdout).toBe(expected);
        return next?.steps ?? [];
      },
      { label: `${command}: ${expected}` },
    );

  // etcd rejects a membership change until its peers have been connected for five seconds.
  const paste = (command: string) =>
    eventually(async () => (await run(command)).code === 0, { label: command, intervalMs: 500 });

  return async (rescue: string, member: LabMember, stages: readonly string[]) => {
    for (const stage of stages) {
      const steps = await expectNext(rescue, stage);
      for (const { command } of steps) if (command !== null) await paste(command);
      if (stage === 'fence') await kill9(member);
      if (stage === 'join') await restartEmpty(member, steps.map(({ text }) => text).join('\n'));
    }
    await expectNext(rescue, 'done');
  };
}

/** Lab members have no service, so the guide gives their start flags as text instead of a command. */
async function restartEmpty(member: LabMember, instructions: string): Promise<void> {
  const [, initialCluster = expect.fail(instructions)] =
    /--initial-cluster-state=existing --initial-cluster=(\S+)/.exec(instructions) ?? [];
  await kill9(member);
  renameSync(member.dataDir, `${member.dataDir}.old`);
  await joinCluster(member, initialCluster);
}
