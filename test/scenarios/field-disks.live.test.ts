import { expect, test } from 'vitest';
import { startLoad } from '../../lab/clients/load.ts';
import { pickFollower } from '../../lab/cluster/leadership.ts';
import { slowDownDisk } from '../../lab/inject/slow-disk.ts';
import { getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import { assessCluster } from '../../src/model/summary/verdict.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { setUpLab } from './lab.ts';
import { startWatch } from './watch.ts';

const lab = setUpLab();

test('with default settings, modest disks are healthy until one of them becomes slow', async () => {
  const timeouts = { heartbeatMs: 500, electionMs: 5000 };
  const cluster = await lab.cluster({ members: 3, version: '3.7', inMemory: true, disk: 'shared-bursts', ...timeouts });
  lab.keep(startLoad(cluster, { putsPerSecond: 20, seconds: 180 }));
  const watched = lab.keep(startWatch(cluster, { windowSeconds: 60, thresholds: {} }));
  const expectModest = (view: ClusterView) => {
    expect(assessCluster(view, 'warning')).toEqual({ verdict: 'healthy', exitCode: 1 });
    expect(view.members.map(({ state }) => state.kind)).toEqual(['up', 'up', 'up']);
  };
  await watched.expectView(expectModest);

  const follower = await pickFollower(cluster);
  const heal = await slowDownDisk(follower, 80);
  await watched.expectView((view) => {
    expect(getDiagnosis(view).subject).toBe(follower.id);
    expect(view.members.filter(({ slowness }) => slowness).map(({ id }) => id)).toEqual([follower.id]);
  });
  await heal();
  await watched.expectView(expectModest);
});
