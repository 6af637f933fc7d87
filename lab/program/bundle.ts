import { type BuildOptions, build, type Metafile } from 'esbuild';
import { resolveHostRuntime } from '../../scripts/build/executable.ts';
import { bundleOptions, programOptions } from '../../scripts/build/program-options.ts';

/** Bundles a program for a test as the build bundles etcdoc, with the same patches and replacement modules. */
export async function bundleTestProgram(options: BuildOptions): Promise<void> {
  await build({ ...programOptions, ...options });
}

/** Bundles code as a module that a test can import. Its imports are relative to the project root. */
export async function bundleTestModule(contents: string, outfile: string): Promise<void> {
  // Bundled CommonJS modules need `require`.
  const banner = { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" };
  const stdin = { contents, resolveDir: bundleOptions.absWorkingDir };
  await build({ ...bundleOptions, target: 'node26', banner, outfile, stdin });
}

/** Splits etcdoc at its dynamic imports, and describes the parts without writing them. */
export async function analyzeParts(): Promise<Metafile> {
  const { metafile } = await build({
    ...bundleOptions,
    target: 'esnext',
    entryPoints: ['src/cli/main.ts'],
    splitting: true,
    outdir: 'unwritten',
    write: false,
    metafile: true,
  });
  return metafile;
}

/** Returns the path of the Bun that the executable embeds. */
export const resolveBun = (): Promise<string> => resolveHostRuntime();
