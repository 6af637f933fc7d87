import { describe, expect, test } from 'vitest';
import {
  type MemberPlan,
  makePage,
  makeSample,
  type Page,
  sampleCluster,
  startTimeMs,
  toMemberId,
  withRead,
} from '../../../lab/samples/samples.ts';
import type { MetricId } from '../../../src/model/metrics/registry.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';

const buildView = (samples: readonly ClusterSample[], windowSeconds = 60) => {
  const monitor = createMonitor({ windowSeconds });
  for (const sample of samples) monitor.push(sample);
  if (!monitor.latest) throw new Error('no view');
  return monitor.latest;
};
const getReadings = (samples: readonly ClusterSample[], name = 'a', windowSeconds = 60) => {
  const member = buildView(samples, windowSeconds).members.find(({ id }) => id === toMemberId(name));
  if (!member) throw new Error(`no member ${name}`);
  return member.readings;
};
/** The fsync reading of the first member after each sample. */
const listFsyncReadings = (samples: readonly ClusterSample[]) => {
  const monitor = createMonitor({ windowSeconds: 60 });
  return samples.map((sample) => monitor.push(sample).members[0]?.readings.walFsyncP99);
};
const sampleEveryTwoSeconds = (
  count: number,
  page: (seconds: number) => Page,
  plan: (seconds: number) => MemberPlan = () => ({}),
) =>
  Array.from({ length: count }, (_, i) =>
    withRead(makeSample({ seconds: i * 2, members: { a: { page: page(i * 2), ...plan(i * 2) } } })),
  );

describe('an unknown reading', () => {
  const reason = (metric: MetricId, sample: ClusterSample, name = 'a') =>
    getReadings([sample], name)[metric].unknown?.reason;

  test('gives the reason: down', () => {
    expect(reason('walFsyncP99', sampleCluster(0, { b: 'down' }), 'b')).toBe('down');
    expect(reason('dbSizeBytes', sampleCluster(0, { b: 'down' }), 'b')).toBe('down');
    expect(reason('raftIndexLag', sampleCluster(0, { b: 'down' }), 'b')).toBe('down');
  });
  test('gives the reason: no metrics', () => {
    const sample = sampleCluster(0, { b: { page: false } });
    expect(reason('walFsyncP99', sample, 'b')).toBe('no-metrics');
    expect(reason('quotaUsedRatio', sample, 'b')).toBe('no-metrics');
    expect(getReadings([sample], 'b').dbSizeBytes).toMatchObject({ value: 20_000_000, level: 'ok' });
  });
  test('gives the reason: not exposed', () => {
    expect(reason('secondsSinceCompaction', sampleCluster(0))).toBe('not-exposed');
    expect(reason('peerRttP99', sampleCluster(0))).toBe('no-observations');
    const justStarted = { page: makePage(0, { process_start_time_seconds: startTimeMs / 1000 - 5 }) };
    expect(reason('peerRttP99', sampleCluster(0, { a: justStarted, b: justStarted }))).toBe('collecting');
  });
  test('gives the reason: a single member has no peers', () =>
    expect(reason('peerRttP99', makeSample({ seconds: 0, members: { a: { page: makePage(0) } } }))).toBe('no-peers'));
  test('gives the reason: a second sample is needed', () =>
    expect(getReadings([sampleCluster(0)]).walFsyncP99).toEqual({
      level: 'unknown',
      unknown: { reason: 'collecting', secondsLeft: 2 },
    }));
  test('gives the reason: no observations', () =>
    expect(getReadings([sampleCluster(0), sampleCluster(2, { a: { page: makePage(0) } })]).walFsyncP99.unknown).toEqual(
      {
        reason: 'no-observations',
      },
    ));
  test('gives the reason: not requested', () =>
    expect(reason('linearizableReadSeconds', makeSample({ seconds: 0, members: { a: {} } }))).toBe('not-asked'));
  test('is never a number', () => {
    const { readings: all } = buildView([sampleCluster(0, { b: 'down' })]).members[1] ?? {};
    for (const reading of Object.values(all ?? {}))
      expect(reading).toMatchObject({ level: 'unknown', unknown: { reason: expect.any(String) } });
    expect(Object.values(all ?? {}).filter(({ value }) => value !== undefined)).toEqual([]);
  });
});

