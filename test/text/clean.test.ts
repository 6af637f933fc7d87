import { globSync, readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { clean, cleanAscii } from '../../src/text/clean.ts';
import { measureWidth } from '../../src/text/width.ts';

test.each([
  ['cp-1', 'cp-1'],
  ['\x1b[2J', '\\x1b[2J'],
  ['\x9b31m', '\\x9b31m'],
  ['a\r\nb\tc', 'a\\x0d\\x0ab\\x09c'],
  ['\u202egnp.exe', '\\u202egnp.exe'],
  ['\u2066x\u2069', '\\u2066x\\u2069'],
  ['a\u200bb\ufeffc', 'a\\u200bb\\ufeffc'],
  ['a\u2028b', 'a\\u2028b'],
  ['\ud800x', '\\ud800x'],
  ['Z\u0317\u0316algo', 'Z\\u0317\\u0316algo'],
  ['ue\u0301', 'ué'],
  ['\u{1f1e9}\u{1f1ea}', '\\u{1f1e9}\\u{1f1ea}'],
  ['\u{e0041}', '\\u{e0041}'],
  ['日本', '日本'],
  ['a\u00a0b', 'a\\xa0b'],
  ['\ue001', '\\ue001'],
])('%j is shown as %j', (from, to) => {
  expect(clean(from)).toBe(to);
});

test('strips all control, reordering and invisible characters', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      const shown = clean(text);
      expect(shown).not.toMatch(/[\p{C}\p{Zl}\p{Zp}\p{M}]/u);
      expect(clean(shown)).toBe(shown);
    }),
    { numRuns: 2000 },
  );
});

test('an ASCII terminal gets printable ASCII, one column per character', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      const shown = cleanAscii(text);
      expect(shown).toMatch(/^[\x20-\x7e]*$/);
      expect(measureWidth(shown)).toBe(shown.length);
    }),
  );
});

test('no other file marks text as printable', () => {
  const claims = globSync('src/**/*.{ts,tsx}').filter((file) =>
    readFileSync(file, 'utf8').includes('as PrintableText'),
  );
  expect(claims.sort()).toEqual(['src/report/colorize.ts', 'src/text/clean.ts']);
});
