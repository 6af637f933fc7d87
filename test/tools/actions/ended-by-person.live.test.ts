// @module-tag safety

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { openProgram } from '../../../lab/terminal/program.ts';
import { eventually } from '../../../lab/wait.ts';
import type { ActionResult } from '../../../src/model/actions/outcome.ts';
import type { ActionPlan } from '../../../src/model/actions/plan.ts';
import { runPlan } from '../../../src/tools/actions/run-action.ts';
import { createClusterRunner } from './cluster-runner.ts';

let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  // Old revisions are removed so slowly that a compaction takes seconds.
  cluster = await startCluster({ members: 3, extraArgs: ['--experimental-compaction-batch-limit=1'] });
  program = createClusterRunner(cluster);
  for (let at = 0; at < 500; at += 1) await getMember().api.put('often', 'x');
});
afterAll(() => cluster?.stop());

const getMember = () => cluster.members[0] ?? expect.fail('there are members');

test('a compaction that etcd accepted counts as done even if the wait was interrupted', async () => {
  const ending = new AbortController();
  const running = program.run(['compact', '--yes'], { signal: ending.signal });
  const isCompacted = () =>
    program.etcdctl('get', 'often', '--rev=2').then(
      () => false,
      (error) => String(error).includes('compacted'),
    );
  await eventually(isCompacted, { label: 'the compaction', intervalMs: 20 });
  ending.abort();
  const { code, stdout } = await running;
  expect({ code, stdout: stdout.replaceAll(/\s+/g, ' ') }).toMatchObject({
    code: 130,
    stdout: expect.stringMatching(
      / frees it\. \S+ after m\d is the leader.* STOPPED compact: cancelled; compacted to .*; m1, m2 and m3 could still be removing old revisions $/,
    ),
  });
});

test("an interrupted wait says so and exits with the signal's code", async () => {
  const ending = new AbortController();
  const onStdout = (text: string) => {
    if (text.includes('has not gone down yet')) ending.abort();
  };
  const { code, stdout } = await program.run(['drain-ready', 'm1', '--wait'], {
    signal: ending.signal,
    killSignal: 'SIGTERM',
    onStdout,
  });
  expect({ code, stdout: stdout.replaceAll(/\s+/g, ' ') }).toMatchObject({
    code: 143,
    stdout: expect.stringMatching(/ STOPPED drain-ready: cancelled; .*not done: the wait for m1 $/),
  });
});

test('closing the terminal also ends the run', async () => {
  const host = { ETCDOC_HOST_ROOT: '/nonexistent', HOME: '/nonexistent', XDG_CONFIG_HOME: '/nonexistent' };
  const terminal = openProgram(['drain-ready', 'm1', '--wait'], { env: { ...host, ...program.env } });
  const { until, kill, exited, close } = await terminal;
  try {
    await until((screen) => screen.includes('has not gone down yet'), 'the wait');
    kill('SIGHUP');
    expect((await exited).code).toBe(129);
  } finally {
    await close();
  }
});

test('Ctrl-C at the prompt changes nothing, and says so', async () => {
  const host = { ETCDOC_HOST_ROOT: '/nonexistent', HOME: '/nonexistent', XDG_CONFIG_HOME: '/nonexistent' };
  await getMember().api.put('often', 'x');
  const terminal = await openProgram(['compact'], { columns: 160, env: { ...host, ...program.env } });
  try {
    await terminal.until((screen) => screen.includes('To confirm, type'), 'the question');
    terminal.send('\x03');
    expect((await terminal.exited).code).toBe(130);
    expect(terminal.screen()).toMatch(/\nNothing was changed\.\s*$/);
  } finally {
    await terminal.close();
  }
});

test('a canceled snapshot leaves no file and is not reported as failed', async () => {
  const { id, name, api } = getMember();
  const file = join(cluster.directory, 'ended.db');
  const step = { kind: 'snapshot', fallbacks: [], member: { id, label: name }, file, overwrite: false } as const;
  const plan: ActionPlan = { action: 'snapshot', title: 'a snapshot', steps: [step], skipped: [], cautions: [] };
  const { clusterId } = await api.status();
  const ending = new AbortController();
  let result: ActionResult | undefined;
  for await (const event of runPlan(plan, clusterId, toLabConnection(cluster), {})(ending.signal)) {
    if (event.kind === 'progress' && event.text.startsWith('writing ')) ending.abort();
    if (event.kind === 'result') result = event.result;
  }
  expect(result).toMatchObject({
    status: 'cancelled',
    summary: `cancelled; ${file} was not written; not done: the snapshot of ${name}`,
  });
  expect(readdirSync(cluster.directory).filter((one) => one.includes('ended.db'))).toEqual([]);
});
