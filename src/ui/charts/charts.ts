import { type AnyMetricId, metricOf, ownMetricIds } from '../../model/metrics/own-metrics.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import { type AnyChart, type ChartId, chartIds } from '../../model/view/cause.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { Line, PaneProps } from '../pane.ts';
import type { UiState } from '../state.ts';
import { databaseChart, loadChart } from './area-charts.ts';
import { metricChart } from './lines-chart.ts';
import { roundTripChart } from './round-trips.ts';

type Chart = {
  readonly title: string;
  readonly draw: (props: PaneProps) => Line[];
  /** Whether it has something to show where no member gives metrics. */
  readonly withoutMetrics?: true;
};

const linesOf =
  (metric: AnyMetricId) =>
  (props: PaneProps): Line[] =>
    metricChart(props, metric);

/** ★ The charts, in the order in which `c` goes through them. */
export const charts: Readonly<Record<ChartId, Chart>> = {
  load: { title: 'reads and writes', draw: loadChart, withoutMetrics: true },
  fsync: { title: 'WAL fsync', draw: linesOf('walFsyncP99') },
  commit: { title: 'backend commit', draw: linesOf('backendCommitP99') },
  database: { title: 'database size', draw: databaseChart, withoutMetrics: true },
  'round-trip': { title: 'peer RTT', draw: roundTripChart },
  behind: { title: 'raft lag', draw: linesOf('raftIndexLag'), withoutMetrics: true },
  backlog: { title: 'apply backlog', draw: linesOf('applyBacklog'), withoutMetrics: true },
  'slow-requests': { title: 'slow requests', draw: linesOf('slowApplyPerSecond') },
  'answer-time': { title: 'Status latency', draw: linesOf('statusRttSeconds'), withoutMetrics: true },
  cpu: { title: 'CPU', draw: linesOf('cpuCores') },
};

const isInTable = (chart: AnyChart): chart is ChartId => Object.hasOwn(charts, chart);

/** A chart of the table, or the lines of a metric. */
export const chartOf = (view: ClusterView, chart: AnyChart): Chart =>
  isInTable(chart) ? charts[chart] : { title: metricOf(view, chart).title, draw: linesOf(chart) };

/** What stands beside the first chart, the most telling first. */
const usual: readonly ChartId[] = ['load', 'fsync', 'database', 'commit', 'round-trip', 'answer-time', 'behind'];

/** The charts for the places on the screen: what the person chose or what shows the trouble best, then the usual ones. */
export function chartsFor(view: ClusterView, { chart }: Diagnosis, state: UiState): readonly AnyChart[] {
  const silent = !view.members.some(({ access }) => access === 'full' || access === 'metrics-only');
  const first = state.chart ?? chart;
  return [first, ...usual.filter((id) => id !== first && (!silent || charts[id].withoutMetrics))];
}

/** The chart after this one; after the last one the screen chooses again. */
export function nextChart(view: ClusterView, chart: AnyChart | undefined): AnyChart | undefined {
  const all: readonly AnyChart[] = [...chartIds, ...ownMetricIds(view)];
  return all[chart === undefined ? 0 : all.indexOf(chart) + 1];
}
