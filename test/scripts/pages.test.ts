import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { pagesWithTables, pageTables } from '../../scripts/page-tables.ts';
import { filesWithVersion } from '../../scripts/version-in-files.ts';

const root = new URL('../../', import.meta.url);
const readme = readFileSync(new URL('README.md', root), 'utf8');
const scripts = JSON.parse(readFileSync(new URL('package.json', root), 'utf8')).scripts as Record<string, string>;
const pages = pagesWithTables();

test.each(pages)('the tables in $path are up to date: npm run generate', ({ text, generated }) => {
  expect(text).toBe(generated);
});

test.each(filesWithVersion())('$path names the version of package.json: npm run generate', ({ text, generated }) => {
  expect(text).toBe(generated);
});

test('every table has its place on a page', () => {
  const text = pages.map((page) => page.text).join('');
  for (const name of Object.keys(pageTables)) expect(text).toContain(`<!-- generated:${name} -->`);
});

test('every file and npm script named in the README exists', () => {
  const files = [...readme.matchAll(/`((?:src|test|scripts|docs|recordings)\/[\w./-]+)`|\]\(([\w./-]+)\)/g)];
  const missing = files.map(([, code, link]) => code ?? link ?? '').filter((path) => !existsSync(new URL(path, root)));
  expect(missing).toEqual([]);
  const named = [...readme.matchAll(/npm run ([\w:]+)/g)].map(([, name]) => name ?? '');
  expect(named.filter((name) => !(name in scripts))).toEqual([]);
  expect(named).not.toEqual([]);
});
