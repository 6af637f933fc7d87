import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { regenerateVersionedFiles } from '../../scripts/generate/version-in-files.ts';

const root = new URL('../../', import.meta.url);
const readme = readFileSync(new URL('README.md', root), 'utf8');
const scripts = JSON.parse(readFileSync(new URL('package.json', root), 'utf8')).scripts as Record<string, string>;

test.each(regenerateVersionedFiles())(
  '$path names the version of package.json: npm run generate',
  ({ text, generated }) => {
    expect(text).toBe(generated);
  },
);

test('every file and npm script named in the README exists', () => {
  const files = [...readme.matchAll(/`((?:src|test|scripts|docs|recordings)\/[\w./-]+)`|\]\(([\w./-]+)\)/g)];
  const missing = files.map(([, code, link]) => code ?? link ?? '').filter((path) => !existsSync(new URL(path, root)));
  expect(missing).toEqual([]);
  const named = [...readme.matchAll(/npm run ([\w:]+)/g)].map(([, name]) => name ?? '');
  expect(named.filter((name) => !(name in scripts))).toEqual([]);
  expect(named).not.toEqual([]);
});
