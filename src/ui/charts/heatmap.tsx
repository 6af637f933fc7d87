import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { getReading } from '../../model/metrics/custom-metrics.ts';
import { fitHeatmapRows, formatRowBound, type HeatmapRow, pickShade } from '../../model/metrics/heatmap.ts';
import type { MemberView } from '../../model/view/view.ts';
import { type Area, type Display, type Line, type PaneContext, pickArea, type Span } from '../pane.ts';
import { describeGap } from '../widgets/format.ts';
import { Lines } from '../widgets/lines.tsx';
import { appendDetails, block, cell, drawTitle, row, sanitize, span, type TitleDetail } from '../widgets/row.ts';
import { type Bars, failedGlyph, hasNoBars, isFaultTone, selectBars } from './bars.ts';
import { boundColumns, selectTimeScale } from './charts.ts';
import { type ChartCell, drawChartRow } from './columns.ts';
import { describeReadings, type MetricChart } from './strip-chart.tsx';
import type { TimeScale } from './time-scale.ts';

type HeatmapProps = { readonly area: Area; readonly title: readonly Span[]; readonly plot: HeatmapPlot };

type HeatmapPlot = {
  readonly maps: readonly MemberMap[];
  /** All members share the rows, lowest first. */
  readonly rows: readonly HeatmapRow[];
  /** The lines of one member, including any blank ones. */
  readonly height: number;
  readonly time: TimeScale;
};

/** `note` explains why a member has no observations. */
type MemberMap = { readonly label: string; readonly bars: Bars; readonly note: string | undefined };

/** The rows per member from which a disk's chart is a heatmap. */
export const minHeatmapRows = { pane: 4, zoomed: 3 } as const;

/** From this height on, a blank line separates the members. */
const minSpacedRows = 7;

const shades: Readonly<Record<Display['glyphs'], string>> = { ascii: '.:+*#', block: '·░▒▓█' };

/** etcd's histogram buckets over time, per member. The plot is redrawn only when a bucket of time closes. */
export const Heatmap = memo(function Heatmap({ area, title, plot }: HeatmapProps): ReactElement {
  return (
    <>
      <Lines area={{ ...area, rows: 1 }} lines={[row(area.columns, title)]} />
      <HeatmapRows area={{ ...area, rows: area.rows - 1 }} plot={plot} />
    </>
  );
}, isDeepStrictEqual);

export const HeatmapRows = memo(function HeatmapRows({ area, plot }: Omit<HeatmapProps, 'title'>): ReactElement {
  return <Lines area={area} lines={plot.maps.flatMap((map) => drawMap(map, plot, area))} />;
}, isDeepStrictEqual);

export function selectHeatmap(context: PaneContext, chart: MetricChart, members: readonly MemberView[]): HeatmapProps {
  const { view, columns, display } = context;
  const { metric } = chart;
  const time = selectTimeScale(context);
  const maps = members.map((member): MemberMap => {
    const bars = selectBars(context, member, { metric, memberId: member.id, isClosed: true }, time);
    const note = hasNoBars(bars) ? describeGap(context, getReading(member, metric)) : undefined;
    return { label: member.label, bars, note };
  });
  const height = Math.floor((context.rows - 1) / members.length);
  const histograms = maps.map(({ bars }) => bars.histograms ?? []);
  const rows = fitHeatmapRows(histograms, height - Number(height >= minSpacedRows && members.length > 1));
  const sources = view.members.map((member) => ({ member, reading: getReading(member, metric) }));
  const legend = `few ${shades[display.glyphs]} most`;
  const details: TitleDetail[] = [
    describeReadings(context, metric, sources),
    { variants: rows.length === 0 ? [] : [legend], tone: 'dim' },
  ];
  const title = [...drawTitle(context, chart.pane, chart.title), span(' in ms')];
  return { area: pickArea(context), title: appendDetails(title, details, columns), plot: { maps, rows, height, time } };
}

function drawMap({ label, bars, note }: MemberMap, { rows, height, time }: HeatmapPlot, area: Area): Line[] {
  const { columns, display } = area;
  const nameColumns = columns - time.columns - boundColumns - 1;
  const name = cell(sanitize(label, display), nameColumns, 'bold');
  if (note !== undefined || rows.length === 0) {
    const rest = note === undefined ? drawCells(bars, { low: 0, high: 0 }, time, display) : [span(note, 'dim')];
    return block([row(columns, [name, cell('', boundColumns + 1), ...rest])], height, columns);
  }
  const lines = rows
    .toReversed()
    .map((bucket, index) =>
      row(columns, [
        index === 0 ? name : cell('', nameColumns),
        cell(formatRowBound(bucket), boundColumns, 'dim', 'right'),
        span(' '),
        ...drawCells(bars, bucket, time, display),
      ]),
    );
  return block(lines, height, columns);
}

/** Only the cells above the threshold take the color of an alert. */
function drawCells(bars: Bars, bucket: HeatmapRow, time: TimeScale, { glyphs }: Display): Span[] {
  const isSlow = bucket.high > (bars.levels.warning ?? 0);
  const cells = bars.tones.map((tone, index): ChartCell => {
    const glyph = shades[glyphs][pickShade(bars.histograms?.[index], bucket)];
    if (glyph === undefined) return { glyph: bars.failed[index] && bucket.low === 0 ? failedGlyph : ' ', tone };
    return { glyph, tone: isSlow && isFaultTone(tone) ? tone : 'normal' };
  });
  return drawChartRow(cells, time);
}
