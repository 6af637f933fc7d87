import type { Levels, MetricEntry } from '../../model/metrics/registry.ts';

/** A vertical axis: where a value lies between bottom (0) and top (1). */
export type Axis = { readonly low: number; readonly high: number; heightOf(value: number): number };

type Values = readonly (number | undefined)[];

/** The height of a value on the chart: those beyond the axis lie on its ends. */
export function clip(height: number): number {
  return Number.isNaN(height) ? 0 : Math.max(0, Math.min(1, height));
}

/**
 * The axis of a metric. With bounds it is logarithmic and has the warning in sight; it grows in steps of 1, 2, 5, so that it stands still while
 * the values only move a little. `auto`, or no bounds: linear from 0 to the highest value in sight.
 */
export function axisOf(
  { unit }: Pick<MetricEntry, 'unit'>,
  levels: Levels | undefined,
  values: Values,
  auto: boolean,
): Axis {
  const finite = values.filter((value) => value !== undefined && Number.isFinite(value)) as number[];
  const highest = Math.max(0, ...finite);
  const warning = levels?.warning;
  if (unit === 'ratio' && !auto) return linear(1);
  if (auto || warning === undefined || levels?.below) return linear(roundUp(highest));
  const high = Math.max(4 * warning, highest > 0 ? roundUp(highest) : 0);
  if (unit !== 'seconds') return logarithmic(Math.min(1, roundDown(warning / 10)), high);
  const lowest = Math.min(warning / 10, ...finite.filter((value) => value > 0));
  // The p99 of a bucket lies just under its end: 0.99 ms is not worth a further step of the scale.
  return logarithmic(roundDown(lowest * 1.02), high);
}

/** The axis for lines on so many rows, each of which holds many values: what is beyond the warning never lies in the row of the warning. */
export function withBoundApart(axis: Axis, levels: Levels | undefined, rows: number): Axis {
  const { warning, below } = levels ?? {};
  if (warning === undefined || warning <= axis.low || warning >= axis.high || rows < 3) return axis;
  const step = 1 / (rows - 1);
  const bound = Math.max(step, Math.min(1 - step, Math.round(axis.heightOf(warning) / step) * step));
  const [over, under] = below ? [bound, bound - step] : [bound + step, bound];
  const heightOf = (value: number) => {
    if (value === warning) return bound;
    return value > warning ? Math.max(over, axis.heightOf(value)) : Math.min(under, axis.heightOf(value));
  };
  return { ...axis, heightOf };
}

function linear(high: number): Axis {
  return { low: 0, high, heightOf: (value) => value / high };
}

function logarithmic(low: number, high: number): Axis {
  const range = Math.log(high / low);
  return { low, high, heightOf: (value) => (value > low ? Math.log(value / low) / range : 0) };
}

const steps = [1, 2, 5, 10];

/** The next of 1, 2, 5, 10, 20, ... from a value on; 1 for nothing at all. */
export function roundUp(value: number): number {
  if (!(value > 0)) return 1;
  const unit = 10 ** Math.floor(Math.log10(value) + 1e-9);
  return unit * (steps.find((step) => step >= value / unit - 1e-9) ?? 10);
}

function roundDown(value: number): number {
  const unit = 10 ** Math.floor(Math.log10(value) + 1e-9);
  return unit * (steps.findLast((step) => step <= value / unit + 1e-9) ?? 1);
}
