import { describe, expect, test } from 'vitest';
import { pickFollower, waitForLeader } from '../../lab/cluster/leadership.ts';
import { kill9, pause, restart, resume } from '../../lab/inject/signals.ts';
import { listOtherMembers, selectClusters, setUpLab, waitForLeaderInView } from './lab.ts';
import { getFinding, getMemberRow, hasResolved, isClusterHealthy, listFindingKeys } from './view-queries.ts';

const lab = setUpLab();

describe.each(
  selectClusters([
    { members: 3, version: '3.5', tls: 'mtls' },
    { members: 5, version: '3.4', tls: 'none' },
  ]),
)('a cluster of $members ($version, $tls)', (options) => {
  test('reports a frozen follower as HUNG and keeps reading the other members', async () => {
    const cluster = await lab.cluster(options);
    const watched = await lab.watch(cluster);
    const follower = await pickFollower(cluster);
    pause(follower);
    await watched.expectView((view) => {
      expect(getMemberRow(view, follower.name)).toMatchObject({ health: 'HUNG', level: 'critical', access: 'down' });
      expect(getMemberRow(view, follower.name).ageSeconds).toBeGreaterThan(3);
      expect(listFindingKeys(view)).toContain(`member-down ${follower.name}`);
      expect(view.alerts).toContainEqual(expect.objectContaining({ check: 'member-down', subject: follower.id }));
      expect(view.quorum).toMatchObject({ state: 'ok', healthy: options.members - 1 });
      for (const other of listOtherMembers(cluster, follower))
        expect(getMemberRow(view, other.name).access).toBe('full');
    });

    resume(follower);
    await watched.expectView((view) => {
      expect(isClusterHealthy(view, options.members)).toBe(true);
      // A frozen process must not count as restarted.
      expect(getMemberRow(view, follower.name).health).toBe('ok');
      expect(hasResolved(view, 'member-down', follower.id)).toBe(true);
    });
  });

  test('reports a frozen leader as HUNG and names its successor', async () => {
    const cluster = await lab.cluster(options);
    const watched = await lab.watch(cluster);
    const leader = await waitForLeader(cluster);
    pause(leader);
    await watched.untilView('HUNG', (view) => getMemberRow(view, leader.name).health === 'HUNG');
    const led = await waitForLeaderInView(watched, { ...cluster, members: listOtherMembers(cluster, leader) });
    expect(led.leader.changes).toBeGreaterThan(0);
    resume(leader);
    const well = await watched.untilView('all well', (view) => isClusterHealthy(view, options.members));
    expect(getMemberRow(well, leader.name).health).toBe('ok');
  });

  test('reports quorum loss while a minority still responds, then the recovery', async () => {
    const cluster = await lab.cluster(options);
    const watched = await lab.watch(cluster);
    const survivors = listOtherMembers(cluster, await waitForLeader(cluster)).slice(0, (options.members - 1) / 2);
    const dead = listOtherMembers(cluster, ...survivors);
    await Promise.all(dead.map(kill9));
    const early = await watched.untilView('the dead members', (view) =>
      dead.every(({ name }) => getMemberRow(view, name).health === 'DOWN'),
    );
    expect(early.quorum.state).not.toBe('ok');
    await watched.expectView((view) => {
      for (const { name } of survivors) expect(getMemberRow(view, name).health).toBe('NOLEADER');
      expect(view.quorum).toMatchObject({ state: 'lost', healthy: 0, canLose: 0 });
      expect(view.leader.id).toBeUndefined();
      for (const check of ['quorum-lost', 'no-leader']) {
        expect(getFinding(view, `${check} cluster`)?.severity).toBe('critical');
        expect(view.alerts).toContainEqual(expect.objectContaining({ check, subject: 'cluster' }));
      }
    });

    await Promise.all(dead.map((member) => restart(cluster, member, { wait: false })));
    await watched.expectView((view) => {
      expect(isClusterHealthy(view, options.members)).toBe(true);
      expect(hasResolved(view, 'quorum-lost')).toBe(true);
      expect(hasResolved(view, 'no-leader')).toBe(true);
    });
  });

  test('reports the quorum as unknown and the data as stale when all members are down', async () => {
    const cluster = await lab.cluster(options);
    const watched = await lab.watch(cluster);
    await Promise.all(cluster.members.map(kill9));
    await watched.expectView((view) => {
      for (const { name } of cluster.members) expect(getMemberRow(view, name).health).toBe('DOWN');
      expect(view.quorum.state).toBe('unknown');
      expect(view.leader.id).toBeUndefined();
      expect(view.freshness.state).toBe('stale');
      expect(Object.values(view.totals)).toEqual([]);
    });
    await Promise.all(cluster.members.map((member) => restart(cluster, member, { wait: false })));
    await watched.untilView('all well', (view) => isClusterHealthy(view, options.members));
  });
});
