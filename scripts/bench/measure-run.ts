import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { step } from '../shared/steps.ts';
import type { Measurement } from './measurement.ts';
import { readChildrenCpuMs, readRss } from './probe.ts';
import { executable } from './program.ts';

/** The clusters of the benchmark keep their data in memory, which the drain gate would refuse. */
const env = { HOME: '/nonexistent', ETCDOC_IGNORE: 'volatile-storage' };

/** Returns the time and peak RSS of one run. Throws unless it succeeds and prints `expectedLines` lines. */
export async function measureRun(
  label: string,
  args: readonly string[],
  expectedLines: number,
): Promise<Measurement[]> {
  const { code, lines, seconds, peak } = await step(`  ${label}`, () => runToExit(executable, args));
  if (code !== 0 || lines !== expectedLines)
    throw new Error(`${label}: exit code ${code}, ${lines} lines of ${expectedLines}`);
  return [
    { label, unit: 's', values: [seconds] },
    { label: 'its peak RSS', unit: 'MB', values: [peak] },
  ];
}

/** Runs a program until it exits. `lines` counts its output, `peak` is its peak RSS in MB, and `cpuSeconds` has steps of 10 ms. */
export async function runToExit(file: string, args: readonly string[]) {
  const [start, cpuBefore] = [performance.now(), readChildrenCpuMs()];
  const child = spawn(file, args, { stdio: ['ignore', 'pipe', 'ignore'], env });
  let [lines, peak] = [0, Number.NaN];
  child.stdout.on('data', (bytes: Buffer) => {
    for (let offset = bytes.indexOf('\n'); offset >= 0; offset = bytes.indexOf('\n', offset + 1)) lines += 1;
  });
  const timer = setInterval(() => {
    // A process that has just exited reports no memory.
    if (child.exitCode === null && child.pid !== undefined) peak = readRss(child.pid).peak || peak;
  }, 10);
  child.once('exit', () => clearInterval(timer));
  const [code] = (await once(child, 'close')) as [number | null];
  return {
    code,
    lines,
    seconds: (performance.now() - start) / 1000,
    peak,
    cpuSeconds: (readChildrenCpuMs() - cpuBefore) / 1000,
  };
}
