import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';

export type ProcessResult = { readonly code: number | null; readonly stdout: string; readonly stderr: string };

/** Runs a program and collects its output. A non-zero exit code does not reject. */
export async function runProcess(file: string, args: readonly string[]): Promise<ProcessResult> {
  const child = spawn(file, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const closed = new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  const [code, stdout, stderr] = await Promise.all([closed, text(child.stdout), text(child.stderr)]);
  return { code, stdout, stderr };
}
