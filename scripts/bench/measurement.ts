import { sum } from '../../src/util/math.ts';

/** One row of the result table. */
export type Measurement = {
  readonly label: string;
  readonly unit: string;
  readonly values: readonly number[];
  readonly note?: string | undefined;
};

/** Returns the nearest-rank quantile, or NaN for no values. */
export function pickQuantile(values: readonly number[], quantile: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(quantile * sorted.length) - 1)] ?? Number.NaN;
}

export const getMean = (values: readonly number[]): number => sum(values) / values.length;

/** Expresses `values` as multiples of the median of a reference that was measured alongside them. */
export function toRatio(
  what: string,
  values: readonly number[],
  referenceName: string,
  referenceValues: readonly number[],
  { unit = 'ms' }: { readonly unit?: string } = {},
): Measurement {
  const reference = pickQuantile(referenceValues, 0.5);
  return {
    label: `${what} : ${referenceName}`,
    unit: 'to 1',
    values: values.map((value) => value / reference),
    note: `${formatNumber(pickQuantile(values, 0.5))} : ${formatNumber(reference)} ${unit}`,
  };
}

/** Renders a Markdown table. */
export function renderMeasurements(measurements: readonly Measurement[]): string {
  const head = ['figure', 'unit', 'median', 'p95', 'runs'];
  const rows = measurements.map((measurement) => [
    measurement.note === undefined ? measurement.label : `${measurement.label} (${measurement.note})`,
    measurement.unit,
    formatNumber(pickQuantile(measurement.values, 0.5)),
    formatNumber(pickQuantile(measurement.values, 0.95)),
    String(measurement.values.filter((value) => !Number.isNaN(value)).length),
  ]);
  const table = [head, ...rows];
  const widths = head.map((_, column) => Math.max(...table.map((row) => row[column]?.length ?? 0)));
  const renderRow = (row: readonly string[]) =>
    `| ${row.map((text, index) => text.padEnd(widths[index] ?? 0)).join(' | ')} |\n`;
  return [head, widths.map((width) => '-'.repeat(width)), ...rows].map(renderRow).join('');
}

function formatNumber(value: number): string {
  if (Number.isNaN(value)) return '-';
  return value >= 100 || Number.isInteger(value) ? value.toFixed(0) : value.toPrecision(3);
}
