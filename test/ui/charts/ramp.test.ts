import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type MetricId, registry } from '../../../src/model/metrics/registry.ts';
import { width } from '../../../src/text/width.ts';
import { columnSeconds } from '../../../src/ui/charts/columns.ts';
import { glyphOf, toneOf } from '../../../src/ui/charts/ramp.ts';
import type { Look } from '../../../src/ui/pane.ts';

function draw(metric: MetricId, values: readonly (number | undefined)[], glyphs: Look['glyphs'] = 'ascii'): string {
  const warning = registry[metric].levels?.warning;
  if (warning === undefined) throw new Error(`${metric} has no thresholds`);
  return values.map((value) => glyphOf(value, warning, { glyphs, colors: 'none' })).join('');
}

describe('the fixed scale', () => {
  test.each([
    [
      'doubles per step, and the third glyph begins at the warning',
      'walFsyncP99',
      [0.001, 0.0049, 0.005, 0.0099, 0.01, 0.02, 0.04, 0.08, 0.16, 0.32, 0.64, 8],
      '..::-=+*#%@@',
    ],
    ['has the warning at the same glyph for other times', 'backendCommitP99', [0.0124, 0.0126, 0.024, 0.025], '.::-'],
    ['has blanks for gaps, and infinity at its top', 'walFsyncP99', [undefined, Number.NaN, Infinity, -1], '  @.'],
  ] as const)('%s', (_, metric, values, expected) => {
    expect(draw(metric, values)).toBe(expected);
  });

  test.each(['block', 'braille'] as const)('has the warning at the third glyph in the look %s too', (glyphs) => {
    expect(draw('walFsyncP99', [0.004, 0.01, 8], glyphs)).toBe('▁▃█');
  });

  test('has one cell for any number', () =>
    fc.assert(
      fc.property(
        fc.constantFrom<Look['glyphs']>('ascii', 'block', 'braille'),
        fc.double(),
        fc.constantFrom<MetricId>('walFsyncP99', 'backendCommitP99'),
        (glyphs, value, metric) => {
          expect(width(draw(metric, [value], glyphs))).toBe(1);
        },
      ),
    ));
});

test('a value is painted by its bounds', () => {
  const { levels } = registry.walFsyncP99;
  const tones = [undefined, 0.01, 0.011, 0.6].map((value) => toneOf(value, levels));
  expect(tones).toEqual(['plain', 'plain', 'warning', 'critical']);
  expect(toneOf(3, { warning: 5, below: true })).toBe('warning');
  expect(toneOf(3, undefined)).toBe('plain');
});

describe('a column stands for a round number of seconds', () => {
  test.each([
    ['that reaches back as far as it should', 54, 240, 2, 5],
    ['and at least two polls', 240, 240, 2, 4],
    ['where polls are rare too', 54, 240, 30, 60],
    ['without any room', 0, 240, 2, 300],
    ['beyond an hour', 10, 1e6, 2, 100_800],
  ])('%s', (_, columns, span, interval, expected) => {
    expect(columnSeconds(columns, span, interval)).toBe(expected);
  });
});
