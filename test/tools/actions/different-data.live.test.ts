// @module-tag safety

import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import { addMember, removeMember } from '../../../lab/cluster/membership.ts';
import { restart } from '../../../lab/inject/signals.ts';
import { retryUntilPassing } from '../../cli/check/run-check.ts';
import { createClusterRunner } from './cluster-runner.ts';

test('the CORRUPT alarm stays until the diverged member is replaced', async () => {
  const cluster = await startCluster({ version: '3.5', members: 3 });
  onTestFinished(() => cluster.stop());
  const leader = await waitForLeader(cluster);
  const { api } = leader;
  const odd = cluster.members.find((member) => member !== leader);
  if (odd === undefined) throw new Error('a follower');
  const expectDisarmOutput = (code: number, expected: RegExp, ...flags: readonly string[]) =>
    retryUntilPassing(async () => {
      const ran = await createClusterRunner(cluster).run(['disarm', 'corrupt', '--yes', ...flags]);
      expect(ran.stdout.replaceAll(/\s+/g, ' ')).toMatch(expected);
      expect(ran.code).toBe(code);
      expect((await api.status()).errors).toHaveLength(code === 0 ? 0 : 1);
    });

  // Before 3.6, disarming one of two alarms is unsafe: the restarted member rejects a write that the others apply.
  for (const type of ['NOSPACE', 'CORRUPT'] as const) await api.raiseAlarm('0', type);
  await odd.api.disarmAlarm('0', 'NOSPACE');
  await restart(cluster, odd);
  await api.put('lost', 'value');
  await expectDisarmOutput(1, new RegExp(`at different revisions.* ${odd.name} at 1\\b`));

  await api.disarmAlarm('0', 'CORRUPT');
  await odd.api.put('later', 'value');
  await api.raiseAlarm('0', 'CORRUPT');
  await expectDisarmOutput(1, /hold different data.* not done: disarming/);
  await expectDisarmOutput(1, /--no-expand/, '--no-expand', '--endpoints', leader.clientUrl);

  await removeMember(cluster, odd);
  await addMember(cluster, 'new');
  await expectDisarmOutput(0, /3 members have the same hash.* writes work/);
});
