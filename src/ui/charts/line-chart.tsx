import { isDeepStrictEqual } from 'node:util';
import { plot } from 'asciichart';
import { memo, type ReactElement } from 'react';
import { isBreached } from '../../model/core/severity.ts';
import { type AnyMetricId, getMetric, getReading } from '../../model/metrics/custom-metrics.ts';
import type { MemberView } from '../../model/view/view.ts';
import { formatBytes, formatPerSecond, formatRatio, type Unit } from '../../util/format.ts';
import { type Area, type Display, type Line, type PaneContext, pickArea, type Span, type Tone } from '../pane.ts';
import type { PaneId } from '../state.ts';
import { formatRounded, formatWithUnit, isIdle } from '../widgets/format.ts';
import { Lines } from '../widgets/lines.tsx';
import { appendDetails, cell, drawTitle, row, sanitize, span, type TitleDetail } from '../widgets/row.ts';
import { selectTimeScale } from './charts.ts';
import {
  type BucketValues,
  countBuckets,
  fitLinearScale,
  scaleValue,
  spreadBuckets,
  type TimeScale,
} from './scales.ts';
import type { MetricChart } from './strip-chart.tsx';

export type LineChartProps = {
  readonly area: Area;
  /** The lines above the plot. */
  readonly heading: readonly (readonly Span[])[];
  readonly series: Series;
};

export type Series = {
  /** The values of one or more members, which are combined bucket by bucket. */
  readonly parts: readonly BucketValues[];
  readonly combine: 'sum' | 'max';
  readonly time: TimeScale;
  readonly unit: Unit;
  /** The top of the scale. Without it, the scale fits the values. */
  readonly max?: number | undefined;
  readonly tone: Tone;
};

/** Keeps a few requests per second from filling the chart. */
const minRateScale = 5;

/** Plots one series from zero. The plot is redrawn only when a bucket closes, and the heading with every sample. */
export const LineChart = memo(function LineChart({ area, heading, series }: LineChartProps): ReactElement {
  return (
    <>
      <Lines area={{ ...area, rows: heading.length }} lines={heading.map((spans) => row(area.columns, spans))} />
      <Plot area={{ ...area, rows: area.rows - heading.length }} series={series} />
    </>
  );
}, isDeepStrictEqual);

export const Plot = memo(function Plot({ area, series }: Omit<LineChartProps, 'heading'>): ReactElement {
  return <Lines area={area} lines={drawPlot(series, area)} />;
}, isDeepStrictEqual);

export function drawPlot(series: Series, { rows, columns, display }: Area): Line[] {
  const { time, unit, tone } = series;
  const values = combineParts(series);
  const max = series.max ?? fitLinearScale(values, unit === 'perSecond' ? minRateScale : 0).max;
  const maxLabel = formatRounded(max, unit === 'perSecond' ? 'count' : unit);
  const levels = spreadBuckets(roundToRows(values, max, rows, unit === 'perSecond'), time);
  const getRowText = plotLevels(levels, display);
  return Array.from({ length: rows }, (_, index) => {
    const level = rows - 1 - index;
    const label = level === 0 ? '0' : index === 0 ? maxLabel : '';
    return row(columns, [cell(`${label} `, columns - time.columns, 'dim', 'right'), span(getRowText(level), tone)]);
  });
}

/**
 * A line stays on its row until the value is most of a row away, so a steady value between two rows does not zigzag. A
 * rate is on the base row only if it is zero, because a low rate must not look like an outage.
 */
function roundToRows(values: BucketValues, max: number, rows: number, isRate: boolean): BucketValues {
  let level: number | undefined;
  return values.map((value) => {
    if (value === undefined || Number.isNaN(value)) return undefined;
    const exact = scaleValue(value, { max }) * (rows - 1);
    if (!level || exact === 0 || Math.abs(exact - level) > 0.8) level = Math.round(exact);
    if (isRate && exact > 0) level = Math.max(1, level);
    return level;
  });
}

function combineParts({ parts, combine }: Series): BucketValues {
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

/** Four unused axis symbols, then a horizontal line, four corners and a vertical line. */
const symbols: Readonly<Record<Display['glyphs'], readonly string[]>> = {
  ascii: [..."    -`..'|"],
  block: [...'    ─╰╭╮╯│'],
};

/** asciichart has no gaps, so each gap is filled with the value after it and blanked afterwards. */
function plotLevels(levels: BucketValues, { glyphs }: Display): (level: number) => string {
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
    return line
      ? levels.map((value, column) => (value === undefined ? ' ' : line.charAt(offset + column))).join('')
      : '';
  };
}

