import { spawn } from 'node:child_process';
import { step } from '../steps.ts';
import type { Figure } from './figure.ts';
import { memoryOf } from './probe.ts';
import { executable } from './program.ts';

/** Runs the executable to its end, and gives its time and its most memory. Throws unless it prints so many lines. */
export async function wholeRun(what: string, args: readonly string[], lines: number): Promise<Figure[]> {
  const start = performance.now();
  const child = spawn(executable, args, { stdio: ['ignore', 'pipe', 'ignore'], env: { HOME: '/nonexistent' } });
  let [printed, peak] = [0, 0];
  child.stdout.on('data', (bytes: Buffer) => {
    for (let at = bytes.indexOf('\n'); at >= 0; at = bytes.indexOf('\n', at + 1)) printed += 1;
  });
  const looking = setInterval(() => {
    // A process that has just ended tells no memory.
    if (child.exitCode === null && child.pid !== undefined) peak = memoryOf(child.pid).peak || peak;
  }, 20);
  child.once('exit', () => clearInterval(looking));
  const code = await step(
    `  ${what}`,
    () => new Promise((resolve, reject) => child.once('error', reject).once('close', resolve)),
  );
  if (code !== 0 || printed !== lines) throw new Error(`${what}: exit code ${code}, ${printed} lines of ${lines}`);
  return [
    { what, unit: 's', values: [(performance.now() - start) / 1000] },
    { what: 'its most memory', unit: 'MB', values: [peak] },
  ];
}
