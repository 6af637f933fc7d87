import type { Line, PaneProps, Span, Tone } from '../pane.ts';
import { reach } from '../widgets/figure.ts';
import { block, cell, row, span, widthOf } from '../widgets/row.ts';
import type { Grid, GridCell } from './grid.ts';
import { withMarks } from './marks.ts';

/** Cells left of a chart, for its scale. */
const scaleColumns = 7;

/** Chart rows and whether a time axis goes below them, within the rows of a pane whose first one is the title. A legend is worth a row sooner. */
export function chartRoom({ rows, columns }: PaneProps, hasLegend = false) {
  const timed = rows >= (hasLegend ? 8 : 11);
  return { high: Math.max(1, rows - (timed ? 2 : 1)), wide: Math.max(1, columns - scaleColumns), timed };
}

/** The first line of a chart. */
export type Title = {
  /** What is drawn, and the figures of now. */
  readonly spans: readonly Span[];
  /** What follows them where there is room. */
  readonly more?: string | undefined;
  /** A figure of the whole time that the chart shows. */
  readonly past?: string | undefined;
};

/** A chart in its pane: the title, the cells with their scale, and times and legend below where there is room; `seconds` are those of a column. */
export function chartLines(
  props: PaneProps,
  title: Title,
  seconds: number,
  grid: Grid,
  labels: ReadonlyMap<number, Label>,
  legend?: readonly Line[],
): Line[] {
  const { rows, columns } = props;
  const { wide, timed } = chartRoom(props, legend !== undefined);
  const axis = timed ? [timeAxis(wide, seconds, columns, legend)] : [];
  return block(
    [titleLine(title, wide * seconds, columns), ...gridLines(withMarks(grid, seconds, props), labels, props), ...axis],
    rows,
    columns,
  );
}

/** In place of a chart: why there is nothing to draw. */
export function emptyChart({ rows, columns }: PaneProps, title: Title, seconds: number, why: string): Line[] {
  const empty = row(columns, [span(`${' '.repeat(scaleColumns)}${why}`, 'dim')]);
  return block([titleLine(title, seconds, columns), row(columns, []), empty], rows, columns);
}

/** The cells kept for a figure of the past, so that no word comes and goes with its digits. */
const pastColumns = 'peak 38.2 ms'.length;

/** The title, and at the right edge how far back the chart reaches: as much of both as has room. */
function titleLine({ spans, more = '', past }: Title, seconds: number, columns: number): Line {
  const last = `last ${spanWords(seconds)}`;
  const right = past === undefined ? last : `${past.padStart(pastColumns)} in ${last}`;
  const ways = [
    [more, right],
    ['', right],
    [more, last],
    ['', last],
  ] as const;
  const room = columns - widthOf(spans);
  const [middle, end] = ways.find((way) => way.join(' ').length < room) ?? ['', ''];
  return row(columns, [...spans, span(middle, 'dim'), cell(end, room - middle.length, 'dim', 'right')]);
}

/** A label at the scale, by the row of the chart; `line` draws a bound across the chart. */
export type Label = { readonly text: string; readonly tone: Tone; readonly line?: boolean | undefined };

/** The cells of a chart with its scale; cells that nobody drew on are blank, or part of a bound. */
function gridLines(grid: Grid, labels: ReadonlyMap<number, Label>, { columns, look }: PaneProps): Line[] {
  const dash = look.glyphs === 'ascii' ? '.' : '┈';
  return grid.map((cells, at) => {
    const label = labels.get(at);
    const spans: Span[] = [cell(label?.text ?? '', scaleColumns - 1, label?.tone ?? 'faint', 'right'), span(' ')];
    const blank: GridCell = label?.line ? { glyph: dash, tone: 'faint' } : { glyph: ' ', tone: 'plain' };
    let run = '';
    for (let column = 0; column < cells.length; column++) {
      const { glyph, tone } = cells[column] ?? blank;
      run += glyph;
      if (column + 1 < cells.length && (cells[column + 1] ?? blank).tone === tone) continue;
      spans.push(span(run, tone));
      run = '';
    }
    return row(columns, spans);
  });
}

/** `-5m    -2m30s    now` under a chart; a legend that has room stands in place of the middle. */
function timeAxis(wide: number, seconds: number, columns: number, legend: readonly Line[] = []): Line {
  const left = `-${spanWords(wide * seconds)}`;
  const middle = ['   ', ' ']
    .map((gap) => legend.flatMap((entry, at) => (at === 0 ? entry : [span(gap), ...entry])))
    .find((spans) => spans.length > 0 && widthOf(spans) + 2 * (left.length + 2) <= wide) ?? [
    span(`-${spanWords((wide * seconds) / 2)}`, 'faint'),
  ];
  const before = Math.max(left.length + 1, Math.floor(wide / 2) - Math.floor(widthOf(middle) / 2));
  return row(columns, [
    span(`${' '.repeat(scaleColumns)}${left.padEnd(before)}`, 'faint'),
    ...middle,
    span(' now'.padStart(wide - before - widthOf(middle)), 'faint'),
  ]);
}

/** To the nearest minute: a chart reaches back a few seconds more or less. */
const spanWords = (seconds: number): string => reach(seconds < 90 ? seconds : Math.round(seconds / 60) * 60);
