import { startLoad } from '../../test/lab/load.ts';
import { sleep } from '../../test/lab/wait.ts';
import { step } from '../steps.ts';
import { type BenchLab, flagsFor, type MemberCount } from './bench-lab.ts';
import { type Figure, ratio } from './figure.ts';
import { openProbe, type Probe } from './probe.ts';
import { emptyNodeMs } from './program.ts';

const sizes = [
  [80, 24],
  [120, 40],
  [200, 50],
] as const;
const intervalMs = 2_000;
const refreshes = 15;

/** CPU and bytes to the terminal per refresh, for each number of members, quiet and busy; the three sizes watch at the same time. */
export async function* refresh(lab: BenchLab): AsyncGenerator<Figure> {
  for (const members of [3, 5, 7] as const) {
    const cluster = await lab.cluster(members);
    for (const state of ['quiet', 'busy'] as const) {
      const load =
        state === 'busy' ? startLoad(cluster, { putsPerSecond: 150, rangesPerSecond: 200, seconds: 600 }) : undefined;
      const probes = sizes.map(([columns, rows]) => openProbe(['top', ...flagsFor(cluster)], { columns, rows }));
      try {
        const all = () => Promise.all(probes.map((probe) => watch(probe)));
        const watched = await step(`  ${members} members, ${state}: ${refreshes} refreshes`, all);
        for (const [index, [columns, rows]] of sizes.entries()) {
          const name = `${columns}x${rows}, ${members} members, ${state}`;
          const { cpu = [], bytes = [] } = watched[index] ?? {};
          const budget = cpuBudget(columns, members);
          yield ratio(`CPU per refresh, ${name}`, cpu, 'an empty Node.js program', await emptyNodeMs(), budget);
          yield { what: `bytes per refresh, ${name}`, unit: 'B', values: bytes, budget: bytesBudget(columns, state) };
        }
      } finally {
        for (const probe of probes) await probe.close();
        await load?.stop();
      }
    }
  }
}

function cpuBudget(columns: number, members: MemberCount): number | undefined {
  return columns === 120 && members === 5 ? 0.34 : undefined;
}

function bytesBudget(columns: number, state: 'quiet' | 'busy'): number | undefined {
  return columns === 80 && state === 'quiet' ? 400 : undefined;
}

/** Reads both counters midway between refreshes. The CPU is a mean: its clock is too coarse for a single one. */
async function watch(probe: Probe): Promise<{ cpu: number[]; bytes: number[] }> {
  await probe.saw(/members up/);
  await sleep(4 * intervalMs);
  await probe.nextOutput();
  const start = performance.now() + intervalMs / 2;
  const after = async (count: number) => {
    await sleep(start + count * intervalMs - performance.now());
    return { cpu: probe.cpuMs(), bytes: probe.bytes() };
  };
  const first = await after(0);
  const bytes: number[] = [];
  let last = first;
  for (let count = 1; count <= refreshes; count += 1) {
    const now = await after(count);
    bytes.push(now.bytes - last.bytes);
    last = now;
  }
  return { cpu: [(last.cpu - first.cpu) / refreshes], bytes };
}
