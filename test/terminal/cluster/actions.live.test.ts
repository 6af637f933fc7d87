// @module-tag safety

import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { openProgram } from '../../../lab/terminal/program.ts';
import { runWithShortTimings } from '../../scenarios/with-short-timings.ts';
import { createClusterRunner } from '../../tools/actions/cluster-runner.ts';

runWithShortTimings();

let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  cluster = await startCluster({ members: 3, version: '3.7', quotaBytes: 4 * 2 ** 20 });
  program = createClusterRunner(cluster);
  const [member] = cluster.members;
  const value = new Uint8Array(64 * 1024).fill(120);
  while (!(await program.etcdctl('alarm', 'list')).includes('NOSPACE'))
    for (let key = 0; key < 20; key += 1) await member?.api.put(`often/${key}`, value).catch(() => undefined);
});
afterAll(() => cluster?.stop());

const isFull = async () => (await program.etcdctl('alarm', 'list')).includes('NOSPACE');

async function withTerminal(
  flags: readonly string[],
  use: (terminal: Awaited<ReturnType<typeof openProgram>>) => Promise<void>,
) {
  const env = {
    ETCDOC_HOST_ROOT: '/nonexistent',
    HOME: '/nonexistent',
    XDG_CONFIG_HOME: '/nonexistent',
    ...program.env,
  };
  const terminal = await openProgram(['top', '-d', '0.5', ...flags], { columns: 120, rows: 40, env });
  try {
    await terminal.until((screen) => screen.includes('NO WRITES'), 'the full database');
    await use(terminal);
  } finally {
    await terminal.close();
  }
}

test('without the flag the screen only says how to allow actions', () =>
  withTerminal([], async (terminal) => {
    expect(terminal.screen()).not.toMatch(/press X/);
    terminal.send('X');
    await terminal.until((screen) => screen.includes('X: start etcdoc top with --allow-actions'), 'how to allow it');
    expect(await isFull()).toBe(true);
  }));

test('with the flag, a key recovers a full database while the screen keeps updating', () =>
  withTerminal(['--allow-actions'], async (terminal) => {
    await terminal.until(
      (screen) => /or press X:\n(?: +eval .*\n)? +etcdoc rescue nospace/.test(screen),
      'the key beside the step',
    );
    terminal.send('X');
    const asked = await terminal.until((screen) => screen.includes('To confirm, type'), 'the plan and its question');
    expect(asked).toMatch(/^\d\. defragment m\d: /m);
    const [, word = ''] = /To confirm, type (\w+) /.exec(asked) ?? [];
    terminal.send('no\r');
    await terminal.until((screen) => screen.includes(`type ${word} to confirm`), 'that this was not the word');
    expect(await isFull()).toBe(true);
    terminal.send(`${word}\r`);
    await terminal.until(
      (screen) => /MEMBER/.test(screen) && /^rescue: /m.test(screen),
      'the members, and how far it is',
    );
    await terminal.until(
      (screen) => screen.includes('HEALTHY') && /"rescue: m\d is defragmented/.test(screen),
      'what was done, in the events',
    );
    expect(await isFull()).toBe(false);
    await terminal.until((screen) => /^rescue: 3 members defragmented/m.test(screen), 'the result');
    terminal.send('q');
    expect((await terminal.exited).code).toBe(0);
  }));
