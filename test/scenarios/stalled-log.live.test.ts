import { expect, test } from 'vitest';
import { startLoad } from '../../lab/clients/load.ts';
import { pickFollower, waitForLeader } from '../../lab/cluster/leadership.ts';
import type { LabMember } from '../../lab/cluster/member.ts';
import { slowDownDisk } from '../../lab/inject/slow-disk.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { listOtherMembers, selectClusters, setUpLab } from './lab.ts';
import { getHealthLabels, isClusterHealthy, listFindingKeys } from './view-queries.ts';

const lab = setUpLab();
const load = { putsPerSecond: 2, valueBytes: 4096, seconds: 300 };

const findStalledCause = ({ causes }: ClusterView, { id }: LabMember) =>
  causes.find(({ cause, subject }) => cause === 'entries-not-stored' && subject === id);

// These faults need a stable leader, so a stall must not cause an election.
const electionMs = 3000;
const clusters = selectClusters([
  { members: 3, version: '3.5', tls: 'none', electionMs },
  { members: 3, version: '3.4', tls: 'none', electionMs },
]);

test.each(clusters)(
  'a voter stuck in fdatasync stops counting toward quorum after a few entries ($version)',
  async (options) => {
    const cluster = await lab.cluster(options);
    lab.keep(startLoad(cluster, load));
    const watched = await lab.watch(cluster);
    const hung = await pickFollower(cluster);
    lab.keep({ stop: await slowDownDisk(hung, 600_000) });
    await watched.expectView((view) => {
      expect(findStalledCause(view, hung)?.brief).toContain('no fsync completes');
      // The member also hangs for clients if its database has a pending write.
      expect(getHealthLabels(view)[hung.name]).toMatch(/^(STALLED|HUNG)$/);
      expect(view.quorum).toMatchObject({ state: 'ok', healthy: 2, canLose: 0 });
      expect(listFindingKeys(view)).toContain(`no-new-entry ${hung.name}`);
    });
  },
);

test.each(clusters)(
  'a voter that receives only small packets is STALLED, then recovers ($version)',
  async (options) => {
    const cluster = await lab.cluster({ ...options, proxyPeers: true });
    lab.keep(startLoad(cluster, load));
    const watched = await lab.watch(cluster);
    const far = await pickFollower(cluster);
    cluster.links?.dropLargePackets([far]);
    await watched.expectView((view) => {
      expect(findStalledCause(view, far)?.brief).toContain('MTU');
      expect(getHealthLabels(view)[far.name]).toBe('STALLED');
      expect(view.quorum).toMatchObject({ state: 'ok', healthy: 2, canLose: 0 });
    });
    cluster.links?.healAll();
    await watched.untilView('all well', (view) => isClusterHealthy(view, options.members));
  },
);

test.each(clusters)('reports NO WRITES when large packets reach no follower ($version)', async (options) => {
  const cluster = await lab.cluster({ ...options, proxyPeers: true });
  lab.keep(startLoad(cluster, load));
  const watched = await lab.watch(cluster);
  cluster.links?.dropLargePackets(listOtherMembers(cluster, await waitForLeader(cluster)));
  const stuck = await watched.untilView('nothing committed', (view) => view.commitsStalledSince !== undefined);
  expect(listFindingKeys(stuck)).toContain('nothing-committed cluster');
  cluster.links?.healAll();
  await watched.untilView('commits', (view) => view.commitsStalledSince === undefined);
});
