// @module-tag safety

import { expect, test } from 'vitest';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import { forceNewCluster } from '../../../lab/faults/membership.ts';
import { kill9, restart } from '../../../lab/inject/signals.ts';
import { listOtherMembers, setUpLab } from '../lab.ts';
import { isClusterHealthy } from '../view-queries.ts';
import { startWatch } from '../watch.ts';
import { createRescueFollower } from './follow-rescue.ts';
import { findSuggestedCommand, waitForCause } from './member-advice.ts';

const lab = setUpLab();

test('the printed steps restore members dropped by --force-new-cluster', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.5' });
  const forced = await waitForLeader(cluster);
  await forced.api.put('a', '1');
  const others = listOtherMembers(cluster, forced);
  await Promise.all(others.map(kill9));
  await forceNewCluster(cluster, forced);
  const watched = lab.keep(startWatch(cluster, { connection: { hasExplicitEndpoints: true } }));
  const cause = await waitForCause(watched, 'endpoints-unlisted');
  // The member restarts without --force-new-cluster.
  await restart(cluster, forced);
  const follow = await createRescueFollower(cluster);
  for (const member of others) {
    const rescue = findSuggestedCommand(cause, 'rescue member')
      .replace('NAME', member.name)
      .replace('PEER_URL', member.peerUrl);
    await follow(rescue, member, ['add', 'join', 'promote']);
  }
  expect((await watched.untilView('three members', (view) => isClusterHealthy(view, 3))).revision).toBe(2n);
});
