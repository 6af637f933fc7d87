import { globSync, readFileSync } from 'node:fs';
import { load } from 'js-yaml';
import { describe, expect, test } from 'vitest';
import manifest from '../package.json' with { type: 'json' };
import { findUnknownNamesInPage } from './unknown-names.ts';

describe.each(globSync('.github/workflows/*'))('%s', (file) => {
  const values = listStrings(load(readFileSync(file, 'utf8')));
  const findAll = (pattern: RegExp) => values.flatMap((value) => value.match(pattern) ?? []);

  test('runs only npm scripts that exist', () => {
    const names = findAll(/(?<=\bnpm run )[\w:-]+|(?<=\bnpm )test\b/g);
    expect(names.filter((name) => !(name in manifest.scripts))).toEqual([]);
  });

  test('names only files that exist', () => {
    const paths = findAll(/(?<![\w/])(?:\.ci|scripts|test)\/[\w./*-]+/g);
    expect(paths.filter((path) => globSync(path).length === 0)).toEqual([]);
  });

  test('pins third-party actions by commit hash', () => {
    const actions = findAll(/^[\w-]+\/[\w./-]+@\S+$/g);
    expect(actions.filter((action) => !/@[0-9a-f]{40}$/.test(action))).toEqual([]);
  });
});

test.each(['SECURITY.md', '.github/ISSUE_TEMPLATE/bug.yml'])('everything named in %s exists', (file) => {
  expect(findUnknownNamesInPage(readFileSync(file, 'utf8'), '')).toEqual([]);
});

// fast-check reports a failure through its promise, so a test that drops the promise checks nothing.
test('every property test awaits or returns its assertion', () => {
  const calls = globSync('test/**/*.{ts,tsx}').flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/(\S+)\s+fc\.assert\(/g)].map(([, previous]) => ({ file, previous })),
  );
  expect(calls.length).toBeGreaterThan(100);
  expect(calls.filter(({ previous = '' }) => !['await', 'return', '=>'].includes(previous))).toEqual([]);
});

function listStrings(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  if (typeof value !== 'object' || value === null) return [];
  return Object.values(value).flatMap(listStrings);
}
