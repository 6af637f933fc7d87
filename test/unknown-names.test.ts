import { readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { createProgram } from '../src/cli/command-line.ts';
import { lex } from './source-lexer.ts';
import { findUnknownNamesInPage, findUnknownNamesInText } from './unknown-names.ts';

const root = new URL('../', import.meta.url);
const read = (path: string) => readFileSync(new URL(path, root), 'utf8');

test.each([
  ['compare the data (etcdoc diagnose hotkeys)', ['diagnostic hotkeys']],
  ['etcdoc chek --fail-on warning', ['command chek']],
  ['etcdoc check --fail-at warning', ['check: flag --fail-at']],
  ['raise --quota-bytes', ['flag --quota-bytes']],
  ['alert on etcdoc_wal_fsync_seconds', ['metric etcdoc_wal_fsync_seconds']],
  ['set ETCDOC_ENDPOINT', ['variable ETCDOC_ENDPOINT']],
  ['etcdoc diagnose hashkv; raise --quota-backend-bytes, see etcdoc_wal_fsync_p99_seconds', []],
])('unknown names in "%s": %j', (text, unknown) => {
  expect(findUnknownNamesInText(text)).toEqual(unknown);
});

test.each([
  ['`slow-disc`', ['slow-disc']],
  ['[a page](nowhere.md)', ['file docs/nowhere.md']],
  ['`etcd.endpoint`', ['config key etcd.endpoint']],
  ['```yaml\nserve:\n  listens: x\n```', ['config key listens']],
  ['`slow-disk`, `etcd.endpoints`, `etcdoc top -b`', []],
])('unknown names in the page %j: %j', (page, unknown) => {
  expect(findUnknownNamesInPage(page, 'docs/')).toEqual(unknown);
});

test('every command, flag, diagnostic, metric and variable named in a message exists', () => {
  const layers = ['model', 'tools/diagnostics', 'report', 'ui', 'daemon'].map((layer) => `src/${layer}/`);
  const files = layers.flatMap((layer) =>
    readdirSync(new URL(layer, root), { recursive: true, encoding: 'utf8' }).map((file) => layer + file),
  );
  const unknown = files
    // CSS variables look like flags.
    .filter((file) => /\.tsx?$/.test(file) && !/^src\/report\/(html\/|period\/html)/.test(file))
    .flatMap((file) => {
      const { strings, templates } = lex(read(file));
      return [...strings, ...templates].flatMap((text) =>
        findUnknownNamesInText(text).map((name) => `${file}: ${name}`),
      );
    });
  expect(unknown).toEqual([]);
});

test('everything named in the help exists', () => {
  const texts: string[] = [];
  const program = createProgram();
  for (const command of [program, ...program.commands])
    command.configureOutput({ writeOut: (text) => texts.push(text) }).outputHelp();
  expect(texts.length).toBeGreaterThan(program.commands.length);
  expect(texts.flatMap((text) => findUnknownNamesInText(text))).toEqual([]);
});

const docsFiles = readdirSync(new URL('docs', root), { recursive: true, encoding: 'utf8' });

test.each(docsFiles.filter((file) => file.endsWith('.md')))('everything named in docs/%s exists', (file) => {
  expect(findUnknownNamesInPage(read(`docs/${file}`), `${dirname(`docs/${file}`)}/`)).toEqual([]);
});

test('everything named in the README exists', () => {
  expect(findUnknownNamesInPage(read('README.md'), '')).toEqual([]);
});
