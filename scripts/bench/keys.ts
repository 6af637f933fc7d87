import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabMember } from '../../lab/cluster/member.ts';
import { terminate } from '../../lab/inject/signals.ts';
import { sleep } from '../../lab/wait.ts';
import { formatInteger } from '../../src/util/format.ts';
import { keepDataInMemory } from '../shared/data-in-memory.ts';
import { step } from '../shared/steps.ts';
import { fillKeys } from './inputs/keys.ts';
import { measureRun } from './measure-run.ts';
import { type Measurement, pickQuantile } from './measurement.ts';
import { readCpuMs } from './probe.ts';

const value = 'x'.repeat(1000);

/** Measures `etcdoc keys` at two keyspace sizes, against a member that is serving writes and against its file. */
export async function* benchKeys(): AsyncGenerator<Measurement> {
  keepDataInMemory();
  for (const count of [50_000, 500_000]) {
    const cluster = await startCluster({ members: 1, version: '3.5', quotaBytes: 8 * 2 ** 30 });
    try {
      const [member] = cluster.members;
      if (member === undefined) throw new Error('the cluster has no member');
      await step(`  ${formatInteger(count)} keys`, () => fillKeys(member, count, value));
      yield* measureListings(member, count);
    } finally {
      await cluster.stop();
    }
  }
}

async function* measureListings(member: LabMember, count: number): AsyncGenerator<Measurement> {
  const list = (label: string, ...args: string[]) =>
    measureRun(
      `${formatInteger(count)} keys, ${label}`,
      ['keys', '/registry/', ...args],
      // A sorted list has a header.
      args.includes('--sort') ? count + 1 : count,
    );
  const live = ['--endpoints', member.clientUrl];
  yield* await measureWithWriter(member, 'without a list', () => sleep(10_000).then(() => []));
  yield* await measureWithWriter(member, 'meanwhile', () => list('names, of a member', ...live));
  yield* await measureWithWriter(member, 'meanwhile', () => list('by size, of a member', ...live, '--sort', 'size'));
  await terminate(member);
  yield* await list('names, of a file', '--file', member.dataDir);
  yield* await list('by total, of a file', '--file', member.dataDir, '--sort', 'total');
}

/** Adds etcd's CPU usage, and the latency of a client that writes every 10 ms, to the results of `work`. */
async function measureWithWriter(
  { api, pid }: LabMember,
  phase: string,
  work: () => Promise<Measurement[]>,
): Promise<Measurement[]> {
  const times: number[] = [];
  let isDone = false;
  const write = async () => {
    while (!isDone) {
      const from = performance.now();
      await api.put('/writer', value, 10_000);
      times.push(performance.now() - from);
      await sleep(10);
    }
  };
  const [before, start, writing] = [readCpuMs(pid), performance.now(), write()];
  const measurements = await work().finally(() => {
    isDone = true;
    return writing;
  });
  const cpu = readCpuMs(pid) - before;
  const note = `${(cpu / 1000).toFixed(1)} s in all`;
  return [
    ...measurements,
    { label: `CPU of etcd ${phase}`, unit: '% of a core', values: [(100 * cpu) / (performance.now() - start)], note },
    {
      label: `time of a write ${phase}`,
      unit: 'ms',
      values: times,
      note: `the longest ${pickQuantile(times, 1).toFixed(0)}`,
    },
  ];
}
