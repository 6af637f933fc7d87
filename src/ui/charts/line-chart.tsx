import { isDeepStrictEqual } from 'node:util';
import { plot } from 'asciichart';
import { memo, type ReactElement } from 'react';
import { isBreached } from '../../model/core/severity.ts';
import { getMetric, getReading } from '../../model/metrics/custom-metrics.ts';
import type { MemberView } from '../../model/view/view.ts';
import type { PaneId } from '../../model/view/view-options.ts';
import { formatBytes, formatRatio, type Unit } from '../../util/format.ts';
import { clamp } from '../../util/math.ts';
import { type Area, type Display, type Line, type PaneContext, pickArea, type Span, type Tone } from '../pane.ts';
import { formatCoarseAge, formatRounded, formatWithUnit } from '../widgets/format.ts';
import { Lines } from '../widgets/lines.tsx';
import { appendDetails, cell, drawTitle, row, sanitize, span, type TitleDetail } from '../widgets/row.ts';
import { isDiskLatency } from './bars.ts';
import { type Series, selectChartSeries } from './series.ts';
import type { MetricChart } from './strip-chart.tsx';
import { spreadBuckets } from './time-scale.ts';
import { type BucketValues, findHighest, fitRange, type ValueRange } from './value-scales.ts';

type LineChartProps = PlotProps & { readonly title: readonly Span[] };

type PlotProps = {
  readonly area: Area;
  readonly series: Series;
  /** Without it, the range fits the values. */
  readonly range?: ValueRange | undefined;
  readonly tone: Tone;
};

/** Plots one series as a line. The plot is redrawn only when a bucket closes, and the title with every sample. */
export const LineChart = memo(function LineChart({ area, title, ...plotProps }: LineChartProps): ReactElement {
  return (
    <>
      <Lines area={{ ...area, rows: 1 }} lines={[row(area.columns, title)]} />
      <Plot area={{ ...area, rows: area.rows - 1 }} {...plotProps} />
    </>
  );
}, isDeepStrictEqual);

export const Plot = memo(function Plot(props: PlotProps): ReactElement {
  return <Lines area={props.area} lines={drawPlot(props)} />;
}, isDeepStrictEqual);

export function drawPlot({ area: { rows, columns, display }, series, range, tone }: PlotProps): Line[] {
  const { values, time, unit } = series;
  if (findHighest(values) === undefined) return [];
  const { min, max } = range ?? fitRange(values, unit);
  const toLevel = (value: number | undefined) => {
    const level = Math.round((((value ?? Number.NaN) - min) / (max - min)) * (rows - 1));
    // A low rate must not look like an outage.
    const minLevel = unit === 'perSecond' && min === 0 && value ? 1 : 0;
    return Number.isNaN(level) ? undefined : clamp(level, minLevel, rows - 1);
  };
  const getRowText = plotLevels(spreadBuckets(values.map(toLevel), time), display);
  const labels = new Map([
    [0, formatLimit(min, unit)],
    [rows - 1, formatLimit(max, unit)],
  ]);
  return Array.from({ length: rows }, (_, index) => {
    const level = rows - 1 - index;
    const label = cell(`${labels.get(level) ?? ''} `, columns - time.columns, 'dim', 'right');
    return row(columns, [label, span(getRowText(level), tone)]);
  });
}

const prefixes = { bytes: ['B', 'K', 'M', 'G', 'T'], count: ['', 'k', 'M', 'G', 'T'] } as const;

