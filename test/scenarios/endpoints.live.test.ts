import { expect, test } from 'vitest';
import { pickFollower } from '../../lab/cluster/leadership.ts';
import { kill9 } from '../../lab/inject/signals.ts';
import { setUpLab } from './lab.ts';
import { getHealthLabels, listFindingKeys } from './view-queries.ts';
import { startWatch } from './watch.ts';

const lab = setUpLab();

test('two endpoints of one member share a row, and one endpoint discovers all members', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.5', tls: 'mtls' });
  const [url = ''] = cluster.endpoints;
  const endpoints = [url, url.replace('127.0.0.1', 'localhost')];
  const watched = await lab.watch(cluster, { connection: { endpoints } });
  expect(Object.keys(getHealthLabels(watched.latest())).sort()).toEqual(['m1', 'm2', 'm3']);
  expect(watched.latest().endpoints).toEqual([]);
  const only = lab.keep(startWatch(cluster, { connection: { endpoints, expand: false } }));
  const view = await only.untilView('one row', ({ members }) => members.length > 0);
  expect(view.members).toMatchObject([{ label: 'm1' }]);
  // Only a read shows that the other voters are there, so each poll has one. The usual ones are 30 seconds apart.
  await only.untilView('quorum by a read of this poll', ({ at, members, quorum }) => {
    return quorum.state === 'ok' && (members[0]?.sample.linearizable?.at ?? 0) >= at;
  });
});

test('an endpoint of another cluster is reported and adds no member', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.4', tls: 'none' });
  const other = await lab.cluster({ members: 1, version: '3.5', tls: 'none' });
  const [foreign = ''] = other.endpoints;
  const endpoints = [...cluster.endpoints, foreign];
  const watched = lab.keep(startWatch(cluster, { connection: { endpoints } }));
  await watched.expectView((view) => {
    expect(listFindingKeys(view)).toContain(`cluster-mismatch ${foreign}`);
    expect(view.members.map(({ label }) => label).sort()).toEqual(['m1', 'm2', 'm3']);
    expect(view.quorum).toMatchObject({ state: 'ok', voters: 3, healthy: 3 });
  });
});

test('keeps monitoring members when the only configured endpoint is down', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.4', tls: 'none' });
  // Killing the leader would briefly make the others NOLEADER.
  const member = await pickFollower(cluster);
  const watched = await lab.watch(cluster, { connection: { endpoints: [member.clientUrl] } });
  await kill9(member);
  await watched.expectView((view) => {
    expect(getHealthLabels(view)[member.name]).toBe('DOWN');
    expect(view.members.filter(({ access }) => access === 'full')).toHaveLength(2);
  });
});
