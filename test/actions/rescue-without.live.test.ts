// @module-tag safety

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { RunOptions } from '../cli/program.ts';
import { startCluster } from '../lab/cluster.ts';
import { kill9, restart } from '../lab/faults.ts';
import type { LabCluster } from '../lab/lab-cluster.ts';
import { pickFollower } from '../lab/leadership.ts';
import type { LabMember } from '../lab/member.ts';
import { eventually } from '../lab/wait.ts';
import { runWithShortTimings } from '../scenarios/with-short-timings.ts';
import { createClusterRunner, listDefragmentedMembers } from './cluster-runner.ts';

runWithShortTimings();

let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  cluster = await startCluster({ members: 3, version: '3.7', quotaBytes: 4 * 2 ** 20 });
  program = createClusterRunner(cluster);
});
afterAll(() => cluster?.stop());
beforeEach(fillWithRevisions);

const value = new Uint8Array(64 * 1024).fill(120);
const there = (but?: LabMember) => cluster.members.filter((member) => member !== but);
const alarms = () => program.etcdctl('alarm', 'list');
const run = (args: readonly string[], options: RunOptions = {}) =>
  program.run(args, { ...options, env: { ETCDCTL_ENDPOINTS: cluster.endpoints.join() } });
const oneLine = (text: string) => text.replaceAll(/[\s\\]+/g, ' ');

/** Writes the same keys again and again, so that what fills the database are old revisions. */
async function fillWithRevisions(): Promise<void> {
  while (!(await alarms()).includes('NOSPACE'))
    for (let key = 0; key < 20; key += 1)
      await cluster.members[0]?.api.put(`often/${key % 5}`, value).catch(() => undefined);
}

/** The words of the command that the text tells, with the agreement to it. */
function toldCommand(text: string): string[] {
  const [, words = ''] = /: etcdoc (rescue nospace .*--without m\d)/.exec(oneLine(text)) ?? expect.fail(text);
  return [...words.split(' '), '--yes'];
}

/** Whoever brings the member back is told to do it once more, and that is right. */
async function bringBack(member: LabMember): Promise<void> {
  await restart(cluster, member);
  const writes = async () => {
    await there(member)[0]
      ?.api.put('after', new Uint8Array(2 ** 20))
      .catch(() => undefined);
    return (await alarms()).includes('NOSPACE');
  };
  await eventually(writes, { label: 'the alarm of the member that is back' });
  const { code, stdout } = await run(['rescue', 'nospace', '--yes']);
  expect(code, stdout).toBe(0);
  expect(await alarms()).toBe('');
}

test('with a member down, both the refusal and check print the command that clears the others', async () => {
  const dead = await pickFollower(cluster);
  await kill9(dead);
  const at = [
    '--endpoints',
    there(dead)
      .map(({ clientUrl }) => clientUrl)
      .join(),
  ];
  const refused = await run(['rescue', 'nospace', '--yes', ...at]);
  expect(refused.code).toBe(1);
  expect(oneLine(refused.stdout)).toContain(
    `nothing was changed: ${dead.name} is unreachable; the other members have quorum`,
  );
  const checked = oneLine((await run(['check', ...at])).stdout);
  expect(checked).toContain(`etcdoc rescue nospace --without ${dead.name} `);
  expect(checked).not.toContain('etcdctl defrag');

  const { code, stdout } = await run(toldCommand(refused.stdout));
  expect(code, stdout).toBe(0);
  expect(listDefragmentedMembers(stdout)).toHaveLength(2);
  expect(oneLine(stdout)).toMatch(/ OK rescue: .*the alarm NOSPACE is disarmed; writes work: .*; when m\d is back, /);
  expect(await alarms()).toBe('');
  await there(dead)[0]?.api.put('clients', 'write again');
  await bringBack(dead);
});

test('prints the command to continue when a member dies midway', async () => {
  const dead = await pickFollower(cluster);
  let killed: Promise<void> | undefined;
  const { code, stdout } = await run(['rescue', 'nospace', '--yes'], {
    onStdout: (text) => {
      if (text.includes('compacted to revision')) killed ??= kill9(dead);
    },
  });
  await killed;
  expect(code, stdout).toBe(1);
  const again = await run(toldCommand(stdout));
  expect(again.code, again.stdout).toBe(0);
  expect(await alarms()).toBe('');
  await bringBack(dead);
});
