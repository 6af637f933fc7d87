// @module-tag safety

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import { createClusterRunner } from './cluster-runner.ts';

/** The member id that etcd puts in a CORRUPT alarm that belongs to no member. */
const noMember = '0';

describe('alarms without a member, and no quota', () => {
  let cluster: LabCluster;
  let program: ReturnType<typeof createClusterRunner>;
  beforeAll(async () => {
    cluster = await startCluster({ quotaBytes: -1 });
    program = createClusterRunner(cluster);
  });
  afterAll(() => cluster?.stop());

  const check = async () => {
    const { code, stdout } = await program.run(['check', '--window', '1', '-o', 'json']);
    return { code, report: JSON.parse(stdout) };
  };

  test('a disabled quota is neither unknown nor 0 %', async () => {
    const { report } = await check();
    const { quotaBytes, quotaUsedRatio } = report.members[0].readings;
    for (const reading of [quotaBytes, quotaUsedRatio])
      expect(reading).toMatchObject({ value: null, level: 'ok', unknown: 'no-quota' });
    expect(report.unmeasured.map((one: { check: string }) => one.check)).not.toContain('quota-used');
  });

  test('check never passes while puts are rejected, and only actions that clear the alarm run', async () => {
    const { api } = await waitForLeader(cluster);
    await api.raiseAlarm(noMember, 'CORRUPT');
    await expect(api.put('key', 'value')).rejects.toThrow('corrupt cluster');
    const { code, report } = await check();
    expect({ code, ...report }).toMatchObject({
      code: 1,
      verdict: 'unhealthy',
      diagnosis: { badge: 'NO WRITES', headline: expect.stringMatching(/hold different data/) },
      cluster: { alarms: [{ type: 'CORRUPT', member: '0', name: '' }] },
    });
    for (const action of [['defrag', '--cluster'], ['compact'], ['disarm']])
      expect((await program.run([...action, '--yes'])).stdout).toMatch(/^REFUSED .*CORRUPT alarm is active/);

    const ended = await program.run(['disarm', 'CORRUPT', '--yes']);
    expect(ended.stdout).toMatch(/\nOK disarm: the alarm CORRUPT is disarmed; writes work/);
    await api.put('key', 'value');
  });

  test.each([
    ['nospace', 'alarm:CORRUPT'],
    ['corrupt', 'alarm:NOSPACE'],
  ])('with both alarms active, writes are still rejected after disarm %s', async (named, other) => {
    const { api } = await waitForLeader(cluster);
    for (const type of ['NOSPACE', 'CORRUPT'] as const) await api.raiseAlarm(noMember, type);
    const { code } = await program.run(['disarm', named, '--yes']);
    await expect(api.put('key', 'value')).rejects.toThrow('etcdserver');
    const { version, errors } = await api.status();
    expect({ code, on: errors.map((text) => text.trim()).toSorted() }).toEqual(
      /^3\.[45]\./.test(version) ? { code: 1, on: ['alarm:CORRUPT', 'alarm:NOSPACE'] } : { code: 0, on: [other] },
    );

    expect(await program.run(['disarm', 'corrupt', 'nospace', '--yes'])).toMatchObject({ code: 0 });
    await api.put('key', 'value');
  });
});
