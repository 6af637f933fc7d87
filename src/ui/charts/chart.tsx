import type { ReactElement } from 'react';
import { isInRegistry } from '../../model/metrics/custom-metrics.ts';
import { capitalize } from '../../util/strings.ts';
import type { PaneContext } from '../pane.ts';
import { getChart, type PlacedChart } from './charts.ts';
import { LineChart, selectDatabase, selectMemberSeries, selectReads, selectWrites } from './line-chart.tsx';
import { StripChart, selectStrips } from './strip-chart.tsx';

/** The minimum height at which writes and reads each get a chart. */
export const minRowsForReads = 11;

export function Chart({ context, placed }: { context: PaneContext; placed: PlacedChart }): ReactElement {
  const { view, state, rows } = context;
  const { metric, title } = getChart(view, placed.chart);
  if (metric !== undefined) {
    // A metric from the config file keeps the user's spelling.
    const chart = { pane: placed.pane, metric, title: isInRegistry(metric) ? capitalize(title) : title };
    const member = state.zoomed ? view.members.find(({ id }) => id === state.selectedId) : undefined;
    if (member) return <LineChart {...selectMemberSeries(context, chart, member)} />;
    return <StripChart {...selectStrips(context, chart)} />;
  }
  if (placed.chart === 'database') return <LineChart {...selectDatabase(context, placed.pane)} />;
  if (rows < minRowsForReads) return <LineChart {...selectWrites(context, placed.pane, true)} />;
  const writesRows = Math.floor(rows / 2);
  return (
    <>
      <LineChart {...selectWrites({ ...context, rows: writesRows }, placed.pane, false)} />
      <LineChart {...selectReads({ ...context, rows: rows - writesRows })} />
    </>
  );
}
