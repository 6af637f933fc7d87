import { describe, expect, test } from 'vitest';
import { makePage, sampleCluster } from '../../../../lab/samples/samples.ts';
import { listFindingsFor, listUnmeasuredFor, sampleEvery } from '../check-findings.ts';

describe('clock-skew', () => {
  const clocks = (c: number, error: number) => (at: number) => {
    const clock = (offset: number) => ({ page: makePage(at), clock: { offsetSeconds: offset, errorSeconds: error } });
    return { a: clock(0.1), b: clock(-0.1), c: clock(c) };
  };
  test('reports only a clock that is definitely more than a second off', () => {
    expect(listFindingsFor('clock-skew', [sampleCluster(0, clocks(5, 0.55)(0))])).toMatchObject([
      {
        severity: 'warning',
        subjectName: 'c',
        text: expect.stringMatching(/^clock is 5\.1 s ahead of the other members \(at least 3\.8 s\)/),
      },
    ]);
    expect(listFindingsFor('clock-skew', [sampleCluster(0, clocks(-5, 0.55)(0))])).toMatchObject([
      { text: expect.stringContaining('behind') },
    ]);
    expect(listFindingsFor('clock-skew', [sampleCluster(0, clocks(1.5, 0.55)(0))])).toEqual([]);
  });
  test('intersecting the bounds of many responses reveals skew that one cannot', () => {
    const makeClockPlan = (at: number) => {
      const spread = ((at * 7) % 10) / 10 - 0.5;
      const clock = (offset: number) => ({
        page: makePage(at),
        clock: { offsetSeconds: offset + spread, errorSeconds: 0.55 },
      });
      return { a: clock(0), b: clock(0), c: clock(1.6) };
    };
    expect(listFindingsFor('clock-skew', sampleEvery(2, 2, makeClockPlan))).toEqual([]);
    expect(listFindingsFor('clock-skew', sampleEvery(2, 40, makeClockPlan))).toMatchObject([{ subjectName: 'c' }]);
  });
  test('unknown while the uncertainty exceeds the threshold', () => {
    expect(listUnmeasuredFor('clock-skew', [sampleCluster(0, clocks(9, 3)(0))])[0]).toMatchObject({
      text: 'only accurate to 3 s',
    });
    expect(listUnmeasuredFor('clock-skew', [sampleCluster(0)])[0]).toMatchObject({
      text: 'its responses have no Date header',
    });
  });
});
