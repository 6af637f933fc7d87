// @module-tag safety

import { rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { pickFollower } from '../../lab/cluster/leadership.ts';
import { launchMember, waitUntilReady } from '../../lab/cluster/member.ts';
import { addLearner } from '../../lab/cluster/membership.ts';
import { kill9, terminate } from '../../lab/inject/signals.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { getCommand, toStepTexts } from '../model/steps.ts';
import { createRescueFollower } from './advice/follow-rescue.ts';
import { selectClusters, setUpLab } from './lab.ts';
import { getMemberRow, isClusterHealthy } from './view-queries.ts';
import { startWatch, type Watch } from './watch.ts';

const lab = setUpLab();

const watchEndpoints = (cluster: LabCluster, endpoints: readonly string[]): Watch =>
  lab.keep(startWatch(cluster, { connection: { endpoints, hasExplicitEndpoints: true } }));

const listProblemFindings = ({ findings }: ClusterView) =>
  findings.filter(({ severity }) => severity !== 'info').map(({ check, subject }) => `${check} ${subject}`);

/** Waits for a view with a `cluster-mismatch` cause and these findings. A stall can add others for a while. */
const untilMismatch = (watched: Watch, findings: readonly string[]) =>
  watched.expectView((view) => {
    expect(view.causes[0]?.cause).toBe('cluster-mismatch');
    expect(listProblemFindings(view)).toEqual(findings);
  });

const listSteps = ({ causes }: ClusterView) => causes.flatMap((cause) => toStepTexts([...cause.do, ...cause.next]));

const versions = selectClusters([{ version: '3.5' }, { version: '3.4' }]);

test.each(versions)(
  "an empty etcd listed first is the stray one, with no advice to touch the others' data ($version)",
  async ({ version }) => {
    const [stray, cluster] = await Promise.all([lab.cluster({ version }), lab.cluster({ members: 3, version })]);
    for (const value of ['1', '2', '3']) await cluster.members[0]?.api.put('a', value);
    const [foreign = ''] = stray.endpoints;
    const watched = watchEndpoints(cluster, [foreign, ...cluster.endpoints]);
    const view = await untilMismatch(watched, [`cluster-mismatch ${foreign}`]);
    expect(view.members.map(({ label }) => label).sort()).toEqual(['m1', 'm2', 'm3']);
    const steps = listSteps(view).join('\n');
    expect(steps).toContain(`rescue member OTHER_NAME --peer-url ${stray.members[0]?.peerUrl}`);
    expect(steps).not.toMatch(/empty|remove|rescue member m\d/);
  },
);

test.each(versions)('neither of two active clusters is reported as the wrong one ($version)', async ({ version }) => {
  const [one, other] = await Promise.all([lab.cluster({ version }), lab.cluster({ version })]);
  for (const { members } of [one, other]) await members[0]?.api.put('a', '1');
  const watched = watchEndpoints(one, [...one.endpoints, ...other.endpoints]);
  const view = await untilMismatch(watched, ['cluster-mismatch cluster']);
  const finding = view.findings.find(({ check }) => check === 'cluster-mismatch');
  expect(finding?.value).toBe(2);
  for (const endpoint of [...one.endpoints, ...other.endpoints]) expect(finding?.text).toContain(endpoint);
  expect(listSteps(view).join()).not.toMatch(/empty|remove|rescue|data directory/);
});

test.each(versions)(
  'the printed steps join an added member that bootstrapped its own cluster ($version)',
  async ({ version }) => {
    const cluster = await lab.cluster({ members: 3, version });
    await cluster.members[0]?.api.put('a', '1');
    const late = await addLearner(cluster, 'late', { start: false });
    await launchMember(late, { initialCluster: `late=${late.peerUrl}`, state: 'new' });
    await waitUntilReady([late]);
    const watched = watchEndpoints(cluster, cluster.endpoints);
    const view = await untilMismatch(watched, [`cluster-mismatch ${late.clientUrl}`]);
    const [empty, start = ''] = toStepTexts(view.causes[0]?.next);
    expect(empty).toContain(late.clientUrl);
    await terminate(late);
    rmSync(late.dataDir, { recursive: true });
    const [, state, initialCluster = ''] = /--initial-cluster-state (\w+) .*--initial-cluster (\S+)$/.exec(start) ?? [];
    expect(state).toBe('existing');
    await launchMember(late, { initialCluster, state: 'existing' });
    const joined = await watched.untilView('all well', (now) => isClusterHealthy(now, 4));
    expect(getMemberRow(joined, 'late')).toMatchObject({ role: 'learner' });
  },
);

test.each(versions)(
  'the printed steps remove and re-add a member that lost its data directory ($version)',
  async ({ version }) => {
    const cluster = await lab.cluster({ members: 3, version });
    await cluster.members[0]?.api.put('a', '1');
    const watched = watchEndpoints(cluster, cluster.endpoints);
    await watched.untilView('a cluster that is well', (view) => isClusterHealthy(view, 3));
    const lost = await pickFollower(cluster);
    await kill9(lost);
    rmSync(lost.dataDir, { recursive: true });
    await launchMember(lost, { initialCluster: `${lost.name}=${lost.peerUrl}`, state: 'new' });
    const view = await watched.expectView((now) => {
      expect(toStepTexts(now.causes.find(({ cause }) => cause === 'cluster-mismatch')?.next).join()).toContain(
        'rescue member',
      );
      expect(listProblemFindings(now)).toContain(`member-down ${lost.id}`);
    });
    expect(listProblemFindings(view).join()).not.toContain('cluster-mismatch');
    const steps = view.causes.find(({ cause }) => cause === 'cluster-mismatch')?.next ?? [];
    const [rescue = ''] = steps.flatMap((step) => getCommand(step) ?? []);
    const follow = await createRescueFollower(cluster);
    await follow(rescue, lost, ['snapshot', 'remove', 'fence', 'add', 'join', 'promote']);
    await watched.untilView('the member back', ({ members }) =>
      members.some(({ label, role, health }) => label === lost.name && role !== 'learner' && health === 'ok'),
    );
  },
);

test.each(versions)(
  'reports configured endpoints that are down and no longer in the member list ($version)',
  async ({ version }) => {
    const cluster = await lab.cluster({ members: 3, version });
    await cluster.members[0]?.api.put('a', '1');
    const forced = await pickFollower(cluster);
    await terminate(forced);
    forced.flags = [...forced.flags, '--force-new-cluster'];
    await launchMember(forced, { initialCluster: `${forced.name}=${forced.peerUrl}`, state: 'existing' });
    await waitUntilReady([forced]);
    await Promise.all(cluster.members.filter((member) => member !== forced).map(kill9));
    const watched = watchEndpoints(cluster, cluster.endpoints);
    const flagFinding = `force-new-cluster ${forced.id}`;
    const view = await watched.expectView((now) => {
      expect(now.members).toHaveLength(1);
      expect(listProblemFindings(now)).toEqual(['unlisted-endpoint cluster', flagFinding]);
    });
    expect(view.findings.find(({ check }) => check === 'unlisted-endpoint')).toMatchObject({
      severity: 'critical',
      value: 2,
    });
    const found = lab.keep(startWatch(cluster, { connection: { endpoints: cluster.endpoints } }));
    await found.expectView((now) => expect(listProblemFindings(now)).toEqual([flagFinding]));
  },
);
