import { type AnyMetricId, metricOf, ownMetricIds } from '../../model/metrics/own-metrics.ts';
import { type MetricEntry, type MetricId, metricIds, registry } from '../../model/metrics/registry.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { width } from '../../text/width.ts';
import type { Look } from '../pane.ts';
import type { SortColumn } from '../state.ts';
import { foreign } from '../widgets/row.ts';

/** A column of numbers. `key` is what `UiState.columns` switches on and off. */
export type MemberColumn = {
  readonly key: Exclude<SortColumn, 'given' | 'health' | 'role'>;
  readonly header: string;
  readonly title: string;
  /** Where it is the column of a metric. */
  readonly entry?: MetricEntry | undefined;
  /** Cells, the blanks before it not counted. */
  readonly width: number;
  /** A higher weight survives longer when the terminal narrows. */
  readonly weight: number;
};

/** How the cells of a line are shared out. */
export type TableShape = {
  readonly name: number;
  readonly role: number;
  /** Sparklines of WAL fsync and of backend commit; 0 where there is no room. */
  readonly fsync: number;
  readonly commit: number;
  /** Blanks before each column of numbers. */
  readonly gap: number;
  readonly columns: readonly MemberColumn[];
};

const always = 1000;

/** The column of a metric; none where its entry has none. */
function metricColumn(key: AnyMetricId, entry: MetricEntry): MemberColumn[] {
  const { column, title } = entry;
  if (!column) return [];
  const { header, weight } = column;
  return [{ key, header, title, entry, width: Math.max(column.width, width(header)), weight }];
}

/** Every column that can be switched on or off, in the order of the table: those that move least stand at the right. */
export const optionalColumns: readonly MemberColumn[] = [
  ...metricIds.flatMap((key) => metricColumn(key, registry[key])),
  { key: 'version', header: 'etcd', title: 'etcd version', width: 7, weight: 50 },
  { key: 'id', header: 'id', title: 'member id', width: 8, weight: 19 },
  { key: 'age', header: 'seen', title: 'time since the last response', width: 8, weight: 17 },
];

/** The same with those of the metrics of the config file. */
export const columnsOf = (view: ClusterView | undefined): readonly MemberColumn[] => [
  ...optionalColumns,
  ...ownMetricIds(view).flatMap((key) => metricColumn(key, metricOf(view, key))),
];

/** From here on the share of the quota is a bar with both sizes beside it. */
const barFrom = 110;
export const barColumns = 22;

const [shortSpark, longSpark] = [14, 24];

/** What a line of `columns` cells holds. What a person switched on comes before every weight. */
export function tableShape(
  view: ClusterView,
  columns: number,
  wanted: Readonly<Record<string, boolean>>,
  look: Look,
): TableShape {
  const longest = Math.max(6, ...view.members.map(({ label }) => width(foreign(label, look))));
  const name = Math.min(longest, Math.max(10, columns >> 3));
  const role = columns < 50 ? 0 : 9;
  const commit = columns < 120 ? 0 : columns < 160 ? shortSpark : longSpark;
  const fsync = commit > 0 ? commit : columns < 56 ? 0 : columns < 76 ? shortSpark : longSpark;
  const gap = columns >= 76 && columns < 100 ? 3 : 2;
  let left =
    columns - 2 - name - (role > 0 ? role + 1 : 0) - (fsync > 0 ? fsync + 1 : 0) - (commit > 0 ? commit + 2 : 0);
  const weighOf = ({ key, weight }: MemberColumn) => {
    if (wanted[key] === true) return always + weight;
    return key === 'version' && view.versions.length > 1 ? weight + 40 : weight;
  };
  const sized = columnsOf(view).map((column) =>
    column.key === 'quotaUsedRatio' && columns >= barFrom
      ? { ...column, header: 'database', width: barColumns }
      : column,
  );
  const kept = new Set<MemberColumn>();
  for (const column of sized.toSorted((a, b) => weighOf(b) - weighOf(a))) {
    if (wanted[column.key] === false || column.width + gap > left) continue;
    kept.add(column);
    left -= column.width + gap;
  }
  // What no column can use goes to the history: to both alike, so that they show the same time.
  const shown = sized.filter((column) => kept.has(column));
  const spare = fsync > 0 ? Math.max(0, left) : 0;
  if (commit === 0) return { name, role, fsync: fsync + spare, commit, gap, columns: shown };
  if (!shown.some(({ key }) => key === sparkMetrics.commit))
    return { name, role, fsync: fsync + spare + commit + 2, commit: 0, gap, columns: shown };
  const half = spare >> 1;
  return { name, role: role + (spare % 2), fsync: fsync + half, commit: commit + half, gap, columns: shown };
}

/** What the table can be sorted by, from left to right. */
export function sortableColumns(...table: Parameters<typeof tableShape>): readonly SortColumn[] {
  return ['given', 'health', 'role', ...tableShape(...table).columns.map(({ key }) => key)];
}

/** The metric whose sparkline stands left of its number. */
export const sparkMetrics = { fsync: 'walFsyncP99', commit: 'backendCommitP99' } as const satisfies Record<
  string,
  MetricId
>;
