import { describe, expect, test } from 'vitest';
import { clean, redactUrls } from '../../src/text/clean.ts';
import { maxTextLength, shorten } from '../../src/util/shorten.ts';
import { measureCpuSeconds } from '../cpu-time.ts';

/** Texts that can make a regular expression backtrack. */
const shapes: Readonly<Record<string, string>> = {
  'the beginning of a URL': 'http://',
  'queries without end': 'http://a?,;:).',
  'user names without end': 'http://a:b',
  commas: ',',
  'marks in the wrong order': '\u0301\u0323',
  'marks that come apart': '\u0f73\u0f71',
  letters: 'x',
  'escape sequences': '\x1b[2J\u202e',
  blanks: ' \t',
};

describe.each(Object.entries(shapes))('a long text of %s', (_, piece) => {
  // The short text runs first: with quadratic time, the long one would take hours.
  test.each([60_000, 1_000_000])('of %i characters is sanitized quickly', (length) => {
    const run = piece.repeat(length / piece.length);
    // Tests the text both after a URL and on its own.
    for (const text of [run, `é http://a?${run}é`, `${run}!`]) {
      const seconds = measureCpuSeconds(() => redactUrls(clean(text)) + redactUrls(text));
      if (seconds > length / 60_000) throw new Error(`took ${seconds} s of CPU time`);
    }
  });
});

test('incoming text is truncated to a stated length, with a marker', () => {
  const name = 'm'.repeat(60_000);
  expect(shorten(name)).toHaveLength(maxTextLength);
  expect(shorten(name)).toMatch(/^m+\.\.\. \(60000 characters\)$/);
  expect(shorten(shorten(name))).toBe(shorten(name));
  expect(shorten('m'.repeat(maxTextLength))).toBe('m'.repeat(maxTextLength));
  expect(shorten('\u{1f600}'.repeat(1000)).isWellFormed()).toBe(true);
});
