import { type AnyMetricId, getMetric, listCustomMetricIds } from '../../model/metrics/custom-metrics.ts';
import type { MetricEntry } from '../../model/metrics/registry/entry.ts';
import { type MetricId, metricIds, metricRegistry } from '../../model/metrics/registry.ts';
import { getDiagnosis } from '../../model/summary/diagnosis.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { measureWidth } from '../../text/width.ts';
import type { Display } from '../pane.ts';
import type { SortColumn } from '../state.ts';
import { findDifferentUsual } from '../widgets/format.ts';
import { sanitize } from '../widgets/row.ts';

/** A column of numbers. `key` is what `UiState.columns` switches on and off. */
export type MemberColumn = {
  readonly key: Exclude<SortColumn, 'name' | 'health' | 'role'>;
  readonly header: string;
  readonly title: string;
  /** Set if the column shows a metric. */
  readonly entry?: MetricEntry | undefined;
  /** Excludes the gap before the column. */
  readonly width: number;
  /** A higher weight survives longer when the terminal narrows. */
  readonly weight: number;
};

/** The widths of the table's columns. */
export type TableShape = {
  readonly name: number;
  /** 0 if there is no room for it. */
  readonly role: number;
  /** The width of each sparkline. */
  readonly spark: number;
  readonly hasStep: boolean;
  readonly hasDrain: boolean;
  /** The usual fsync p99 follows the current one, while they differ for some member. */
  readonly hasUsual: boolean;
  readonly columns: readonly MemberColumn[];
};

const pinnedWeight = 1000;

function toMetricColumn(key: AnyMetricId, entry: MetricEntry): MemberColumn[] {
  const { column, title } = entry;
  if (!column) return [];
  const { header, weight } = column;
  return [{ key, header, title, entry, width: Math.max(column.width, measureWidth(header)), weight }];
}

/** The columns that can be toggled, in table order. The least volatile ones are on the right. */
export const optionalColumns: readonly MemberColumn[] = [
  ...metricIds.flatMap((key) => toMetricColumn(key, metricRegistry[key])),
  { key: 'version', header: 'etcd', title: 'etcd version', width: 7, weight: 50 },
  { key: 'id', header: 'id', title: 'member id', width: 8, weight: 19 },
  { key: 'age', header: 'seen', title: 'time since the last response', width: 8, weight: 17 },
];

/** Includes the columns of custom metrics. */
export const listAllColumns = (view: ClusterView | undefined): readonly MemberColumn[] => [
  ...optionalColumns,
  ...listCustomMetricIds(view).flatMap((key) => toMetricColumn(key, getMetric(view, key))),
];

export const stepColumns = 'rebooting >1m38s'.length;
export const drainColumns = 'SAFE TO DRAIN'.length;
export const usualColumns = '127 ms'.length;
/** The width of the quota column when it also shows both sizes. */
export const quotaColumns = '999M / 8.0G 100%!!'.length;
const sparkValueColumns = ' 127 ms!!'.length;
const gap = 2;
const drainWeight = 89;
const stepWeight = 200;

/** The sparklines shrink to make room for a column, but only as far as its weight justifies. */
function getMinSpark(weight: number): number {
  if (weight >= drainWeight) return 7;
  if (weight >= 85) return 10;
  return weight >= 60 ? 13 : 24;
}

/** Both sparklines are always shown. The other columns follow by weight, after those that the user switched on. */
export function fitTableShape(
  view: ClusterView,
  columns: number,
  toggles: Readonly<Record<string, boolean>>,
  display: Display,
): TableShape {
  const maxLabelWidth = Math.max(6, ...view.members.map(({ label }) => measureWidth(sanitize(label, display))));
  const name = Math.min(maxLabelWidth, Math.max(10, columns >> 3));
  const isPlanned = getDiagnosis(view).goOn !== undefined;
  const sized = listAllColumns(view).flatMap((column) =>
    (toggles[column.key] ?? isRelevant(column, view)) ? resize(column, columns) : [],
  );
  const visible = new Set<object>(sized.filter(hasSparkline));
  const sparks = visible.size;
  let remaining = columns - 2 - name - sparks * (gap + sparkValueColumns);
  const role = remaining - 10 >= sparks * 4 ? 9 : 0;
  remaining -= role > 0 ? role + gap : 0;
  const step = { key: 'step', width: stepColumns - 1, weight: stepWeight };
  const drain = { key: 'safe', width: drainColumns, weight: drainWeight };
  const usual = { key: 'usual', width: usualColumns - 1, weight: 85 };
  const wantsUsual = sized.some(({ key }) => key === 'walFsyncP99') && view.members.some(hasUnusualFsync);
  // A maintenance shows which nodes are done, and the measurement behind a refusal of the drain gate.
  const isEvidence = (key: string) =>
    key === 'uptimeSeconds' || key === 'version' || view.members.some(({ slowness }) => slowness?.metric === key);
  const isPinned = (key: string) => toggles[key] || (isPlanned && isEvidence(key));
  const weigh = ({ key, weight }: typeof drain) =>
    weight + (isPinned(key) ? pinnedWeight : 0) + (key === 'version' && view.versions.length > 1 ? 38 : 0);
  const optional = [
    ...sized.filter((column) => !visible.has(column)),
    ...(isPlanned ? [step, drain] : []),
    ...(wantsUsual ? [usual] : []),
  ];
  for (const column of optional.toSorted((a, b) => weigh(b) - weigh(a))) {
    if (remaining - gap - column.width >= sparks * getMinSpark(weigh(column))) {
      visible.add(column);
      remaining -= gap + column.width;
    } else if (weigh(column) < 85) break;
  }
  const spark = Math.max(1, Math.floor(remaining / Math.max(1, sparks)));
  return {
    name,
    role,
    spark,
    hasStep: visible.has(step),
    hasDrain: visible.has(drain),
    hasUsual: visible.has(usual),
    columns: sized.filter((column) => visible.has(column)),
  };
}

const hasUnusualFsync = (member: MemberView): boolean => findDifferentUsual(member, 'walFsyncP99') !== undefined;

/** Beside the quota, "IN USE 100%" reads as a full database. The share matters only when it is low. */
const isRelevant = ({ key }: MemberColumn, { findings }: ClusterView): boolean =>
  key !== 'dbInUseRatio' || findings.some(({ check }) => check === 'fragmentation');

function resize(column: MemberColumn, columns: number): MemberColumn {
  if (column.key === 'quotaUsedRatio')
    return columns < 110
      ? { ...column, width: '100%!!'.length }
      : { ...column, header: 'DB / quota', width: quotaColumns };
  return hasSparkline(column) ? { ...column, width: sparkValueColumns } : column;
}

export function listSortColumns(...table: Parameters<typeof fitTableShape>): readonly SortColumn[] {
  return ['name', 'health', 'role', ...fitTableShape(...table).columns.map(({ key }) => key)];
}

export const hasSparkline = (column: MemberColumn): column is MemberColumn & { readonly key: MetricId } =>
  column.key === 'walFsyncP99' || column.key === 'backendCommitP99';
