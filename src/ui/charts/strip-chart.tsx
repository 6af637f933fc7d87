import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { getShownValue, type Reading } from '../../model/core/reading.ts';
import { isBreached } from '../../model/core/severity.ts';
import { type AnyMetricId, getMetric, getReading } from '../../model/metrics/custom-metrics.ts';
import { compareWithUsual } from '../../model/metrics/latency/read-latency.ts';
import type { Levels } from '../../model/metrics/registry/entry.ts';
import { findBreachedLevel, getMetricLevels } from '../../model/metrics/thresholds.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import type { PaneId } from '../../model/view/view-options.ts';
import { formatCount, type Unit } from '../../util/format.ts';
import { pickVisibleMembers } from '../members/order.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span } from '../pane.ts';
import { describeGap, findDifferentUsual, formatRange, formatRounded } from '../widgets/format.ts';
import { Lines } from '../widgets/lines.tsx';
import { appendDetails, cell, drawTitle, row, sanitize, span, type TitleDetail } from '../widgets/row.ts';
import { type BarSource, type Bars, drawBars, fitBarScale, hasNoBars, isDiskLatency, selectBars } from './bars.ts';
import { selectTimeScale } from './charts.ts';
import type { TimeScale } from './time-scale.ts';
import { findHighest, fitLinearScale, stepsPerRow, type ValueScale } from './value-scales.ts';

export type MetricChart = { readonly pane: PaneId; readonly metric: AnyMetricId; readonly title: string };

type StripChartProps = { readonly area: Area; readonly title: readonly Span[]; readonly plot: StripPlot };

type StripPlot = {
  readonly strips: readonly Strip[];
  readonly time: TimeScale;
  readonly scale: ValueScale;
  readonly unit: Unit;
};

/** `note` explains why a strip has no bars. */
type Strip = { readonly label: string; readonly bars: Bars; readonly note: string | undefined };

/** One strip per member, all on the same scale. The strips are redrawn only when a bucket closes. */
export const StripChart = memo(function StripChart({ area, title, plot }: StripChartProps): ReactElement {
  return (
    <>
      <Lines area={{ ...area, rows: 1 }} lines={[row(area.columns, title)]} />
      <Strips area={{ ...area, rows: area.rows - 1 }} plot={plot} />
    </>
  );
}, isDeepStrictEqual);

const Strips = memo(function Strips({ area, plot }: Omit<StripChartProps, 'title'>): ReactElement {
  return <Lines area={area} lines={drawStrips(plot, area)} />;
}, isDeepStrictEqual);

function drawStrips({ strips, time, scale, unit }: StripPlot, { columns, display }: Area): Line[] {
  const marginColumns = columns - time.columns - 1;
  // A disk's threshold applies to its p99, so it has no place on a scale of means.
  const threshold = scale.kind === 'log' && !strips[0]?.bars.histograms ? scale.knee : undefined;
  // If the threshold lies between two rows, its label is on the upper one.
  const thresholdRow = threshold && Math.ceil(scale.steps / stepsPerRow) - threshold.step / stepsPerRow - 1;
  const thresholdLabel = threshold ? `>${formatRounded(threshold.value, unit)}` : '';
  return strips.flatMap(({ label, bars, note }, position) =>
    drawBars(bars, time, scale, display).map((spans, index, { length }) => {
      if (index === length - 1)
        return row(columns, [
          cell(sanitize(label, display), marginColumns),
          span(' '),
          ...(note ? [span(note, 'dim')] : spans),
        ]);
      const isLabeled = position === 0 && index === thresholdRow && thresholdLabel.length <= marginColumns;
      return row(columns, [cell(isLabeled ? thresholdLabel : '', marginColumns, 'dim', 'right'), span(' '), ...spans]);
    }),
  );
}

export function selectStrips(context: PaneContext, chart: MetricChart): StripChartProps {
  const { view, state, rows, columns, display } = context;
  const { metric } = chart;
  const { title, sources } = selectLeaderLinks(view, chart) ?? {
    title: chart.title,
    sources: view.members.map((member): StripSource => ({ member, reading: getReading(member, metric) })),
  };
  const time = selectTimeScale(context);
  const status = describeReadings(context, metric, sources);
  const strips = pickVisibleMembers(view, state, rows - 1).flatMap((member) => {
    const source = sources.find((candidate) => candidate.member === member);
    if (source === undefined) return [];
    const bars = selectBars(context, member, { metric, memberId: member.id, ...source.link, isClosed: true }, time);
    const note = hasNoBars(bars) ? describeGap(context, source.reading) : undefined;
    return { label: member.label, bars, note: note === status.variants[0] ? undefined : note };
  });
  const { unit } = getMetric(view, metric);
  const values = strips.flatMap(({ bars }) => bars.values);
  const height = Math.max(1, Math.floor((rows - 1) / Math.max(1, strips.length)));
  const scale = state.autoScale
    ? fitLinearScale(values, height)
    : fitBarScale(
        strips.map(({ bars }) => bars),
        height,
        unit,
      );
  const spans = drawTitle(
    context,
    chart.pane,
    sanitize(isDiskLatency(view, metric) ? `${title} mean` : title, display),
  );
  const details = [status, ...describeScale(scale, findHighest(values), unit)];
  return {
    area: pickArea(context),
    title: appendDetails(spans, details, columns),
    plot: { strips, time, scale, unit },
  };
}

