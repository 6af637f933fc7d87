import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { startKubernetesLoad } from '../../lab/clients/kubernetes-load.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { eventually, sleep } from '../../lab/wait.ts';
import { step } from '../shared/steps.ts';
import { baseline, prepareExecutables } from './baseline.ts';
import { buildTopFlags, createScratchDirectory } from './bench-lab.ts';
import { fillLog } from './inputs/log.ts';
import { type Measurement, pickQuantile, toRatio } from './measurement.ts';
import { openProbe, type Probe } from './probe.ts';

const runs = 5;
const workload = { writer: 'kubelet', kind: 'Pod', keyPath: 'pods/web', perSecond: 2000, objects: 500, bytes: 600 };
const logBytes = 500e6;
/** Both programs run this long, so that their difference is the cost of looking back. */
const runMs = 7000;

/** Opens `top` beside a member that takes 2,000 writes per second and has logged 500 MB in 15 minutes. */
export async function* benchLookBack(): AsyncGenerator<Measurement> {
  const files = await prepareExecutables();
  const log = join(createScratchDirectory(), 'etcd.log');
  const extraArgs = [`--log-outputs=stderr,${log}`, '--snapshot-count=10000', '--auto-compaction-retention=1m'];
  const cluster = await startCluster({
    members: 1,
    version: '3.5',
    inMemory: true,
    quotaBytes: 8 * 2 ** 30,
    extraArgs,
  });
  const load = startKubernetesLoad(cluster, [workload]);
  const results = { current: [] as Run[], old: [] as Run[] };
  try {
    const wal = join(cluster.members[0]?.dataDir ?? '', 'member/wal');
    const isFull = () => readdirSync(wal).filter((name) => name.endsWith('.wal')).length > 3;
    await step('  filling the WAL', () => eventually(isFull, { label: 'four WAL files', timeoutMs: 600_000 }));
    // Both programs then read the same files, of which the newest is nearly empty.
    await load.stop();
    await step('  filling the log', async () => fillLog(log, logBytes));
    for (let run = 0; run < runs; run += 1)
      for (const name of ['current', 'old'] as const)
        results[name].push(await openTop(files[name], buildTopFlags(cluster), name === 'current'));
  } finally {
    await load.stop();
    await cluster.stop();
  }
  const list = (name: keyof typeof results, field: keyof Run) => results[name].map((run) => run[field]);
  const subtractOld = (field: keyof Run) =>
    list('current', field).map((value) => value - pickQuantile(list('old', field), 0.5));
  yield toRatio('first frame', list('current', 'frameMs'), baseline.version, list('old', 'frameMs'));
  yield toRatio('first sample', list('current', 'sampleMs'), baseline.version, list('old', 'sampleMs'));
  yield { label: 'the past on the screen', unit: 'ms', values: list('current', 'pastMs') };
  yield { label: `CPU, more than ${baseline.version}`, unit: 'ms', values: subtractOld('cpuMs') };
  yield { label: `peak RSS, more than ${baseline.version}`, unit: 'MB', values: subtractOld('peak') };
}

type Run = Record<'frameMs' | 'sampleMs' | 'pastMs' | 'cpuMs' | 'peak', number>;

async function openTop(program: string, flags: readonly string[], looksBack: boolean): Promise<Run> {
  const probe = openProbe(['top', ...flags], { file: program });
  try {
    const [frameMs, sampleMs, pastMs] = await Promise.all([
      probe.waitFor(/etcdoc/),
      probe.waitFor(/leader changes/),
      looksBack ? waitForPast(probe) : Number.NaN,
      sleep(runMs),
    ]);
    return { frameMs, sampleMs, pastMs, cpuMs: probe.cpuMs(), peak: probe.memory().peak };
  } finally {
    await probe.close();
  }
}

/** Only the full list of events says how far etcdoc has looked back. */
async function waitForPast(probe: Probe): Promise<number> {
  await probe.waitFor(/leader changes/);
  probe.send('l');
  return probe.waitFor(/read the last|looked back/);
}
