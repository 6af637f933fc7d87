import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import type { Reading } from '../../model/core/reading.ts';
import { isBreached } from '../../model/core/severity.ts';
import { type AnyMetricId, getMetric, getReading } from '../../model/metrics/custom-metrics.ts';
import { findBreachedLevel, getMetricLevels } from '../../model/metrics/thresholds.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { formatCount } from '../../util/format.ts';
import { pickVisibleMembers } from '../members/order.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span } from '../pane.ts';
import type { PaneId } from '../state.ts';
import { describeGap, formatRounded } from '../widgets/format.ts';
import { Lines } from '../widgets/lines.tsx';
import { appendDetails, cell, drawTitle, row, sanitize, span, type TitleDetail } from '../widgets/row.ts';
import { type BarSource, type Bars, drawBars, hasNoBars, selectBars } from './bars.ts';
import { selectTimeScale } from './charts.ts';
import { findHighest, fitLinearScale, getThresholdScale, type TimeScale, type ValueScale } from './scales.ts';

export type MetricChart = { readonly pane: PaneId; readonly metric: AnyMetricId; readonly title: string };

type StripChartProps = { readonly area: Area; readonly title: readonly Span[]; readonly plot: StripPlot };

type StripPlot = { readonly strips: readonly Strip[]; readonly time: TimeScale; readonly scale: ValueScale };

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

export const Strips = memo(function Strips({ area, plot }: Omit<StripChartProps, 'title'>): ReactElement {
  return <Lines area={area} lines={drawStrips(plot, area)} />;
}, isDeepStrictEqual);

function drawStrips({ strips, time, scale }: StripPlot, { columns, rows, display }: Area): Line[] {
  const maxHeight = Math.floor(rows / Math.max(1, strips.length));
  // With an even height, the threshold lies between two rows.
  const height = maxHeight < 2 ? 1 : maxHeight - (maxHeight % 2);
  return strips.flatMap(({ label, bars, note }) =>
    drawBars(bars, time, scale, height, display).map((spans, index) => {
      const isBase = index === height - 1;
      const margin = cell(isBase ? sanitize(label, display) : '', columns - time.columns - 1);
      return row(columns, [margin, span(' '), ...(isBase && note ? [span(note, 'dim')] : spans)]);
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
  const strips = pickVisibleMembers(view, state, rows - 1).flatMap((member) => {
    const source = sources.find((candidate) => candidate.member === member);
    if (source === undefined) return [];
    const bars = selectBars(context, member, { metric, memberId: member.id, ...source.link, isClosed: true }, time);
    return { label: member.label, bars, note: hasNoBars(bars) ? describeGap(context, source.reading) : undefined };
  });
  const peak = findHighest(strips.map(({ bars }) => findHighest(bars.trend.values))) ?? 0;
  const scale =
    (state.autoScale ? undefined : getThresholdScale(getMetricLevels(view, metric))) ?? fitLinearScale([peak]);
  const { unit } = getMetric(view, metric);
  // A bucket is shorter than the readings' window, so its peak is higher and is labeled with its own duration.
  const range =
    scale.threshold === undefined
      ? [`scale 0-${formatRounded(scale.max, unit)}`]
      : peak > Math.max(scale.threshold, ...sources.map(({ reading }) => 1.1 * (reading.value ?? 0)))
        ? [`worst ${time.bucketSeconds}s: ${formatRounded(peak, unit)}`]
        : [];
  const details = [describeReadings(context, metric, sources), { variants: range, tone: 'dim' as const }];
  const spans = drawTitle(context, chart.pane, sanitize(title, display));
  return { area: pickArea(context), title: appendDetails(spans, details, columns), plot: { strips, time, scale } };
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
function describeReadings(context: PaneContext, metric: AnyMetricId, sources: readonly StripSource[]): TitleDetail {
  const { view, display } = context;
  const levels = getMetricLevels(view, metric) ?? {};
  const format = (value: number) => formatRounded(value, getMetric(view, metric).unit);
  const measured = sources
    .flatMap(({ member, reading }) => (reading.value === undefined ? [] : { member, reading, value: reading.value }))
    .toSorted((a, b) => (levels.below ? a.value - b.value : b.value - a.value));
  const worst = measured.find(({ reading }) => isBreached(reading.level)) ?? measured[0];
  if (worst === undefined) {
    const reasons = new Set(sources.map(({ reading }) => describeGap(context, reading)));
    return { variants: [reasons.size === 1 ? ([...reasons][0] ?? '') : 'no data'], tone: 'dim' };
  }
  const { member, reading, value } = worst;
  const name = sanitize(member.label, display);
  const threshold = levels.warning ?? levels.critical;
  if (threshold === undefined) return { variants: [`highest ${format(value)} (${name})`], tone: 'dim' };
  const breachText = `${levels.below ? 'under' : 'over'} ${format(threshold)}`;
  if (isBreached(reading.level)) {
    const breach = `${name}: ${format(value)} ${levels.below ? '<' : '>'} ${format(threshold)}`;
    return { variants: [breach, `${name}: ${format(value)}`], tone: reading.level };
  }
  if (findBreachedLevel(value, levels)) return { variants: explainExcess(reading, name, breachText), tone: 'dim' };
  const unknown = sources.length - measured.length;
  const withinText = `now ${levels.below ? 'over' : 'under'} ${format(threshold)}`;
  const summary = unknown === 0 ? `OK: ${withinText}` : `${withinText}, ${unknown} not measured`;
  return { variants: [summary], tone: 'dim' };
}

function explainExcess({ slow, observations }: Reading, name: string, breachText: string): string[] {
  if (slow === undefined || observations === undefined)
    return [`${name} is ${breachText}, not confirmed`, 'not confirmed'];
  // The threshold can lie inside a histogram bucket, whose observations can be on either side.
  const share = `${slow.count} of ${formatCount(observations)} ${slow.isExact ? '' : 'confirmed '}${breachText}`;
  const rule = `(warns at ${slow.needed})`;
  return [`OK: ${share} on ${name} ${rule}`, `OK: ${share} ${rule}`, `OK: ${slow.count} slow ${rule}`];
}
