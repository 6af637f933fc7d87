import { describe, expect, test } from 'vitest';
import { type MemberPlan, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { createHistory } from '../../../src/model/history/history.ts';
import type { Moment } from '../../../src/model/history/moment.ts';

/** The moments of samples at these seconds. The history keeps only the newest `most` samples. */
function makeMoments(seconds: readonly number[], most = 1000, c: (at: number) => MemberPlan | 'down' = () => ({})) {
  const history = createHistory(3 * most);
  const moments = seconds.map((at) => history.push(sampleCluster(at, { c: c(at) })));
  const at = (number: number) => moments[number] as Moment;
  return { at, last: at(moments.length - 1) };
}

const listSampleNumbers = (moments: readonly Moment[]) => moments.map(({ sampleNumber }) => sampleNumber);

test('a moment gives no access to later samples', () => {
  const { at } = makeMoments([0, 2, 4, 6, 8], 1000, (second) => (second >= 6 ? 'down' : {}));
  const then = at(2);
  expect([then.earlier(2)?.sampleNumber, then.earlier(3)]).toEqual([2, undefined]);
  expect(listSampleNumbers(then.past(60))).toEqual([0, 1, 2]);
  expect(then.changes('allResponded').map(({ value }) => value)).toEqual([true]);
  expect(then.memberChanges(toMemberId('c'), 'access').map(({ value }) => value)).toEqual(['full']);
  expect(
    at(4)
      .memberChanges(toMemberId('c'), 'access')
      .map(({ value }) => value),
  ).toEqual(['full', 'down']);
});

describe('earlier history', () => {
  test('ends at a gap, but stays reachable by sample number', () => {
    const { at, last } = makeMoments([0, 2, 4, 604, 606]);
    expect([last.previous?.sampleNumber, at(3).previous]).toEqual([3, undefined]);
    expect([last.since(3600).sampleNumber, last.historySeconds()]).toEqual([3, 2]);
    expect([at(3).earlier(2)?.sampleNumber, last.oldest.sampleNumber]).toEqual([2, 0]);
  });

  test('ends at the oldest retained sample', () => {
    const { at, last } = makeMoments([0, 2, 4, 6, 8], 3);
    expect([last.oldest.sampleNumber, last.earlier(1), at(2).previous]).toEqual([2, undefined, undefined]);
    expect(listSampleNumbers(last.past(60))).toEqual([2, 3, 4]);
  });

  test('is selected by an inclusive range in seconds', () => {
    const { last } = makeMoments([0, 2, 4, 6, 8]);
    expect([0, 1.9, 2, 5, 8, 60].map((seconds) => last.since(seconds).sampleNumber)).toEqual([4, 4, 3, 2, 0, 0]);
    expect(last.findLast(({ sampleNumber }) => sampleNumber < 3)?.sampleNumber).toBe(2);
    expect([
      last.findLast(({ sampleNumber }) => sampleNumber < 3, 3),
      last.findLast(({ sampleNumber }) => sampleNumber === 4),
    ]).toEqual([undefined, last]);
  });
});

test("a condition's duration spans unknown samples but excludes trailing ones", () => {
  const { last } = makeMoments([0, 2, 4, 6, 8]);
  const measureSecondsWhile = (...known: (boolean | undefined)[]) =>
    last.secondsWhile(({ sampleNumber }) => known[sampleNumber]);
  expect(measureSecondsWhile(true, true, false, true, true)).toBe(2);
  expect(measureSecondsWhile(true, false, true, undefined, true)).toBe(4);
  expect(measureSecondsWhile(undefined, undefined, true, true, true)).toBe(4);
  expect(measureSecondsWhile(true, true, true, true, false)).toBe(0);
  expect(last.secondsWhile(() => true, 3)).toBe(4);
});