describe('windows', () => {
  test('report how much history they cover while filling', () => {
    expect(getReadings([sampleCluster(0), sampleCluster(2), sampleCluster(4)]).walFsyncP99).toMatchObject({
      windowSeconds: 4,
      observations: 400,
      level: 'ok',
      bucket: [0, 0.002],
    });
    expect(getReadings([sampleCluster(0), sampleCluster(2)]).leaderChanges).toMatchObject({
      value: 0,
      windowSeconds: 2,
    });
  });
  test('cover their whole duration once full', () => {
    const samples = Array.from({ length: 100 }, (_, i) => sampleCluster(i * 2));
    expect(getReadings(samples).walFsyncP99).toMatchObject({ windowSeconds: 60, observations: 6000 });
    expect(getReadings(samples, 'a', 10).walFsyncP99).toMatchObject({ windowSeconds: 10, observations: 1000 });
  });
  test('shorter than the interval use the previous page', () => {
    const samples = [0, 15, 30].map((seconds) => sampleCluster(seconds, {}, { interval: 15 }));
    expect(getReadings(samples, 'a', 5).putsPerSecond).toMatchObject({ value: 10, windowSeconds: 15 });
  });
});

describe('clocks', () => {
  test('a clock jump in either direction causes no false rate or spike', () => {
    for (const wallOff of [3600, -3600]) {
      const samples = [0, 2, 4, 6, 8].map((seconds) => sampleCluster(seconds, {}, seconds > 4 ? { wallOff } : {}));
      expect([undefined, 10]).toContain(getReadings(samples.slice(0, 4)).putsPerSecond.value);
      expect(getReadings(samples).putsPerSecond.value).toBe(10);
    }
  });
  test('does not average across a system suspend', () => {
    const samples = [0, 2, 4, 3604, 3606].map((seconds) => sampleCluster(seconds));
    expect(getReadings(samples).putsPerSecond).toMatchObject({ value: 10, windowSeconds: 2 });
    expect(getReadings(samples.slice(0, 4)).putsPerSecond.value).toBeUndefined();
  });
  test('rates use the scrape time, not the sample time', () => {
    const late = sampleCluster(2, { a: { page: makePage(2.5), mono: 1_002_500 } });
    expect(getReadings([sampleCluster(0), late]).putsPerSecond.value).toBeCloseTo(10, 6);
  });
});

describe('a restart', () => {
  const start = startTimeMs / 1000;
  const before = (seconds: number) => ({
    ...makePage(10_000 + seconds),
    etcd_server_proposals_committed_total: 5_000_000 + seconds,
  });
  const after = (seconds: number) => ({
    ...makePage(seconds - 20),
    process_start_time_seconds: start + 19,
    process_cpu_seconds_total: 0.1,
    etcd_server_proposals_committed_total: seconds < 22 ? 0 : 5_000_000 + seconds,
  });
  const run = sampleEveryTwoSeconds(30, (seconds) => (seconds < 20 ? before(seconds) : after(seconds)));

  test('causes no negative value or spike', () => {
    for (let count = 2; count <= run.length; count++) {
      const { putsPerSecond, walFsyncP99, cpuCores, proposalsCommittedPerSecond } = getReadings(run.slice(0, count));
      expect(putsPerSecond.value).toBeGreaterThanOrEqual(0);
      expect(putsPerSecond.value).toBeLessThanOrEqual(10.01);
      expect(walFsyncP99.observations).toBeLessThanOrEqual(count * 200);
      expect(cpuCores.value).toBeLessThanOrEqual(0.06);
      expect(proposalsCommittedPerSecond.value ?? 0).toBeGreaterThanOrEqual(0);
      expect(proposalsCommittedPerSecond.value ?? 0).toBeLessThanOrEqual(1.01);
    }
  });

  test('is not inferred from start time jitter or a host clock change', () => {
    const wobble = sampleEveryTwoSeconds(10, (seconds) => ({
      ...makePage(seconds),
      process_start_time_seconds: start - 3600 + (seconds % 4) * 0.2,
    }));
    expect(buildView(wobble).members[0]?.health).toBe('ok');
    const set = sampleEveryTwoSeconds(10, (seconds) => ({
      ...makePage(seconds),
      process_start_time_seconds: start - 9999 + (seconds > 9 ? 3600 : 0),
    }));
    expect(buildView(set).members[0]?.health).toBe('ok');
    expect(getReadings(set).putsPerSecond.value).toBeCloseTo(10, 6);
  });

  test('is detected by start time alone when the new counters exceed the old', () => {
    const page = (startedAt: number, puts: number) => ({
      process_start_time_seconds: startedAt,
      process_cpu_seconds_total: 0.2,
      etcd_mvcc_put_total: puts,
    });
    const samples = [page(start - 5, 4), page(start + 1, 10)].map((young, i) =>
      withRead(makeSample({ seconds: i * 2, members: { a: { page: young } } })),
    );
    expect(getReadings(samples).putsPerSecond.value).toBe(5);
    expect(buildView(samples).members[0]?.health).toBe('RESTARTED');
  });

  test('is seen without a start time too', () => {
    const { process_start_time_seconds: _, ...young } = makePage(2);
    const { process_start_time_seconds: __, ...old } = makePage(5000);
    const samples = [old, young].map((page, i) => makeSample({ seconds: i * 2, members: { a: { page } } }));
    expect(getReadings(samples).putsPerSecond.value).toBeCloseTo(10, 6);
  });
});

