import { expect } from 'vitest';
import type { Machines } from '../../../lab/hosts/machines.ts';
import { eventually } from '../../../lab/wait.ts';

type Stage = { id: string; state: string; steps: { where: string | null; command: string | null }[] };

export type Guide = {
  result: string;
  summary: string;
  advice: Stage['steps'];
  cautions: string[];
  sources: { name: string; kind: string; chosen: boolean; loss: string }[];
  stages: Stage[];
  notes: { text: string | null }[];
};

/** Simulates an operator who runs a rescue command on the machine `home` and pastes the commands that it prints. */
export function createOperator(machines: Machines, home: string) {
  /** Repeats the command until its next stage is `expected`. If there is no next stage, its result is compared. */
  const expectNext = (command: string, expected: string): Promise<Guide> =>
    eventually(
      async () => {
        const { code, stdout, stderr } = await machines.tryOn(home, `${command} -o json`);
        expect(stderr).toBe('');
        const guide: Guide = JSON.parse(stdout);
        expect(guide.stages.find(({ state }) => state === 'next')?.id ?? guide.result, stdout).toBe(expected);
        expect(code).toBe({ done: 0, nothing: 0, unknown: 3 }[expected] ?? 1);
        return guide;
      },
      { label: `${command}: ${expected}` },
    );

  async function paste(stages: readonly Stage[]) {
    for (const { id, steps } of stages)
      for (const { where, command } of steps) {
        // etcd rejects a membership change until its peers have been connected for 5 seconds.
        const run = ['remove', 'add', 'promote'].includes(id) ? machines.retryOn : machines.on;
        if (command !== null) for (const name of where?.match(/\bm\d/g) ?? [home]) await run(name, command);
      }
  }

  /** Performs these stages in order, and expects the command to detect the completion of each one. */
  async function follow(command: string, ...ids: readonly string[]) {
    for (const id of ids) await paste((await expectNext(command, id)).stages.filter(({ state }) => state === 'next'));
  }

  const readKeys = (name: string) => machines.retryOn(name, "etcdctl get '' --prefix");
  return { expectNext, paste, follow, readKeys };
}
