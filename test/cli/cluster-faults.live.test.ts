import { expect, test } from 'vitest';
import { kill9, pause, restart, resume } from '../../lab/inject/signals.ts';
import { setUpProgramOnCluster } from '../scenarios/program-on-cluster.ts';
import { retryUntilPassing } from './check/run-check.ts';

const fixture = setUpProgramOnCluster();

test('check and diagnose detect a frozen member without hanging', async () => {
  const { cluster, run } = fixture();
  const frozen = cluster.members[2];
  if (!frozen) throw new Error('the cluster has three members');
  pause(frozen);
  try {
    const check = await run('check', '--window', '2', '-o', 'json');
    expect(check.code).toBe(1);
    expect(JSON.parse(check.stdout).findings).toContainEqual(
      expect.objectContaining({ check: 'member-down', subject: frozen.name }),
    );
    await retryUntilPassing(async () => {
      const diagnose = await run('diagnose', 'health', 'hashkv', '-o', 'json', '--command-timeout', '2s');
      expect(diagnose.code).toBe(1);
      const [health, hashkv] = JSON.parse(diagnose.stdout).results;
      expect(health).toMatchObject({ id: 'health', verdict: 'critical', summary: `${frozen.name}: not healthy` });
      expect(hashkv.summary).toContain(`2 members have the same hash`);
      expect(hashkv.summary).toContain(`not compared: ${frozen.name}`);
    });
    expect(await run('diagnose', 'hashkv', '--command-timeout', '2s')).toMatchObject({
      code: 3,
      stdout: expect.stringMatching(/^UNKNOWN hashkv: /),
    });
  } finally {
    resume(frozen);
  }
});

test('check reports quorum loss and a total outage', async () => {
  const { cluster, load, run } = fixture();
  await load.stop();
  const [first, second, third] = cluster.members;
  if (!first || !second || !third) throw new Error('the cluster has three members');
  await Promise.all([kill9(second), kill9(third)]);
  const lost = await run('check', '--window', '3', '-o', 'json');
  expect(lost.code).toBe(1);
  expect(JSON.parse(lost.stdout).findings).toContainEqual(expect.objectContaining({ check: 'quorum-lost' }));
  await kill9(first);
  expect((await run('check', '--window', '0.5')).code).toBe(3);
  await Promise.all([first, second, third].map((member) => restart(cluster, member)));
  expect((await run('check', '--window', '2', '-o', 'json')).stdout).toContain('"reachable": 3');
});
