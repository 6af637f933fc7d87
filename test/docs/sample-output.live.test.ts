import { expect, test } from 'vitest';
import { runProgram } from '../../lab/program/program.ts';
import { matchesExcerpt, readCodeBlocks } from './code-blocks.ts';

const fixtures = new URL('../fixtures/', import.meta.url).pathname;

test.each([
  ['README.md', ['demo']],
  ['docs/getting-started.md', ['demo']],
  ['docs/offline.md', ['inspect', 'saved-output/rancher-bundle']],
  ['docs/offline.md', ['inspect', 'log-verdicts/slow-disk-among-its-effects.log']],
  ['docs/offline.md', ['report', 'recordings/basics/member-killed.ndjson.gz']],
])('%s shows what the program prints for %j', async (page, args) => {
  const { stdout } = await runProgram(args, { cwd: fixtures });
  const reports = stdout.split(/^== DEMO RECORDING .*\n/m);
  const matching = readCodeBlocks(page, 'text').filter((excerpt) =>
    reports.some((report) => matchesExcerpt(report, excerpt)),
  );
  expect(matching, stdout).toHaveLength(1);
});

test.each([
  ['a\n...\nd', true],
  ['...\nb\n...', true],
  ['a\nc\nd', false],
  ['a\nb', false],
])('the excerpt %j matches: %s', (excerpt, expected) => {
  expect(matchesExcerpt('a\nb\nc\nd\n', excerpt)).toBe(expected);
});
