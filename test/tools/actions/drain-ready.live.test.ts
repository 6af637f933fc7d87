// @module-tag safety

import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import { kill9, restart } from '../../../lab/inject/signals.ts';
import { createClusterRunner } from './cluster-runner.ts';

const startedAt = performance.now();
let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  cluster = await startCluster({ members: 3, inMemory: true });
  program = createClusterRunner(cluster);
});
afterAll(() => cluster?.stop());

test('low uptime alone does not end the wait; an earlier restart counts only with --since', async () => {
  const name = cluster.members[0]?.name ?? '';
  const early = await program.run(['drain-ready', name, '--wait', '--timeout', '4s']);
  expect({ code: early.code, stdout: early.stdout }).toMatchObject({
    code: 1,
    stdout: expect.stringContaining(`${name} has not gone down yet`),
  });
  const result = await program.run(['drain-ready', name, '--wait', '--since', '10m']);
  expect(result.code, result.stdout).toBe(0);
  const alone = await program.run(['drain-ready', name, '--since', '10m']);
  expect({ code: alone.code, stderr: alone.stderr }).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--since: it applies only with --wait'),
  });
});

// This file uses the production timings, so the test waits a real minute for the uptime of the other voters.
test('prepares a member for shutdown and waits for it to return', async () => {
  const leader = await waitForLeader(cluster);
  const ready = await program.run(['drain-ready', leader.name, '--yes']);
  expect(ready.code, ready.stdout).toBe(0);
  // The kernel reports the start time of a process up to a second too early.
  expect(performance.now() - startedAt).toBeGreaterThan(58_000);
  expect(ready.stdout).toMatch(new RegExp(`OK drain-ready: YES, ${leader.name} is safe to take down now`));
  expect(await waitForLeader(cluster)).not.toBe(leader);
  const killedAt = new Date().toISOString();
  await kill9(leader);
  const others = cluster.members.filter((member) => member !== leader);
  const endpoints = ['--endpoints', others.map(({ clientUrl }) => clientUrl).join()];
  const [second] = others;
  const other = await program.run(['drain-ready', second?.name ?? '', '--yes', '--timeout', '3s', ...endpoints]);
  expect(other.code).toBe(1);
  expect(other.stdout.replaceAll(/\s+/g, ' ')).toContain(`${leader.name} is prepared to be taken down by `);
  const late = await program.run(['drain-ready', leader.name, '--wait', '--timeout', '2s', ...endpoints]);
  expect({ code: late.code, stdout: late.stdout }).toMatchObject({
    code: 1,
    stdout: expect.stringContaining(`${leader.name} is unreachable`),
  });
  // The member can be back before the wait begins.
  const waiting = program.run(['drain-ready', leader.name, '--wait', '--since', killedAt, ...endpoints]);
  await restart(cluster, leader);
  const back = await waiting;
  expect(back.code, back.stdout).toBe(0);
  expect(back.stdout).toMatch(new RegExp(`OK drain-ready: ${leader.name} is back and caught up`));
});
