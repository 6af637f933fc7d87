import { clamp } from '../../util/math.ts';
import type { Display, Span, Tone } from '../pane.ts';
import { span } from '../widgets/row.ts';
import type { TimeScale } from './time-scale.ts';
import { stepsPerRow } from './value-scales.ts';

/** One bucket of a filled chart: a height in steps, or a sign on the bottom row. Undefined is a gap. */
export type ChartColumn = { readonly height: number; readonly sign?: string; readonly tone: Tone } | undefined;

const ramps: Readonly<Record<Display['glyphs'], string>> = { ascii: ' _.-:=+*#', block: ' ▁▂▃▄▅▆▇█' };

/** Draws columns that are `rows` high, top row first. */
export function drawColumns(
  buckets: readonly ChartColumn[],
  time: TimeScale,
  rows: number,
  { glyphs }: Display,
): Span[][] {
  const ramp = ramps[glyphs];
  return Array.from({ length: rows }, (_, row) => {
    const below = (rows - 1 - row) * stepsPerRow;
    const cells = buckets.map((bucket): ChartCell => {
      const sign = below === 0 ? bucket?.sign : undefined;
      return { glyph: sign ?? ramp.charAt(clamp((bucket?.height ?? 0) - below, 0, stepsPerRow)), tone: bucket?.tone };
    });
    return drawChartRow(cells, time);
  });
}

export type ChartCell = { readonly glyph: string; readonly tone: Tone | undefined };

/** Draws one cell per bucket, as wide as the time scale asks for. */
export function drawChartRow(cells: readonly ChartCell[], time: TimeScale): Span[] {
  const spans: Span[] = [];
  let text = '';
  let tone: Tone | undefined;
  cells.forEach((cell, index) => {
    // A blank has no color, so it never splits a run.
    if (cell.glyph !== ' ' && cell.tone !== tone) {
      if (text !== '') spans.push(span(text, tone));
      [text, tone] = ['', cell.tone];
    }
    // The oldest bucket can be cut off at the left edge.
    text += cell.glyph.repeat(Math.min(time.stretch, time.columns - (cells.length - 1 - index) * time.stretch));
  });
  return text === '' ? spans : [...spans, span(text, tone)];
}
