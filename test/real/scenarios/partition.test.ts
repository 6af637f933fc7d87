import { expect, test } from 'vitest';
import { pickFollower, waitForLeader } from '../../lab/leadership.ts';
import { clustersHere, labOfFile, othersOf } from './lab.ts';
import { foundIn, isWell, rowOf } from './view-words.ts';

const lab = labOfFile();

test.each(
  clustersHere([
    { members: 3, version: '3.4', tls: 'none', cutOff: 'leader' },
    { members: 5, version: '3.5', tls: 'mtls', cutOff: 'follower' },
  ]),
)(
  'a partitioned $cutOff of $members ($version, $tls) is NOLEADER while etcdoc reaches all',
  async ({ cutOff, ...options }) => {
    const cluster = await lab.cluster({ ...options, proxyPeers: true });
    const watched = await lab.watch(cluster);
    const first = await waitForLeader(cluster);
    const apart = cutOff === 'leader' ? first : await pickFollower(cluster);
    const others = othersOf(cluster, apart);
    cluster.links?.partition([apart], others);
    await watched.expectView((view) => {
      expect(rowOf(view, apart.name)).toMatchObject({
        health: 'NOLEADER',
        role: 'follower',
        level: 'critical',
        access: 'full',
      });
      expect(others.map(({ name }) => name)).toContain(view.leader.name);
      expect(view.quorum).toMatchObject({ state: 'ok', healthy: options.members - 1, voters: options.members });
      expect(view.freshness.state).toBe('complete');
      expect(foundIn(view)).not.toContain('quorum-lost cluster');
      expect(foundIn(view)).not.toContain('no-leader cluster');
      expect(foundIn(view)).not.toContain(`member-down ${apart.name}`);
    });

    cluster.links?.healAll();
    const well = await watched.untilView('all well', (view) => isWell(view, options.members));
    expect(rowOf(well, apart.name).health).toBe('ok');
  },
);
