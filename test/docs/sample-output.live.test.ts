import { expect, test } from 'vitest';
import { runProgram } from '../cli/program.ts';
import { matchesExcerpt, readCodeBlocks } from './code-blocks.ts';

const fixtures = new URL('../fixtures/', import.meta.url).pathname;
const slowDisk = 'incidents/slow-disk-follower.ndjson.gz';
/** The pages show a live check, whose window is shorter than that of a replay. */
const liveWindow = ['--window', '5'];

/** A recording lacks the metrics of later checks, so each new check would otherwise need an edit of the guides. */
const maskCheckCount = (text: string): string => text.replace(/^(Not checked: .* and )\d+(?= more\.$)/m, '$1N');

test.each([
  ['README.md', ['check', '--brief', ...liveWindow, '--replay', slowDisk, '--at', '2026-12-17T11:52:24Z']],
  ['docs/getting-started.md', ['check', '--brief', ...liveWindow, '--replay', 'recordings/healthy-3.ndjson.gz']],
  ['docs/offline.md', ['inspect', 'saved-output/rancher-bundle']],
  ['docs/offline.md', ['inspect', 'log-verdicts/slow-disk-among-its-effects.log']],
  ['docs/offline.md', ['report', 'recordings/member-killed.ndjson.gz']],
])('%s shows what the program prints for %j', async (page, args) => {
  const { stdout } = await runProgram(args, { cwd: fixtures });
  const matching = readCodeBlocks(page, 'text').filter((excerpt) =>
    matchesExcerpt(maskCheckCount(stdout), maskCheckCount(excerpt)),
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
