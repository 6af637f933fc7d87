import { describe, expect, test } from 'vitest';
import { makeSample, type Page, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { readHistogramWindow } from '../../../src/model/metrics/distributions.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';

const family = 'etcd_disk_wal_fsync_duration_seconds';
/** Between the second and the third sample. */
const restartedAtSeconds = startTimeMs / 1000 + 3;

/** The samples are two seconds apart. `false` is a failed poll. */
function makeSamples(...pages: readonly (Page | false)[]) {
  const samples: ClusterSample[] = pages.map((page, index) =>
    makeSample({ seconds: index * 2, members: { a: { page } } }),
  );
  return { oldest: 0, newest: samples.length - 1, sampleAt: (number: number) => samples[number] };
}

function makeFsyncPage(fast: number, slow: number, started = 1000): Page {
  return { process_start_time_seconds: started, [family]: { 0.001: fast, 0.002: slow, Infinity: 0 } };
}

function readCounts(samples: ReturnType<typeof makeSamples>, seconds: number, number = samples.newest) {
  const found = readHistogramWindow(samples, toMemberId('a'), family, seconds, number);
  if (found === undefined) return undefined;
  const [fast, slow, overflow] = found.buckets.counts;
  return { fast, slow, overflow, seconds: found.seconds };
}

describe('the window of a histogram', () => {
  test('holds its observations per bucket', () => {
    const samples = makeSamples(makeFsyncPage(5, 5), makeFsyncPage(8, 5), makeFsyncPage(10, 6));
    expect(readCounts(samples, 60)).toEqual({ fast: 5, slow: 1, overflow: 0, seconds: 4 });
    expect(readCounts(samples, 2)).toEqual({ fast: 2, slow: 1, overflow: 0, seconds: 2 });
    expect(readCounts(samples, 60, 1)).toEqual({ fast: 3, slow: 0, overflow: 0, seconds: 2 });
  });

  test('counts a restarted process from zero', () =>
    expect(
      readCounts(
        makeSamples(makeFsyncPage(500, 50), makeFsyncPage(510, 50), makeFsyncPage(7, 1, restartedAtSeconds)),
        60,
      ),
    ).toEqual({ fast: 17, slow: 1, overflow: 0, seconds: 4 }));

  test('bridges a failed poll', () =>
    expect(readCounts(makeSamples(makeFsyncPage(1, 0), false, makeFsyncPage(4, 0)), 60)).toEqual({
      fast: 3,
      slow: 0,
      overflow: 0,
      seconds: 4,
    }));

  test('is unknown without both a current and an earlier page', () => {
    expect(readCounts(makeSamples(makeFsyncPage(1, 0), false), 60)).toBeUndefined();
    expect(readCounts(makeSamples(makeFsyncPage(1, 0)), 60)).toBeUndefined();
    expect(
      readHistogramWindow(makeSamples(makeFsyncPage(1, 0), makeFsyncPage(2, 0)), 'nobody', family, 60, 1),
    ).toBeUndefined();
  });
});
