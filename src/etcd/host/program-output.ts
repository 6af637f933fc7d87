import { loadProgram } from '../../system/guarded-fs/load-program.ts';

/** Runs a program that responds at once. Returns undefined if it fails. */
export async function readProgramOutput(
  program: string,
  args: readonly string[],
  env = process.env,
  timeoutMs = 1000,
): Promise<string | undefined> {
  try {
    await loadProgram(program);
    const { execFile } = await import('node:child_process');
    return await new Promise((resolve) => {
      execFile(program, args, { timeout: timeoutMs, env }, (error, output) => resolve(error ? undefined : output));
    });
  } catch {
    return undefined;
  }
}
