import { spawn } from 'node:child_process';
import { buildExecutableIfStale } from '../build/fresh-build.ts';

/** The executable to measure. */
export const executable = process.env.ETCDOC_TESTED_PROGRAM || (await buildExecutableIfStale());

/** Returns a program's run time in milliseconds, ignoring its output and exit code. */
export async function timeCommand(
  file: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<number> {
  const start = performance.now();
  const child = spawn(file, args, { stdio: 'ignore', env: { PATH: process.env.PATH, HOME: '/nonexistent', ...env } });
  await new Promise<void>((resolve, reject) => child.once('error', reject).once('exit', () => resolve()));
  return performance.now() - start;
}

/** Times each function `runs` times, interleaved so that background load affects them equally. */
export async function timeInterleaved<Name extends string>(
  runs: number,
  timers: Readonly<Record<Name, () => Promise<number>>>,
): Promise<Record<Name, number[]>> {
  const entries = Object.entries<() => Promise<number>>(timers);
  const times = Object.fromEntries(entries.map(([name]) => [name, [] as number[]])) as Record<Name, number[]>;
  // The first run fills the page cache.
  for (const [, time] of entries) await time();
  for (let run = 0; run < runs; run += 1) {
    for (const [name, time] of entries) times[name as Name].push(await time());
  }
  return times;
}

const timeEmptyProgram = () => timeCommand(process.execPath, ['--eval', '']);
let measured: Promise<number[]> | undefined;

/** Times an empty Node.js program, in milliseconds, as a reference for the speed of this machine. */
export function measureNodeStartup(): Promise<number[]> {
  measured ??= timeInterleaved(20, { empty: timeEmptyProgram }).then(({ empty }) => empty);
  return measured;
}
