import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../lab/cluster/leadership.ts';
import { sleep } from '../../lab/wait.ts';
import { step } from '../shared/steps.ts';
import { buildEndpointFlags } from './bench-lab.ts';
import { type Measurement, toRatio } from './measurement.ts';
import { executable, timeCommand } from './program.ts';

const rounds = 2;
/** About a quarter of the default quota is current keys. Old revisions of large objects fill the rest. */
const contents = { keys: 200_000, keyBytes: 2000, rewrittenKeys: 2000, rewrittenBytes: 15_000 };
const tools = {
  etcdoc: (flags: readonly string[]) => timeCommand(executable, ['rescue', 'nospace', '--yes', ...flags]),
  etcdctl: async (flags: readonly string[], revision: bigint) => {
    for (const args of [`compact --physical ${revision}`, 'defrag --cluster', 'alarm disarm'])
      await timeCommand('etcdctl', [...args.split(' '), '--command-timeout=10m', ...flags], { ETCDCTL_API: '3' });
  },
};

/** Measures the time until writes work again, on a new cluster with 2 GiB of mostly history for each run. */
export async function* benchRescue(): AsyncGenerator<Measurement> {
  const seconds: Record<keyof typeof tools, number[]> = { etcdoc: [], etcdctl: [] };
  for (let round = 0; round < rounds; round += 1)
    for (const name of ['etcdoc', 'etcdctl'] as const) {
      const cluster = await startCluster({ members: 3, version: '3.5', tls: 'mtls', quotaBytes: 2 * 2 ** 30 });
      try {
        const revision = await step('  filling the databases', () => fill(cluster));
        const run = () => tools[name](buildEndpointFlags(cluster), revision);
        seconds[name].push(await step(`  ${name}`, () => timeUntilWritable(cluster, run)));
      } finally {
        await cluster.stop();
      }
    }
  yield toRatio('rescue nospace, until writes work', seconds.etcdoc, 'etcdctl', seconds.etcdctl, { unit: 's' });
}

async function fill(cluster: LabCluster): Promise<bigint> {
  const { api } = await waitForLeader(cluster);
  const putBatch = (toKey: (index: number) => string, value: Uint8Array) =>
    api.putAll(Array.from({ length: 50 }, (_, index) => [toKey(index), value] as const));
  const [small, big] = [new Uint8Array(contents.keyBytes), new Uint8Array(contents.rewrittenBytes)];
  for (let from = 0; from < contents.keys; from += 50) await putBatch((index) => `current/${from + index}`, small);
  for (let from = 0; ; from += 50) {
    await putBatch((index) => `rewritten/${(from + index) % contents.rewrittenKeys}`, big).catch(() => undefined);
    const { errors, revision } = await api.status();
    if (errors.some((error) => error.includes('NOSPACE'))) return revision;
  }
}

/** The rescue goes on after writes work, to watch the growth. */
async function timeUntilWritable({ members: [member] }: LabCluster, run: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  let isRunning = true;
  const running = run().finally(() => (isRunning = false));
  for (; ; await sleep(100)) {
    const hasEnded = !isRunning;
    const write = member?.api.put('probe', 'x', 1000).then(() => true);
    if (await write?.catch(() => false)) break;
    if (hasEnded) throw new Error('writes still fail');
  }
  const seconds = (performance.now() - startedAt) / 1000;
  await running;
  return seconds;
}
