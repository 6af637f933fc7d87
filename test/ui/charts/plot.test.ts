import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { registry } from '../../../src/model/metrics/registry.ts';
import { areaAxis, drawArea } from '../../../src/ui/charts/area-charts.ts';
import { type Axis, axisOf, withBoundApart } from '../../../src/ui/charts/axis.ts';
import { drawSeries, type Grid, gridRowOf, type Series } from '../../../src/ui/charts/grid.ts';
import type { Look } from '../../../src/ui/pane.ts';

type Values = Series['values'];

const lookOf = (glyphs: Look['glyphs']): Look => ({ glyphs, colors: 'none' });
const fsync = registry.walFsyncP99;
const axis = axisOf(fsync, fsync.levels, [0.001, 1], false);
/** From 0 to 1. */
const plain: Axis = { low: 0, high: 1, heightOf: (value) => value };

const textOf = (grid: Grid) => grid.map((cells) => Array.from(cells, (cell) => cell?.glyph ?? ' ').join(''));
const seriesOf = (...all: Values[]): Series[] =>
  all.map((values, index) => ({ values, tone: index === 0 ? 'others' : 'ok' }));
const drawn = (all: Values[], columns: number, rows: number, glyphs: Look['glyphs'] = 'ascii') =>
  textOf(drawSeries(seriesOf(...all), axis, columns, rows, lookOf(glyphs)));

describe('the axis', () => {
  test('has the warning in sight, whatever the values are', () => {
    const ends = (values: Values) => {
      const { low, high } = axisOf(fsync, fsync.levels, values, false);
      return [low, high];
    };
    expect(ends([])).toEqual([0.001, 0.04]);
    expect(ends([0.002, 0.003])).toEqual([0.001, 0.04]);
    expect(ends([0.00025, 0.7])).toEqual([0.0002, 1]);
  });

  test('is linear to the next round number when automatic, and has a top without values', () => {
    const top = (values: Values) => axisOf(fsync, fsync.levels, values, true).high;
    expect(top([0.13, Number.NaN, Number.POSITIVE_INFINITY])).toBe(0.2);
    expect(top([])).toBe(1);
  });

  test('of rates has a warning below 1 in sight too', () => {
    const { unit, levels } = registry.slowApplyPerSecond;
    const { low, high, heightOf } = axisOf({ unit }, levels, [0, 0.3], false);
    expect([low, high]).toEqual([0.01, 0.5]);
    expect([0, 0.1, 0.3].map((value) => Math.round(heightOf(value) * 10))).toEqual([0, 6, 9]);
  });

  test('of shares goes from nothing to all', () => {
    const { low, high } = axisOf(registry.quotaUsedRatio, registry.quotaUsedRatio.levels, [0.2], false);
    expect([low, high]).toEqual([0, 1]);
  });

  test('puts equal factors at equal distances', () => {
    expect(axis.heightOf(0.01)).toBeCloseTo(1 / 3);
    expect(axis.heightOf(0.1)).toBeCloseTo(2 / 3);
  });
});

describe('lines', () => {
  test.each([
    ['ascii', ['  .-.', '  | |', "--' |", '    `']],
    ['block', ['  ╭─╮', '  │ │', '──╯ │', '    ╰']],
    ['braille', ['  ╭─╮', '  │ │', '──╯ │', '    ╰']],
  ] as const)('in %s go from each value to the next', (glyphs, expected) => {
    expect(drawn([[0.01, 0.01, 1, 1, 0.001]], 5, 4, glyphs)).toEqual(expected);
  });

  test.each([
    ['ascii', [' *', ' |', '**']],
    ['block', [' ┏', ' ┃', '━┛']],
  ] as const)('in %s have a heavy stroke to stand out without colours', (glyphs, expected) => {
    const heavy: Series = { values: [0, 1], tone: 'ok', isHeavy: true };
    expect(textOf(drawSeries([heavy], plain, 2, 3, lookOf(glyphs)))).toEqual(expected);
  });

  test('that meet have the tone of the upper one, and the lower one rises out of it', () => {
    const grid = drawSeries(seriesOf([0, 1, 0, 0], [0, 0, 0, 0]), plain, 4, 2, lookOf('block'));
    expect(textOf(grid)).toEqual([' ╭╮ ', '─┴┴─']);
    expect(grid.map((cells) => cells[1]?.tone)).toEqual(['others', 'ok']);
  });

  test.each([3, 4, 5, 12])('on %i rows are above the warning when they are beyond it, and only then', (rows) => {
    const apart = withBoundApart(axis, fsync.levels, rows);
    const [beyond = 0, bound = 0, within = 0] = [0.0101, 0.01, 0.0099].map((value) => gridRowOf(value, apart, rows));
    expect(beyond).toBeLessThan(bound);
    expect(within).toBeGreaterThanOrEqual(bound);
  });

  test.each([
    ['ascii', ['   -', '    ', '    ', '-   ']],
    ['block', ['   ─', '    ', '    ', '─   ']],
    ['braille', ['   ─', '    ', '    ', '─   ']],
  ] as const)('in %s leave a gap blank and draw nothing into or out of it', (glyphs, expected) => {
    expect(drawn([[0.001, undefined, Number.NaN, 1]], 4, 4, glyphs)).toEqual(expected);
  });

  test('are blank without values', () => expect(drawn([[undefined], []], 3, 2)).toEqual(['   ', '   ']));

  test('end at the right with the newest value, the oldest ones left out', () => {
    expect(drawn([[0.001, 1, 0.001]], 2, 2, 'braille')).toEqual(['─╮', ' ╰']);
    expect(drawn([[1]], 3, 2)).toEqual(['  -', '   ']);
  });

  test('are level where there is one row', () => expect(drawn([[0.001, undefined, 1]], 3, 1)).toEqual(['- -']));
});

