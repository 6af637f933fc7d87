// @module-tag safety

import { describe, expect, test } from 'vitest';
import { startMachines } from '../../../lab/hosts/machines.ts';
import { filterTestable } from '../../../lab/servers/binaries.ts';
import { createOperator } from './operator.ts';

const replacement = ['snapshot', 'remove', 'add', 'join', 'promote'];

describe.concurrent('rescue member', () => {
  test.each(filterTestable('3.4', '3.6', '3.7'))('replaces the member that created a %s cluster', async (version) => {
    await using machines = await startMachines({ version });
    const { expectNext, follow, readKeys } = createOperator(machines, 'm2');
    await machines.powerOff('m1');
    const { stages } = await expectNext('etcdoc rescue member m1', 'snapshot');
    const join = stages.find(({ id }) => id === 'join')?.steps[0]?.command ?? '';
    expect(await machines.tryOn('m2', join)).toMatchObject({
      code: 1,
      stdout: 'Not run: not the host of m1\n',
    });
    await follow('etcdoc rescue member m1', ...replacement);
    await expectNext('etcdoc rescue member m1', 'done');
    expect(await machines.tryOn('m1', join)).toMatchObject({ code: 1, stdout: 'Not run: it has already rejoined\n' });
    expect(await readKeys('m1')).toBe(await readKeys('m2'));
  });

  test('replaces a member with different data, but not while another one is down', async () => {
    await using machines = await startMachines({ version: '3.5', installation: 'kubeadm' });
    const { expectNext, follow, readKeys } = createOperator(machines, 'm2');
    const database = `${machines.dataDir}/member/snap/db`;
    await machines.retryOn('m1', 'etcdctl put key correct-value && etcdctl snapshot save /var/lib/flushed.db');
    await machines.powerOff('m1');
    await machines.on('m1', `sed -i s/correct-value/corrupt-value/g ${database}`);
    await machines.powerOn('m1');
    expect(await readKeys('m1')).toContain('corrupt-value');
    await expectNext('etcdoc rescue member m3', 'refused');

    await machines.powerOff('m3');
    await expectNext('etcdoc rescue member m1', 'refused');
    await machines.powerOn('m3');
    await follow('etcdoc rescue member m1', ...replacement);
    await expectNext('etcdoc rescue member m1', 'done');
    expect(await readKeys('m1')).toContain('correct-value');
  });

  test('removes a voter that never started', async () => {
    await using machines = await startMachines({ version: '3.5' });
    const { expectNext, follow } = createOperator(machines, 'm1');
    const added = await machines.retryOn('m1', 'etcdctl member add m4 --peer-urls=http://10.77.0.14:2380');
    const command = `etcdoc rescue member ${/Member +(\w+)/.exec(added)?.[1]}`;
    await follow(command, 'snapshot', 'remove');
    await expectNext(command, 'done');
    expect(await machines.on('m1', 'etcdctl member list')).not.toContain('10.77.0.14');
  });
});
