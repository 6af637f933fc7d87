import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import type { Reading } from '../../model/basics/reading.ts';
import { isBeyondBound } from '../../model/basics/severity.ts';
import { type AnyMetricId, metricOf, readingOf } from '../../model/metrics/own-metrics.ts';
import { boundsOf } from '../../model/metrics/thresholds.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { listMembers } from '../members/order.ts';
import { type Area, type Line, type PaneContext, pickArea, type Span } from '../pane.ts';
import type { PaneId } from '../state.ts';
import { describeGap, roundFigure } from '../widgets/figure.ts';
import { Lines } from '../widgets/lines.tsx';
import { cell, foreign, row, span } from '../widgets/row.ts';
import { appendDetails, titleSpans } from '../widgets/title.ts';
import { type BarSource, type Bars, drawBars, isEmpty, selectBars } from './bars.ts';
import { selectTimeScale } from './charts.ts';
import { describeReadings } from './strip-status.ts';
import type { TimeScale } from './time-scale.ts';
import { findHighest, linearScale, thresholdScale, type ValueScale } from './value-scale.ts';

export type MetricChart = { readonly pane: PaneId; readonly metric: AnyMetricId; readonly title: string };

type StripChartProps = { readonly area: Area; readonly title: readonly Span[]; readonly plot: StripPlot };

type StripPlot = {
  readonly strips: readonly Strip[];
  readonly time: TimeScale;
  readonly scale: ValueScale;
};

/** `note` says why a strip has no bars. */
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
  return <Lines area={area} lines={stripLines(plot, area)} />;
}, isDeepStrictEqual);

function stripLines({ strips, time, scale }: StripPlot, { columns, rows, look }: Area): Line[] {
  const room = Math.floor(rows / Math.max(1, strips.length));
  // With an even height, the threshold lies between two rows.
  const height = room < 2 ? 1 : room - (room % 2);
  return strips.flatMap(({ label, bars, note }) =>
    drawBars(bars, time, scale, height, look).map((spans, index) => {
      const isBase = index === height - 1;
      const margin = cell(isBase ? foreign(label, look) : '', columns - time.columns - 1);
      return row(columns, [margin, span(' '), ...(isBase && note ? [span(note, 'dim')] : spans)]);
    }),
  );
}

export function selectStrips(context: PaneContext, chart: MetricChart): StripChartProps {
  const { view, state, rows, columns, look } = context;
  const { metric } = chart;
  const { title, sources } = selectLeaderLinks(view, chart) ?? {
    title: chart.title,
    sources: view.members.map((member): Source => ({ member, reading: readingOf(member, metric) })),
  };
  const time = selectTimeScale(context);
  const strips = listMembers(view, state, rows - 1).flatMap((member) => {
    const source = sources.find((one) => one.member === member);
    if (source === undefined) return [];
    const bars = selectBars(context, member, { metric, memberId: member.id, ...source.link, isClosed: true }, time);
    return { label: member.label, bars, note: isEmpty(bars) ? describeGap(context, source.reading) : undefined };
  });
  const peak = findHighest(strips.map(({ bars }) => findHighest(bars.trend.values))) ?? 0;
  const scale = (state.autoScale ? undefined : thresholdScale(boundsOf(view, metric))) ?? linearScale([peak]);
  const { unit } = metricOf(view, metric);
  // A bucket is shorter than the window of the figures, so its peak is higher and names its own time.
  const range =
    scale.threshold === undefined
      ? [`scale 0-${roundFigure(scale.max, unit)}`]
      : peak > Math.max(scale.threshold, ...sources.map(({ reading }) => 1.1 * (reading.value ?? 0)))
        ? [`worst ${time.bucketSeconds}s: ${roundFigure(peak, unit)}`]
        : [];
  const details = [describeReadings(context, metric, sources), { forms: range, tone: 'dim' as const }];
  const spans = titleSpans(context, chart.pane, foreign(title, look));
  return { area: pickArea(context), title: appendDetails(spans, details, columns), plot: { strips, time, scale } };
}

/** `link` is set if the strip shows what another member measures. */
type Source = {
  readonly member: MemberView;
  readonly reading: Reading;
  readonly link?: Pick<BarSource, 'memberId' | 'peerId'>;
};

/** The RTT chart shows the leader's links, unless they are unknown or would hide a slow link between followers. */
function selectLeaderLinks(view: ClusterView, { metric }: MetricChart) {
  const leader = view.members.find(({ id }) => id === view.leader.id);
  if (metric !== 'peerRttP99' || leader?.access !== 'full') return undefined;
  const sources = view.members.flatMap((member): Source[] => {
    const reading = view.rtt[leader.id]?.[member.id];
    return reading ? [{ member, reading, link: { memberId: leader.id, peerId: member.id } }] : [];
  });
  const hidesProblem =
    view.members.some(({ readings }) => isBeyondBound(readings.peerRttP99.level)) &&
    !sources.some(({ reading }) => isBeyondBound(reading.level));
  return sources.length === 0 || hidesProblem ? undefined : { title: `RTT from ${leader.label}`, sources };
}
