// @module-tag safety

import { spawn } from 'node:child_process';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { moveLeader, waitForLeader } from '../../../lab/cluster/leadership.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { kill9, pause, restart, resume } from '../../../lab/inject/signals.ts';
import { slowDownDisk } from '../../../lab/inject/slow-disk.ts';
import { resolveProgramCommand } from '../../../lab/program/program.ts';
import { eventually } from '../../../lab/wait.ts';
import { createClusterRunner, leaveUnusedSpace, listDefragmentedMembers } from './cluster-runner.ts';

let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  cluster = await startCluster({ members: 5, version: '3.7' });
  program = createClusterRunner(cluster);
  await leaveUnusedSpace(cluster);
});
afterAll(() => cluster?.stop());

/** Lists the members in defragmentation order: the followers, then the leader. */
async function listInDefragOrder(): Promise<LabMember[]> {
  const leader = await waitForLeader(cluster);
  return [...cluster.members.filter((member) => member !== leader), leader];
}

/** Since 3.7.5, the peers of a frozen member close their connections, so its first proposals can be lost. */
async function resumeAndReconnect(member: LabMember): Promise<void> {
  resume(member);
  await eventually(() => member.api.put('resumed', member.name, 1_000), { label: `a write through ${member.name}` });
}

/** Runs defrag, calls `then` while a member with a slow disk is being defragmented, and returns the result. */
async function runDuringDefrag(member: LabMember, then: (child: { readonly signal: () => void }) => Promise<void>) {
  // A slower disk would fail the write test before the defragmentation.
  const heal = await slowDownDisk(member, 700);
  const [file, ...words] = await resolveProgramCommand('defrag', '--cluster');
  const child = spawn(file, words, { env: { PATH: process.env.PATH, HOME: '/nonexistent', ...program.env } });
  let [stdout, stderr] = ['', ''];
  child.stdout.on('data', (text) => {
    stdout += text;
  });
  child.stderr.on('data', (text) => {
    stderr += text;
  });
  const ended = new Promise<number | null>((resolve) => child.on('close', resolve));
  try {
    await eventually(
      async () => /etcd_disk_defrag_inflight 1/.test(await (await fetch(`${member.clientUrl}/metrics`)).text()),
      {
        label: `${member.name} is being defragmented`,
        intervalMs: 400,
      },
    );
    await then({ signal: () => child.kill('SIGINT') });
  } finally {
    await heal();
  }
  return { code: await ended, stdout, stderr };
}

test('Ctrl-C stops after the current member and reports what was not done', async () => {
  const [first, second] = await listInDefragOrder();
  if (!first || !second) throw new Error('there are five members');
  const { code, stdout } = await runDuringDefrag(second, async ({ signal }) => signal());
  expect(code).toBe(130);
  expect(listDefragmentedMembers(stdout)).toEqual([first.name, second.name]);
  expect(stdout.replace(/\s+/g, ' ')).toMatch(
    /STOPPED defrag: cancelled; 2 members defragmented .*; not done: the defragmentation of m\d, the defragmentation of m\d, /,
  );
});

test('Ctrl-C in the pause after the leadership transfer stops there', async () => {
  const leader = await waitForLeader(cluster);
  const flags = ['--endpoints', leader.clientUrl, '--move-leader', '--wait-between-defrags=60s', '-o', 'json'];
  const ending = new AbortController();
  const running = program.run(['defrag', ...flags], { signal: ending.signal });
  await eventually(async () => (await waitForLeader(cluster)) !== leader, { label: 'could start an election' });
  ending.abort();
  const { code, stdout } = await running;
  expect(code).toBe(130);
  expect(JSON.parse(stdout)).toMatchObject({
    result: 'cancelled',
    exitCode: 130,
    steps: [{ kind: 'move-leader', result: 'done' }],
    notDone: [{ kind: 'defragment', member: leader.name }],
  });
});

test('when leadership changes midway, the new leader goes last', async () => {
  const [first, , , fourth] = await listInDefragOrder();
  if (!first || !fourth) throw new Error('there are five members');
  const { code, stdout } = await runDuringDefrag(first, () => moveLeader(cluster, fourth));
  expect(code, stdout).toBe(0);
  expect(listDefragmentedMembers(stdout)).toHaveLength(5);
  expect(listDefragmentedMembers(stdout).at(-1)).toBe(fourth.name);
});

test('when a member dies half way the others are left alone', async () => {
  const [first, second] = await listInDefragOrder();
  if (!first || !second) throw new Error('there are five members');
  const { code, stdout } = await runDuringDefrag(second, () => kill9(second));
  expect(code).toBe(1);
  expect(listDefragmentedMembers(stdout)).toEqual([first.name]);
  expect(stdout).toContain(`FAILED  ${second.name} could not be defragmented: `);
  expect(stdout).toContain(`after   ${second.name} is NOT healthy (`);
  expect(stdout).toContain('note    --continue-on-error does not apply after etcd failed');
  expect(stdout.replace(/\s+/g, ' ')).toMatch(/not done: (the defragmentation of m\d(, )?){3} $/);
  await restart(cluster, second);
});

test('pings detect a member that freezes midway', async () => {
  const [first] = await listInDefragOrder();
  if (!first) throw new Error('there are five members');
  const { code, stdout } = await runDuringDefrag(first, async () => pause(first)).finally(() =>
    resumeAndReconnect(first),
  );
  expect(code).toBe(1);
  expect(stdout).toContain(`FAILED  ${first.name} could not be defragmented: `);
  expect(stdout).toMatch(/has not responded to a ping/);
  expect(listDefragmentedMembers(stdout)).toEqual([]);
});

test('a member that freezes right after its defragmentation blocks the remaining ones', async () => {
  const [first] = await listInDefragOrder();
  if (!first) throw new Error('there are five members');
  let isFrozen = false;
  const onStdout = (text: string) => {
    if (isFrozen || !text.includes(`${first.name} is defragmented`)) return;
    isFrozen = true;
    pause(first);
  };
  const running = program.run(['defrag', '--cluster'], { onStdout });
  const { code, stdout } = await running.finally(() => resumeAndReconnect(first));
  expect(code, stdout).toBe(1);
  expect(listDefragmentedMembers(stdout)).toEqual([first.name]);
});

test('a damaged database, a lost quorum and a missing voter are refused', async () => {
  const [first, second, third] = cluster.members;
  if (!first || !second || !third) throw new Error('there are five members');
  const refused = async () => {
    const results = await Promise.all(
      [
        ['defrag', '--cluster'],
        ['compact', '--yes'],
        ['move-leader', '--yes'],
        ['disarm', '--yes'],
      ].map((args) => program.run(args)),
    );
    for (const { code, stdout } of results)
      expect({ code, stdout }).toMatchObject({ code: 1, stdout: expect.stringMatching(/^REFUSED /) });
    return results.map(({ stdout }) => stdout).join('');
  };
  await first.api.raiseAlarm(second.id, 'CORRUPT');
  expect(await refused()).toContain('CORRUPT alarm is active');
  await first.api.disarmAlarm(second.id, 'CORRUPT');
  await kill9(third);
  expect(await refused()).toContain('m3 is unreachable');
  await kill9(second);
  await kill9(first);
  const { code, stdout } = await program.run(['defrag', '--cluster', '--endpoints', cluster.endpoints.slice(3).join()]);
  expect({ code, stdout }).toMatchObject({ code: 1, stdout: expect.stringContaining('there is no quorum') });
});
