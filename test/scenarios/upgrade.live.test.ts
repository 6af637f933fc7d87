import { expect, test } from 'vitest';
import { pickFollower, waitForLeader } from '../../lab/cluster/leadership.ts';
import { restart } from '../../lab/inject/signals.ts';
import { setUpLab } from './lab.ts';
import { getMemberRow, isClusterHealthy, listFindingKeys } from './view-queries.ts';

const lab = setUpLab();

test('names the versions when a member comes back with a newer one', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.4', tls: 'mtls' });
  const watched = await lab.watch(cluster);
  const follower = await pickFollower(cluster);
  const before = getMemberRow(watched.latest(), follower.name).version ?? '';
  await restart(cluster, follower, { version: '3.5' });
  await watched.expectView((view) => {
    const { version, health } = getMemberRow(view, follower.name);
    expect(version).toMatch(/^3\.5\./);
    expect(health).toBe('RESTARTED');
    expect(view.versions).toEqual([before, version]);
    expect(listFindingKeys(view)).toContain('version-skew cluster');
  });
  for (const member of cluster.members) {
    if (member !== follower) await restart(cluster, member, { version: '3.5' });
  }
  await waitForLeader(cluster);
  const well = await watched.untilView(
    'all well and of one version',
    (view) => isClusterHealthy(view, 3) && view.versions.length === 1,
  );
  expect(listFindingKeys(well)).not.toContain('version-skew cluster');
});
