import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower, waitForLeader } from '../../../lab/cluster/leadership.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { eventually } from '../../../lab/wait.ts';
import { createClusterRunner } from '../actions/cluster-runner.ts';

let cluster: LabCluster;
let cutOff: LabMember;
const run = (...args: string[]) => createClusterRunner(cluster).run([...args, '--endpoints', cutOff.clientUrl]);

beforeAll(async () => {
  cluster = await startCluster({ members: 3, version: '3.5', proxyPeers: true });
  const leader = await waitForLeader(cluster);
  await leader.api.put('/app/early', 'value');
  cutOff = await pickFollower(cluster);
  await eventually(async () => (await cutOff.api.status()).revision > 1);
  cluster.links?.partition(
    [cutOff],
    cluster.members.filter((member) => member !== cutOff),
  );
  await leader.api.put('/app/late', 'value');
  await eventually(async () => (await run('diagnose', 'hashkv')).code === 3);
});
afterAll(() => cluster?.stop());

test.each([['keys'], ['diagnose keyspace'], ['diagnose object /app/early']])(
  '%s exits with 3 if only a member that is cut off answers',
  async (command) => {
    const { code, stdout, stderr } = await run(...command.split(' '), '--no-expand');
    expect(code).toBe(3);
    expect(`${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')).toContain(`no leader has confirmed that ${cutOff.name} has`);
  },
);

test('another member answers if there is one', async () => {
  expect(await run('keys')).toMatchObject({ code: 0, stdout: '/app/early\n/app/late\n' });
  expect((await run('diagnose', 'object', '/app/late')).code).toBe(0);
});
