import { execFileSync, spawnSync } from 'node:child_process';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { sleep } from '../../lab/wait.ts';
import { printStatus, step } from '../shared/steps.ts';
import { baseline, prepareExecutables, prepareRelease } from './baseline.ts';
import {
  type BenchLab,
  buildEndpointFlags,
  buildTopFlags,
  createScratchDirectory,
  startLightLoad,
} from './bench-lab.ts';
import { type Measurement, toRatio } from './measurement.ts';
import { openProbe, type Probe } from './probe.ts';
import { measureTop, measureUsage, refreshSeconds, type Usage } from './usage.ts';

/** The measured time is a multiple of both intervals: 2 s for `top` and 15 s for `serve`. */
const period = { warmUpSeconds: 30, seconds: 90 };
/** One figure of `serve` varies by a fifth, so several copies run. This release had its lowest CPU time. */
const serveRuns = { copies: 5, bestRelease: '0.16.0' };
const topCopies = 3;
const watchName = 'watch etcdctl endpoint status';

/** Compares the CPU time of `top` and `serve` with the baseline, btop and `watch etcdctl`. All run at the same time. */
export async function* benchCpu(lab: BenchLab): AsyncGenerator<Measurement> {
  const { current, old } = await prepareExecutables();
  const best = await prepareRelease(serveRuns.bestRelease);
  const cluster = await lab.cluster(3);
  await using stack = new AsyncDisposableStack();
  stack.defer(startLightLoad(cluster).stop);
  const open = (file: string, ...args: string[]) =>
    stack.use(openProbe([...args, ...buildTopFlags(cluster)], { file }));
  const measureServe = async (file: string): Promise<number[]> => {
    const measure = () => measureUsage(open(file, 'serve', '--listen', '127.0.0.1:0'), period);
    return (await Promise.all(Array.from({ length: serveRuns.copies }, measure))).flatMap(toCorePercent);
  };
  // The copies refresh at different times, because programs that run at the same moment slow each other down.
  const measureTops = async (file: string, offset: number): Promise<Usage> => {
    const measure = async (_: unknown, copy: number) => {
      await sleep(((copy + offset) / topCopies) * refreshSeconds * 1000);
      return measureTop(open(file, 'top'), 3, period);
    };
    const copies = await Promise.all(Array.from({ length: topCopies }, measure));
    return { cpuMs: copies.flatMap(({ cpuMs }) => cpuMs), bytes: copies.flatMap(({ bytes }) => bytes) };
  };
  const [top, oldTop, serve, oldServe, bestServe, btop, watch] = await step('  all programs side by side', () =>
    Promise.all([
      measureTops(current, 0),
      measureTops(old, 0.5),
      measureServe(current),
      measureServe(old),
      measureServe(best),
      measureUsage(stack.use(openBtop()), period),
      measureUsage(stack.use(openWatch(cluster)), period),
    ]),
  );

  const label = 'top, CPU per refresh';
  yield { label, unit: 'ms', values: top.cpuMs, note: '3 members, mTLS, 120x40, 2 s' };
  yield toRatio(label, top.cpuMs, baseline.version, oldTop.cpuMs);
  yield toRatio(label, top.cpuMs, 'btop', btop.cpuMs);
  yield toRatio(label, top.cpuMs, watchName, watch.cpuMs);
  yield toRatio('top, bytes per refresh', top.bytes, baseline.version, oldTop.bytes, { unit: 'B' });
  const serveLabel = 'serve at its default interval, CPU';
  yield { label: serveLabel, unit: '% of a core', values: serve };
  yield toRatio(serveLabel, serve, baseline.version, oldServe, { unit: '%' });
  yield toRatio(serveLabel, serve, serveRuns.bestRelease, bestServe, { unit: '%' });
}

const toCorePercent = ({ cpuMs }: Usage): number[] => cpuMs.map((ms) => (100 * ms) / (refreshSeconds * 1000));

/** Without a config file, btop shows all its panes and refreshes every 2 s. */
function openBtop(): Probe | undefined {
  if (!isInstalled('btop')) return undefined;
  return openProbe([], { file: 'btop', env: { XDG_CONFIG_HOME: createScratchDirectory() } });
}

function openWatch(cluster: LabCluster): Probe | undefined {
  if (!isInstalled('watch') || !isInstalled('etcdctl')) return undefined;
  const status = ['endpoint', 'status', ...buildEndpointFlags(cluster, cluster.endpoints)];
  const env = { ETCDCTL_API: '3' };
  // Fail early, because `watch` would repeat a failing command and make the comparison meaningless.
  execFileSync('etcdctl', status, { env: { PATH: process.env.PATH, ...env } });
  const flags = ['--precise', '--interval', `${refreshSeconds}`, '--exec'];
  return openProbe([...flags, 'etcdctl', ...status], { file: 'watch', env });
}

function isInstalled(program: string): boolean {
  const isFound = spawnSync(program, ['--help']).error === undefined;
  if (!isFound) printStatus(`\n  ${program} is not installed, so it is not measured`);
  return isFound;
}
