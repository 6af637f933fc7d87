// @module-tag safety

import { expect, test } from 'vitest';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import { launchMember } from '../../../lab/cluster/member.ts';
import { addMember } from '../../../lab/cluster/membership.ts';
import { startMachines } from '../../../lab/hosts/machines.ts';
import { toStepTexts } from '../../model/steps.ts';
import { createOperator } from '../../tools/recovery/operator.ts';
import { setUpLab } from '../lab.ts';
import { startWatch } from '../watch.ts';
import { waitForCause } from './member-advice.ts';

const lab = setUpLab();

test('starting the voter with the printed flags restores quorum', async () => {
  const cluster = await lab.cluster({ version: '3.5' });
  const voter = await waitForLeader(cluster);
  await voter.api.put('a', '1');
  const late = await addMember(cluster, 'late', { start: false });
  const watched = lab.keep(startWatch(cluster, { connection: { endpoints: [voter.clientUrl] } }));
  await watched.untilView('no quorum', ({ quorum }) => quorum.state === 'lost');
  const steps = toStepTexts((await waitForCause(watched, 'never-started')).do).join('\n');
  expect(steps).not.toMatch(/member remove|rescue member/);
  expect(steps).toContain('etcdoc rescue quorum');
  const [, initialCluster = ''] = /--initial-cluster-state existing .*--initial-cluster (\S+)/.exec(steps) ?? [];
  await launchMember(late, { initialCluster: initialCluster.replace('NAME', late.name), state: 'existing' });
  await watched.untilView('both', ({ quorum }) => quorum.healthy === 2);
});

test('after rescue quorum, the original voter continues alone with its data', async () => {
  await using machines = await startMachines({ version: '3.5', size: 1 });
  const { expectNext, follow, readKeys } = createOperator(machines, 'm1');
  const keys = await readKeys('m1');
  await machines.on('m1', 'etcdctl member add late --peer-urls=http://127.0.0.1:1');
  await follow('etcdoc rescue quorum', 'snapshot', 'copy', 'restore', 'install', 'start');
  await expectNext('etcdoc rescue quorum', 'done');
  expect(await readKeys('m1')).toBe(keys);
});
