import { step } from '../shared/steps.ts';
import { type BenchLab, buildTopFlags, startBenchCluster, startLightLoad } from './bench-lab.ts';
import { type Measurement, toRatio } from './measurement.ts';
import { openProbe } from './probe.ts';
import { measureTop } from './usage.ts';

const counts = [3, 5, 7] as const;
const period = { warmUpSeconds: 10, seconds: 40 };

/** Measures how the CPU time of `top` grows with cluster size. All sizes run at once. */
export async function* benchMembers(lab: BenchLab): AsyncGenerator<Measurement> {
  await lab.close();
  await using stack = new AsyncDisposableStack();
  const clusters = [];
  for (const count of counts) clusters.push(stack.adopt(await startBenchCluster(count), (cluster) => cluster.stop()));
  const measurements = clusters.map((cluster) => {
    stack.defer(startLightLoad(cluster).stop);
    return measureTop(stack.use(openProbe(['top', ...buildTopFlags(cluster)])), cluster.members.length, period);
  });
  const [three, ...larger] = await step('  three clusters side by side', () => Promise.all(measurements));
  for (const [index, count] of counts.slice(1).entries()) {
    const label = `top, CPU per refresh, ${count} members`;
    yield toRatio(label, larger[index]?.cpuMs ?? [], '3 members', three?.cpuMs ?? []);
  }
}
