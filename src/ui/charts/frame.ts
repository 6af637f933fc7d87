import type { Line, PaneProps, Span, Tone } from '../pane.ts';
import { reach } from '../widgets/figure.ts';
import { block, cell, row, span, widthOf } from '../widgets/row.ts';
import type { Grid } from './grid.ts';
import { withMarks } from './marks.ts';

/** Cells left of a chart, for its scale. */
const scaleColumns = 7;

/** Chart rows and whether a time axis goes below them, within the rows of a pane whose first one is the title. */
export function chartRoom({ rows, columns }: PaneProps): { high: number; wide: number; timed: boolean } {
  const timed = rows >= 11;
  return { high: Math.max(1, rows - (timed ? 2 : 1)), wide: Math.max(1, columns - scaleColumns), timed };
}

/** A chart in its pane: the title, the cells with their scale, and the times below where there is room; `seconds` are those of a column. */
export function chartLines(
  props: PaneProps,
  title: readonly Span[],
  seconds: number,
  grid: Grid,
  labels: ReadonlyMap<number, Label>,
): Line[] {
  const { rows, columns } = props;
  const { wide, timed } = chartRoom(props);
  const axis = timed ? [timeAxis(wide, seconds, columns)] : [];
  return block(
    [titleLine(title, wide * seconds, columns), ...gridLines(withMarks(grid, seconds, props), labels, props), ...axis],
    rows,
    columns,
  );
}

/** In place of a chart: why there is nothing to draw. */
export function emptyChart({ rows, columns }: PaneProps, title: readonly Span[], seconds: number, why: string): Line[] {
  const empty = row(columns, [span(`${' '.repeat(scaleColumns)}${why}`, 'dim')]);
  return block([titleLine(title, seconds, columns), row(columns, []), empty], rows, columns);
}

/** The title: what is drawn, then figures, and how far back it reaches at the right edge. */
function titleLine(spans: readonly Span[], seconds: number, columns: number): Line {
  const said = widthOf(spans);
  const last = `last ${spanWords(seconds)}`;
  if (said + last.length + 2 > columns) return row(columns, spans);
  return row(columns, [...spans, span(' '.repeat(columns - said - last.length)), span(last, 'dim')]);
}

/** A label at the scale, by the row of the chart; `line` draws a bound across the chart. */
export type Label = { readonly text: string; readonly tone: Tone; readonly line?: boolean | undefined };

/** The cells of a chart with its scale; cells that nobody drew on are blank, or part of a bound. */
function gridLines(grid: Grid, labels: ReadonlyMap<number, Label>, { columns, look }: PaneProps): Line[] {
  const dash = look.glyphs === 'ascii' ? '.' : '┈';
  return grid.map((cells, at) => {
    const label = labels.get(at);
    const spans: Span[] = [cell(label?.text ?? '', scaleColumns - 1, label?.tone ?? 'faint', 'right'), span(' ')];
    for (let column = 0; column < cells.length; column++) {
      const drawn = cells[column];
      spans.push(
        drawn ? span(drawn.glyph, drawn.tone) : span(label?.line ? dash : ' ', label?.line ? 'faint' : 'plain'),
      );
    }
    return row(columns, spans);
  });
}

/** `-5m    -2m30s    now` under a chart. */
function timeAxis(wide: number, seconds: number, columns: number): Line {
  const left = `-${spanWords(wide * seconds)}`;
  const middle = `-${spanWords((wide * seconds) / 2)}`;
  const half = Math.floor(wide / 2) - Math.floor(middle.length / 2);
  const text = `${left.padEnd(Math.max(left.length + 1, half))}${middle}`;
  return row(columns, [
    span(`${' '.repeat(scaleColumns)}${text.padEnd(Math.max(text.length + 1, wide - 3))}now`, 'faint'),
  ]);
}

/** To the nearest minute: a chart reaches back a few seconds more or less. */
const spanWords = (seconds: number): string => reach(seconds < 90 ? seconds : Math.round(seconds / 60) * 60);
