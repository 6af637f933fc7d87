import { renameSync } from 'node:fs';
import { expect, test } from 'vitest';
import { forceNewCluster } from '../../../scripts/faults/membership.ts';
import { kill9, restart } from '../../lab/faults.ts';
import { waitForLeader } from '../../lab/leadership.ts';
import { launchMember, waitUntilReady } from '../../lab/member.ts';
import { promote } from '../../lab/membership.ts';
import { labOfFile, othersOf } from '../scenarios/lab.ts';
import { isWell } from '../scenarios/view-words.ts';
import { watch } from '../scenarios/watch.ts';
import { commandWith, outputOf, untilCause } from './member-advice.ts';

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
  for (const member of others) {
    renameSync(member.dataDir, `${member.dataDir}.old`);
    const add = commandWith(cause, 'member add').replace('NAME', member.name).replace('PEER_URL', member.peerUrl);
    const [, initialCluster = ''] = /ETCD_INITIAL_CLUSTER="(.*)"/.exec(await outputOf(cluster, add)) ?? [];
    await launchMember(member, { initialCluster, state: 'existing' });
    await waitUntilReady([member]);
    await promote(cluster, member);
  }
  expect((await watched.untilView('three members', (view) => isWell(view, 3))).revision).toBe(2n);
});
