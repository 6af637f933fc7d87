// @module-tag safety

import { expect, test } from 'vitest';
import { startMachines } from '../../../lab/hosts/machines.ts';
import { createOperator } from './operator.ts';

const rescue = 'etcdoc rescue quorum';

test('resets RKE2 from a .zip with an alarm, refuses a second paste, and goes back', async () => {
  await using machines = await startMachines({ version: '3.5', installation: 'rke2' });
  const { on, tryOn, retryOn, dataDir } = machines;
  const { expectNext, follow, readKeys } = createOperator(machines, 'm1');
  const keys = await readKeys('m1');
  const alarm = `{"action":"ACTIVATE","alarm":"NOSPACE","memberID":"'$(etcdctl endpoint status -w fields | sed -n 's/"MemberID" : //p')'"}`;
  await on('m1', `curl -fsS --noproxy '*' http://127.0.0.1:2379/v3/maintenance/alarm -d '${alarm}'`);
  // Through a pipe, zip puts the sizes after the data, as RKE2 does.
  await on('m1', 'cd /var/lib && etcdctl snapshot save s.db && zip -q - s.db | cat > s.zip');
  await Promise.all(machines.names.map(machines.powerOff));

  const command = `${rescue} --from /var/lib/s.zip`;
  await follow(command, 'fence', 'copy');
  const { stages } = await expectNext(command, 'install');
  const steps = stages.find(({ id }) => id === 'install')?.steps ?? [];
  expect(JSON.stringify(steps)).toContain('etcdoc disarm');
  const reset = steps.at(-1)?.command ?? '';
  await on('m1', `mount --bind ${dataDir} ${dataDir}`);
  expect((await tryOn('m1', reset)).stdout).toContain('Not run: unmount');
  await on('m1', `umount ${dataDir}`);

  const resetting = on('m1', reset);
  await retryOn('m1', "grep -q 'space exceeded' /var/lib/reset.log");
  // The reset can stop etcd before the test write.
  expect((await tryOn('m1', 'etcdoc disarm --yes')).stdout).toContain('NOSPACE is disarmed');
  await resetting;
  expect((await tryOn('m1', reset)).stdout).toContain('Not run: the data has changed');
  await follow(command, 'start');
  await retryOn('m1', 'etcdctl put after restore');

  await follow(`${rescue} --undo`, 'put-back', 'start', 'archive');
  expect(await on('m1', `cat ${dataDir}/name`)).toBe('m1\n');
  await machines.powerOn('m2');
  expect(await readKeys('m1')).toBe(keys);
});
