import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { kill9, pause, restart, resume, terminate } from '../../../lab/inject/signals.ts';
import { resolveCachePath } from '../../../lab/servers/cache.ts';
import { sleep } from '../../../lab/wait.ts';
import { step } from '../../shared/steps.ts';
import { baseline, prepareExecutables } from '../baseline.ts';
import { buildTopFlags, startBenchCluster, startLightLoad } from '../bench-lab.ts';
import { openProbe } from '../probe.ts';

/** Kills, freezes and restarts the members in turn. Each fault lasts up to a quarter of `periodMs`. */
export async function injectFaults(cluster: LabCluster, count: number, periodMs: number): Promise<void> {
  const start = performance.now();
  for (let fault = 0; fault < count; fault += 1) {
    await sleep(start + (fault + 0.3) * periodMs - performance.now());
    const member = cluster.members[(fault + Math.floor(fault / 3)) % cluster.members.length];
    if (member === undefined) throw new Error('the cluster has no member');
    const kind = fault % 3;
    await [kill9, pause, terminate][kind]?.(member);
    await sleep((kind === 2 ? 0.06 : 0.24) * periodMs);
    await (kind === 1 ? resume(member) : restart(cluster, member));
  }
  await sleep(start + count * periodMs - performance.now());
}

/**
 * Writes the first `samples` of a real recording with one fault per 100 samples. The baseline records it, so that both
 * programs can read it. That takes 45 minutes, and the result is cached.
 */
export async function writeFaultRecording(file: string, samples: number): Promise<void> {
  const cached = resolveCachePath(`faults-${baseline.version}.ndjson`);
  if (!existsSync(cached)) await step('  recording 52 faults', () => recordFaults(cached));
  let count = 0;
  const lines = readFileSync(cached, 'utf8').split('\n');
  const end = lines.findIndex((line) => line.startsWith('{"sample"') && ++count === samples);
  if (end < 0) throw new Error(`${cached} has only ${count} samples: delete it`);
  writeFileSync(file, `${lines.slice(0, end + 1).join('\n')}\n`);
}

async function recordFaults(file: string): Promise<void> {
  const { old } = await prepareExecutables();
  await using stack = new AsyncDisposableStack();
  const cluster = stack.adopt(await startBenchCluster(3), (started) => started.stop());
  stack.defer(startLightLoad(cluster).stop);
  const partial = `${file}.${process.pid}`;
  stack.use(openProbe(['top', '-d', '0.5', '--record', partial, ...buildTopFlags(cluster)], { file: old }));
  await injectFaults(cluster, 52, 50_000);
  renameSync(partial, file);
}
