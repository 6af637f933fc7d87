import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../../lab/cluster/connection.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { type LabApiServer, startApiServer } from '../../../lab/fakes/api-server.ts';
import { kill9, pause, restart, resume } from '../../../lab/inject/signals.ts';
import { eventually } from '../../../lab/wait.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import { isUnavailable } from '../../../src/model/view/members/member-state.ts';
import { findMemberSample, hasFullMembers, type Polling, startPolling } from '../../collector/polling.ts';

// As on RKE2, the client port serves only gRPC, and member names end in eight hex digits.
const names = ['cp-1-0a1b2c3d', 'cp-2-1a2b3c4d', 'cp-3-2a3b4c5d'] as const;
const timeoutMs = 90_000;

let cluster: LabCluster;
let api: LabApiServer;
let kubeconfig: string;
let polling: Polling | undefined;

beforeAll(async () => {
  cluster = await startCluster({ members: 3, version: '3.5', names, splitHttp: true, inMemory: true });
  api = await startApiServer(cluster.members.map(({ metricsUrl }, i) => ({ name: `cp-${i + 1}`, metricsUrl })));
  kubeconfig = api.writeKubeconfig(join(cluster.directory, 'kubeconfig'));
});
afterEach(async () => {
  await polling?.stop();
  api.reset();
});
afterAll(async () => {
  await api?.close();
  await cluster?.stop();
});

function poll(overrides: Parameters<typeof toLabConnection>[1] = {}, files = [kubeconfig]) {
  const kubernetes = { files, isChosen: false, isOnlySource: false };
  const started = startPolling(toLabConnection(cluster, { kubernetes, ...overrides }), { intervalSeconds: 0.25 });
  polling = started;
  const until: Polling['until'] = (what, wanted) => started.until(what, wanted, timeoutMs);
  return { ...started, until };
}

function toView(samples: Polling['samples']) {
  const monitor = createMonitor({ windowSeconds: 60 });
  const view = samples.map((sample) => monitor.push(sample)).at(-1);
  if (view === undefined) throw new Error('there are no samples');
  return view;
}

const listForwards = () => api.requests.filter((request) => request.includes('/portforward'));
const getMember = (index: number) => cluster.members[index] as LabMember;
const hasTunnelErrors = (pattern: RegExp) => (sample: Polling['samples'][number]) =>
  sample.members.length === 3 && sample.members.every(({ tunnelError }) => pattern.test(tunnelError?.text ?? ''));

