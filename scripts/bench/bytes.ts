import { startLoad } from '../../lab/clients/load.ts';
import { step } from '../shared/steps.ts';
import { type BenchLab, buildTopFlags } from './bench-lab.ts';
import { getMean, type Measurement } from './measurement.ts';
import { openProbe } from './probe.ts';
import { measureTop } from './usage.ts';

const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
  { columns: 200, rows: 50 },
] as const;
/** Long enough for the charts to scroll and to change their time scale. */
const period = { warmUpSeconds: 8, seconds: 120 };

/** Measures the bytes that `top` sends to terminals of three sizes, on an idle and on a busy cluster. */
export async function* benchBytes(lab: BenchLab): AsyncGenerator<Measurement> {
  const cluster = await lab.cluster(3);
  for (const state of ['idle', 'busy'] as const) {
    await using stack = new AsyncDisposableStack();
    if (state === 'busy')
      stack.defer(startLoad(cluster, { putsPerSecond: 150, rangesPerSecond: 200, seconds: 600 }).stop);
    const probes = sizes.map((size) => stack.use(openProbe(['top', ...buildTopFlags(cluster)], size)));
    const usages = await step(`  ${state}`, () => Promise.all(probes.map((probe) => measureTop(probe, 3, period))));
    for (const [index, { columns, rows }] of sizes.entries()) {
      const values = usages[index]?.bytes ?? [];
      const label = `top, bytes per refresh, ${columns}x${rows}, ${state}`;
      yield { label, unit: 'B', values, note: `mean ${getMean(values).toFixed(0)}` };
    }
  }
}
