// @module-tag safety

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower, waitForLeader } from '../../../lab/cluster/leadership.ts';
import { restart } from '../../../lab/inject/signals.ts';
import { openProgram } from '../../../lab/terminal/program.ts';
import type { ActionPlan } from '../../../src/model/actions/plan.ts';
import { runPlan } from '../../../src/tools/actions/run-action.ts';
import { createClusterRunner } from './cluster-runner.ts';

let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  cluster = await startCluster({ members: 3 });
  program = createClusterRunner(cluster);
});
afterAll(() => cluster?.stop());

describe('confirmation', () => {
  test('without a terminal shows the plan and requires --yes', async () => {
    const leader = await waitForLeader(cluster);
    const { code, stdout, stderr } = await program.run(['move-leader']);
    expect(code).toBe(2);
    expect(stdout).toMatch(new RegExp(`^Plan: move the leader from ${leader.name} to m\\d\n`));
    expect(stderr).toMatch(/^etcdoc: move-leader needs confirmation: add --yes\n$/);
    expect(await waitForLeader(cluster)).toBe(leader);
  });

  test("on a terminal accepts only the member's name", async () => {
    const target = await pickFollower(cluster);
    const typeConfirmation = async (word: string) => {
      const env = {
        ETCDOC_HOST_ROOT: '/nonexistent',
        HOME: '/nonexistent',
        XDG_CONFIG_HOME: '/nonexistent',
        ...program.env,
      };
      const terminal = await openProgram(['move-leader', target.name], { columns: 120, env });
      try {
        await terminal.until(
          (screen) => screen.includes(`To confirm, type ${target.name} (the name of the member):`),
          'the question',
        );
        terminal.send(`${word}\r`);
        const { code } = await terminal.exited;
        return { code, screen: terminal.screen() };
      } finally {
        await terminal.close();
      }
    };
    const before = await waitForLeader(cluster);
    expect(await typeConfirmation('y')).toMatchObject({
      code: 1,
      screen: expect.stringContaining('Nothing was changed.'),
    });
    expect(await waitForLeader(cluster)).toBe(before);
    expect(await typeConfirmation(target.name)).toMatchObject({
      code: 0,
      screen: expect.stringContaining(`to ${target.name}`),
    });
    expect(await waitForLeader(cluster)).toBe(target);
  });
});

test('a compaction removes old revisions, once', async () => {
  const [member] = cluster.members;
  if (!member) throw new Error('there are three members');
  for (const value of ['1', '2', '3']) await member.api.put('often', value);
  const { revision } = await member.api.status();
  expect((await program.run(['compact', '--yes'])).stdout).toContain(`compacted to revision ${revision}`);
  await expect(program.etcdctl('get', 'often', '--rev', String(revision - 1n))).rejects.toThrow(/compacted/);
  expect(await program.etcdctl('get', 'often', '--print-value-only')).toBe('3\n');
  expect((await program.run(['compact', '--yes'])).stdout).toMatch(/^OK compact: nothing to do/);
});

test('members with the same name are distinguished by id prefix', async () => {
  const [first, second] = cluster.members;
  if (!first || !second) throw new Error('there are three members');
  for (const member of [first, second]) {
    member.flags = [...member.flags, '--name=default'];
    await restart(cluster, member);
  }
  await first.api.put('often', '4');
  const plan: ActionPlan = {
    action: 'compact',
    title: 'compact',
    steps: [{ kind: 'compact' }],
    skipped: [],
    cautions: [],
  };
  const { clusterId } = await first.api.status();
  const messages: string[] = [];
  for await (const event of runPlan(plan, clusterId, toLabConnection(cluster), {})(new AbortController().signal)) {
    if (event.kind === 'progress') messages.push(event.text);
  }
  for (const { id } of [first, second])
    expect(messages).toContainEqual(
      expect.stringMatching(new RegExp(`^compacting .* on default:${id.slice(0, 4)}: \\d`)),
    );
});