/** The ends of a narrow range need three digits to differ. */
function formatLimit(value: number, unit: Unit): string {
  if (value === 0) return '0';
  const toDigits = (scaled: number) => String(Number(scaled.toPrecision(scaled < 1000 ? 3 : 4)));
  if (unit === 'ratio' || unit === 'cores') return `${toDigits(value * 100)}%`;
  if (unit === 'seconds' && value < 1) return `${toDigits(value * 1000)}ms`;
  if (unit === 'seconds') return value < 1000 ? `${toDigits(value)}s` : formatRounded(value, unit);
  const isBytes = unit === 'bytes' || unit === 'bytesPerSecond';
  const base = isBytes ? 1024 : 1000;
  const power = clamp(Math.floor(Math.log(value) / Math.log(base) + 1e-9), 0, 4);
  return toDigits(value / base ** power) + prefixes[isBytes ? 'bytes' : 'count'][power];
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

/** Shows the largest database. The file never shrinks by itself, so its size is drawn only if that is the problem. */
export function selectDatabase(context: PaneContext, pane: PaneId): LineChartProps {
  const { view, diagnosis } = context;
  const getSize = ({ readings }: MemberView) => readings.dbSizeBytes.value ?? -1;
  const [largest] = view.members.toSorted((a, b) => getSize(b) - getSize(a));
  const { dbSizeBytes, dbInUseBytes, quotaUsedRatio } = largest?.readings ?? {};
  if (largest === undefined || dbSizeBytes?.value === undefined) return selectDatabaseSize(context, pane, largest);
  const isProblem = diagnosis.chart === 'database' || isBreached(quotaUsedRatio?.level ?? 'ok');
  if (isProblem || dbInUseBytes?.value === undefined) return selectDatabaseSize(context, pane, largest);
  const title = [...drawTitle(context, pane, 'Database in use'), span(` ${formatBytes(dbInUseBytes.value)}`)];
  const age = largest.readings.secondsSinceCompaction.value;
  const details: TitleDetail[] = [
    { variants: [`of ${formatBytes(dbSizeBytes.value)} on disk`], tone: 'dim' },
    { variants: age === undefined ? [] : [`compacted ${formatCoarseAge(age)} ago`], tone: 'dim' },
  ];
  return {
    area: pickArea(context),
    title: appendDetails(title, details, context.columns),
    series: selectChartSeries(context, 'dbInUseBytes', [largest]),
    tone: 'series',
  };
}

/** A database that is nearly full is drawn against its quota. */
function selectDatabaseSize(context: PaneContext, pane: PaneId, member: MemberView | undefined): LineChartProps {
  const { dbSizeBytes, dbInUseBytes, quotaBytes, quotaUsedRatio, dbGrowthBytesPerSecond } = member?.readings ?? {};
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
    { variants: dbInUseBytes?.value === undefined ? [] : [`${formatBytes(dbInUseBytes.value)} in use`], tone: 'dim' },
  ];
  const isNearQuota = quota !== undefined && level !== undefined && !context.state.autoScale;
  return {
    area: pickArea(context),
    title: appendDetails(title, details, context.columns),
    series: selectChartSeries(context, 'dbSizeBytes', member ? [member] : []),
    range: isNearQuota ? { min: 0, max: Math.max(quota, size ?? 0) } : undefined,
    tone: level ?? 'series',
  };
}

/** Shows each member's metric as a line. They share a range, so that they can be compared. */
export function selectMemberLines(
  context: PaneContext,
  chart: MetricChart,
  members: readonly MemberView[],
): (LineChartProps & { readonly id: string })[] {
  const { view, display, rows } = context;
  const { unit } = getMetric(view, chart.metric);
  const lines = members.map((member, index) => {
    const { value, level } = getReading(member, chart.metric);
    const tone: Tone | undefined = isBreached(level) ? level : undefined;
    const text = sanitize(
      `${chart.title}${isDiskLatency(view, chart.metric) ? ' p99' : ''} of ${member.label}`,
      display,
    );
    const title = index === 0 ? drawTitle(context, chart.pane, text) : [span(text, 'bold')];
    return {
      id: member.id,
      area: { ...pickArea(context), rows: Math.floor(rows / members.length) },
      title: [...title, span(` ${formatWithUnit(value, unit)}`, tone)],
      series: selectChartSeries(context, chart.metric, [member]),
      tone: tone ?? ('series' as const),
    };
  });
  const values = lines.flatMap(({ series }) => series.values);
  const range = fitRange(values, unit);
  return lines.map((line) => ({ ...line, range }));
}
