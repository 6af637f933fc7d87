import { createServer } from 'node:net';
import { expect, test } from 'vitest';
import { advertiseClientUrls, pickClosedUrl, startLoadBalancer } from '../../../lab/cluster/addresses.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower } from '../../../lab/cluster/leadership.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { type ListeningServer, listen } from '../../../lab/fakes/listen.ts';
import { startTcpProxy } from '../../../lab/inject/forward.ts';
import { kill9, pause, restart, resume } from '../../../lab/inject/signals.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { hasConnectedPeer } from '../../../src/model/sample/peer-link-state.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { retryUntilPassing } from '../../cli/check/run-check.ts';
import { setUpPolling } from '../../collector/polling.ts';

const { startTestCluster, startTestPolling, open } = setUpPolling();

async function registerServer<T extends ListeningServer>(opening: Promise<T>): Promise<T> {
  const one = await opening;
  open.push({ stop: one.close });
  return one;
}

/** Watches a cluster through one endpoint. `statusOnly` polls like `check --quick`. */
function watch(cluster: LabCluster, endpoint: string, statusOnly = false) {
  const { until, samples, stop } = startTestPolling(toLabConnection(cluster, { endpoints: [endpoint] }), {
    intervalSeconds: 0.5,
    statusOnly,
  });
  const monitor = createMonitor({ windowSeconds: 5 });
  const views: ClusterView[] = [];
  const when = async (holds: (view: ClusterView) => boolean): Promise<ClusterView> => {
    let found: ClusterView | undefined;
    await until(holds.toString(), (sample) => {
      while (views.length <= samples.indexOf(sample)) views.push(monitor.push(samples[views.length] ?? sample));
      found = views.at(-1);
      return found !== undefined && holds(found);
    });
    return found ?? expect.fail('a view was found');
  };
  return { when, next: () => when(() => true), stop };
}

/** Takes a single sample, as `check --quick` does, until its view passes the assertions. */
const untilQuickView = (cluster: LabCluster, endpoint: string, assertions: (view: ClusterView) => void) =>
  retryUntilPassing(async () => {
    const { next, stop } = watch(cluster, endpoint, true);
    assertions(await next().finally(stop));
  });

const getHealth = ({ members }: ClusterView, { id }: LabMember) => members.find((one) => one.id === id)?.health;
const countUnknown = ({ members }: ClusterView) => members.filter(({ health }) => health === 'UNKNOWN').length;
const listCriticalFindings = ({ findings }: ClusterView) => findings.filter(({ severity }) => severity === 'critical');
const findAddressCause = ({ causes }: ClusterView) => causes.find(({ cause }) => cause === 'address-unknown');
const hasFullAccess = ({ members }: ClusterView) => members.every(({ access }) => access === 'full');

test('behind a load balancer each member has a row: down if it exits, hung if it freezes', async () => {
  // A member that its peers have lost is down. On 3.4, they lose a frozen member within seconds.
  const cluster = await startTestCluster({ members: 3, tls: 'mtls', version: '3.5' });
  await advertiseClientUrls(cluster, pickClosedUrl);
  const { url } = await registerServer(startLoadBalancer(cluster.endpoints));
  const { when } = watch(cluster, url);
  await when((view) => hasFullAccess(view) && findAddressCause(view)?.severity === 'info');

  const member = await pickFollower(cluster);
  await kill9(member);
  await when((view) => getHealth(view, member) === 'DOWN');
  await restart(cluster, member);
  await when(hasFullAccess);

  const frozen = await pickFollower(cluster);
  await when(({ members }) =>
    hasConnectedPeer(
      members.map(({ sample }) => sample),
      frozen.id,
    ),
  );
  pause(frozen);
  await when((view) => getHealth(view, frozen) === 'HUNG');
  resume(frozen);
  await when(hasFullAccess);

  await advertiseClientUrls(cluster, ({ clientUrl }) => clientUrl);
  await when((view) => hasFullAccess(view) && findAddressCause(view) === undefined);
});

// Without TLS: a single sample searches for one second, which is too short for the handshakes on a busy machine.
test('a single sample finds all members behind a load balancer, and the one that is down', async () => {
  const cluster = await startTestCluster({ members: 3 });
  await advertiseClientUrls(cluster, pickClosedUrl);
  const { url } = await registerServer(startLoadBalancer(cluster.endpoints));
  await untilQuickView(cluster, url, ({ quorum }) => expect(quorum).toMatchObject({ state: 'ok', healthy: 3 }));
  const member = await pickFollower(cluster);
  await kill9(member);
  await untilQuickView(cluster, url, (view) => expect(getHealth(view, member)).toBe('DOWN'));
});

test('does not report a load balancer if members respond at their own addresses', async () => {
  const cluster = await startTestCluster({ members: 3 });
  const { url } = await registerServer(startLoadBalancer(cluster.endpoints));
  expect(findAddressCause(await watch(cluster, url).when(hasFullAccess))).toBeUndefined();
});

test.each([
  ['refuse', pickClosedUrl],
  ['are silent', async () => (await registerServer(listen(createServer()))).url],
  ['are 0.0.0.0', undefined],
])('a port that is forwarded to one member, while the advertised addresses %s', async (_, urlOf) => {
  const cluster = await startTestCluster({ members: 3 });
  const [first, , third] = cluster.members;
  if (!first || !third) throw new Error('there are three members');
  await advertiseClientUrls(cluster, urlOf ?? (() => first.clientUrl.replace('127.0.0.1', '0.0.0.0')));
  const { url } = await registerServer(startTcpProxy(first.clientUrl));
  const top = watch(cluster, url);
  const expectTwoUnknown = (view: ClusterView) => {
    expect([countUnknown(view), listCriticalFindings(view), view.quorum.state]).toEqual([2, [], 'ok']);
    expect(findAddressCause(view)?.severity).toBe('warning');
  };
  await Promise.all([
    retryUntilPassing(async () => expectTwoUnknown(await top.next())),
    untilQuickView(cluster, url, expectTwoUnknown),
  ]);
  await kill9(third);
  await top.when((view) => getHealth(view, third) === 'DOWN' && countUnknown(view) === 1);
  await untilQuickView(cluster, url, (view) => expect(getHealth(view, third)).toBe('DOWN'));
});

test('two frozen members are not reported as unknown', async () => {
  const cluster = await startTestCluster({ members: 3, version: '3.5' });
  const [first, ...others] = cluster.members;
  for (const member of others) pause(member);
  const view = await watch(cluster, first?.clientUrl ?? '').next();
  for (const member of others) resume(member);
  expect(others.map((member) => getHealth(view, member))).toEqual(['HUNG', 'HUNG']);
});

test('advertising the suggested URLs clears the finding', async () => {
  const cluster = await startTestCluster({ members: 3, advertise: 'loopback' });
  const { when } = watch(cluster, cluster.members[0]?.advertisedUrl ?? '');
  const cause = findAddressCause(
    await when((view) => hasFullAccess(view) && findAddressCause(view)?.severity === 'info'),
  );
  const steps = cause?.do.filter((step) => typeof step === 'string') ?? [];
  await advertiseClientUrls(
    cluster,
    ({ name }) => steps.find((step) => step.endsWith(` on ${name}`))?.split(/[= ]/)[2] ?? '',
  );
  const advertisesOwn = ({ members }: ClusterView) =>
    members.every(({ sample }) => cluster.endpoints.includes(sample.clientUrls.join()));
  expect(findAddressCause(await when((view) => hasFullAccess(view) && advertisesOwn(view)))).toBeUndefined();
});
