import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import type { ClusterView } from '../../model/view/view.ts';
import type { PaneId } from '../../model/view/view-options.ts';
import { formatBytes, formatCount, formatPerSecond } from '../../util/format.ts';
import { median, sum } from '../../util/math.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span } from '../pane.ts';
import { isIdle } from '../widgets/format.ts';
import { Lines } from '../widgets/lines.tsx';
import { appendDetails, cell, drawTitle, row, span, type TitleDetail } from '../widgets/row.ts';
import { type ChartColumn, drawColumns } from './columns.ts';
import { LineChart } from './line-chart.tsx';
import { type Series, selectChartSeries } from './series.ts';
import { findHighest, fitRateScale, getHeight, listFinite } from './value-scales.ts';

type RateChartProps = {
  readonly area: Area;
  readonly title: readonly Span[];
  readonly series: Series;
  readonly isZoomed: boolean;
};

/** A rate, filled from zero, or as a line when zoomed. The plot is redrawn only when a bucket closes. */
export const RateChart = memo(function RateChart({ isZoomed, ...props }: RateChartProps): ReactElement {
  const { area, title, series } = props;
  if (isZoomed) return <LineChart {...props} tone="series" />;
  return (
    <>
      <Lines area={{ ...area, rows: 1 }} lines={[row(area.columns, title)]} />
      <RatePlot area={{ ...area, rows: area.rows - 1 }} series={series} />
    </>
  );
}, isDeepStrictEqual);

export const RatePlot = memo(function RatePlot({
  area,
  series,
}: Pick<RateChartProps, 'area' | 'series'>): ReactElement {
  return <Lines area={area} lines={drawRates(series, area)} />;
}, isDeepStrictEqual);

function drawRates({ values, time }: Series, { rows, columns, display }: Area): Line[] {
  const scale = fitRateScale(values, rows);
  // A low rate must not look like an outage, and in ASCII the lowest step is the sign for zero.
  const minHeight = display.glyphs === 'ascii' ? 2 : 1;
  const buckets = values.map((value): ChartColumn => {
    if (value === undefined) return undefined;
    if (value === 0) return { height: 0, sign: '_', tone: 'dim' };
    return { height: Math.max(minHeight, getHeight(value, scale)), tone: 'series' };
  });
  const top = formatCount(scale.max) + ((findHighest(values) ?? 0) > scale.max ? '+' : '');
  const labels = new Map([
    [rows - 1, '0'],
    [0, top],
  ]);
  return drawColumns(buckets, time, rows, display).map((spans, index) => {
    const label = labels.get(index) ?? '';
    return row(columns, [cell(`${label} `, columns - time.columns, 'dim', 'right'), ...spans]);
  });
}

/** `showsReads` adds the read rate to the title, for screens without a reads chart. */
export function selectWrites(context: PaneContext, pane: PaneId, { showsReads = false } = {}): RateChartProps {
  const { view, columns, state } = context;
  // Every member applies all writes.
  const series = selectChartSeries(context, 'writesPerSecond', view.members);
  const { writesPerSecond, rangesPerSecond } = view.totals;
  const reads = `Reads ${formatRate(rangesPerSecond)}`;
  const details: TitleDetail[] = [
    ...describeHistory(series, writesPerSecond, isIdle(context) ? undefined : view.baselineWritesPerSecond),
    { variants: showsReads ? [reads + formatSentBytes(view)] : [], tone: 'plain', isRequired: showsReads },
  ];
  const title = [...drawTitle(context, pane, 'Writes'), span(' '), drawWriteRate(context)];
  return { area: pickArea(context), title: appendDetails(title, details, columns), series, isZoomed: state.zoomed };
}

/** A shorter history does not show what is usual. */
const minUsualBuckets = 10;

export function selectReads(context: PaneContext): RateChartProps {
  const { view, columns, state } = context;
  // Each member counts only the reads that it served.
  const series = selectChartSeries(context, 'rangesPerSecond', view.members, 'sum');
  const serving = view.members.filter(({ access }) => access !== 'down');
  const rates = serving.flatMap(({ readings }) => readings.rangesPerSecond.value ?? []);
  const rate = rates.length === 0 ? undefined : sum(rates);
  const isPartial = rates.length > 0 && rates.length < serving.length;
  const known = listFinite(series.values);
  const details: TitleDetail[] = [
    { variants: isPartial ? [`on ${rates.length} of ${serving.length} members`] : [], tone: 'plain' },
    ...describeSentPeak(context),
    ...describeHistory(series, rate, known.length < minUsualBuckets ? undefined : median(known)),
  ];
  const title = [span('Reads', 'bold'), span(` ${formatRate(rate)}${formatSentBytes(view)}`)];
  return { area: pickArea(context), title: appendDetails(title, details, columns), series, isZoomed: state.zoomed };
}

/** A few large lists hardly change the read rate. The bytes include watch events. */
export function formatSentBytes({ members }: ClusterView): string {
  const rates = members.flatMap(({ readings }) => readings.clientSentBytesPerSecond.value ?? []);
  return rates.length === 0 ? '' : `, ${formatBytes(sum(rates))}/s sent`;
}

/** A client that lists once a minute is absent from most samples. */
function describeSentPeak(context: PaneContext): TitleDetail[] {
  const { values } = selectChartSeries(context, 'clientSentBytesPerSecond', context.view.members, 'sum');
  const peak = findHighest(values) ?? 0;
  return peak < minNotablePeakBytes ? [] : [{ variants: [`up to ${formatBytes(peak)}/s sent`], tone: 'dim' }];
}

const minNotablePeakBytes = 1024 * 1024;

function describeHistory({ values }: Series, rate: number | undefined, usual: number | undefined): TitleDetail[] {
  const charted = findHighest(values) ?? 0;
  if (charted === 0) return [];
  return [
    { variants: usual === undefined ? [] : [`usually ${formatPerSecond(usual)}`], tone: 'dim' },
    { variants: [`peak ${formatPerSecond(Math.max(charted, rate ?? 0))}`], tone: 'dim' },
  ];
}

/** The rate covers ten seconds, so it would still show writes for a while after they have stopped. */
export function drawWriteRate(context: PaneContext): Span {
  if (context.diagnosis.badge.label === 'NO WRITES') return span('failing', 'critical');
  return span(isIdle(context) ? 'idle' : formatRate(context.view.totals.writesPerSecond));
}

export const formatRate = (rate: number | undefined): string => (rate === undefined ? '-' : formatPerSecond(rate));
