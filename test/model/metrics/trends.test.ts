import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { makePage, makeSample, sampleCluster, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { createHistory } from '../../../src/model/history/history.ts';
import { Moment } from '../../../src/model/history/moment.ts';
import { metricIds } from '../../../src/model/metrics/registry.ts';
import { createTrends } from '../../../src/model/metrics/trends.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';

const feedMonitor = (samples: readonly ClusterSample[]) => {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (const sample of samples) monitor.push(sample);
  return monitor;
};
const makeSteadySamples = (count: number, step = 1) =>
  Array.from({ length: count }, (_, i) => sampleCluster(i * step, {}, { interval: step }));
const baseRequest = { memberId: toMemberId('a'), columns: 5, secondsPerColumn: 5 } as const;

describe('a trend', () => {
  test('has columns aligned to the clock, oldest first, empty before the first sample', () => {
    const trend = feedMonitor(makeSteadySamples(13)).trend({ ...baseRequest, metric: 'putsPerSecond' });
    expect(trend.startAt).toBe(startTimeMs - 10_000);
    expect(trend.values).toEqual([undefined, undefined, 10, 10, 10]);
    expect(trend.failed).toEqual([false, false, false, false, false]);
  });

  test('that is closed leaves out the open column, and is the same object until that closes', () => {
    const monitor = feedMonitor(makeSteadySamples(13));
    const getClosedTrend = () => monitor.trend({ ...baseRequest, metric: 'putsPerSecond', isClosed: true });
    const first = getClosedTrend();
    expect(first).toMatchObject({ startAt: startTimeMs - 15_000, values: [undefined, undefined, undefined, 10, 10] });
    monitor.push(sampleCluster(14, {}, { interval: 1 }));
    expect(getClosedTrend()).toBe(first);
    monitor.push(sampleCluster(15, {}, { interval: 1 }));
    expect(getClosedTrend().values).toEqual([undefined, undefined, 10, 10, 10]);
  });

  test('does not shift until the current column closes', () => {
    const monitor = feedMonitor(makeSteadySamples(11));
    const starts = [11, 12, 13, 14, 15].map((seconds) => {
      monitor.push(sampleCluster(seconds, {}, { interval: 1 }));
      return monitor.trend({ ...baseRequest, metric: 'putsPerSecond' }).startAt - startTimeMs;
    });
    expect(starts).toEqual([-10_000, -10_000, -10_000, -10_000, -5_000]);
  });

  test('never has more columns than requested, regardless of the clock', () => {
    const sample = { ...sampleCluster(0), at: 1e300 };
    expect(feedMonitor([sample]).trend({ ...baseRequest, metric: 'putsPerSecond' }).values).toHaveLength(5);
  });

  test('computes a quantile per column', () => {
    let slow = 0;
    const samples = Array.from({ length: 20 }, (_, i) => {
      if (i > 5 && i <= 10) slow += 50;
      return sampleCluster(
        i,
        {
          a: {
            page: makePage(i, {
              etcd_disk_wal_fsync_duration_seconds: { 0.002: i * 100, 0.032: 0, 0.064: slow, Infinity: 0 },
            }),
          },
        },
        { interval: 1 },
      );
    });
    const { values } = feedMonitor(samples).trend({ ...baseRequest, columns: 4, metric: 'walFsyncP99' });
    expect(values.map((value) => (value ?? 0) > 0.05)).toEqual([false, true, true, false]);
  });

  test('shows the maximum of a gauge', () => {
    const samples = Array.from({ length: 10 }, (_, i) =>
      sampleCluster(i, { a: { status: { dbSizeBytes: i === 3 ? 9e9 : 1e9 } } }, { interval: 1 }),
    );
    expect(feedMonitor(samples).trend({ ...baseRequest, columns: 2, metric: 'dbSizeBytes' }).values).toEqual([
      9e9, 1e9,
    ]);
  });

  test('a permission-denied poll does not count as failed', () => {
    const refused = { status: false, page: false, error: 'auth' } as const;
    const samples = Array.from({ length: 20 }, (_, i) => sampleCluster(i, { a: refused }, { interval: 1 }));
    expect(feedMonitor(samples).trend({ ...baseRequest, metric: 'putsPerSecond' }).failed).not.toContain(true);
  });

  test('leaves gaps empty and marks failed polls', () => {
    const samples = Array.from({ length: 20 }, (_, i) =>
      sampleCluster(i, i >= 5 && i < 12 ? { a: 'down' } : {}, { interval: 1 }),
    );
    const trend = feedMonitor(samples).trend({ ...baseRequest, columns: 4, metric: 'putsPerSecond' });
    expect(trend.values).toEqual([10, undefined, 10, 10]);
    expect(trend.failed).toEqual([false, true, true, false]);
  });

  test('draws nothing across a suspend, but continues across a clock step', () => {
    const slept = [0, 1, 2, 3, 4, 18, 19].map((seconds) => sampleCluster(seconds, {}, { interval: 1 }));
    expect(feedMonitor(slept).trend({ ...baseRequest, columns: 4, metric: 'putsPerSecond' }).values).toEqual([
      10,
      undefined,
      undefined,
      10,
    ]);
    const back = [0, 1, 2, 3, 4, 5, 6].map((seconds) =>
      sampleCluster(seconds, {}, { interval: 1, wallOff: seconds > 4 ? -600 : 0 }),
    );
    expect(feedMonitor(back).trend({ ...baseRequest, columns: 3, metric: 'putsPerSecond' }).values).toEqual([
      undefined,
      10,
      10,
    ]);
  });

  test('for a past moment does not depend on render order', () => {
    const samples = Array.from({ length: 60 }, (_, i) =>
      sampleCluster(i, { a: { page: makePage(i, { etcd_mvcc_put_total: i * i }) } }, { interval: 1 }),
    );
    const live = createMonitor({ windowSeconds: 60 });
    const request = { ...baseRequest, metric: 'putsPerSecond' } as const;
    const then = samples.map((sample) => {
      live.push(sample);
      return live.trend(request);
    });
    for (const number of [59, 0, 33, 12, 47]) expect(live.trend(request, number)).toEqual(then[number]);
    const late = feedMonitor(samples);
    for (const number of [59, 12, 33]) expect(late.trend(request, number)).toEqual(then[number]);
  });

  test('of an unknown member is all gaps', () => {
    const trend = feedMonitor(makeSteadySamples(5)).trend({
      ...baseRequest,
      memberId: 'nobody',
      metric: 'walFsyncP99',
    });
    expect(trend.values.every((value) => value === undefined)).toBe(true);
  });

  test('before the first sample is all gaps', () =>
    expect(createMonitor({ windowSeconds: 60 }).trend({ ...baseRequest, metric: 'walFsyncP99' }).values).toHaveLength(
      5,
    ));
});

test('a closed column is computed once, even when old samples are evicted', () => {
  const history = createHistory(60);
  const memberSpy = vi.spyOn(Moment.prototype, 'member');
  onTestFinished(() => memberSpy.mockRestore());
  const getTrend = createTrends();
  const costs = Array.from({ length: 200 }, (_, second) => {
    const moment = history.push(sampleCluster(second, {}, { interval: 1 }));
    memberSpy.mockClear();
    getTrend({ ...baseRequest, columns: 3, metric: 'putsPerSecond' }, moment, 60);
    return memberSpy.mock.calls.length;
  });
  expect(history.oldest).toBeGreaterThan(100);
  // The peak cost is the same as before any eviction, because the earlier columns stay cached.
  expect(Math.max(...costs.slice(100))).toBe(Math.max(...costs.slice(10, 18)));
});

test('caches past columns of all visible trends for any number of members', () => {
  const ids = [...'abcdefghijklmno'];
  const members = Object.fromEntries(ids.map((id) => [id, {}]));
  const history = createHistory();
  const moment = Array.from({ length: 30 }, (_, seconds) => history.push(makeSample({ seconds, members }))).at(-1);
  const memberSpy = vi.spyOn(Moment.prototype, 'member');
  onTestFinished(() => memberSpy.mockRestore());
  const getTrend = createTrends();
  const [first = 0, second = 0] = [1, 2].map(() => {
    memberSpy.mockClear();
    for (const id of ids)
      for (const metric of metricIds.slice(0, 8))
        getTrend({ ...baseRequest, memberId: toMemberId(id), metric }, moment, 60);
    return memberSpy.mock.calls.length;
  });
  expect(second).toBeLessThan(first / 2);
});
