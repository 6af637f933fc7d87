import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'esbuild';
import { bundleProgram } from '../../scripts/build/bundle.ts';
import { buildExecutable } from '../../scripts/build/executable.ts';
import { embedVersion } from '../../scripts/build/program-options.ts';
import { resolveBuildVersion } from '../../scripts/build/released-versions.ts';
import { labIgnoreEnv } from '../cluster/ignored-reasons.ts';
import { withLock } from '../lock.ts';
import { refuseInUnitTier } from '../runtime.ts';
import { embedShortTimings, shortTimings } from './short-timings.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const cache = join(root, '.cache', 'program');
const emptyHost = join(root, '.cache', 'empty-host');
const hourMs = 3_600_000;

/** Builders for the cached files: each variant of the program, and the build version. */
const builders = {
  version: async (outfile: string) => writeFileSync(outfile, await resolveBuildVersion()),
  executable: async (outfile: string) => buildExecutable(outfile, undefined, [await stampVersion()]),
  'short-timings': async (outfile: string) =>
    buildExecutable(outfile, undefined, [await stampVersion(), embedShortTimings]),
  'bundle.mjs': async (outfile: string) =>
    writeFileSync(outfile, (await bundleProgram([await stampVersion()])).code, { mode: 0o755 }),
} as const;

/** The version of any build of this checkout. It is cached, because resolving it bundles the program. */
export const readBuildVersion = async (): Promise<string> => readFileSync(await resolveProgramFile('version'), 'utf8');

const stampVersion = async (): Promise<Plugin> => embedVersion(await readBuildVersion());

const builds: Partial<Record<keyof typeof builders, Promise<string>>> = {};

/** Returns the path of the built program. All tests share a cache, which is keyed by a hash of the sources. */
export function resolveProgramFile(variant: keyof typeof builders = 'executable'): Promise<string> {
  refuseInUnitTier('the built program');
  builds[variant] ??= buildVariant(variant);
  return builds[variant];
}

/**
 * Returns the command line that runs the program with these arguments. By default it runs the built executable.
 * ETCDOC_TESTED_PROGRAM selects another executable or, if it is `node`, the bundle on Node.js.
 */
export async function resolveProgramCommand(...args: readonly string[]): Promise<[file: string, ...words: string[]]> {
  const { ETCDOC_TESTED_PROGRAM: tested } = process.env;
  if (tested === 'node') return [process.execPath, await resolveProgramFile('bundle.mjs'), ...args];
  return [tested || (await resolveProgramFile()), ...args];
}

/** Copies the program to `path`, makes it executable for all users, and returns the command line that runs the copy. */
export async function copyProgram(path: string): Promise<[file: string, ...words: string[]]> {
  const argv = await resolveProgramCommand();
  const [file] = argv.splice(-1, 1, path);
  copyFileSync(file ?? '', path);
  chmodSync(path, 0o755);
  return argv;
}

export type ProcessResult = { readonly code: number | null; readonly stdout: string; readonly stderr: string };

export type RunOptions = {
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly cwd?: string | undefined;
  /** Closes stdout after this many bytes, as `head` does. */
  readonly closeAfter?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The signal that the program receives when `signal` aborts. Defaults to SIGINT. */
  readonly killSignal?: 'SIGINT' | 'SIGTERM' | 'SIGKILL' | undefined;
  /** Called after each chunk with all of stdout so far. */
  readonly onStdout?: ((text: string) => void) | undefined;
};

/** Runs the program without a terminal, isolated from this machine's environment, config files and etcd. */
export async function runProgram(args: readonly string[], options: RunOptions = {}): Promise<ProcessResult> {
  mkdirSync(emptyHost, { recursive: true });
  const [file, ...argv] = await resolveProgramCommand(...args);
  const child = spawn(file, argv, {
    cwd: options.cwd,
    env: {
      PATH: process.env.PATH,
      HOME: '/nonexistent',
      XDG_CONFIG_HOME: '/nonexistent',
      ETCDOC_HOST_ROOT: emptyHost,
      ...labIgnoreEnv,
      ...options.env,
    },
    stdio: ['ignore', 'pipe', 'pipe'],
    signal: options.signal,
    killSignal: options.killSignal ?? 'SIGINT',
  });
  let [stdout, stderr] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
    options.onStdout?.(stdout);
    if (options.closeAfter !== undefined && stdout.length >= options.closeAfter) child.stdout.destroy();
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  child.on('error', () => {});
  const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
  return { code, stdout, stderr };
}

async function buildVariant(variant: keyof typeof builders): Promise<string> {
  const file = join(cache, `${hashSources()}-${variant}`);
  if (existsSync(file)) return file;
  mkdirSync(cache, { recursive: true });
  for (const name of readdirSync(cache)) {
    const cachedFile = join(cache, name);
    if (Date.now() - (statSync(cachedFile, { throwIfNoEntry: false })?.mtimeMs ?? Date.now()) > hourMs)
      rmSync(cachedFile, { force: true, recursive: true });
  }
  // All workers need the file at the start of a run. The lock lets only one of them build it.
  await withLock(`${file}.lock`, async () => {
    if (existsSync(file)) return;
    await builders[variant](`${file}.partial`);
    renameSync(`${file}.partial`, file);
  });
  return file;
}

function hashSources(): string {
  const hash = createHash('sha256').update(readFileSync(join(root, 'package-lock.json')));
  hash.update(JSON.stringify(shortTimings)).update(readFileSync(join(root, 'scripts/release/released-versions.json')));
  for (const folder of ['src', 'scripts/build']) {
    for (const path of readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).sort()) {
      if (/\.(tsx?|json)$/.test(path)) hash.update(path).update(readFileSync(join(root, folder, path)));
    }
  }
  return hash.digest('hex').slice(0, 16);
}