describe('levels', () => {
  /** A threshold from the config file applies to every window, even if it equals the default. */
  const getConfiguredLevel = (samples: readonly ClusterSample[]) => {
    const monitor = createMonitor({ windowSeconds: 60, thresholds: { metrics: { walFsyncP99: { warning: 0.01 } } } });
    return samples.map((sample) => monitor.push(sample)).at(-1)?.members[0]?.readings.walFsyncP99.level;
  };
  const slow = (fast: number, slowOnes: number) => [
    makeSample({
      seconds: 0,
      members: {
        a: {
          page: { etcd_disk_wal_fsync_duration_seconds: { 0.008: 0, 0.016: 0, 0.032: 0, 1: 0, 2: 0, Infinity: 0 } },
        },
      },
    }),
    makeSample({
      seconds: 2,
      members: {
        a: {
          page: {
            etcd_disk_wal_fsync_duration_seconds: { 0.008: fast, 0.016: 0, 0.032: slowOnes, 1: 0, 2: 0, Infinity: 0 },
          },
        },
      },
    }),
  ];
  const level = (fast: number, slowOnes: number) => getConfiguredLevel(slow(fast, slowOnes));

  test('follow the thresholds', () => {
    expect(level(1000, 0)).toBe('ok');
    expect(level(1000, 50)).toBe('warning');
  });
  test('ignore a few slow writes, but not five of fifty', () => {
    expect(level(50, 1)).toBe('unknown');
    expect(level(140, 4)).toBe('unknown');
    expect(level(50, 5)).toBe('warning');
  });
  test("a percentile exceeds a threshold inside a bucket only if the bucket's mean does", () => {
    const commits = (milliseconds: number) => {
      const family = 'etcd_disk_backend_commit_duration_seconds';
      const page = (count: number): Page => ({
        [`${family}_bucket{le="0.128"}`]: 0,
        [`${family}_bucket{le="0.256"}`]: count,
        [`${family}_bucket{le="+Inf"}`]: count,
        [`${family}_sum`]: (count * milliseconds) / 1000,
      });
      const at = (seconds: number) => makeSample({ seconds, members: { a: { page: page(seconds * 20) } } });
      return getReadings([at(0), at(2)]).backendCommitP99;
    };
    expect(commits(163)).toMatchObject({ value: expect.closeTo(0.2547, 4), level: 'warning' });
    expect(commits(252)).toMatchObject({ level: 'critical' });
  });
  test('below ten observations half must be slow', () => {
    expect(level(6, 2)).toBe('unknown');
    expect(level(3, 3)).toBe('warning');
    expect(level(0, 1)).toBe('unknown');
    expect(level(3, 0)).toBe('ok');
  });
  test('are critical only if enough observations exceed the critical threshold', () => {
    const page = (counts: number[]): Page => ({
      etcd_disk_wal_fsync_duration_seconds: {
        0.008: counts[0] ?? 0,
        0.016: 0,
        0.032: counts[1] ?? 0,
        1: 0,
        2: counts[2] ?? 0,
        Infinity: 0,
      },
    });
    const at = (counts: number[]) =>
      getConfiguredLevel([
        makeSample({ seconds: 0, members: { a: { page: page([]) } } }),
        makeSample({ seconds: 2, members: { a: { page: page(counts) } } }),
      ]);
    expect(at([50, 5, 1])).toBe('warning');
    expect(at([50, 5, 5])).toBe('critical');
  });
  describe('and their values are current', () => {
    const ended = 30;
    /** A disk with `perSecond` fsyncs, each 200 ms until `ended` and 1 ms after it. */
    const fsync = (seconds: number, perSecond: number) => {
      const page = (at: number): Page => ({
        etcd_disk_wal_fsync_duration_seconds: {
          0.002: Math.floor(perSecond * Math.max(0, at - ended)),
          0.128: 0,
          0.256: Math.floor(perSecond * Math.min(at, ended)),
          Infinity: 0,
        },
      });
      const samples = Array.from({ length: seconds + 1 }, (_, at) =>
        makeSample({ seconds: at, interval: 1, members: { a: { page: page(at) } } }),
      );
      return listFsyncReadings(samples);
    };
    test.each([20, 2, 1, 0.25])('with %d fsyncs a second', (perSecond) => {
      const bySecond = fsync(ended + 70, perSecond);
      expect(bySecond[ended]).toMatchObject({ level: 'warning', value: expect.closeTo(0.25, 1) });
      for (let after = perSecond < 1 ? 30 : 15; after < 70; after++) {
        const { level, value } = bySecond[ended + after] ?? {};
        expect([after, level, value]).toEqual([after, 'ok', expect.closeTo(0.002, 3)]);
      }
    });
    test('soon after a period in which all fsyncs were slow', () =>
      expect(
        fsync(ended + 2, 20)
          .slice(-2)
          .map((reading) => reading?.level),
      ).toEqual(['ok', 'ok']));
    test('but an intermittently slow disk is not healthy in between', () => {
      const page = (at: number): Page => ({
        etcd_disk_wal_fsync_duration_seconds: {
          0.002: 10_000 + at * 20,
          0.128: 0,
          0.256: Math.ceil(at / 5) * 20,
          Infinity: 0,
        },
      });
      const samples = Array.from({ length: 60 }, (_, at) =>
        makeSample({ seconds: at, interval: 1, members: { a: { page: page(at) } } }),
      );
      const levels = listFsyncReadings(samples).map((reading) => reading?.level);
      expect(new Set(levels.slice(12))).toEqual(new Set(['warning']));
    });
  });
  test('can be overridden in the config', () => {
    const monitor = createMonitor({
      windowSeconds: 60,
      thresholds: { metrics: { dbSizeBytes: { warning: 1 }, walFsyncP99: { warning: undefined } } },
    });
    for (const sample of slow(10, 1000)) monitor.push(sample);
    expect(monitor.latest?.members[0]?.readings.dbSizeBytes.level).toBe('warning');
    expect(monitor.latest?.members[0]?.readings.walFsyncP99.level).toBe('ok');
  });
});

