import type { Reading } from '../model/basics/reading.ts';
import { ownMetricIds } from '../model/metrics/own-metrics.ts';
import { metricIds } from '../model/metrics/registry.ts';
import { labelOf } from '../model/sample/access.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import { clean, cleanLines } from '../text/clean.ts';
import { csvColumns } from './csv-columns.ts';
import type { Format } from './format.ts';

const memberColumns = ['at', 'cluster', 'member', 'name', 'endpoint', 'role', 'source', 'health', 'version'] as const;

/** The stable column order, followed by any metrics added since csv-columns.ts was generated. */
export const metricColumns: readonly string[] = [...new Set([...csvColumns, ...metricIds])];

/** Prints the header once, then one row per member and sample. Numbers are in base units, or empty if unknown. */
export const csv: Format = (view, _, isFirst = true) => {
  const rows = view.members.map((member) => toCsvRow(view, member).map(formatCsvCell));
  const lines = isFirst ? [[...memberColumns, ...metricColumns, ...ownMetricIds(view)], ...rows] : rows;
  return cleanLines(lines.map((row) => `${row.join(',')}\n`).join(''));
};

function toCsvRow(view: ClusterView, member: MemberView): (string | number | undefined)[] {
  // A removed metric keeps its column, which is empty.
  const readings: Readonly<Record<string, Reading | undefined>> = member.readings;
  return [
    new Date(view.at).toISOString(),
    view.clusterId,
    member.id,
    labelOf(member.sample),
    member.sample.endpoint,
    member.role,
    member.access,
    member.health,
    member.version,
    ...[...metricColumns, ...ownMetricIds(view)].map((id) => readings[id]?.value),
  ];
}

function formatCsvCell(value: string | number | undefined): string {
  if (value === undefined) return '';
  if (typeof value === 'number') return String(value);
  // Spreadsheets run a cell that starts with one of these characters as a formula.
  const text = clean(value).replace(/^(?=\s*[=+@-])/, "'");
  return /[",]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
