import { expect, test } from 'vitest';
import { type FileTree, findDeadLinks, findDeadMentions } from './tools/links.ts';

const toTree = (files: Record<string, string>): FileTree =>
  new Map(Object.entries(files).map(([path, text]) => [path, () => text]));

const pages = {
  'README.md': '# Read me',
  'docs/top.svg': '<svg/>',
  'docs/reference/keys.md': '# Keys\n## The `top` *screen*, v1.2\n## Keys\n<a id="own"></a>\n\n```sh\n# comment\n```',
};
const checkPage = (text: string) => findDeadLinks(toTree({ ...pages, 'docs/page.md': text }));

test.each([
  '[a](../README.md#read-me) ![a](top.svg) [a](reference) [a](reference/)',
  '[a](reference/keys.md#the-top-screen-v12) [a](reference/keys.md#keys-1) [a](reference/keys.md#own)',
  '# Here\n[a](#here)',
  '[a](https://example.com/gone.md)',
  '`[a](gone.md)`\n\n```\n[a](gone.md)\n```',
])('%j has no dead link', (text) => {
  expect(checkPage(text)).toEqual([]);
});

test.each([
  ['[a](gone.md)', '1: gone.md (no such file)'],
  ['[a](README.md)', '1: README.md (no such file)'],
  ['[a](../../README.md)', '1: ../../README.md (no such file)'],
  ['[a](ref)', '1: ref (no such file)'],
  ['[a](/README.md)', '1: /README.md (not a relative path)'],
  ['[a](#gone)', '1: #gone (no such anchor)'],
  ['[a](reference/keys.md#Keys)', '1: reference/keys.md#Keys (no such anchor)'],
  ['[a](reference/keys.md#comment)', '1: reference/keys.md#comment (no such anchor)'],
  ['text\n[![a](gone.svg)](top.svg)', '2: gone.svg (no such file)'],
  ['<p>\n<img src="gone.svg">\n</p>', '2: gone.svg (no such file)'],
  ['| a |\n|---|\n| b |\n| [a](gone.md) |', '4: gone.md (no such file)'],
  ['- one\n- two [a\n  b](gone.md)', '2: gone.md (no such file)'],
  ['[b]: gone.md\n\n[a][b]', '3: gone.md (no such file)'],
  ['```\n[a](gone.md)\n```\n\n[a](gone.md)', '5: gone.md (no such file)'],
])('%j has a dead link at line %s', (text, dead) => {
  expect(checkPage(text)).toEqual([`docs/page.md:${dead}`]);
});

test('a repeated dead link is reported on each line', () => {
  expect(checkPage('[a](x.md)\n[a](x.md)').map((dead) => dead.split(':')[1])).toEqual(['1', '2']);
});

test.each([
  ['see keys.md, reference/keys.md#keys-1, ../README.md and docs/reference/keys.md.', []],
  ['file:/usr/share/doc/etcdoc/docs/reference/keys.md /usr/share/doc/etcdoc/README.md', []],
  ['writes output.md', []],
  ['\nsee gone.md.', ['a.ts:2: gone.md (no such file)']],
  ['see eys.md', ['a.ts:1: eys.md (no such file)']],
  ['see docs/keys.md', ['a.ts:1: docs/keys.md (no such file)']],
  ['see keys.md#gone', ['a.ts:1: keys.md#gone (no such anchor)']],
])('dead mentions in %j: %j', (text, dead) => {
  expect(findDeadMentions(toTree({ 'a.ts': text }), toTree(pages), ['output.md'])).toEqual(dead);
});