describe('numbers', () => {
  const getPlanReadings = (plan: MemberPlan) => getReadings([makeSample({ seconds: 0, members: { a: plan } })]);

  test('the quota metric overrides a Status quota of 0, which means unknown', () => {
    expect(
      getPlanReadings({ page: { etcd_server_quota_backend_bytes: 100e6 }, status: { quotaBytes: 0 } }).quotaUsedRatio
        .value,
    ).toBe(0.2);
    expect(getPlanReadings({ page: false, status: { quotaBytes: 0 } }).quotaBytes.value).toBeUndefined();
  });
  test.each<[string, MemberPlan]>([
    ['metrics', { page: { etcd_server_quota_backend_bytes: -1 } }],
    ['Status', { page: false, status: { hasNoQuota: true } }],
  ])('a quota of -1 from %s means no quota, not an unknown one, and has no usage ratio', (_, plan) => {
    const { quotaBytes, quotaUsedRatio, secondsToQuota } = getPlanReadings(plan);
    for (const reading of [quotaBytes, quotaUsedRatio, secondsToQuota])
      expect(reading).toEqual({ level: 'ok', unknown: { reason: 'no-quota' } });
  });
  test('a huge quota is a number', () =>
    expect(getPlanReadings({ page: { etcd_server_quota_backend_bytes: 9e18 } }).quotaBytes.value).toBe(9e18));
  test('a member without gRPC still has its sizes', () =>
    expect(
      getPlanReadings({
        status: false,
        page: { etcd_mvcc_db_total_size_in_bytes: 7, etcd_mvcc_db_total_size_in_use_in_bytes: 3 },
      }).dbSizeBytes.value,
    ).toBe(7));
  test('a difference of a few entries is attributed to read timing', () => {
    const at = (seconds: number, lag: number) => {
      const raftIndex = BigInt(10_000 + seconds * 1000);
      return sampleCluster(seconds, {
        a: { status: { raftIndex } },
        b: { status: { raftIndex: raftIndex - BigInt(lag) } },
      });
    };
    expect(getReadings([at(0, 0), at(2, 4)], 'b').raftIndexLag.value).toBe(0);
    expect(getReadings([at(0, 0), at(2, 400)], 'b').raftIndexLag.value).toBe(400);
    expect(getReadings([at(0, 4)], 'b').raftIndexLag.value).toBe(4);
  });
  test('uptime and compaction age use the timestamps in the metrics; 0 means unset', () => {
    const page = { process_start_time_seconds: startTimeMs / 1000 - 90, etcd_debugging_mvcc_db_compaction_last: 0 };
    const { uptimeSeconds, secondsSinceCompaction } = getPlanReadings({ page });
    expect(uptimeSeconds.value).toBe(90);
    expect(secondsSinceCompaction.unknown).toEqual({ reason: 'no-observations' });
  });
  test('gRPC failures are a share of the calls', () => {
    const at = (seconds: number) =>
      makeSample({
        seconds,
        members: {
          a: {
            page: {
              'grpc_server_handled_total{grpc_code="OK"}': seconds * 99,
              'grpc_server_handled_total{grpc_code="Unavailable"}': seconds,
              'grpc_server_handled_total{grpc_code="Canceled"}': seconds * 0,
            },
          },
        },
      });
    expect(getReadings([at(0), at(2), at(4)]).grpcFailedRatio.value).toBeCloseTo(0.01, 6);
  });
  test('growth and the time to quota need some history', () => {
    const at = (seconds: number, grows: number) =>
      makeSample({
        seconds,
        members: {
          a: { page: { etcd_server_quota_backend_bytes: 100e6 }, status: { dbInUseBytes: 50e6 + seconds * grows } },
        },
      });
    const run = (seconds: number, grows: number) =>
      getReadings(Array.from({ length: seconds / 2 + 1 }, (_, i) => at(i * 2, grows)));
    const waits = { reason: 'collecting', secondsLeft: 582 };
    expect(run(18, 10_000).dbGrowthBytesPerSecond.unknown).toEqual(waits);
    expect(run(18, 10_000).secondsToQuota.unknown).toEqual(waits);
    const enough = run(600, 10_000);
    expect(enough.dbGrowthBytesPerSecond).toMatchObject({ windowSeconds: 600 });
    expect(enough.dbGrowthBytesPerSecond.value).toBeCloseTo(10_000, 3);
    expect(enough.secondsToQuota.value).toBeCloseTo(44e6 / 10_000, 0);
  });
  test('omits time to quota without growth, or beyond 24 times the history length', () => {
    const run = (grows: number) =>
      getReadings(
        Array.from({ length: 301 }, (_, i) =>
          makeSample({
            seconds: i * 2,
            members: {
              a: { page: { etcd_server_quota_backend_bytes: 100e6 }, status: { dbInUseBytes: 50e6 + i * 2 * grows } },
            },
          }),
        ),
      );
    expect(run(0).secondsToQuota.unknown).toEqual({ reason: 'no-observations' });
    expect(run(1000).dbGrowthBytesPerSecond.value).toBeCloseTo(1000, 3);
    expect(run(1000).secondsToQuota).toMatchObject({ unknown: { reason: 'no-observations' } });
    expect(run(1000).secondsToQuota.value).toBeUndefined();
  });
});