describe('a value beyond the axis', () => {
  test.each([
    [9, 0],
    [Number.POSITIVE_INFINITY, 0],
    [0, 9],
    [-9, 9],
  ])('of %d lies on its end, in row %d of ten', (value, row) => {
    expect(gridRowOf(value, axis, 10)).toBe(row);
    for (const glyphs of ['ascii', 'braille'] as const)
      expect(drawn([[value]], 1, 10, glyphs).findIndex((line) => line !== ' ')).toBe(row);
  });
});

describe('an area', () => {
  const area = (values: Values, side: 'up' | 'down', glyphs: Look['glyphs'] = 'braille') =>
    textOf(drawArea(values, plain, 2, side, () => 'calm', lookOf(glyphs)));

  test('is filled from its side, with a trace for nothing and a blank for a gap', () => {
    expect(area([1, 0.5, 0.25, 0, undefined], 'up')).toEqual(['⣿    ', '⣿⣿⣤⣀ ']);
    expect(area([1, 0.5, 0.25, 0, undefined], 'down')).toEqual(['⣿⣿⠛⠉ ', '⣿    ']);
  });

  test('is a line where there is no braille, upside down where it hangs', () => {
    expect(area([1, 1, undefined, 0], 'up', 'ascii')).toEqual(['--  ', '   -']);
    expect(area([1, 1, undefined, 0], 'down', 'ascii')).toEqual(['   -', '--  ']);
  });

  test('has its tones from the base on', () => {
    const tones = (side: 'up' | 'down') =>
      drawArea([1], plain, 2, side, (row) => `reads-${row === 0 ? 0 : 4}`, lookOf('braille')).map(
        ([cell]) => cell?.tone,
      );
    expect(tones('up')).toEqual(['reads-4', 'reads-0']);
    expect(tones('down')).toEqual(['reads-0', 'reads-4']);
  });
});

describe('any numbers in any room', () => {
  const values = fc.array(
    fc.oneof(
      fc.double(),
      fc.constantFrom(undefined, Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, 0, -1, 5e-324, 1e-9),
    ),
    { maxLength: 40 },
  );
  const room = [
    fc.integer({ min: 1, max: 60 }),
    fc.integer({ min: 0, max: 30 }),
    fc.constantFrom<Look['glyphs']>('ascii', 'block', 'braille'),
  ] as const;
  const sizeOf = (grid: Grid) => textOf(grid).map((line) => [...line].length);
  const sizes = (rows: number, columns: number) => new Array<number>(rows).fill(columns);

  test('are lines that fill exactly that room', () =>
    fc.assert(
      fc.property(fc.array(values, { maxLength: 4 }), fc.boolean(), ...room, (all, auto, columns, rows, glyphs) => {
        const own = axisOf(fsync, fsync.levels, all.flat(), auto);
        expect(sizeOf(drawSeries(seriesOf(...all), own, columns, rows, lookOf(glyphs)))).toEqual(sizes(rows, columns));
      }),
    ));

  test('are an area that fills exactly that room', () =>
    fc.assert(
      fc.property(values, fc.constantFrom('up', 'down'), ...room, (some, side, columns, rows, glyphs) => {
        const shown = Array.from({ length: columns }, (_, column) => some[column]);
        const grid = drawArea(shown, areaAxis(shown, 1), rows, side, () => 'calm', lookOf(glyphs));
        expect(sizeOf(grid)).toEqual(sizes(rows, columns));
      }),
    ));

  test('are a line that has a cell for each value, in its row, and none in a gap', () =>
    fc.assert(
      fc.property(values, fc.integer({ min: 1, max: 30 }), (some, rows) => {
        const grid = drawSeries(seriesOf(some), axis, some.length, rows, lookOf('block'));
        some.forEach((value, column) => {
          if (value === undefined || Number.isNaN(value)) expect(grid.some((cells) => cells[column])).toBe(false);
          else expect(grid[gridRowOf(value, axis, rows)]?.[column]?.glyph).toMatch(/[─╭╰]/);
        });
      }),
    ));
});
