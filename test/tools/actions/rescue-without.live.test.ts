// @module-tag safety

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower } from '../../../lab/cluster/leadership.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { kill9, restart } from '../../../lab/inject/signals.ts';
import type { RunOptions } from '../../../lab/program/program.ts';
import { eventually } from '../../../lab/wait.ts';
import { runWithShortTimings } from '../../scenarios/with-short-timings.ts';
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
const listMembersExcept = (excluded?: LabMember) => cluster.members.filter((member) => member !== excluded);
const listAlarms = () => program.etcdctl('alarm', 'list');
const run = (args: readonly string[], options: RunOptions = {}) =>
  program.run(args, { ...options, env: { ETCDCTL_ENDPOINTS: cluster.endpoints.join() } });
const toOneLine = (text: string) => text.replaceAll(/[\s\\]+/g, ' ');

/** Overwrites the same keys until old revisions fill the database. */
async function fillWithRevisions(): Promise<void> {
  while (!(await listAlarms()).includes('NOSPACE'))
    for (let key = 0; key < 20; key += 1)
      await cluster.members[0]?.api.put(`often/${key % 5}`, value).catch(() => undefined);
}

/** Returns the arguments of the command that the text suggests, plus `--yes`. */
function extractSuggestedCommand(text: string): string[] {
  const [, words = ''] = /: etcdoc (rescue nospace .*--without m\d)/.exec(toOneLine(text)) ?? expect.fail(text);
  return [...words.split(' '), '--yes'];
}

/** Restarts the member and checks that the second rescue, which the output advises, clears its alarm. */
async function bringBack(member: LabMember): Promise<void> {
  await restart(cluster, member);
  const writes = async () => {
    await listMembersExcept(member)[0]
      ?.api.put('after', new Uint8Array(2 ** 20))
      .catch(() => undefined);
    return (await listAlarms()).includes('NOSPACE');
  };
  await eventually(writes, { label: 'the alarm of the member that is back' });
  const { code, stdout } = await run(['rescue', 'nospace', '--yes']);
  expect(code, stdout).toBe(0);
  expect(await listAlarms()).toBe('');
}

test('with a member down, both the refusal and check print the command that clears the others', async () => {
  const dead = await pickFollower(cluster);
  await kill9(dead);
  const at = [
    '--endpoints',
    listMembersExcept(dead)
      .map(({ clientUrl }) => clientUrl)
      .join(),
  ];
  const refused = await run(['rescue', 'nospace', '--yes', ...at]);
  expect(refused.code).toBe(1);
  expect(toOneLine(refused.stdout)).toContain(
    `nothing was changed: ${dead.name} is unreachable; the other members have quorum`,
  );
  const checked = toOneLine((await run(['check', ...at])).stdout);
  expect(checked).toContain(`etcdoc rescue nospace --without ${dead.name} `);
  expect(checked).not.toContain('etcdctl defrag');

  const { code, stdout } = await run(extractSuggestedCommand(refused.stdout));
  expect(code, stdout).toBe(0);
  expect(listDefragmentedMembers(stdout)).toHaveLength(2);
  expect(toOneLine(stdout)).toMatch(/ OK rescue: .*the alarm NOSPACE is disarmed; writes work: .*; when m\d is back, /);
  expect(await listAlarms()).toBe('');
  await listMembersExcept(dead)[0]?.api.put('clients', 'write again');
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
  const again = await run(extractSuggestedCommand(stdout));
  expect(again.code, again.stdout).toBe(0);
  expect(await listAlarms()).toBe('');
  await bringBack(dead);
});
