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
    const spans: Span[] = [];
    let text = '';
    let tone: Tone | undefined;
    buckets.forEach((bucket, index) => {
      const sign = below === 0 ? bucket?.sign : undefined;
      const glyph = sign ?? ramp.charAt(clamp((bucket?.height ?? 0) - below, 0, stepsPerRow));
      // A blank has no color, so it never splits a run.
      if (glyph !== ' ' && bucket?.tone !== tone) {
        if (text !== '') spans.push(span(text, tone));
        [text, tone] = ['', bucket?.tone];
      }
      // The oldest bucket can be cut off at the left edge.
      text += glyph.repeat(Math.min(time.stretch, time.columns - (buckets.length - 1 - index) * time.stretch));
    });
    return text === '' ? spans : [...spans, span(text, tone)];
  });
}
