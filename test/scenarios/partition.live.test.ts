import { expect, test } from 'vitest';
import { pickFollower, waitForLeader } from '../../lab/cluster/leadership.ts';
import { listOtherMembers, selectClusters, setUpLab } from './lab.ts';
import { getMemberRow, isClusterHealthy, listFindingKeys } from './view-queries.ts';

const lab = setUpLab();

test.each(
  selectClusters([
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
    const others = listOtherMembers(cluster, apart);
    cluster.links?.partition([apart], others);
    await watched.expectView((view) => {
      expect(getMemberRow(view, apart.name)).toMatchObject({
        health: 'NOLEADER',
        role: 'follower',
        level: 'critical',
        access: 'full',
      });
      expect(others.map(({ name }) => name)).toContain(view.leader.name);
      expect(view.quorum).toMatchObject({ state: 'ok', healthy: options.members - 1, voters: options.members });
      expect(view.freshness.state).toBe('complete');
      expect(listFindingKeys(view)).not.toContain('quorum-lost cluster');
      expect(listFindingKeys(view)).not.toContain('no-leader cluster');
      expect(listFindingKeys(view)).not.toContain(`member-down ${apart.name}`);
    });

    cluster.links?.healAll();
    const well = await watched.untilView('all well', (view) => isClusterHealthy(view, options.members));
    expect(getMemberRow(well, apart.name).health).toBe('ok');
  },
);
