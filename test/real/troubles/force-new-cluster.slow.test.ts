import { expect, test } from 'vitest';
import { forceNewCluster } from '../../../scripts/faults/membership.ts';
import { kill9, restart } from '../../lab/faults.ts';
import { waitForLeader } from '../../lab/leadership.ts';
import { labOfFile, othersOf } from '../scenarios/lab.ts';
import { isWell } from '../scenarios/view-words.ts';
import { watch } from '../scenarios/watch.ts';
import { createRescueFollower } from './follow-rescue.ts';
import { commandWith, untilCause } from './member-advice.ts';

const lab = labOfFile();

test('the printed steps restore members dropped by --force-new-cluster', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.5' });
  const forced = await waitForLeader(cluster);
  await forced.api.put('a', '1');
  const others = othersOf(cluster, forced);
  await Promise.all(others.map(kill9));
  await forceNewCluster(cluster, forced);
  const watched = lab.keep(watch(cluster, { connection: { hasExplicitEndpoints: true } }));
  const cause = await untilCause(watched, 'endpoints-unlisted');
  // Without the flag.
  await restart(cluster, forced);
  const follow = await createRescueFollower(cluster);
  for (const member of others) {
    const rescue = commandWith(cause, 'rescue member').replace('NAME', member.name).replace('PEER_URL', member.peerUrl);
    await follow(rescue, member, ['add', 'join', 'promote']);
  }
  expect((await watched.untilView('three members', (view) => isWell(view, 3))).revision).toBe(2n);
});
