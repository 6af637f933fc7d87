import { expect, test } from 'vitest';
import { forceNewCluster } from '../../../scripts/faults/membership.ts';
import { restart } from '../../lab/faults.ts';
import { waitForLeader } from '../../lab/leadership.ts';
import { launchMember } from '../../lab/member.ts';
import { addMember } from '../../lab/membership.ts';
import { textsOf } from '../../model/steps.ts';
import { labOfFile } from '../scenarios/lab.ts';
import { isWell } from '../scenarios/view-words.ts';
import { watch } from '../scenarios/watch.ts';
import { untilCause } from './member-advice.ts';

const lab = labOfFile();

/** The only voter has lost its quorum to one that was added. */
async function withoutQuorum() {
  const cluster = await lab.cluster({ version: '3.5' });
  const voter = await waitForLeader(cluster);
  await voter.api.put('a', '1');
  const late = await addMember(cluster, 'late', { start: false });
  const watched = lab.keep(watch(cluster, { connection: { endpoints: [voter.clientUrl] } }));
  await watched.untilView('no quorum', ({ quorum }) => quorum.state === 'lost');
  const steps = textsOf((await untilCause(watched, 'never-started')).do).join('\n');
  return { cluster, voter, late, watched, steps };
}

test('starting the voter with the printed flags restores quorum', async () => {
  const { late, watched, steps } = await withoutQuorum();
  const [, initialCluster = ''] = /--initial-cluster-state existing .*--initial-cluster (\S+)/.exec(steps) ?? [];
  await launchMember(late, { initialCluster: initialCluster.replace('NAME', late.name), state: 'existing' });
  await watched.untilView('both', ({ quorum }) => quorum.healthy === 2);
});

test('suggests no removal, and the original voter continues alone with its data', async () => {
  const { cluster, voter, watched, steps } = await withoutQuorum();
  expect(steps).not.toContain('member remove');
  expect(steps).toContain('--force-new-cluster');
  await forceNewCluster(cluster, voter);
  await restart(cluster, voter);
  expect((await watched.untilView('one member', (view) => isWell(view, 1))).revision).toBe(2n);
});
