import type { ChartId } from '../../model/basics/traits.ts';
import { chartIds } from '../../model/basics/traits.ts';
import { type AnyMetricId, metricOf, ownMetricIds } from '../../model/metrics/own-metrics.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import type { AnyChart } from '../../model/view/cause.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { width } from '../../text/width.ts';
import type { PaneContext } from '../pane.ts';
import type { PaneId, UiState } from '../state.ts';
import { foreign } from '../widgets/row.ts';
import { fitTimeScale, maxSpans, type TimeScale } from './time-scale.ts';

type Chart = {
  readonly title: string;
  /** The metric of a chart that has one strip per member. */
  readonly metric?: AnyMetricId;
  /** Whether it has data when no member exposes metrics. */
  readonly withoutMetrics?: true;
};

/** ★ The charts, in the order in which `c` goes through them. */
const charts: Readonly<Record<ChartId, Chart>> = {
  load: { title: 'reads and writes', withoutMetrics: true },
  fsync: { title: 'WAL fsync p99', metric: 'walFsyncP99' },
  commit: { title: 'backend commit p99', metric: 'backendCommitP99' },
  database: { title: 'database size', withoutMetrics: true },
  'round-trip': { title: 'peer RTT', metric: 'peerRttP99' },
  behind: { title: 'raft lag', metric: 'raftIndexLag', withoutMetrics: true },
  backlog: { title: 'apply backlog', metric: 'applyBacklog', withoutMetrics: true },
  'slow-requests': { title: 'slow requests', metric: 'slowApplyPerSecond' },
  'answer-time': { title: 'Status latency', metric: 'statusRttSeconds', withoutMetrics: true },
  cpu: { title: 'CPU', metric: 'cpuCores' },
};

const isInTable = (chart: AnyChart): chart is ChartId => Object.hasOwn(charts, chart);

/** Returns a chart of the table, or the strips of any other metric. */
export const chartOf = (view: ClusterView, chart: AnyChart): Chart =>
  isInTable(chart) ? charts[chart] : { title: metricOf(view, chart).title, metric: chart };

export type PlacedChart = { readonly pane: PaneId; readonly chart: AnyChart };

const chartPanes: readonly PaneId[] = ['chart', 'chart-2', 'chart-3', 'chart-4'];

/** The order decides which digit each chart gets, so it must stay the same between releases. */
const defaults: readonly ChartId[] = ['load', 'fsync', 'database', 'commit', 'round-trip', 'answer-time', 'behind'];

/** Assigns charts to the four chart panes. The main chart is the user's choice, or else the one that shows the current problem. */
export function placeCharts(view: ClusterView, diagnosis: Diagnosis, state: UiState): readonly PlacedChart[] {
  const hasMetrics = view.members.some(({ access }) => access === 'full' || access === 'metrics-only');
  const main = state.chart ?? diagnosis.chart;
  const others = defaults.filter((id) => id !== main && (hasMetrics || charts[id].withoutMetrics));
  return chartPanes.map((pane, index) => ({ pane, chart: others[index - 1] ?? main }));
}

/** Returns the next chart. After the last one, the main chart follows the current problem again. */
export function nextChart(view: ClusterView, chart: AnyChart | undefined): AnyChart | undefined {
  const all: readonly AnyChart[] = [...chartIds, ...ownMetricIds(view)];
  return all[chart === undefined ? 0 : all.indexOf(chart) + 1];
}

/** Returns the time scale that all charts of a screen share. The columns left of it hold member names or the value scale. */
export function selectTimeScale({ view, state, columns, look }: PaneContext): TimeScale {
  const margin = 1 + Math.max(6, ...view.members.map(({ label }) => Math.min(15, width(foreign(label, look)))));
  return fitTimeScale(view, columns - margin, state.zoomed ? maxSpans.zoomed : maxSpans.chart);
}
