import { execFile } from 'node:child_process';
import { labIgnoreEnv } from '../cluster/ignored-reasons.ts';
import type { ProcessResult } from '../program/program.ts';

/** Runs a command line as if pasted into a new shell. After a minute, it is killed together with its children. */
export function runShellLine(
  line: string,
  env: Readonly<Record<string, string>>,
  shell = 'sh',
): Promise<ProcessResult> {
  return new Promise((resolve) => {
    const options = { env: { GOMAXPROCS: process.env.GOMAXPROCS, ...labIgnoreEnv, ...env }, cwd: '/' };
    execFile('timeout', ['60', shell, '-c', line], options, (error, stdout, stderr) =>
      resolve({ code: error === null ? 0 : Number(error.code ?? -1), stdout, stderr }),
    );
  });
}
