import { spawnSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { copyProgram } from '../../lab/program/program.ts';

/** The program is large, so it is copied only once per folder. */
const copies = new Map<string, ReturnType<typeof copyProgram>>();

/** Runs the program in `folder` as an unprivileged user. If the tests run as root, that user is nobody. */
export async function runAsNobody(
  folder: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<{ readonly code: number | null; readonly stdout: string; readonly stderr: string }> {
  chmodSync(folder, 0o755);
  const path = join(folder, 'etcdoc.mjs');
  const copying = copies.get(path) ?? copyProgram(path);
  copies.set(path, copying);
  const program = await copying;
  const isRoot = process.getuid?.() === 0;
  const argv = [...(isRoot ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'] : []), ...program];
  const [command = '', ...rest] = [...argv, ...args];
  const options = { encoding: 'utf8', cwd: folder, env: { ...process.env, ...env } } as const;
  const { status: code, stdout, stderr } = spawnSync(command, rest, options);
  return { code, stdout, stderr };
}
