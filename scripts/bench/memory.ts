import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startLoad } from '../../test/lab/load.ts';
import { sleep } from '../../test/lab/wait.ts';
import { step } from '../steps.ts';
import { type BenchLab, flagsFor } from './bench-lab.ts';
import type { Figure } from './figure.ts';
import { takeSamples, writeHour } from './hour.ts';
import { openProbe, type Probe } from './probe.ts';

/**
 * Resident memory: of the screen and of the daemon after a minute with three members, and of the screen after an hour's samples of seven
 * members went through it.
 */
export async function* memory(lab: BenchLab): AsyncGenerator<Figure> {
  const three = await lab.cluster(3);
  const load = startLoad(three, { putsPerSecond: 100, rangesPerSecond: 100, seconds: 120 });
  const top = openProbe(['top', ...flagsFor(three)]);
  const serve = openProbe(['serve', '--listen', '127.0.0.1:0', ...flagsFor(three)]);
  await step('  a minute of three members', () => sleep(60_000));
  yield { what: 'RSS of top after 60 s, 3 members', unit: 'MB', values: [top.memory().resident], budget: 80 };
  yield { what: 'RSS of serve after 60 s, 3 members', unit: 'MB', values: [serve.memory().resident], budget: 70 };
  await Promise.all([top.close(), serve.close(), load.stop()]);

  const seven = await lab.cluster(7);
  const samples = await step('  ten seconds of seven members', () => takeSamples(seven, 10));
  await lab.close();
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-bench-'));
  try {
    const file = join(directory, 'hour.ndjson');
    writeHour(samples, file);
    const replay = openProbe(['top', '--replay', file, '--speed', '1000000']);
    await replay.saw(/7\/7 members up/);
    await step('  an hour of samples', () => untilIdle(replay));
    const hour = replay.memory();
    await replay.close();
    yield { what: 'RSS after an hour of 7 members', unit: 'MB', values: [hour.resident] };
    yield { what: 'most RSS while the hour was replayed at full speed', unit: 'MB', values: [hour.peak] };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function untilIdle(probe: Probe): Promise<void> {
  for (let idle = 0, before = probe.cpuMs(); idle < 6; ) {
    await sleep(1_000);
    const now = probe.cpuMs();
    idle = now - before < 100 ? idle + 1 : 0;
    before = now;
  }
}
