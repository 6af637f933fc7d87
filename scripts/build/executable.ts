import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build, type Metafile, type Plugin } from 'esbuild';
import { bundleOptions } from './program-options.ts';

/** The npm package of the Bun runtime, and Bun's target name, for each supported architecture. */
export const architectures = {
  x64: { runtime: '@oven/bun-linux-x64', target: 'bun-linux-x64' },
  arm64: { runtime: '@oven/bun-linux-aarch64', target: 'bun-linux-arm64' },
} as const;

export type Architecture = keyof typeof architectures;

export type BuildOptions = {
  /** False turns off Bun's ahead-of-time compiler, which is experimental. */
  readonly allowAot: boolean;
};

const run = promisify(execFile);
const root = join(import.meta.dirname, '../..');
const cache = join(root, '.cache');

/**
 * Builds etcdoc as one executable that contains Bun, and returns the bundle's metafile. The bundle is split, so a
 * command loads only the modules that it needs.
 */
export async function buildExecutable(
  outfile: string,
  architecture: Architecture = getHostArchitecture(),
  plugins: readonly Plugin[] = [],
  options: BuildOptions = { allowAot: true },
): Promise<Metafile> {
  await mkdir(cache, { recursive: true });
  const directory = await mkdtemp(join(cache, 'executable-'));
  try {
    const chunks = join(directory, 'parts');
    const { metafile } = await build({
      ...bundleOptions,
      plugins: [...plugins, ...bundleOptions.plugins],
      target: 'esnext',
      entryPoints: { etcdoc: 'src/cli/main.ts' },
      splitting: true,
      outdir: chunks,
      metafile: true,
    });
    // Bun would otherwise read the checkout's tsconfig.json, which the image build does not have.
    await writeFile(join(chunks, 'tsconfig.json'), '{}');
    // The file name is embedded in the executable, so it must not depend on `outfile`.
    const executable = join(directory, 'etcdoc');
    const args = [
      ...['build', '--compile', '--format=esm', '--splitting', '--minify-syntax', '--minify-whitespace'],
      // Files in the working directory could otherwise set environment variables and load code.
      ...['--no-compile-autoload-dotenv', '--no-compile-autoload-bunfig'],
      ...(await buildCompilerFlags(architecture, options)),
      `--outfile=${executable}`,
      './etcdoc.js',
    ];
    // The output depends on the entry point's path. A relative path is the same in every checkout.
    await run(await resolveRuntime(getHostArchitecture()), args, { cwd: chunks, maxBuffer: 2 ** 24 });
    await rename(executable, outfile);
    return metafile;
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/**
 * Most functions run a few times per poll, which is too rare for a JIT to pay off, so they are compiled ahead of time.
 * Bun can do that only for the host. Any other executable gets bytecode and a JIT that starts late.
 */
async function buildCompilerFlags(architecture: Architecture, options: BuildOptions): Promise<readonly string[]> {
  if (usesAot(architecture, options)) return ['--aot'];
  return [
    ...['--bytecode', '--compile-jit-policy=40'],
    `--target=${architectures[architecture].target}`,
    `--compile-executable-path=${await resolveRuntime(architecture)}`,
  ];
}

const usesAot = (architecture: Architecture, { allowAot }: BuildOptions): boolean =>
  allowAot && architecture === getHostArchitecture();

export function describeBuild(architecture: Architecture, options: BuildOptions): string {
  if (usesAot(architecture, options)) return 'compiled ahead of time';
  if (!options.allowAot) return 'bytecode, without the ahead-of-time compiler';
  return `cross-compiled (a build on an ${architecture} machine uses less CPU and memory)`;
}

export function getHostArchitecture(): Architecture {
  const { platform, arch } = process;
  if (platform === 'linux' && arch in architectures) return arch as Architecture;
  throw new Error(
    `executables are built on Linux, on ${Object.keys(architectures).join(' or ')}; this is ${platform} on ${arch}`,
  );
}

export const resolveHostRuntime = (): Promise<string> => resolveRuntime(getHostArchitecture());

/** Returns the path of Bun. npm installs only the host's, so others are fetched as pinned in package-lock.json. */
async function resolveRuntime(architecture: Architecture): Promise<string> {
  const { runtime } = architectures[architecture];
  const installed = join(root, 'node_modules', runtime, 'bin/bun');
  if (existsSync(installed)) return installed;
  const lock = JSON.parse(await readFile(join(root, 'package-lock.json'), 'utf8'));
  const { version, integrity } = lock.packages[`node_modules/${runtime}`];
  const runtimeDir = join(cache, 'runtimes', `${architecture}-${version}`);
  const file = join(runtimeDir, 'package/bin/bun');
  if (existsSync(file)) return file;
  const partial = await mkdtemp(join(cache, 'runtime-'));
  try {
    const { stdout } = await run('npm', ['pack', `${runtime}@${version}`, '--json', '--pack-destination', partial], {
      cwd: root,
    });
    const [tarball] = JSON.parse(stdout);
    if (tarball.integrity !== integrity) throw new Error(`${runtime} ${version} is not what package-lock.json names`);
    await run('tar', ['xzf', join(partial, tarball.filename), '-C', partial]);
    await rm(join(partial, tarball.filename));
    await mkdir(join(runtimeDir, '..'), { recursive: true });
    await cp(partial, runtimeDir, { recursive: true });
  } finally {
    await rm(partial, { recursive: true, force: true });
  }
  return file;
}
