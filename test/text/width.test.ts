import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { clean } from '../../src/text/clean.ts';
import { fitText, measureWidth } from '../../src/text/width.ts';

test.each([
  ['cp-1', 4],
  ['日本', 4],
  ['é', 1],
  ['▁█⣿─', 4],
  ['…', 1],
  ['😀', 2],
  ['✅', 2],
])('%s takes %i columns', (text, columns) => {
  expect(measureWidth(text)).toBe(columns);
});

test('truncates at a character boundary and adds a marker', () => {
  expect(fitText('control-plane-1', 8)).toBe('control~');
  expect(fitText('日本語', 4)).toBe('日~ ');
  expect(fitText('cp', 4, 'right')).toBe('  cp');
  expect(fitText('cp-1', 0)).toBe('');
  expect(fitText('cp-1', 3, 'left', '')).toBe('cp-');
});

test('any sanitized text is fitted to the exact width', async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: 'binary' }),
      fc.integer({ min: 0, max: 60 }),
      fc.constantFrom('', '~', '…'),
      (text, columns, mark) => {
        expect(measureWidth(fitText(clean(text), columns, 'left', mark))).toBe(columns);
      },
    ),
    { numRuns: 2000 },
  );
});
