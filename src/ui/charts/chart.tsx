import { Box } from 'ink';
import type { ReactElement } from 'react';
import { isInRegistry } from '../../model/metrics/custom-metrics.ts';
import type { MemberView } from '../../model/view/view.ts';
import type { PaneId } from '../../model/view/view-options.ts';
import { capitalize } from '../../util/strings.ts';
import { orderMembers, pickVisibleMembers } from '../members/order.ts';
import type { PaneContext } from '../pane.ts';
import { blankLine } from '../widgets/lines.tsx';
import { isDiskLatency } from './bars.ts';
import { getChart, hasAnyMetrics, type PlacedChart } from './charts.ts';
import { Heatmap, minHeatmapRows, selectHeatmap } from './heatmap.tsx';
import { LineChart, selectDatabase, selectMemberLines } from './line-chart.tsx';
import { RateChart, selectReads, selectWrites } from './rate-chart.tsx';
import { type MetricChart, StripChart, selectStrips } from './strip-chart.tsx';

/** The height of a rate or a line, including its title. */
export const minChartRows = 4;

/** From this height on, writes and reads each get a chart, with a blank line between them. */
export const minRowsForReads = 10;

export function Chart({ context, placed }: { context: PaneContext; placed: PlacedChart }): ReactElement {
  const { metric, title } = getChart(context.view, placed.chart);
  // A metric from the config file keeps the user's spelling.
  if (metric !== undefined)
    return renderMetric(context, {
      pane: placed.pane,
      metric,
      title: isInRegistry(metric) ? capitalize(title) : title,
    });
  if (placed.chart === 'database') return <LineChart {...selectDatabase(context, placed.pane)} />;
  return renderLoad(context, placed.pane);
}

/** A disk gets a heatmap if that fits. Other zoomed charts have a line for the selected member, or for each. */
function renderMetric(context: PaneContext, chart: MetricChart): ReactElement {
  const { view, state, rows } = context;
  const selected = view.members.filter(({ id }) => id === state.selectedId);
  if (isDiskLatency(view, chart.metric) && !state.autoScale) {
    const shown = state.zoomed ? pickZoomedMembers(context, selected) : pickVisibleMembers(view, state, rows - 1);
    const minRows = state.zoomed ? minHeatmapRows.zoomed : minHeatmapRows.pane;
    if (shown.length > 0 && rows > shown.length * minRows) return <Heatmap {...selectHeatmap(context, chart, shown)} />;
  }
  const members = selected.length > 0 ? selected : orderMembers(view, state);
  const fitsLines = members.length > 0 && rows >= members.length * minChartRows;
  if (!state.zoomed || !fitsLines) return <StripChart {...selectStrips(context, chart)} />;
  return (
    <>
      {selectMemberLines(context, chart, members).map(({ id, ...line }) => (
        <LineChart key={id} {...line} />
      ))}
      {rows % members.length > 0 && <Box height={rows % members.length} />}
    </>
  );
}

const pickZoomedMembers = (
  { view, state, rows }: PaneContext,
  selected: readonly MemberView[],
): readonly MemberView[] =>
  selected.length > 0 ? selected : pickVisibleMembers(view, state, Math.floor((rows - 1) / minHeatmapRows.zoomed));

function renderLoad(context: PaneContext, pane: PaneId): ReactElement {
  const { view, rows } = context;
  if (rows < minRowsForReads || !hasAnyMetrics(view))
    return <RateChart {...selectWrites(context, pane, { showsReads: true })} />;
  const readsRows = Math.floor((rows - 1) * 0.45);
  return (
    <>
      <RateChart {...selectWrites({ ...context, rows: rows - 1 - readsRows }, pane)} />
      {blankLine}
      <RateChart {...selectReads({ ...context, rows: readsRows })} />
    </>
  );
}
