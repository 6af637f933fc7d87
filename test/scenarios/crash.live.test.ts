import { describe, expect, test } from 'vitest';
import { pickFollower, waitForLeader } from '../../lab/cluster/leadership.ts';
import { kill9, restart } from '../../lab/inject/signals.ts';
import { selectClusters, setUpLab, waitForLeaderInView } from './lab.ts';
import { getMemberRow, hasResolved, isClusterHealthy, listFindingKeys } from './view-queries.ts';

const lab = setUpLab();

describe.each(
  selectClusters([
    { members: 3, version: '3.4', tls: 'none' },
    { members: 5, version: '3.6', tls: 'mtls' },
  ]),
)('a cluster of $members ($version, $tls)', (options) => {
  test('is healthy, then reports a killed leader, its successor and its restart', async () => {
    const cluster = await lab.cluster(options);
    const watched = await lab.watch(cluster);
    const canLose = (options.members - 1) / 2;
    expect(watched.latest().quorum).toMatchObject({ voters: options.members, needed: canLose + 1, canLose });
    // Rates and quantiles need a second sample: until then they are unknown, not zero.
    expect(watched.views[0]?.members[0]?.readings.walFsyncP99).toEqual({
      level: 'unknown',
      unknown: expect.anything(),
    });
    await waitForLeaderInView(watched, cluster);

    const leader = await waitForLeader(cluster);
    await kill9(leader);
    await watched.expectView((view) => {
      expect(getMemberRow(view, leader.name)).toMatchObject({ role: 'unknown', health: 'DOWN' });
      expect(listFindingKeys(view)).toContain(`member-down ${leader.name}`);
      expect(view.quorum).toMatchObject({ state: 'ok', healthy: options.members - 1 });
    });
    const led = await waitForLeaderInView(watched, cluster);
    expect(led.leader.changes).toBeGreaterThan(0);
    expect(led.events).toContainEqual(expect.objectContaining({ category: 'leader' }));

    await restart(cluster, leader);
    const well = await watched.untilView('all well', (view) => isClusterHealthy(view, options.members));
    expect(getMemberRow(well, leader.name).health).toBe('RESTARTED');
  });

  test('reports a killed follower, and its restart without a spike in the rates', async () => {
    const cluster = await lab.cluster(options);
    const follower = await pickFollower(cluster);
    // The counters include these writes both before and after the restart.
    const puts = Array.from({ length: 100 }, (_, index) => [`key/${index}`, 'x'.repeat(1000)] as const);
    for (let batch = 0; batch < 9; batch += 1) await follower.api.putAll(puts);
    // Without a commit, the restart would apply them again, which is a real increase.
    await follower.api.hash();
    const watched = await lab.watch(cluster);
    await kill9(follower);
    const down = await watched.expectView((view) => {
      expect(getMemberRow(view, follower.name)).toMatchObject({
        health: 'DOWN',
        sample: { statusError: { kind: 'refused' } },
        readings: { walFsyncP99: { level: 'unknown' } },
      });
      expect(view.freshness.state).toBe('partial');
      expect(view.quorum).toMatchObject({ state: 'ok', healthy: options.members - 1 });
      expect(listFindingKeys(view)).toContain(`member-down ${follower.name}`);
      expect(listFindingKeys(view).includes('quorum-margin cluster')).toBe(options.members === 3);
    });

    await restart(cluster, follower);
    await watched.expectView((view) => {
      expect(isClusterHealthy(view, options.members)).toBe(true);
      expect(getMemberRow(view, follower.name).health).toBe('RESTARTED');
      expect(listFindingKeys(view)).toContain(`member-restarted ${follower.name}`);
      expect(hasResolved(view, 'member-down', follower.id)).toBe(true);
      expect(getMemberRow(view, follower.name).readings.putsPerSecond.value).toBeDefined();
    });
    for (const view of watched.views.slice(watched.views.indexOf(down))) {
      const { putsPerSecond, cpuCores, clientReceivedBytesPerSecond } = getMemberRow(view, follower.name).readings;
      // The cluster is idle. Mistaking a counter's total for an increase would show as dozens per second.
      for (const [value, most] of [
        [putsPerSecond.value, 20],
        [clientReceivedBytesPerSecond.value, 20_000],
        [cpuCores.value, 4],
      ] as const) {
        expect(value ?? 0).toBeGreaterThanOrEqual(0);
        expect(value ?? 0).toBeLessThan(most);
      }
    }
  });
});
