import headless from '@xterm/headless';
import { createFakeKubernetes, encodeNode, encodeNodeLease, encodePod } from '../../lab/clients/kubernetes-nodes.ts';
import { repeatCall } from '../../lab/clients/misbehaving-clients.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../lab/cluster/leadership.ts';
import { eventually, sleep } from '../../lab/wait.ts';
import { step } from '../shared/steps.ts';
import { buildTopFlags } from './bench-lab.ts';
import { type Measurement, pickQuantile, toRatio } from './measurement.ts';
import { openProbe } from './probe.ts';
import { measureTop, waitForMembers } from './usage.ts';

type Put = readonly [key: string, value: Uint8Array];
type Size = { readonly nodes: number; readonly pods: number; readonly namespaces: number };

const large: Size = { nodes: 2000, pods: 30_000, namespaces: 800 };
/** An empty cluster gets the same writes, to the same few keys. */
const empty: Size = { nodes: 3, pods: 3, namespaces: 1 };
const members = ['cp-1', 'cp-2', 'cp-3'];
/** The kubelets of 2,000 nodes renew their leases every 10 s, and report their status every 5 minutes. */
const writesPerSecond = { leases: 200, nodes: 7, pods: 10 };
const period = { warmUpSeconds: 60, seconds: 120 };
const scan = { rounds: 5, baselineMs: 30_000, timeoutMs: 300_000, writeEveryMs: 5 };

/** Measures `top` on 2,000 nodes and 30,000 pods: its steady cost, and the pod scan after a cordon. */
export async function* benchDrain(): AsyncGenerator<Measurement> {
  await using stack = new AsyncDisposableStack();
  const cluster = await step('  a large cluster', () => startKubernetes(large, stack));
  yield* compareSteadyCost(cluster);
  const rounds: Awaited<ReturnType<typeof measureScan>>[] = [];
  for (let round = 0; round < scan.rounds; round += 1)
    rounds.push(await step('  a cordon', () => measureScan(cluster)));
  yield { label: 'from the cordon to the pod count', unit: 's', values: rounds.map(({ seconds }) => seconds) };
  const before = rounds.map(({ p99Before }) => p99Before);
  const during = rounds.map(({ p99During }) => p99During);
  yield toRatio('p99 write latency during the scan', during, 'before it', before);
  yield { label: 'top, peak RSS with a scan', unit: 'MB', values: rounds.map(({ peakMegabytes }) => peakMegabytes) };
}

async function* compareSteadyCost(cluster: LabCluster): AsyncGenerator<Measurement> {
  await using stack = new AsyncDisposableStack();
  const reference = await step('  an empty cluster', () => startKubernetes(empty, stack));
  const measure = async (target: LabCluster) => {
    const probe = stack.use(openProbe(['top', ...buildTopFlags(target)]));
    const { cpuMs } = await measureTop(probe, members.length, period);
    return { cpuMs, megabytes: [probe.memory().resident] };
  };
  const [top, emptyTop] = await step('  top on both', () => Promise.all([measure(cluster), measure(reference)]));
  yield toRatio('top on a large cluster, CPU per refresh', top.cpuMs, 'empty', emptyTop.cpuMs);
  yield toRatio('top on a large cluster, RSS', top.megabytes, 'empty', emptyTop.megabytes, { unit: 'MB' });
}

async function startKubernetes({ nodes, pods, namespaces }: Size, stack: AsyncDisposableStack): Promise<LabCluster> {
  const quotaBytes = 8 * 2 ** 30;
  const cluster = await startCluster({
    members: 3,
    names: members,
    version: '3.5',
    tls: 'mtls',
    quotaBytes,
    inMemory: true,
  });
  stack.defer(cluster.stop);
  const { api } = await waitForLeader(cluster);
  const toName = (index: number) => members[index % nodes] ?? `worker-${index % nodes}`;
  const toNode = (index: number): Put => {
    const roles = index % nodes < members.length ? {} : { roles: ['worker'] };
    return [`/registry/minions/${toName(index)}`, encodeNode(toName(index), 'ready', roles)];
  };
  const toLease = (index: number): Put => [
    `/registry/leases/kube-node-lease/${toName(index)}`,
    encodeNodeLease(toName(index), Date.now()),
  ];
  const toPod = (index: number): Put => [
    `/registry/pods/team-${(index % pods) % namespaces}/app-${index % pods}`,
    encodePod(`app-${index % pods}`, toName(index % pods)),
  ];
  const kinds = [
    [toNode, nodes, writesPerSecond.nodes],
    [toLease, nodes, writesPerSecond.leases],
    [toPod, pods, writesPerSecond.pods],
  ] as const;
  for (const [toPut, count] of kinds)
    for (let from = 0; from < count; from += 100)
      await api.putAll(Array.from({ length: Math.min(100, count - from) }, (_, index) => toPut(from + index)));
  // The first node is left alone, because a write would undo its cordon.
  for (const [toPut, count, perSecond] of kinds) {
    const pickIndex = (sequence: number) => (toPut === toNode ? 1 + (sequence % (count - 1)) : sequence);
    stack.defer(repeatCall(perSecond, (sequence) => api.put(...toPut(pickIndex(sequence)))).stop);
  }
  return cluster;
}

/** Each round starts a new `top`, because the next cordon would reuse its scan. */
async function measureScan(cluster: LabCluster) {
  const kubernetes = createFakeKubernetes(cluster);
  await kubernetes.putNode('cp-1', 'ready');
  const screen = new headless.Terminal({ cols: 120, rows: 40, allowProposedApi: true });
  await using probe = openProbe(['top', ...buildTopFlags(cluster)], { onOutput: (data) => screen.write(data) });
  await waitForMembers(probe, members.length);
  const p99Before = await measureWriteP99(cluster, sleep(scan.baselineMs));
  await kubernetes.putNode('cp-1', 'cordoned');
  const cordonedAt = performance.now();
  const isCounted = () =>
    screen.buffer.active
      .getLine(0)
      ?.translateToString()
      .includes(`: ${large.pods / large.nodes} pods are left`);
  const counted = eventually(isCounted, { label: 'the pod count', timeoutMs: scan.timeoutMs });
  const p99During = await measureWriteP99(cluster, counted);
  return { seconds: (performance.now() - cordonedAt) / 1000, p99Before, p99During, peakMegabytes: probe.memory().peak };
}

/** Writes through each member in turn until `end` settles. */
async function measureWriteP99(cluster: LabCluster, end: Promise<unknown>): Promise<number> {
  const latencies: number[] = [];
  let isRunning = true;
  const stop = () => (isRunning = false);
  end.then(stop, stop);
  for (; isRunning; await sleep(scan.writeEveryMs)) {
    const startedAt = performance.now();
    await cluster.members[latencies.length % members.length]?.api.put('probe', 'x');
    latencies.push(performance.now() - startedAt);
  }
  await end;
  return pickQuantile(latencies, 0.99);
}