describe('beside the etcd API', () => {
  test.each([
    ['rke2', 'kube-system/etcd-cp-2'],
    ['kubeadm', 'kube-system/etcd-cp-2'],
    ['k3s', 'monitoring/node-exporter-cp-2'],
  ] as const)('%s: each member is read through one tunnel to its metrics port', async (layout, pod) => {
    api.state.layout = layout;
    // On a busy machine, a read could otherwise count as stalled and open another tunnel.
    const { until } = poll({ commandTimeoutMs: 60_000 });
    const first = await until('all metrics', hasFullMembers(3));
    const requests = api.requests.length;
    const getTime = (sample: typeof first) => findMemberSample(sample, names[1])?.metrics?.mono ?? 0;
    const later = await until('later pages', (sample) => getTime(sample) > getTime(first) + 600);
    expect(findMemberSample(later, names[1])?.metrics?.relay).toMatchObject({
      pod,
      from: 'http://127.0.0.1:2381/metrics',
    });
    expect(api.requests).toHaveLength(requests);
    expect(api.requests.filter((request) => !request.startsWith('GET '))).toEqual([]);
    expect(new Set(listForwards().map((request) => request.split('?')[1]))).toEqual(new Set(['ports=2381']));
    expect(api.countTunnels()).toBe(3);
    await polling?.stop();
    await eventually(() => api.countTunnels() === 0);
  });

  test('the API server is not contacted for members with direct metrics', async () => {
    const [first, second] = cluster.members.map(({ metricsUrl }) => metricsUrl);
    await poll({ metricsUrls: [first ?? '', second ?? ''], hasExplicitMetricsUrls: true }).until(
      'all metrics',
      hasFullMembers(3),
    );
    expect(listForwards().map((request) => /pods\/([^/]+)/.exec(request)?.[1])).toEqual(['etcd-cp-3']);
  });

  test('without a readable kubeconfig, no tunnel is mentioned', async () => {
    const { until, samples } = poll({}, [join(cluster.directory, 'missing')]);
    const sample = await until('three samples', () => samples.length >= 3);
    expect(sample.members.map(({ tunnelError }) => tunnelError)).toEqual([undefined, undefined, undefined]);
  });

  test("another member's page is rejected", async () => {
    api.state.nodes = api.state.nodes.map((node) => ({ ...node, metricsUrl: getMember(0).metricsUrl }));
    const { until, samples } = poll();
    const sample = await until(
      'the rejection',
      (next) => findMemberSample(next, names[1])?.tunnelError?.code === 'other-member',
    );
    expect(findMemberSample(sample, names[1])?.tunnelError?.text).toContain(`belongs to member ${getMember(0).id}`);
    expect(samples.filter((next) => findMemberSample(next, names[1])?.metrics)).toEqual([]);
  });

  test('a K3s node without a hostNetwork pod is reported', async () => {
    api.state.layout = 'k3s-bare';
    await poll().until('the reason', hasTunnelErrors(/^node cp-\d has no running hostNetwork pod$/));
    expect(listForwards()).toEqual([]);
  });

  test("the credential plugin of a distribution's kubeconfig is not run", async () => {
    const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: 'false' };
    const file = api.writeKubeconfig(join(cluster.directory, 'with-plugin'), { exec });
    await poll({}, [file]).until('the reason', hasTunnelErrors(/credential plugin, which runs only if you pass/));
    expect(api.requests).toEqual([]);
  });

  test('polls do not wait for a frozen API server', async () => {
    api.state.health = 'frozen';
    // A poll that waited for the API server would take an hour.
    const { until, samples } = poll({ commandTimeoutMs: 3_600_000 });
    const sample = await until('more samples', () => api.requests.length > 0 && samples.length >= 6);
    expect(sample.members.map(({ tunnelError }) => tunnelError?.code)).toEqual(Array(3).fill('tunnel-opening'));
  });

  test('a stalled tunnel is only a note, and is used again when it responds', async () => {
    const { until, samples } = poll({ commandTimeoutMs: 3_600_000 });
    await until('all metrics', hasFullMembers(3));
    const release = api.holdTunnels();
    await until('the stall', hasTunnelErrors(/does not respond/));
    const view = toView(samples);
    const findings = view.findings.filter(({ check }) => check === 'metrics-unavailable');
    expect(findings.map(({ severity }) => severity)).toEqual(['info', 'info', 'info']);
    expect(view.members.filter(isUnavailable)).toEqual([]);
    release();
    await until('all metrics again', hasFullMembers(3));
    expect(listForwards()).toHaveLength(3);
  });

  test('a dead API server is named, and the tunnels open again when it is back', async () => {
    const { until } = poll();
    await until('all metrics', hasFullMembers(3));
    api.state.health = 'down';
    api.closeTunnels();
    await until('the reason', hasTunnelErrors(/^the API server at \S+ closed the connection$/));
    api.state.health = 'ok';
    await until('all metrics again', hasFullMembers(3));
  });

  test('a killed member has no page, and gets a new tunnel when it is back', async () => {
    const { until, samples } = poll();
    await until('all metrics', hasFullMembers(3));
    await kill9(getMember(2));
    await until('the member down', (sample) => findMemberSample(sample, names[2])?.statusError?.code === 'port-closed');
    expect(toView(samples).members.find(({ id }) => id === getMember(2).id)?.access).toBe('down');
    await restart(cluster, getMember(2));
    await until('all metrics again', hasFullMembers(3));
  });
});

