import { expect, test } from 'vitest';
import { type Figure, figureTable, rank, ratio, verdict } from '../../scripts/bench/figure.ts';

const figure = (values: number[], more: Partial<Figure> = {}): Figure => ({ what: 'x', unit: 'ms', values, ...more });

test('ranks are values that were measured', () => {
  const hundred = Array.from({ length: 100 }, (_, at) => 100 - at);
  expect([rank(hundred, 0.5), rank(hundred, 0.95), rank(hundred, 1)]).toEqual([50, 95, 100]);
  expect(rank([7], 0.95)).toBe(7);
  expect(rank([], 0.5)).toBeNaN();
});

test('a budget is met, missed by a stated amount, or not measured', () => {
  expect(verdict(figure([1, 2, 300], { budget: 2 }))).toBe('ok');
  expect(verdict(figure([1, 2, 300], { budget: 2, judged: 'max' }))).toBe('over by 298');
  expect(verdict(figure([], { budget: 2 }))).toBe('not measured');
  expect(verdict(figure([1]))).toBe('');
});

test('the table has a line per figure with its numbers', () => {
  const lines = figureTable([figure([1.234, 5, 1000], { budget: 4, note: 'why' })]).split('\n');
  expect(lines[2]?.split('|').map((cell) => cell.trim())).toEqual([
    '',
    'x (why)',
    'ms',
    '5',
    '1000',
    '3',
    '4',
    'over by 1',
    '',
  ]);
});

test('a ratio compares with the other median and reports both', () => {
  const compared = ratio('a', [10, 20, 90], 'b', [9, 10, 50], { budget: 1.5 });
  expect(compared).toMatchObject({ what: 'a : b', unit: 'to 1', values: [1, 2, 9], note: '20 : 10 ms' });
  expect(verdict(compared)).toBe('over by 0.500');
});

test('a ratio to a program that is missing is not measured', () => {
  const compared = ratio('a', [10], 'b', [], { unit: 'MB' });
  expect(compared.note).toBe('10 : - MB');
  expect(verdict(compared)).toBe('not measured');
});
