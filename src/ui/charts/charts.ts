import { type ChartId, chartIds } from '../../model/core/traits.ts';
import { type AnyMetricId, getMetric, listCustomMetricIds } from '../../model/metrics/custom-metrics.ts';
import { lookBackSeconds } from '../../model/sample/past-sample.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import type { AnyChart } from '../../model/view/cause.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { PaneId } from '../../model/view/view-options.ts';
import { measureWidth } from '../../text/width.ts';
import type { PaneContext } from '../pane.ts';
import type { UiState } from '../state.ts';
import { sanitize } from '../widgets/row.ts';
import { fitTimeScale, maxSpanSeconds, type TimeScale } from './time-scale.ts';

type ChartDefinition = {
  readonly title: string;
  /** The metric of a chart that has one strip per member. */
  readonly metric?: AnyMetricId;
  /** Whether the chart has data when no member exposes metrics. */
  readonly withoutMetrics?: true;
};

/** In the order in which `c` cycles through them. */
const charts: Readonly<Record<ChartId, ChartDefinition>> = {
  load: { title: 'reads and writes', withoutMetrics: true },
  fsync: { title: 'WAL fsync', metric: 'walFsyncP99' },
  commit: { title: 'backend commit', metric: 'backendCommitP99' },
  database: { title: 'database size', withoutMetrics: true },
  'round-trip': { title: 'peer RTT', metric: 'peerRttP99' },
  behind: { title: 'raft lag', metric: 'raftIndexLag', withoutMetrics: true },
  backlog: { title: 'apply backlog', metric: 'applyBacklog', withoutMetrics: true },
  'slow-requests': { title: 'slow requests', metric: 'slowApplyPerSecond' },
  'answer-time': { title: 'Status latency', metric: 'statusRttSeconds', withoutMetrics: true },
  cpu: { title: 'CPU', metric: 'cpuCores' },
};

const isBuiltIn = (chart: AnyChart): chart is ChartId => Object.hasOwn(charts, chart);

/** A metric without a built-in chart gets a strip chart. */
export const getChart = (view: ClusterView, chart: AnyChart): ChartDefinition =>
  isBuiltIn(chart) ? charts[chart] : { title: getMetric(view, chart).title, metric: chart };

export type PlacedChart = { readonly pane: PaneId; readonly chart: AnyChart };

/** Chart panes are slots whose content depends on the current problem. */
const chartPanes = ['chart', 'chart-2', 'chart-3', 'chart-4'] as const;

export type ChartPaneId = (typeof chartPanes)[number];

/** The order decides which digit each chart gets, so it must stay the same between releases. */
const defaultCharts: readonly ChartId[] = [
  'load',
  'fsync',
  'database',
  'commit',
  'round-trip',
  'answer-time',
  'behind',
];

/** Assigns charts to the four chart panes. The main chart is the user's choice, or else follows the current problem. */
export function placeCharts(view: ClusterView, diagnosis: Diagnosis, state: UiState): readonly PlacedChart[] {
  const hasMetrics = hasAnyMetrics(view);
  const main = state.chart ?? diagnosis.chart;
  const others = defaultCharts.filter((id) => id !== main && (hasMetrics || charts[id].withoutMetrics));
  return chartPanes.map((pane, index) => ({ pane, chart: others[index - 1] ?? main }));
}

export const hasAnyMetrics = ({ members }: ClusterView): boolean =>
  members.some(({ access }) => access === 'full' || access === 'metrics-only');

/** Returns the next chart. After the last one, the main chart follows the current problem again. */
export function pickNextChart(view: ClusterView, chart: AnyChart | undefined): AnyChart | undefined {
  const cycle: readonly AnyChart[] = [...chartIds, ...listCustomMetricIds(view)];
  return cycle[chart === undefined ? 0 : cycle.indexOf(chart) + 1];
}

/** The width of a heatmap's bucket bounds. */
export const boundColumns = 3;

/** All charts on a screen share this scale. The margin to its left holds member names and value labels. */
export function selectTimeScale({ view, state, columns, display }: PaneContext): TimeScale {
  const nameColumns = Math.max(
    2,
    ...view.members.map(({ label }) => Math.min(15, measureWidth(sanitize(label, display)))),
  );
  const margin = nameColumns + 1 + boundColumns + 1;
  // The charts share one time axis, which also covers the writes and the outages before the first sample.
  const outage = listWriteOutages(view).find(({ at }) => at > view.at - lookBackSeconds * 1000);
  const outageFrom = outage && outage.at < view.at - view.watchedSeconds * 1000 ? outage.at - outageMarginMs : view.at;
  const readSeconds = (view.at - Math.min(view.past?.writesFrom ?? view.at, outageFrom)) / 1000;
  const history = { ...view, watchedSeconds: Math.max(view.watchedSeconds, readSeconds) };
  const maxSeconds = readSeconds > 0 ? lookBackSeconds : maxSpanSeconds.chart;
  return fitTimeScale(history, columns - margin, state.zoomed ? maxSpanSeconds.zoomed : maxSeconds);
}

/** Keeps an outage off the edge of the axis, where the open bucket would push it out. */
const outageMarginMs = 30_000;

/** The periods in which writes failed, watched or read, oldest first. */
export const listWriteOutages = ({
  writeAvailability = [],
  at: now,
}: ClusterView): readonly { at: number; endedAt: number }[] =>
  writeAvailability.flatMap(({ at, value }, index) =>
    value === 'fail' ? { at, endedAt: writeAvailability[index + 1]?.at ?? now } : [],
  );
