import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Buckets, makeMetricSet, type Page } from '../../../lab/samples/samples.ts';
import { computeBucketIncrease, computeIncrease } from '../../../src/model/history/increase.ts';

const makeMetricPair = (from: Page, to: Page, restarted = false) => ({
  from: makeMetricSet(from),
  to: makeMetricSet(to),
  restarted,
});

describe('computeIncrease', () => {
  test('is the difference', () => expect(computeIncrease(makeMetricPair({ x: 5 }, { x: 12 }), 'x')).toBe(7));
  test('is the new value after a decrease', () =>
    expect(computeIncrease(makeMetricPair({ x: 500 }, { x: 12 }), 'x')).toBe(12));
  test('is the new value after a restart, even if it exceeds the old one', () =>
    expect(computeIncrease(makeMetricPair({ x: 5 }, { x: 12 }, true), 'x')).toBe(12));
  test('is undefined without the family on either page', () => {
    expect(computeIncrease(makeMetricPair({ y: 1 }, { x: 12 }), 'x')).toBeUndefined();
    expect(computeIncrease(makeMetricPair({ x: 1 }, { y: 12 }), 'x')).toBeUndefined();
  });
  test('treats a new series as grown from 0, and a vanished one as unchanged', () => {
    expect(computeIncrease(makeMetricPair({ 'x{m="a"}': 5 }, { 'x{m="a"}': 6, 'x{m="b"}': 3 }), 'x')).toBe(4);
    expect(computeIncrease(makeMetricPair({ 'x{m="a"}': 5, 'x{m="b"}': 3 }, { 'x{m="a"}': 6 }), 'x')).toBe(1);
  });
  test('sums only matching series, and is 0 if none match', () => {
    const both = makeMetricPair({ 'x{c="OK"}': 5, 'x{c="Bad"}': 1 }, { 'x{c="OK"}': 9, 'x{c="Bad"}': 2 });
    expect(computeIncrease(both, 'x', { c: ['Bad', 'Worse'] })).toBe(1);
    expect(computeIncrease(both, 'x', { c: { not: ['Bad'] } })).toBe(4);
    expect(computeIncrease(both, 'x', { c: 'Worse' })).toBe(0);
  });
  test('is unknown for a non-numeric value', () =>
    expect(computeIncrease(makeMetricPair({ x: 5 }, { x: Number.NaN }), 'x')).toBeUndefined());

  test('is never negative and never exceeds the true increase across resets', async () => {
    const steps = fc.array(fc.record({ grows: fc.nat(1000), resets: fc.boolean() }), { minLength: 1, maxLength: 20 });
    await fc.assert(
      fc.property(fc.nat(1e6), steps, (start, moves) => {
        let value = start;
        let truth = 0;
        let counted = 0;
        for (const { grows, resets } of moves) {
          const before = value;
          value = (resets ? 0 : value) + grows;
          truth += grows;
          const grown = computeIncrease(makeMetricPair({ x: before }, { x: value }, resets), 'x') ?? Number.NaN;
          expect(grown).toBeGreaterThanOrEqual(0);
          counted += grown;
        }
        expect(counted).toBe(truth);
        return true;
      }),
    );
  });

  test('may undercount undetected resets, but never overcounts', async () => {
    await fc.assert(
      fc.property(fc.nat(1e6), fc.nat(1e6), (before, grows) => {
        const grown = computeIncrease(makeMetricPair({ x: before }, { x: grows }), 'x') ?? Number.NaN;
        // The counter was reset, and has since reached `grows`. Only a decrease reveals the reset.
        return grown === (grows < before ? grows : grows - before);
      }),
    );
  });
});

describe('computeBucketIncrease', () => {
  const page = (h: Buckets): Page => ({ h });

  test('is the observations per bucket', () =>
    expect(
      computeBucketIncrease(makeMetricPair(page({ 1: 5, 2: 1, Infinity: 0 }), page({ 1: 7, 2: 4, Infinity: 1 })), 'h'),
    ).toEqual({
      bounds: [1, 2, Number.POSITIVE_INFINITY],
      counts: [2, 3, 1],
    }));

  test('resets all buckets when one decreases', () =>
    expect(
      computeBucketIncrease(makeMetricPair(page({ 1: 50, 2: 1, Infinity: 0 }), page({ 1: 1, 2: 60, Infinity: 0 })), 'h')
        ?.counts,
    ).toEqual([1, 60, 0]));

  test('is unknown across a change of buckets', () => {
    expect(
      computeBucketIncrease(makeMetricPair(page({ 1: 5, Infinity: 0 }), page({ 1: 7, 2: 4, Infinity: 1 })), 'h'),
    ).toBeUndefined();
    expect(computeBucketIncrease(makeMetricPair({ x: 1 }, page({ 1: 7, Infinity: 1 })), 'h')).toBeUndefined();
  });

  test('counts a new labeled histogram from 0, such as round trips to a peer', () => {
    const born = makeMetricPair({ x: 1 }, { 'h{To="x"}': { 1: 3, Infinity: 1 } });
    expect(computeBucketIncrease(born, 'h', { To: 'x' })?.counts).toEqual([3, 1]);
  });

  test('adds up the label sets of a bucket', () => {
    const both = makeMetricPair(
      { 'h{To="x"}': { 1: 1, Infinity: 0 }, 'h{To="y"}': { 1: 1, Infinity: 0 } },
      { 'h{To="x"}': { 1: 3, Infinity: 1 }, 'h{To="y"}': { 1: 6, Infinity: 0 } },
    );
    expect(computeBucketIncrease(both, 'h')?.counts).toEqual([7, 1]);
    expect(computeBucketIncrease(both, 'h', { To: 'x' })?.counts).toEqual([2, 1]);
  });

  test('never has a negative bucket', async () => {
    const counts = fc.array(fc.nat(100), { minLength: 4, maxLength: 4 });
    const histogram = ([a = 0, b = 0, c = 0, d = 0]: number[]) => page({ 1: a, 2: b, 4: c, Infinity: d });
    await fc.assert(
      fc.property(counts, counts, fc.boolean(), (from, to, restarted) => {
        const seen = computeBucketIncrease(makeMetricPair(histogram(from), histogram(to), restarted), 'h');
        const all = to.reduce((sum, count) => sum + count, 0);
        expect(seen?.counts.every((count) => count >= 0)).toBe(true);
        expect(seen?.counts.reduce((sum, count) => sum + count, 0)).toBeLessThanOrEqual(all);
        return true;
      }),
    );
  });
});
