import { build, type Metafile, type Plugin } from 'esbuild';
import { programOptions } from './program-options.ts';

export type ProgramBundle = { readonly code: string; readonly metafile: Metafile };

/** Builds the single file that Node.js runs, in memory. */
export async function bundleProgram(plugins: readonly Plugin[] = []): Promise<ProgramBundle> {
  const { outputFiles, metafile } = await build({
    ...programOptions,
    plugins: [...plugins, ...programOptions.plugins],
    entryPoints: ['src/cli/main.ts'],
    outfile: 'dist/etcdoc.js',
    metafile: true,
    write: false,
  });
  return { code: outputFiles[0]?.text ?? '', metafile };
}