describe('with only a kubeconfig', () => {
  function pollKubernetes() {
    const started = poll({ endpoints: [], kubernetes: { files: [kubeconfig], isChosen: true, isOnlySource: true } });
    const untilView = async (what: string, wanted: (view: ReturnType<typeof toView>) => boolean) => {
      const monitor = createMonitor({ windowSeconds: 60 });
      let [seen, view] = [0, undefined as ReturnType<typeof toView> | undefined];
      await started.until(what, () => {
        for (; seen < started.samples.length; seen += 1) view = monitor.push(started.samples[seen] as never);
        return view !== undefined && wanted(view);
      });
      return view as ReturnType<typeof toView>;
    };
    return { ...started, untilView };
  }
  /** A member can be slow on a busy machine, so `degraded` counts as `up`. */
  const hasStates =
    (...kinds: readonly string[]) =>
    ({ members }: ReturnType<typeof toView>) =>
      members.map(({ state }) => state.kind.replace('degraded', 'up')).join() === kinds.join();
  const findFollower = async () => {
    const { leader } = await eventually(async () => {
      const status = await getMember(0).api.status(1000);
      return status.leader !== undefined && status;
    });
    return cluster.members.findLastIndex(({ id }) => id !== leader);
  };
  const withState = (index: number, kind: string) => hasStates(...['up', 'up', 'up'].with(index, kind));

  test('the members have the names of their nodes and their own ids', async () => {
    const view = await pollKubernetes().untilView('all members', hasStates('up', 'up', 'up'));
    expect(view.members.map(({ id, label }) => [id, label])).toEqual(
      cluster.members.map(({ id }, i) => [id, `cp-${i + 1}`]),
    );
    expect(view.leader.name).toMatch(/^cp-\d$/);
  });

  test('a running member without a tunnel is unknown, not down', async () => {
    api.state.nodes = api.state.nodes.with(1, { name: 'cp-2', metricsUrl: 'http://127.0.0.1:1' });
    const first = await pollKubernetes().untilView('an unknown member', withState(1, 'unknown'));
    expect(assessCluster(first).verdict).toBe('unknown');
  });

  test('on etcd 3.6, the members that the pages list decide, not the nodes', async () => {
    const other = await startCluster({ members: 3, version: '3.6', inMemory: true });
    onTestFinished(other.stop);
    const nodes = other.members.map(({ metricsUrl }, i) => ({ name: `cp-${i + 1}`, metricsUrl }));
    api.state.nodes = [...nodes, { name: 'cp-4', metricsUrl: 'http://127.0.0.1:1' }];
    await pollKubernetes().untilView('no fourth member', hasStates('up', 'up', 'up'));
    await polling?.stop();

    const dead = other.members[2] as LabMember;
    await kill9(dead);
    api.state.nodes = nodes.slice(0, 2);
    await pollKubernetes().untilView('a dead member without a node', ({ members }) =>
      members.some(({ id, state }) => id === dead.id && ['down', 'hung'].includes(state.kind)),
    );
  });

  test('a frozen member is recognized by its silence', async () => {
    const index = await findFollower();
    const { untilView } = pollKubernetes();
    await untilView('all members', hasStates('up', 'up', 'up'));
    pause(getMember(index));
    const view = await untilView('a hung member', withState(index, 'hung')).finally(() => resume(getMember(index)));
    expect(getDiagnosis(view).badge.label).toBe('AT RISK');
    await untilView('all members again', hasStates('up', 'up', 'up'));
  });

  test('a cordon is seen, and makes the next stop of its member a planned reboot', async () => {
    const index = await findFollower();
    const { untilView } = pollKubernetes();
    await untilView('all members', hasStates('up', 'up', 'up'));
    api.state.nodes = api.state.nodes.map((node, i) => ({ ...node, cordoned: i === index }));
    await untilView('the cordon', ({ nodeSteps }) => nodeSteps?.length === 1);
    await kill9(getMember(index));
    api.closeTunnels();
    await untilView('a planned reboot', ({ findings }) => findings.some(({ check }) => check === 'planned-reboot'));
    await restart(cluster, getMember(index));
    const view = await untilView('its return', ({ nodeSteps }) => nodeSteps?.[0]?.backAt !== undefined);
    expect(getDiagnosis(view).goOn?.text).toContain(`Uncordon cp-${index + 1}.`);
  });

  test('an open tunnel shows a loss of quorum, and losing it too makes the state unknown', async () => {
    const { untilView } = pollKubernetes();
    await untilView('all members', hasStates('up', 'up', 'up'));
    api.state.health = 'no-quorum';
    await Promise.all([kill9(getMember(1)), kill9(getMember(2))]);
    const lost = await untilView('no quorum', ({ quorum }) => quorum.state === 'lost');
    expect(getDiagnosis(lost).badge.label).toBe('NO WRITES');
    api.closeTunnels();
    const blind = await untilView('no member', hasStates('unknown', 'unknown', 'unknown'));
    expect(getDiagnosis(blind)).toMatchObject({
      badge: { label: 'UNKNOWN' },
      headline: 'Kubernetes provides no metrics of etcd.',
    });
    api.state.health = 'ok';
    await Promise.all([restart(cluster, getMember(1)), restart(cluster, getMember(2))]);
    await untilView('all members again', hasStates('up', 'up', 'up'));
  });
});
