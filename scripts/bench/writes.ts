import { encodeProtobufObject } from '../../lab/clients/kubernetes-object.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabMember } from '../../lab/cluster/member.ts';
import { sleep } from '../../lab/wait.ts';
import { keepDataInMemory } from '../shared/data-in-memory.ts';
import { step } from '../shared/steps.ts';
import { buildEndpointFlags, buildTopFlags, createScratchDirectory } from './bench-lab.ts';
import { type Measurement, pickQuantile } from './measurement.ts';
import { openProbe } from './probe.ts';

const writesPerSecond = 5_000;
const seconds = 15;
const rounds = 3;

/** Measures the cost of reading the WAL at 5,000 writes/s, by alternating runs with and without the daemon. */
export async function* benchWrites(): AsyncGenerator<Measurement> {
  keepDataInMemory();
  const cluster = await startCluster({ members: 1, version: '3.5', quotaBytes: 8 * 2 ** 30 });
  const [member] = cluster.members;
  if (member === undefined) throw new Error('the cluster has no member');
  const alone: WriteStats[] = [];
  const withDaemon: WriteStats[] = [];
  const costsWithoutWal: Cost[] = [];
  const costsWithWal: Cost[] = [];
  const flags = buildTopFlags(cluster);
  // The daemon would otherwise find the local member and read its WAL.
  const noWalFlags = [...buildEndpointFlags(cluster), '--host-root', createScratchDirectory()];
  try {
    await step('  warming up', () => runWriter(member, 5));
    for (let round = 0; round < rounds; round += 1) {
      alone.push(await step('  the writer alone', () => runWriter(member, seconds)));
      costsWithoutWal.push((await measureWithDaemon(noWalFlags, () => runWriter(member, seconds))).cost);
      const result = await measureWithDaemon(flags, () => runWriter(member, seconds));
      withDaemon.push(result.written);
      costsWithWal.push(result.cost);
    }
  } finally {
    await cluster.stop();
  }
  const pickLatencies = (list: readonly WriteStats[], quantile: number) =>
    list.map(({ times }) => pickQuantile(times, quantile));
  yield { label: 'writes a second, the writer alone', unit: '/s', values: alone.map(({ rate }) => rate) };
  yield { label: 'the same, with serve reading the log', unit: '/s', values: withDaemon.map(({ rate }) => rate) };
  yield { label: 'time of a write, p50, the writer alone', unit: 'ms', values: pickLatencies(alone, 0.5) };
  yield { label: 'the same, with serve reading the log', unit: 'ms', values: pickLatencies(withDaemon, 0.5) };
  yield { label: 'time of a write, p99, the writer alone', unit: 'ms', values: pickLatencies(alone, 0.99) };
  yield { label: 'the same, with serve reading the log', unit: 'ms', values: pickLatencies(withDaemon, 0.99) };
  yield { label: 'CPU of serve without the log', unit: '% of a core', values: costsWithoutWal.map(({ cpu }) => cpu) };
  yield { label: 'CPU of serve reading the log', unit: '% of a core', values: costsWithWal.map(({ cpu }) => cpu) };
  yield { label: 'RSS of serve without the log', unit: 'MB', values: costsWithoutWal.map(({ memory }) => memory) };
  yield { label: 'RSS of serve reading the log', unit: 'MB', values: costsWithWal.map(({ memory }) => memory) };
}

type WriteStats = { readonly rate: number; readonly times: readonly number[] };
type Cost = { readonly cpu: number; readonly memory: number };

async function measureWithDaemon(flags: readonly string[], write: () => Promise<WriteStats>) {
  const daemon = openProbe(['serve', '--listen', '127.0.0.1:0', '--interval', '2', ...flags]);
  try {
    await sleep(3_000);
    const [before, from] = [daemon.cpuMs(), performance.now()];
    const written = await step(`  with serve${flags.includes('--data-dir') ? ' reading the log' : ''}`, write);
    const cpu = (100 * (daemon.cpuMs() - before)) / (performance.now() - from);
    return { written, cost: { cpu, memory: daemon.memory().resident } };
  } finally {
    await daemon.close();
  }
}

/** Writes Kubernetes objects at a steady rate, if the machine keeps up. `times` are latencies in milliseconds. */
async function runWriter({ api }: LabMember, forSeconds: number): Promise<WriteStats> {
  const managers = [{ name: 'label-sync', seconds: 1_766_000_000 }];
  const object = encodeProtobufObject({
    kind: 'ConfigMap',
    name: 'c',
    namespace: 'ci',
    managers,
    data: { a: 'x'.repeat(500) },
  });
  const times: number[] = [];
  const pending = new Set<Promise<void>>();
  const start = performance.now();
  for (let sent = 0; performance.now() - start < forSeconds * 1000;) {
    const due = ((performance.now() - start) / 1000) * writesPerSecond;
    for (; sent < due && pending.size < 500; sent += 1) {
      const from = performance.now();
      const put = api.put(`/registry/configmaps/ci/c-${sent % 1000}`, object, 10_000).then(() => {
        times.push(performance.now() - from);
        pending.delete(put);
      });
      pending.add(put);
    }
    await sleep(1);
  }
  const rate = times.length / ((performance.now() - start) / 1000);
  await Promise.all(pending);
  return { rate, times };
}
