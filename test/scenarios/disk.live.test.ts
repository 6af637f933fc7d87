import { describe, expect, test } from 'vitest';
import { startLoad } from '../../lab/clients/load.ts';
import { fillQuota, recoverQuota } from '../../lab/clients/quota.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { pickFollower } from '../../lab/cluster/leadership.ts';
import { slowDownDisk } from '../../lab/inject/slow-disk.ts';
import { eventually } from '../../lab/wait.ts';
import { listOtherMembers, selectClusters, setUpLab } from './lab.ts';
import { getFinding, getMemberRow, hasResolved, isClusterHealthy, listFindingKeys } from './view-queries.ts';

const lab = setUpLab();

describe.each(
  selectClusters([
    { members: 3, version: '3.4', tls: 'mtls' },
    { members: 5, version: '3.6', tls: 'none' },
  ]),
)('a cluster of $members ($version, $tls)', (options) => {
  test('reports only the member with the slow disk as SLOW', async () => {
    const cluster = await lab.cluster(options);
    lab.keep(startLoad(cluster, { putsPerSecond: 20, seconds: 120 }));
    const watched = await lab.watch(cluster, { windowSeconds: 6 });
    const follower = await pickFollower(cluster);
    const heal = await slowDownDisk(follower, 150);
    await watched.expectView((view) => {
      const { health, readings } = getMemberRow(view, follower.name);
      expect(health).toBe('SLOW');
      for (const check of ['wal-fsync-p99', 'backend-commit-p99'])
        expect(getFinding(view, `${check} ${follower.name}`)).toMatchObject({
          threshold: 0.128,
          isCustomThreshold: true,
        });
      expect(readings.walFsyncP99.level).toBe('warning');
      expect(readings.walFsyncP99.value).toBeGreaterThan(0.128);
      expect(readings.walFsyncP99.observations).toBeGreaterThan(0);
      expect(view.quorum.state).toBe('ok');
      expect(view.alerts).toContainEqual(expect.objectContaining({ check: 'wal-fsync-p99', subject: follower.id }));
    });
    // A busy machine can delay one fsync of another member. Its level is unknown until that fsync leaves the window.
    await watched.untilView('the disks of the others are ok', (view) =>
      listOtherMembers(cluster, follower).every(
        ({ name }) => getMemberRow(view, name).readings.walFsyncP99.level === 'ok',
      ),
    );

    await heal();
    await watched.expectView((view) => {
      expect(getMemberRow(view, follower.name).health).toBe('ok');
      expect(hasResolved(view, 'wal-fsync-p99', follower.id)).toBe(true);
    });
  });

  test('reports NOSPACE for the members that raised the alarm until it is disarmed', async () => {
    const cluster = await lab.cluster({ ...options, quotaBytes: 4 * 2 ** 20 });
    const watched = await lab.watch(cluster);
    await fillQuota(cluster);
    // Each member raises the alarm separately, at the first write that it applies beyond its quota.
    await eventually(async () => {
      const view = await watched.untilView('NOSPACE', (now) => listFindingKeys(now).includes('alarm-nospace cluster'));
      const full = view.members.filter(({ health }) => health === 'NOSPACE');
      expect(new Set(full.map(({ label }) => label))).toEqual(await listAlarmedMembers(cluster));
      for (const member of full) expect(member).toMatchObject({ level: 'critical', alarms: [{ type: 'NOSPACE' }] });
      return full.length > 0 && view.quorum.state === 'ok';
    });

    await recoverQuota(cluster);
    await watched.expectView((view) => {
      expect(view.alarms).toEqual([]);
      expect(isClusterHealthy(view, options.members)).toBe(true);
      expect(hasResolved(view, 'alarm-nospace')).toBe(true);
    });
  });
});

/** Returns the names of the members that etcd reports as having the alarm. */
async function listAlarmedMembers(cluster: LabCluster): Promise<Set<string>> {
  const errors = (await cluster.members[0]?.api.status())?.errors.join(' ') ?? '';
  const ids = [...errors.matchAll(/memberID:(\d+) +alarm:NOSPACE/g)].map(([, id = '0']) => BigInt(id).toString(16));
  return new Set(cluster.members.filter(({ id }) => ids.includes(id)).map(({ name }) => name));
}