/** An empty chart has no scale to state. */
function describeScale(scale: ValueScale, peak: number | undefined, unit: Unit): TitleDetail[] {
  if (peak === undefined) return [];
  const max = formatRounded(scale.max, unit);
  const peakDetail: TitleDetail = { variants: [`peak ${formatRounded(peak, unit)}`], tone: 'dim' };
  if (scale.kind === 'linear') return [{ variants: [`0 to ${max}`], tone: 'dim', isRequired: true }, peakDetail];
  const variants = [`${formatRange(scale, unit, ' to ')}, log scale`, `log ${formatRange(scale, unit, '-')}`];
  return [{ variants, tone: 'dim', isRequired: true }, peakDetail];
}

/** `link` is set if the strip shows what another member measures. */
type StripSource = {
  readonly member: MemberView;
  readonly reading: Reading;
  readonly link?: Pick<BarSource, 'memberId' | 'peerId'>;
};

/** The RTT chart shows the leader's links, unless they are unknown or would hide a slow link between followers. */
function selectLeaderLinks(view: ClusterView, { metric }: MetricChart) {
  const leader = view.members.find(({ id }) => id === view.leader.id);
  if (metric !== 'peerRttP99' || leader?.access !== 'full') return undefined;
  const sources = view.members.flatMap((member): StripSource[] => {
    const reading = view.rtt[leader.id]?.[member.id];
    return reading ? [{ member, reading, link: { memberId: leader.id, peerId: member.id } }] : [];
  });
  const hidesProblem =
    view.members.some(({ readings }) => isBreached(readings.peerRttP99.level)) &&
    !sources.some(({ reading }) => isBreached(reading.level));
  return sources.length === 0 || hidesProblem ? undefined : { title: `RTT from ${leader.label}`, sources };
}

/** Compares the members' readings with the threshold, and explains a value that exceeds it without an alert. */
export function describeReadings(
  context: PaneContext,
  metric: AnyMetricId,
  sources: readonly StripSource[],
): TitleDetail {
  const { view, display } = context;
  const levels = getMetricLevels(view, metric) ?? {};
  const format = (value: number) => formatRounded(value, getMetric(view, metric).unit);
  const measured = sources
    .flatMap(({ member, reading }) => {
      const value = getShownValue(reading);
      return value === undefined ? [] : { member, reading, value };
    })
    .toSorted((a, b) => (levels.below ? a.value - b.value : b.value - a.value));
  const worst = measured.find(({ reading }) => isBreached(reading.level)) ?? measured[0];
  if (worst === undefined) {
    const reasons = new Set(sources.map(({ reading }) => describeGap(context, reading)));
    return { variants: [reasons.size === 1 ? ([...reasons][0] ?? '') : 'no data'], tone: 'dim' };
  }
  const { member, reading, value } = worst;
  const name = sanitize(member.label, display);
  const threshold = levels.warning ?? levels.critical;
  if (threshold === undefined) return { variants: [`now up to ${format(value)} (${name})`], tone: 'dim' };
  // A disk's chart does not draw the p99, so its title has to name that figure.
  const isDisk = isDiskLatency(view, metric);
  const figure = `${isDisk ? 'p99 ' : ''}${format(value)}`;
  const upTo = `${isDisk ? 'p99 ' : ''}up to ${format(value)}`;
  const breachText = `${levels.below ? 'under' : 'over'} ${format(threshold)}`;
  if (isBreached(reading.level)) {
    const comparison = formatComparison(reading, getMetric(view, metric).unit, levels);
    return { variants: [`${name}: ${figure}${comparison}`, `${name}: ${figure}`], tone: reading.level };
  }
  if (findBreachedLevel(value, levels)) {
    if (reading.level !== 'ok')
      return { variants: explainExcess(reading, name, breachText, observationNames[metric] ?? 'calls'), tone: 'dim' };
    const reason = explainNoAlert(member, metric, reading);
    return { variants: [`${upTo}, ${reason}`, reason], tone: 'dim' };
  }
  const unknown = sources.length - measured.length;
  const withinText = `${isDisk ? 'p99' : 'now'} ${levels.below ? 'over' : 'under'} ${format(threshold)}`;
  return { variants: unknown === 0 ? [withinText] : [`${unknown} of ${sources.length} not measured`], tone: 'dim' };
}

function explainNoAlert(member: MemberView, metric: AnyMetricId, reading: Reading): string {
  if ((reading.usual ?? reading.steady) === undefined) return 'not confirmed';
  const usual = findDifferentUsual(member, metric);
  return usual === undefined ? 'as usual' : `usually ${formatRounded(usual, 'seconds')}, not confirmed`;
}

function formatComparison(reading: Reading, unit: Unit, { warning, critical = 0, below }: Levels): string {
  const usual = compareWithUsual(reading, unit);
  return usual ? `, ${usual}` : ` ${below ? '<' : '>'} ${formatRounded(warning ?? critical, unit)}`;
}

const observationNames: Readonly<Partial<Record<AnyMetricId, string>>> = {
  walFsyncP99: 'fsyncs',
  backendCommitP99: 'commits',
};

function explainExcess(
  { slow, observations, usual }: Reading,
  name: string,
  breachText: string,
  noun: string,
): string[] {
  if (slow === undefined || observations === undefined)
    return [`${name} is ${breachText}, not confirmed`, 'not confirmed'];
  // The threshold can lie inside a histogram bucket, whose observations can be on either side.
  const count = `${slow.count}${slow.isExact ? '' : '+'}`;
  const share = `${count} of ${formatCount(observations)} ${noun} ${breachText}`;
  // A p99 also needs more than 1% of the observations.
  const needed = Math.max(slow.needed, Math.floor(observations / 100) + 1);
  const rule = usual === undefined && slow.count < needed ? `warns at ${needed}` : 'not confirmed';
  return [
    `${name}: ${share}, ${rule}`,
    `${share}, ${rule}`,
    `${count} slow ${noun}, ${rule}`,
    `${count} slow, ${rule}`,
  ];
}
