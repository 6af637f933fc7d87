import type { ReactElement } from 'react';
import { capitalised } from '../../model/basics/capitalised.ts';
import { isInRegistry } from '../../model/metrics/own-metrics.ts';
import type { PaneContext } from '../pane.ts';
import { chartOf, type PlacedChart } from './charts.ts';
import { LineChart } from './line-chart.tsx';
import { selectDatabase, selectMemberSeries, selectReads, selectWrites } from './series.ts';
import { StripChart, selectStrips } from './strip-chart.tsx';

/** The minimum height at which writes and reads each get a chart. */
export const rowsForReads = 11;

export function Chart({ context, placed }: { context: PaneContext; placed: PlacedChart }): ReactElement {
  const { view, state, rows } = context;
  const { metric, title } = chartOf(view, placed.chart);
  if (metric !== undefined) {
    // A metric from the config file keeps the user's spelling.
    const chart = { pane: placed.pane, metric, title: isInRegistry(metric) ? capitalised(title) : title };
    const member = state.zoomed ? view.members.find(({ id }) => id === state.selected) : undefined;
    if (member) return <LineChart {...selectMemberSeries(context, chart, member)} />;
    return <StripChart {...selectStrips(context, chart)} />;
  }
  if (placed.chart === 'database') return <LineChart {...selectDatabase(context, placed.pane)} />;
  if (rows < rowsForReads) return <LineChart {...selectWrites(context, placed.pane, true)} />;
  const writesRows = Math.floor(rows / 2);
  return (
    <>
      <LineChart {...selectWrites({ ...context, rows: writesRows }, placed.pane, false)} />
      <LineChart {...selectReads({ ...context, rows: rows - writesRows })} />
    </>
  );
}
