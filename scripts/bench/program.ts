import { spawn } from 'node:child_process';
import { executableIfOlder } from '../fresh-build.ts';

/** The executable to measure. */
export const executable = process.env.ETCDOC_TESTED_PROGRAM || (await executableIfOlder());

/** Ms that a program takes from its start to its end, whatever it says. */
export async function timeOf(
  file: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<number> {
  const start = performance.now();
  const child = spawn(file, args, { stdio: 'ignore', env: { PATH: process.env.PATH, HOME: '/nonexistent', ...env } });
  await new Promise<void>((resolve, reject) => child.once('error', reject).once('exit', () => resolve()));
  return performance.now() - start;
}

/** Times each of them `runs` times, in turns: what else the machine does then falls on all alike. */
export async function inTurns<Name extends string>(
  runs: number,
  timed: Readonly<Record<Name, () => Promise<number>>>,
): Promise<Record<Name, number[]>> {
  const entries = Object.entries<() => Promise<number>>(timed);
  const times = Object.fromEntries(entries.map(([name]) => [name, [] as number[]])) as Record<Name, number[]>;
  // The first run fills the page cache.
  for (const [, time] of entries) await time();
  for (let run = 0; run < runs; run += 1) {
    for (const [name, time] of entries) times[name as Name].push(await time());
  }
  return times;
}

const emptyProgram = () => timeOf(process.execPath, ['--eval', '']);
let measured: Promise<number[]> | undefined;

/** Ms that Node.js takes for an empty program: what speeds are compared with, as it tells how fast the machine is. */
export function emptyNodeMs(): Promise<number[]> {
  measured ??= inTurns(20, { empty: emptyProgram }).then(({ empty }) => empty);
  return measured;
}
