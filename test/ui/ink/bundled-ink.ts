import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { bundleOptions } from '../../../scripts/program-options.ts';

/** The exports of the bundle that the tests render with. */
export type InkBundle = Pick<typeof import('ink'), 'render' | 'Text'> &
  Pick<typeof import('react'), 'createElement'> &
  Pick<typeof import('../../../src/ui/app.tsx'), 'App' | 'autowrapOff'>;

const contents = `
  export { render, Text } from 'ink';
  export { createElement } from 'react';
  export { App, autowrapOff } from './src/ui/app.tsx';
`;

/** Bundled CommonJS modules need `require`. */
const banner = { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" };

/** Bundles Ink as the build does, with the replacement modules from src/ui/ink. */
export async function bundleInk(): Promise<InkBundle> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdoc-ink-'));
  try {
    const outfile = join(directory, 'ink.mjs');
    const stdin = { contents, resolveDir: bundleOptions.absWorkingDir };
    await build({ ...bundleOptions, target: 'node22', banner, outfile, stdin });
    return await import(pathToFileURL(outfile).href);
  } finally {
    await rm(directory, { recursive: true });
  }
}
