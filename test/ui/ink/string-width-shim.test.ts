import * as fc from 'fast-check';
import stringWidth from 'string-width';
import { expect, test } from 'vitest';
import shim from '../../../src/ui/ink/string-width.ts';

test.each([
  ['plain', 5],
  ['', 0],
  ['│─┌█▁▇', 6],
  ['⣿⠁⡇', 3],
  ['●○◐◆▲■┈·→', 9],
  ['✅', 2],
  ['日本', 4],
  ['e\u0301', 1],
  ['a\u200bb', 2],
  ['\u001b[31mred\u001b[39m', 3],
  ['\u001b]8;;http://a.example\u0007link\u001b]8;;\u0007', 4],
])('%j takes %i columns', (text, columns) => {
  expect(shim(text)).toBe(columns);
  expect(stringWidth(text)).toBe(columns);
});

/** ESC is excluded, because parsers disagree on the width of an incomplete escape sequence. */
const escapeCode = 0x1b;

test('matches string-width for the characters that the UI uses', async () => {
  const drawn = fc.oneof(
    fc.integer({ min: 0x00, max: 0x7f }).filter((code) => code !== escapeCode),
    fc.integer({ min: 0xa1, max: 0x24f }).filter((code) => code !== 0xa9 && code !== 0xad && code !== 0xae),
    fc.integer({ min: 0x2500, max: 0x25ff }),
    fc.integer({ min: 0x2800, max: 0x28ff }),
    fc.integer({ min: 0x4e00, max: 0x9fff }),
  );
  await fc.assert(
    fc.property(fc.array(drawn), (codes) => {
      const text = codes.map((code) => String.fromCodePoint(code)).join('');
      expect(shim(text)).toBe(stringWidth(text));
    }),
  );
});
