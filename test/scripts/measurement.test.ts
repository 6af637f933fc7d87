import { expect, test } from 'vitest';
import { type Measurement, pickQuantile, renderMeasurements, toRatio } from '../../scripts/bench/measurement.ts';

const makeMeasurement = (values: number[], more: Partial<Measurement> = {}): Measurement => ({
  label: 'x',
  unit: 'ms',
  values,
  ...more,
});

test('quantiles are measured values, not interpolated', () => {
  const hundred = Array.from({ length: 100 }, (_, at) => 100 - at);
  expect([pickQuantile(hundred, 0.5), pickQuantile(hundred, 0.95), pickQuantile(hundred, 1)]).toEqual([50, 95, 100]);
  expect(pickQuantile([7], 0.95)).toBe(7);
  expect(pickQuantile([], 0.5)).toBeNaN();
});

test('the table has one row per measurement', () => {
  const lines = renderMeasurements([makeMeasurement([1.234, 5, 1000], { note: 'why' })]).split('\n');
  expect(lines[2]?.split('|').map((cell) => cell.trim())).toEqual(['', 'x (why)', 'ms', '5', '1000', '3', '']);
});

test('a ratio compares with the other median and reports both', () => {
  const compared = toRatio('a', [10, 20, 90], 'b', [9, 10, 50]);
  expect(compared).toMatchObject({ label: 'a : b', unit: 'to 1', values: [1, 2, 9], note: '20 : 10 ms' });
});

test('a ratio to a program that is missing is not measured', () => {
  const compared = toRatio('a', [10], 'b', [], { unit: 'MB' });
  expect(compared.note).toBe('10 : - MB');
  expect(renderMeasurements([compared])).toMatch(/\| - +\| - +\| 0 +\|\n$/);
});
