import { formatBytes, formatPerSecond, formatRatio } from '../../model/basics/format.ts';
import { isBeyondBound } from '../../model/basics/severity.ts';
import { type AnyMetricId, metricOf, readingOf } from '../../model/metrics/own-metrics.ts';
import type { MemberView } from '../../model/view/view.ts';
import { type PaneContext, pickArea, type Span, type Tone } from '../pane.ts';
import type { PaneId } from '../state.ts';
import { isIdle, withUnit } from '../widgets/figure.ts';
import { foreign, span } from '../widgets/row.ts';
import { appendDetails, type Detail, titleSpans } from '../widgets/title.ts';
import { selectTimeScale } from './charts.ts';
import type { LineChartProps, Series } from './line-chart.tsx';
import type { MetricChart } from './strip-chart.tsx';
import { countBuckets } from './time-scale.ts';

/** `namesReads` adds the read rate to the title, for screens without a reads chart. */
export function selectWrites(context: PaneContext, pane: PaneId, namesReads: boolean): LineChartProps {
  const { view, columns } = context;
  const usual = isIdle(context) ? undefined : view.usualWritesPerSecond;
  const details: Detail[] = [
    { forms: usual === undefined ? [] : [`usually ${formatPerSecond(usual)}`], tone: 'dim' },
    { forms: namesReads ? [`Reads ${formatRate(view.totals.rangesPerSecond)}`] : [], tone: 'plain' },
  ];
  const title = [...titleSpans(context, pane, 'Writes'), span(' '), writeRateSpan(context)];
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
export function writeRateSpan(context: PaneContext): Span {
  if (context.diagnosis.badge.word === 'NO WRITES') return span('failing', 'critical');
  return span(isIdle(context) ? 'idle' : formatRate(context.view.totals.writesPerSecond));
}

export const formatRate = (rate: number | undefined): string => (rate === undefined ? '-' : formatPerSecond(rate));

/** Shows the largest database against its quota. */
export function selectDatabase(context: PaneContext, pane: PaneId): LineChartProps {
  const { view, state, columns } = context;
  const sizeOf = ({ readings }: MemberView) => readings.dbSizeBytes.value ?? -1;
  const [largest] = view.members.toSorted((a, b) => sizeOf(b) - sizeOf(a));
  const { dbSizeBytes, quotaBytes, quotaUsedRatio, dbGrowthBytesPerSecond } = largest?.readings ?? {};
  const [size, quota, used] = [dbSizeBytes?.value, quotaBytes?.value, quotaUsedRatio?.value];
  const level = quotaUsedRatio && isBeyondBound(quotaUsedRatio.level) ? quotaUsedRatio.level : undefined;
  const share = quota === undefined || used === undefined ? '' : ` of ${formatBytes(quota)} (${formatRatio(used)})`;
  const title = [
    ...titleSpans(context, pane, 'Database size'),
    span(size === undefined ? ' unknown' : ` ${formatBytes(size)}${share}`, level ?? 'plain'),
  ];
  const growth = (dbGrowthBytesPerSecond?.value ?? 0) * 3600;
  const details: Detail[] = [{ forms: growth >= 1024 ? [`growing ${formatBytes(growth)}/h`] : [], tone: 'dim' }];
  const series = selectSeries(context, 'dbSizeBytes', largest ? [largest] : []);
  return {
    area: pickArea(context),
    heading: [appendDetails(title, details, columns)],
    series: { ...series, max: state.autoScale ? undefined : quota, tone: level ?? 'series' },
  };
}

/** Shows one member's metric on a linear scale. */
export function selectMemberSeries(context: PaneContext, chart: MetricChart, member: MemberView): LineChartProps {
  const { view, look } = context;
  const { unit } = metricOf(view, chart.metric);
  const { value, level } = readingOf(member, chart.metric);
  const tone: Tone | undefined = isBeyondBound(level) ? level : undefined;
  const title = foreign(`${chart.title} of ${member.label}`, look);
  return {
    area: pickArea(context),
    heading: [[...titleSpans(context, chart.pane, title), span(` ${withUnit(value, unit)}`, tone)]],
    series: { ...selectSeries(context, chart.metric, [member]), tone: tone ?? 'series' },
  };
}

function selectSeries(context: PaneContext, metric: AnyMetricId, members: readonly MemberView[]): Series {
  const time = selectTimeScale(context);
  const request = { metric, columns: countBuckets(time), secondsPerColumn: time.bucketSeconds, isClosed: true };
  const parts = members.map(({ id }) => context.trend({ ...request, memberId: id }).values);
  return { parts, combine: 'max', time, unit: metricOf(context.view, metric).unit, tone: 'series' };
}
