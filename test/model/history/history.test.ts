import { describe, expect, test } from 'vitest';
import { makeSample, sampleCluster, startTimeMs } from '../../../lab/samples/samples.ts';
import { createHistory } from '../../../src/model/history/history.ts';
import { isGapBetween } from '../../../src/model/history/store/elapsed-time.ts';
import { createShape } from '../../../src/model/sample/metric-set.ts';

describe('history', () => {
  test('is empty at first', () => {
    const history = createHistory();
    expect([history.oldest, history.newest]).toEqual([-1, -1]);
    expect(history.at(0)).toBeUndefined();
    expect(history.sampleNumberAt(startTimeMs)).toBe(-1);
  });

  test('numbers samples in order and keeps the numbers after eviction', () => {
    const history = createHistory(30);
    for (let i = 0; i < 2000; i++) expect(history.push(sampleCluster(i * 2)).sampleNumber).toBe(i);
    expect([history.oldest, history.newest]).toEqual([1990, 1999]);
    expect(history.at(1990)?.at).toBe(startTimeMs + 1990 * 2000);
    expect(history.at(1989)).toBeUndefined();
    expect(history.at(2000)).toBeUndefined();
    expect(history.sampleNumberAt(startTimeMs)).toBe(1990);
  });

  test('retains at most an hour of seven members at a two-second interval', () => {
    const names = [...'abcdefg'].map((name) => [name, {}] as const);
    const seven = makeSample({ seconds: 0, members: Object.fromEntries(names) });
    const history = createHistory();
    for (let i = 0; i < 2_000; i++) history.push({ ...seven, mono: i * 2_000, at: startTimeMs + i * 2_000 });
    expect(history.newest - history.oldest + 1).toBe(1_800);
  });

  test('keeps the newest sample even if it alone exceeds the limit', () => {
    const history = createHistory(1);
    for (let i = 0; i < 5; i++) history.push(sampleCluster(i * 2));
    expect([history.oldest, history.newest]).toEqual([4, 4]);
  });

  test('stays within its byte limit with large pages', () => {
    const keys = Array.from({ length: 10_000 }, (_, index) => `etcd_a{b="${index}"}`);
    const shape = createShape(keys);
    const largest = 20 * 8 * keys.length;
    const history = createHistory(undefined, largest);
    for (let i = 0; i < 100; i++) {
      const sample = makeSample({ seconds: i * 2, members: { a: { page: { etcd_a: 1 } } } });
      const members = sample.members.map((one) => ({
        ...one,
        ...(one.metrics && { metrics: { ...one.metrics, set: { shape, values: new Float64Array(keys.length) } } }),
      }));
      history.push({ ...sample, members });
    }
    const held = history.newest - history.oldest + 1;
    expect(held).toBeGreaterThan(10);
    expect(held).toBeLessThanOrEqual(20);
  });

  test('includes series in the size of pages whose series keep changing', () => {
    const history = createHistory(undefined, 1_000_000);
    for (let i = 0; i < 100; i++) {
      const page = Object.fromEntries(Array.from({ length: 300 }, (_, index) => [`etcd_a{b="${i}-${index}"}`, 1]));
      history.push(makeSample({ seconds: i * 2, members: { a: { page } } }));
    }
    expect(history.newest - history.oldest + 1).toBeLessThan(15);
  });

  test('finds the last sample at or before a wall time', () => {
    const history = createHistory();
    for (let i = 0; i < 10; i++) history.push(sampleCluster(i * 2));
    expect(history.sampleNumberAt(startTimeMs + 6000)).toBe(3);
    expect(history.sampleNumberAt(startTimeMs + 7999)).toBe(3);
    expect(history.sampleNumberAt(startTimeMs - 1)).toBe(0);
    expect(history.sampleNumberAt(startTimeMs + 1e9)).toBe(9);
  });

  test('finds times before and after a backward clock jump', () => {
    const history = createHistory();
    for (let i = 0; i < 5; i++) history.push(sampleCluster(i * 2));
    for (let i = 5; i < 10; i++) history.push(sampleCluster(i * 2, {}, { wallOff: -3600 }));
    expect(history.sampleNumberAt(startTimeMs + 4000)).toBe(9);
    expect(history.sampleNumberAt(startTimeMs + 14_000 - 3_600_000)).toBe(7);
    expect(history.sampleNumberAt(startTimeMs + 4000 - 3_600_000)).toBe(2);
  });

  test('shares identical lists', () => {
    const history = createHistory();
    history.push(sampleCluster(0));
    history.push(sampleCluster(2));
    const [first, second] = [history.at(0), history.at(1)].map((moment) => moment?.sample.members[0]);
    expect(second?.peerUrls).toBe(first?.peerUrls);
    expect(second?.status?.errors).toBe(first?.status?.errors);
    expect(second?.metrics?.set.shape).toBe(first?.metrics?.set.shape);
  });
});

describe('isGapBetween', () => {
  const isGapAfter = (seconds: number, wallOff = 0, interval = 2) =>
    isGapBetween(sampleCluster(100, {}, { interval }), sampleCluster(100 + seconds, {}, { wallOff, interval }));

  test.each([
    [2, 0, 2, false],
    [9.9, 0, 2, false],
    [10.1, 0, 2, true],
    [80, 0, 30, false],
    [100, 0, 30, true],
    [2, 1.9, 2, false],
    [2, 2.1, 2, true],
    [2, -3600, 2, true],
    [2, 3600, 2, true],
    [30, 20, 30, false],
    [0, 0, 2, true],
    [-50, 52, 2, true],
  ])('%d s later, wall clock off by %d s, interval %d s: %s', (seconds, wallOff, interval, expected) =>
    expect(isGapAfter(seconds, wallOff, interval)).toBe(expected),
  );
});
