import { join } from 'node:path';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { scrape } from '../../lab/cluster/scrape.ts';
import { sleep } from '../../lab/wait.ts';
import { step } from '../shared/steps.ts';
import { baseline, prepareExecutables } from './baseline.ts';
import {
  type BenchLab,
  buildTopFlags,
  createScratchDirectory,
  startBenchCluster,
  startLightLoad,
} from './bench-lab.ts';
import { injectFaults } from './inputs/faults.ts';
import { type Measurement, toRatio } from './measurement.ts';
import { openProbe } from './probe.ts';
import { refreshSeconds, waitForMembers } from './usage.ts';

/** RSS rises and falls with garbage collection, so each checkpoint covers the samples from `from` to `to`. */
const checkpoints = [
  { name: 'at the start', from: 1, to: 10 },
  { name: 'at minute 10', from: 240, to: 300 },
  { name: 'after an hour', from: 1_740, to: 1_800 },
] as const;
/** At the shortest interval of `top`, an hour's samples would take 15 minutes. The `r` key requests them faster. */
const keyPressMs = 140;

/** Measures the RSS of `top` and of the baseline over as many samples as an hour has, in a few minutes. */
export const benchMemory = (lab: BenchLab): AsyncGenerator<Measurement> => compareMemory(lab, true);

/** Measures the same over a real hour. */
export const benchMemoryHour = (lab: BenchLab): AsyncGenerator<Measurement> => compareMemory(lab, false);

/** Measures `top --record` over a real hour with a fault every minute. */
export async function* benchMemoryFaults(lab: BenchLab): AsyncGenerator<Measurement> {
  const files = await prepareExecutables();
  await lab.close();
  await using stack = new AsyncDisposableStack();
  const cluster = stack.adopt(await startBenchCluster(3), (started) => started.stop());
  stack.defer(startLightLoad(cluster).stop);
  const [current = [], old = []] = [files.current, files.old].map((file) => {
    const args = ['top', '--record', join(createScratchDirectory(), 'faults.ndjson')];
    const probe = stack.use(openProbe([...args, ...buildTopFlags(cluster)], { file }));
    const readings: number[] = [];
    stack.use(setInterval(() => readings.push(probe.memory().resident), 1000));
    return readings;
  });
  await step('  60 faults', () => injectFaults(cluster, 60, 60_000));
  const label = 'top --record, RSS in the last five minutes of 60 faults';
  yield { label, unit: 'MB', values: current.slice(-300) };
  yield toRatio(label, current.slice(-300), baseline.version, old.slice(-300), { unit: 'MB' });
}

async function* compareMemory(lab: BenchLab, isAccelerated: boolean): AsyncGenerator<Measurement> {
  const files = await prepareExecutables();
  await lab.close();
  await using stack = new AsyncDisposableStack();
  // Each program has its own cluster, whose counters then show how many samples it took.
  const start = async () => stack.adopt(await startBenchCluster(3), (cluster) => cluster.stop());
  const [currentCluster, oldCluster] = [await start(), await start()];
  const [current, old] = await step('  the samples of an hour', () =>
    Promise.all([
      traceMemory(files.current, currentCluster, isAccelerated),
      traceMemory(files.old, oldCluster, isAccelerated),
    ]),
  );
  const pace = isAccelerated ? `accelerated: one every ${keyPressMs} ms with the r key` : 'in real time';
  for (const [index, { name, from, to }] of checkpoints.entries()) {
    const [label, values] = [`top, RSS ${name}`, current[index] ?? []];
    const note = `samples ${from} to ${to}${index === 0 ? '' : `, ${pace}`}`;
    yield { label, unit: 'MB', values, note };
    yield toRatio(label, values, baseline.version, old[index] ?? [], { unit: 'MB' });
  }
  const [, early = [], late = []] = current;
  yield toRatio('top, RSS after an hour', late, 'at minute 10', early, { unit: 'MB' });
}

/** Returns the RSS readings of each checkpoint. The first checkpoint always runs at the normal pace. */
async function traceMemory(file: string, cluster: LabCluster, isAccelerated: boolean): Promise<number[][]> {
  await using stack = new AsyncDisposableStack();
  stack.defer(startLightLoad(cluster).stop);
  const before = await countStatusCalls(cluster);
  const probe = stack.use(openProbe(['top', ...buildTopFlags(cluster)], { file }));
  await waitForMembers(probe, 3);
  const countSamples = async () => (await countStatusCalls(cluster)) - before;
  const trace: number[][] = [];
  for (const { from, to } of checkpoints) {
    const readings: number[] = [];
    const isFast = isAccelerated && trace.length > 0;
    // A key press during a poll can be lost, so the count is corrected from etcd's counter.
    for (let taken = Math.min(await countSamples(), to - 1); taken < to; taken = await countSamples()) {
      for (let number = taken + 1; number <= to; number += 1) {
        if (isFast) probe.send('r');
        await sleep(isFast ? keyPressMs : refreshSeconds * 1000);
        readings[Math.max(0, number - from)] = probe.memory().resident;
      }
    }
    // Samples that were taken before the first reading leave holes.
    trace.push(readings.filter(Number.isFinite));
  }
  return trace;
}

/** `top` calls Status once per member and sample. */
async function countStatusCalls(cluster: LabCluster): Promise<number> {
  const member = cluster.members.at(-1);
  const page = member === undefined ? '' : await scrape(cluster, member);
  const count = /^grpc_server_handled_total\{grpc_code="OK",grpc_method="Status",.*\} (\S+)$/m.exec(page)?.[1];
  if (count === undefined) throw new Error('etcd does not count its Status calls');
  return Number(count);
}
