import { plot } from 'asciichart';
import type { Look, Tone } from '../pane.ts';
import { type Axis, clip } from './axis.ts';

/** One line of a chart: a value per column, undefined for a gap. */
export type Series = {
  readonly values: readonly (number | undefined)[];
  readonly tone: Tone;
  /** Whether it has a stroke of its own, to be told from the others without colours. */
  readonly isHeavy?: boolean | undefined;
};

export type GridCell = { readonly glyph: string; readonly tone: Tone };

/** Cells that something was drawn on, top row first. */
export type Grid = readonly (GridCell | undefined)[][];

/** Lines on `rows` x `columns` cells, drawn by asciichart, the last series on top. */
export function drawSeries(series: readonly Series[], axis: Axis, columns: number, rows: number, look: Look): Grid {
  const grid = Array.from({ length: rows }, () => new Array<GridCell | undefined>(columns));
  for (const { values, tone, isHeavy } of series) {
    const path = Array.from({ length: columns }, (_, column) => {
      const value = values[values.length - columns + column];
      return value === undefined || Number.isNaN(value) ? undefined : gridRowOf(value, axis, rows);
    });
    const { top, lines } = plotted(path, strokeOf(look, isHeavy));
    lines.forEach((line, at) => {
      const cells = grid[top + at] ?? [];
      for (let column = 0; column < columns; column++) {
        const glyph = line.charAt(column);
        if (glyph === ' ' || path[column] === undefined) continue;
        cells[column] = { glyph: joined(cells[column]?.glyph, glyph), tone };
      }
    });
  }
  return grid;
}

/** Row of a value, 0 at the top; values beyond the axis lie on its ends. */
export function gridRowOf(value: number, axis: Axis, rows: number): number {
  return rows - 1 - Math.round(clip(axis.heightOf(value)) * (rows - 1));
}

/** A line that is level, then its corners (down at the new value, up at the new, down at the old, up at the old), then upright. */
export function strokeOf({ glyphs }: Look, isHeavy = false): string {
  if (glyphs === 'ascii') return isHeavy ? '*****|' : "-`..'|";
  return isHeavy ? '━┗┏┓┛┃' : '─╰╭╮╯│';
}

/** Light lines by their arms: 1 up, 2 right, 4 down, 8 left. */
const byArms = '   ╰ │╭├ ╯─┴╮┤┬┼';
const upright = 1 | 4;

/** Where a line rises or falls from under another one, the two are joined: else its pieces would stand alone. */
function joined(under: string | undefined, over: string): string {
  if (under === undefined || under === over) return over;
  const [below, above] = [byArms.indexOf(under), byArms.indexOf(over)];
  return below < 0 || above < 0 ? over : byArms.charAt(above | (below & upright));
}

/** Cells that asciichart keeps for its own scale. */
const offset = 2;

/**
 * The rows that a path touches, from `top` on. asciichart draws the way from one value to the next and knows no gaps: filled from the right, the
 * way out of a gap is level, and the gap itself is not copied.
 */
function plotted(path: readonly (number | undefined)[], stroke: string): { top: number; lines: readonly string[] } {
  let next = path.findLast((row) => row !== undefined);
  if (next === undefined) return { top: 0, lines: [] };
  const heights = new Array<number>(path.length + 1);
  for (let column = path.length; column >= 0; column--) {
    next = path[column - 1] ?? next;
    heights[column] = -next;
  }
  const text = plot(heights, { offset, format: () => ' ', symbols: [...`    ${stroke}`] });
  return { top: -Math.max(...heights), lines: text.split('\n').map((line) => line.slice(offset)) };
}
