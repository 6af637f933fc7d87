import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { bundleTestModule } from '../../../lab/program/bundle.ts';

/** The exports of the bundle that the tests render with. */
export type InkBundle = Pick<typeof import('ink'), 'render' | 'Text'> &
  Pick<typeof import('react'), 'createElement'> &
  Pick<typeof import('../../../src/ui/app.tsx'), 'App' | 'autowrapOff'>;

const contents = `
  export { render, Text } from 'ink';
  export { createElement } from 'react';
  export { App, autowrapOff } from './src/ui/app.tsx';
`;

/** Bundles Ink as the build does, with the replacement modules from src/ui/ink. */
export async function bundleInk(): Promise<InkBundle> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdoc-ink-'));
  try {
    const outfile = join(directory, 'ink.mjs');
    await bundleTestModule(contents, outfile);
    return await import(pathToFileURL(outfile).href);
  } finally {
    await rm(directory, { recursive: true });
  }
}