/** `showsReads` adds the read rate to the title, for screens without a reads chart. */
export function selectWrites(context: PaneContext, pane: PaneId, showsReads: boolean): LineChartProps {
  const { view, columns } = context;
  const baseline = isIdle(context) ? undefined : view.baselineWritesPerSecond;
  const details: TitleDetail[] = [
    { variants: baseline === undefined ? [] : [`usually ${formatPerSecond(baseline)}`], tone: 'dim' },
    { variants: showsReads ? [`Reads ${formatRate(view.totals.rangesPerSecond)}`] : [], tone: 'plain' },
  ];
  const title = [...drawTitle(context, pane, 'Writes'), span(' '), drawWriteRate(context)];
  // Every member applies all writes.
  const series = selectSeries(context, 'writesPerSecond', view.members);
  return { area: pickArea(context), heading: [appendDetails(title, details, columns)], series };
}

export function selectReads(context: PaneContext): LineChartProps {
  const title = [span('    Reads', 'bold'), span(` ${formatRate(context.view.totals.rangesPerSecond)}`)];
  // Each member counts the reads that it served.
  const series = { ...selectSeries(context, 'rangesPerSecond', context.view.members), combine: 'sum' as const };
  return { area: pickArea(context), heading: [[], title], series };
}

/** The rate covers ten seconds, so it would still show writes for a while after they have stopped. */
export function drawWriteRate(context: PaneContext): Span {
  if (context.diagnosis.badge.label === 'NO WRITES') return span('failing', 'critical');
  return span(isIdle(context) ? 'idle' : formatRate(context.view.totals.writesPerSecond));
}

export const formatRate = (rate: number | undefined): string => (rate === undefined ? '-' : formatPerSecond(rate));

/** Shows the largest database against its quota. */
export function selectDatabase(context: PaneContext, pane: PaneId): LineChartProps {
  const { view, state, columns } = context;
  const getSize = ({ readings }: MemberView) => readings.dbSizeBytes.value ?? -1;
  const [largest] = view.members.toSorted((a, b) => getSize(b) - getSize(a));
  const { dbSizeBytes, quotaBytes, quotaUsedRatio, dbGrowthBytesPerSecond } = largest?.readings ?? {};
  const [size, quota, used] = [dbSizeBytes?.value, quotaBytes?.value, quotaUsedRatio?.value];
  const level = quotaUsedRatio && isBreached(quotaUsedRatio.level) ? quotaUsedRatio.level : undefined;
  const share = quota === undefined || used === undefined ? '' : ` of ${formatBytes(quota)} (${formatRatio(used)})`;
  const title = [
    ...drawTitle(context, pane, 'Database size'),
    span(size === undefined ? ' unknown' : ` ${formatBytes(size)}${share}`, level ?? 'plain'),
  ];
  const growth = (dbGrowthBytesPerSecond?.value ?? 0) * 3600;
  const details: TitleDetail[] = [
    { variants: growth >= 1024 ? [`growing ${formatBytes(growth)}/h`] : [], tone: 'dim' },
  ];
  const series = selectSeries(context, 'dbSizeBytes', largest ? [largest] : []);
  return {
    area: pickArea(context),
    heading: [appendDetails(title, details, columns)],
    series: { ...series, max: state.autoScale ? undefined : quota, tone: level ?? 'series' },
  };
}

/** Shows one member's metric on a linear scale. */
export function selectMemberSeries(context: PaneContext, chart: MetricChart, member: MemberView): LineChartProps {
  const { view, display } = context;
  const { unit } = getMetric(view, chart.metric);
  const { value, level } = getReading(member, chart.metric);
  const tone: Tone | undefined = isBreached(level) ? level : undefined;
  const title = sanitize(`${chart.title} of ${member.label}`, display);
  return {
    area: pickArea(context),
    heading: [[...drawTitle(context, chart.pane, title), span(` ${formatWithUnit(value, unit)}`, tone)]],
    series: { ...selectSeries(context, chart.metric, [member]), tone: tone ?? 'series' },
  };
}

function selectSeries(context: PaneContext, metric: AnyMetricId, members: readonly MemberView[]): Series {
  const time = selectTimeScale(context);
  const request = { metric, columns: countBuckets(time), secondsPerColumn: time.bucketSeconds, isClosed: true };
  const parts = members.map(({ id }) => context.trend({ ...request, memberId: id }).values);
  return { parts, combine: 'max', time, unit: getMetric(context.view, metric).unit, tone: 'series' };
}
