import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { checkInkVersion, programOptions } from '../../scripts/program-options.ts';

const bundle = await build({
  ...programOptions,
  entryPoints: ['src/cli/main.ts'],
  outfile: 'unwritten.js',
  write: false,
});
const [output] = bundle.outputFiles;

test('the bundle is pure ASCII: one other character doubles the source in memory and slows its compilation', () => {
  const text = output?.text ?? '';
  const foreign = [...text.matchAll(/[^\0-\x7f]/g)].map(({ index }) => text.slice(Math.max(0, index - 40), index + 20));
  expect(foreign).toEqual([]);
});

test('the bundle does not load embedded data with fetch', () => {
  expect(output?.text).not.toMatch(/fetch\([^)]*credentials:\s*"same-origin"/);
});

test('the build fails on an Ink version that src/ui/ink does not support', () => {
  expect(() => checkInkVersion('8.0.1')).toThrow('8.0.1 is installed');
  expect(() => checkInkVersion('8.0.0')).not.toThrow();
});
