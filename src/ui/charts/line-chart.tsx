import { isDeepStrictEqual } from 'node:util';
import { plot } from 'asciichart';
import { memo, type ReactElement } from 'react';
import type { Unit } from '../../model/basics/format.ts';
import type { Area, Line, Look, Span, Tone } from '../pane.ts';
import { roundFigure } from '../widgets/figure.ts';
import { Lines } from '../widgets/lines.tsx';
import { cell, row, span } from '../widgets/row.ts';
import { spreadBuckets, type TimeScale } from './time-scale.ts';
import { heightOf, linearScale } from './value-scale.ts';

type Values = readonly (number | undefined)[];

export type LineChartProps = {
  readonly area: Area;
  /** The lines above the plot. */
  readonly heading: readonly (readonly Span[])[];
  readonly series: Series;
};

export type Series = {
  /** The values of one or more members, which are combined bucket by bucket. */
  readonly parts: readonly Values[];
  readonly combine: 'sum' | 'max';
  readonly time: TimeScale;
  readonly unit: Unit;
  /** The top of the scale. Without it, the scale fits the values. */
  readonly max?: number | undefined;
  readonly tone: Tone;
};

/** Keeps a few requests per second from filling the chart. */
const minRateScale = 5;

/** One series from zero up. The plot is redrawn only when a bucket closes, while the figures above it change with every sample. */
export const LineChart = memo(function LineChart({ area, heading, series }: LineChartProps): ReactElement {
  return (
    <>
      <Lines area={{ ...area, rows: heading.length }} lines={heading.map((spans) => row(area.columns, spans))} />
      <Plot area={{ ...area, rows: area.rows - heading.length }} series={series} />
    </>
  );
}, isDeepStrictEqual);

export const Plot = memo(function Plot({ area, series }: Omit<LineChartProps, 'heading'>): ReactElement {
  return <Lines area={area} lines={plotLines(series, area)} />;
}, isDeepStrictEqual);

export function plotLines(series: Series, { rows, columns, look }: Area): Line[] {
  const { time, unit, tone } = series;
  const values = combineParts(series);
  const max = series.max ?? linearScale(values, unit === 'perSecond' ? minRateScale : 0).max;
  const maxLabel = roundFigure(max, unit === 'perSecond' ? 'count' : unit);
  const levels = spreadBuckets(roundToRows(values, max, rows, unit === 'perSecond'), time);
  const textAt = plotLevels(levels, look);
  return Array.from({ length: rows }, (_, index) => {
    const level = rows - 1 - index;
    const label = level === 0 ? '0' : index === 0 ? maxLabel : '';
    return row(columns, [cell(`${label} `, columns - time.columns, 'dim', 'right'), span(textAt(level), tone)]);
  });
}

/**
 * A line stays on its row until the value is most of a row away, so that a steady value between two rows does not zigzag. A rate is on the base row only
 * if it is zero, because a low rate must not look like an outage.
 */
function roundToRows(values: Values, max: number, rows: number, isRate: boolean): Values {
  let level: number | undefined;
  return values.map((value) => {
    if (value === undefined || Number.isNaN(value)) return undefined;
    const exact = heightOf(value, { max }) * (rows - 1);
    if (!level || exact === 0 || Math.abs(exact - level) > 0.8) level = Math.round(exact);
    if (isRate && exact > 0) level = Math.max(1, level);
    return level;
  });
}

function combineParts({ parts, combine }: Series): Values {
  const totals = new Array<number | undefined>(parts[0]?.length ?? 0).fill(undefined);
  for (const values of parts)
    values.forEach((value, bucket) => {
      const total = totals[bucket] ?? 0;
      if (value !== undefined) totals[bucket] = combine === 'sum' ? total + value : Math.max(total, value);
    });
  return totals;
}

/** asciichart reserves these columns for its own axis. */
const offset = 2;

/** A level line, its four corners and a vertical line, after the four axis symbols that are not used. */
const symbols: Readonly<Record<Look['glyphs'], readonly string[]>> = {
  ascii: [..."    -`..'|"],
  block: [...'    ─╰╭╮╯│'],
};

/** asciichart has no gaps, so each gap is filled with the value after it and blanked afterwards. */
function plotLevels(levels: Values, { glyphs }: Look): (level: number) => string {
  let next = levels.findLast((level) => level !== undefined);
  if (next === undefined) return () => '';
  const points = new Array<number>(levels.length + 1);
  for (let index = levels.length; index >= 0; index--) {
    next = levels[index - 1] ?? next;
    points[index] = next;
  }
  const lines = plot(points, { offset, format: () => ' ', symbols: symbols[glyphs] }).split('\n');
  const top = Math.max(...points);
  return (level) => {
    const line = lines[top - level];
    return line ? levels.map((one, column) => (one === undefined ? ' ' : line.charAt(offset + column))).join('') : '';
  };
}
