import { readdirSync, readFileSync } from 'node:fs';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import lock from '../../package-lock.json' with { type: 'json' };
import {
  dependencyPatches,
  listUnmatchedPatches,
  listVersionMismatches,
} from '../../scripts/build/dependency-patches.ts';
import { programOptions } from '../../scripts/build/program-options.ts';
import { listBundledPackages } from '../../scripts/build/third-party-notices.ts';
import workspace from '../../scripts/bundled/package.json' with { type: 'json' };

const bundle = await build({
  ...programOptions,
  entryPoints: ['src/cli/main.ts'],
  outfile: 'unwritten.js',
  write: false,
  metafile: true,
});
const [output] = bundle.outputFiles;

test('the bundle is pure ASCII: one other character doubles the source in memory and slows its compilation', () => {
  const text = output?.text ?? '';
  const foreign = [...text.matchAll(/[^\0-\x7f]/g)].map(({ index }) => text.slice(Math.max(0, index - 40), index + 20));
  expect(foreign).toEqual([]);
});

test('npm audit --omit=dev covers every bundled package', () => {
  const locked: Readonly<Record<string, object>> = lock.packages;
  const paths = listBundledPackages(bundle.metafile).map(({ directory }) =>
    directory.slice(directory.indexOf('node_modules/')),
  );
  expect(paths).toContain('node_modules/undici');
  const unaudited = paths.filter((path) => locked[path] === undefined || 'dev' in locked[path]);
  expect(unaudited, 'add these to scripts/bundled/package.json and run npm install').toEqual([]);
});

test('scripts/bundled lists only bundled packages', () => {
  const names = listBundledPackages(bundle.metafile).map(({ name }) => name);
  expect(Object.keys(workspace.dependencies).filter((name) => !names.includes(name))).toEqual([]);
});

test.each(dependencyPatches)('an update of $name is reported until its patch is checked', (updated) => {
  const versions = new Map(dependencyPatches.map(({ name, version }) => [name, version])).set(updated.name, '99.0.0');
  expect(listVersionMismatches((name) => versions.get(name) ?? '')).toEqual([
    expect.stringContaining(`${updated.name} 99.0.0 is installed`),
  ]);
});

test.each(dependencyPatches)('the patch of $name is reported if it no longer matches', ({ name, matches }) => {
  const read = (path: string) => readFileSync(new URL(`../../node_modules/${path}`, import.meta.url), 'utf8');
  expect(matches).not.toEqual([]);
  for (const [file, text] of matches) {
    const readChanged = (path: string) => (path === `${name}/${file}` ? read(path).replaceAll(text, '') : read(path));
    expect(listUnmatchedPatches(readChanged)).toEqual([expect.stringContaining(`${file} does not contain ${text}`)]);
  }
});

test('every file in patches/ has a version check', () => {
  const checked = dependencyPatches.map(({ name, version }) => `${name.replace('/', '+')}+${version}.patch`);
  const files = readdirSync(new URL('../../patches', import.meta.url));
  expect(files.filter((file) => !checked.includes(file))).toEqual([]);
});
