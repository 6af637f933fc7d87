import { describe, expect, test } from 'vitest';
import { makePage, type Page, sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import type { CheckId } from '../../../src/model/core/check-id.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { evaluateSamples, listFindingsFor, listUnmeasuredFor, makeSamples, sampleEvery } from './check-findings.ts';

const planCounterGrowth = (family: string, perSecond: number) => (at: number) => ({
  c: { page: makePage(at, { [family]: Math.floor(at * perSecond) }) },
});

describe('rates', () => {
  test.each<[CheckId, string]>([
    ['proposals-failed', 'etcd_server_proposals_failed_total'],
    ['slow-apply', 'etcd_server_slow_apply_total'],
    ['slow-read-index', 'etcd_server_slow_read_indexes_total'],
    ['heartbeat-failures', 'etcd_server_heartbeat_send_failures_total'],
  ])('%s', (check, family) => {
    expect(listFindingsFor(check, sampleEvery(2, 60, planCounterGrowth(family, 0.5)))).toMatchObject([
      { severity: 'warning', subjectName: 'c' },
    ]);
    expect(listFindingsFor(check, sampleEvery(2, 60, planCounterGrowth(family, 0)))).toEqual([]);
    // Two events in five seconds are a brief spike and raise no finding, however high the rate is.
    expect(listFindingsFor(check, sampleEvery(5, 5, planCounterGrowth(family, 0.4)))).toEqual([]);
  });
  test('clear when the rate nears zero, even with one straggler', () => {
    const applies = (counts: (at: number) => number) =>
      listFindingsFor(
        'slow-apply',
        sampleEvery(2, 50, (at) => ({ c: { page: makePage(at, { etcd_server_slow_apply_total: counts(at) }) } })),
      );
    expect(applies((at) => Math.min(at, 20))).toEqual([]);
    expect(applies((at) => Math.min(at, 20) + (at >= 46 ? 1 : 0))).toEqual([]);
    expect(applies((at) => Math.min(at, 20) + (at >= 46 ? 2 : 0))).toHaveLength(1);
    expect(applies((at) => Math.floor(at / 5))).toHaveLength(1);
  });
  test('five failed proposals a second are critical', () =>
    expect(
      listFindingsFor(
        'proposals-failed',
        sampleEvery(2, 60, planCounterGrowth('etcd_server_proposals_failed_total', 8)),
      ),
    ).toMatchObject([{ severity: 'critical', threshold: 5 }]));
});

describe('gauges', () => {
  const gauge = (page: Page) => sampleEvery(2, 2, (at) => ({ c: { page: makePage(at, page) } }));
  test('proposals-pending', () => {
    expect(listFindingsFor('proposals-pending', gauge({ etcd_server_proposals_pending: 101 }))).toMatchObject([
      { severity: 'warning' },
    ]);
    expect(listFindingsFor('proposals-pending', gauge({ etcd_server_proposals_pending: 100 }))).toEqual([]);
    expect(
      listFindingsFor('proposals-pending', gauge({ etcd_server_proposals_pending: 50 }), {
        checks: { 'proposals-pending': { warning: 10, critical: 40 } },
      }),
    ).toMatchObject([{ severity: 'critical', threshold: 40 }]);
  });
  test('fd-usage', () => {
    expect(listFindingsFor('fd-usage', gauge({ process_open_fds: 850, process_max_fds: 1000 }))).toMatchObject([
      { severity: 'warning', text: 'file descriptors used 85% > 80%' },
    ]);
    expect(listFindingsFor('fd-usage', gauge({ process_open_fds: 960, process_max_fds: 1000 }))).toMatchObject([
      { severity: 'critical' },
    ]);
    expect(listFindingsFor('fd-usage', gauge({ process_open_fds: 96, process_max_fds: 1000 }))).toEqual([]);
  });
  test('slow-watchers', () => {
    expect(listFindingsFor('slow-watchers', gauge({ etcd_debugging_mvcc_slow_watcher_total: 120 }))).toHaveLength(1);
    expect(listFindingsFor('slow-watchers', gauge({ etcd_debugging_mvcc_slow_watcher_total: 20 }))).toEqual([]);
  });
});

describe('gRPC', () => {
  const calls = (perSecond: Readonly<Record<string, number>>) =>
    sampleEvery(2, 60, (at) => ({
      c: {
        page: makePage(
          at,
          Object.fromEntries(
            Object.entries(perSecond).map(([labels, rate]) => [`grpc_server_handled_total{${labels}}`, at * rate]),
          ),
        ),
      },
    }));
  const put = (code: string) => `grpc_code="${code}",grpc_method="Put",grpc_type="unary"`;
  const watch = (code: string) => `grpc_code="${code}",grpc_method="Watch",grpc_type="bidi_stream"`;
  test('failure rates of one and five percent', () => {
    expect(listFindingsFor('grpc-failed', calls({ [put('OK')]: 20, [put('Unavailable')]: 0.5 }))).toMatchObject([
      { severity: 'warning', text: 'gRPC failed 2% > 1%' },
    ]);
    expect(listFindingsFor('grpc-failed', calls({ [put('OK')]: 20, [put('Unavailable')]: 5 }))).toMatchObject([
      { severity: 'critical' },
    ]);
    expect(listFindingsFor('grpc-failed', calls({ [put('OK')]: 20, [put('InvalidArgument')]: 5 }))).toEqual([]);
  });
  test('closed watches are not failures, regardless of status code', () =>
    expect(
      listFindingsFor('grpc-failed', calls({ [put('OK')]: 1, [watch('Canceled')]: 9, [watch('Unavailable')]: 9 })),
    ).toEqual([]));
  test('ignores a few failures at low call volume', () =>
    expect(listFindingsFor('grpc-failed', calls({ [put('OK')]: 0.1, [put('Unavailable')]: 0.05 }))).toEqual([]));
  test('slow calls, if the server exposes them', () => {
    const slow = (method: string) =>
      sampleEvery(2, 60, (at) => ({
        c: {
          page: makePage(at, {
            [`grpc_server_handling_seconds{grpc_method="${method}",grpc_type="unary"}`]: {
              0.1: 0,
              0.5: at * 5,
              Infinity: 0,
            },
          }),
        },
      }));
    expect(listFindingsFor('grpc-slow', slow('Range'))).toMatchObject([{ severity: 'warning', threshold: 0.15 }]);
    expect(listFindingsFor('grpc-slow', slow('Defragment'))).toEqual([]);
    expect(
      listUnmeasuredFor(
        'grpc-slow',
        sampleEvery(2, 4, () => ({})),
      )[0],
    ).toMatchObject({
      text: 'exposed only with etcd --metrics=extensive, or etcd 3.7 and later',
    });
  });
  test("slow requests as reported by 3.7, excluding etcd's internal ones", () => {
    const slow = (type: string) =>
      sampleEvery(2, 60, (at) => ({
        c: {
          page: makePage(at, {
            [`etcd_server_request_duration_seconds{success="true",type="${type}"}`]: {
              0.128: 0,
              0.512: at * 5,
              Infinity: 0,
            },
          }),
        },
      }));
    expect(listFindingsFor('grpc-slow', slow('Txn'))).toMatchObject([
      { severity: 'warning', threshold: 0.15, subjectName: 'c' },
    ]);
    expect(listFindingsFor('grpc-slow', slow('ClusterMemberAttrSet'))).toEqual([]);
    expect(
      listUnmeasuredFor('grpc-slow', slow('ClusterMemberAttrSet')).find(({ subjectName }) => subjectName === 'c'),
    ).toMatchObject({ text: 'no activity to measure' });
  });
});

describe('round trips', () => {
  /** Samples in which both probers of c record these smoothed RTTs to b (in ms), one every 30 seconds. */
  const sampleRoundTrips = (
    milliseconds: readonly number[],
    over: (at: number) => Parameters<typeof sampleCluster>[1] = () => ({}),
    unanswered: readonly number[] = [],
  ) =>
    sampleEvery(2, milliseconds.length * 30 + 4, (at) => {
      const seen = milliseconds.slice(0, Math.floor(at / 30));
      const [family, to] = ['etcd_network_peer_round_trip_time_seconds', `{To="${toMemberId('b')}"}`];
      const page = makePage(at, {
        [`${family}_sum${to}`]: 1 + (2 * seen.reduce((sum, one) => sum + one, 0)) / 1000,
        [`${family}_count${to}`]: 100 + 2 * seen.length + unanswered.filter((time) => time <= at).length,
      });
      return { c: { page }, ...over(at) };
    });
  const getRtt = (samples: readonly ClusterSample[]) =>
    evaluateSamples(samples).rtt[toMemberId('c')]?.[toMemberId('b')];
  test('are evaluated once two consecutive observations confirm them', () => {
    expect(getRtt(sampleRoundTrips([2, 2, 210]))).toMatchObject({ value: expect.closeTo(0.21), level: 'unknown' });
    expect(listFindingsFor('peer-rtt-p99', sampleRoundTrips([2, 2, 210]))).toEqual([]);
    expect(listFindingsFor('peer-rtt-p99', sampleRoundTrips([2, 2, 210, 290]))).toMatchObject([
      { severity: 'critical', subjectName: 'c' },
    ]);
    expect(evaluateSamples(sampleRoundTrips([2, 2, 210, 290])).causes).toMatchObject([
      { cause: 'slow-network', severity: 'critical' },
    ]);
  });
  test('that halve each time are ignored as the decay of one slow response', () => {
    const echo = [376, 150, 53, 22, 9, 5.4, 3.6];
    for (let seen = 1; seen <= echo.length; seen += 1)
      expect(listFindingsFor('peer-rtt-p99', sampleRoundTrips(echo.slice(0, seen)))).toEqual([]);
    expect(getRtt(sampleRoundTrips(echo.slice(0, 3)))).toMatchObject({ unknown: { reason: 'collecting' } });
    expect(getRtt(sampleRoundTrips(echo))).toMatchObject({ value: expect.closeTo(0.0036), level: 'ok' });
  });
  test('are distinguished from that decay even if each one is slow', () => {
    // The RTT is 45 ms, after one response that took seconds.
    expect(getRtt(sampleRoundTrips([1500, 610, 265, 131]))).toMatchObject({ unknown: { reason: 'collecting' } });
    expect(getRtt(sampleRoundTrips([1500, 610, 265, 131, 79]))).toMatchObject({
      value: expect.closeTo(0.079),
      level: 'unknown',
    });
    expect(getRtt(sampleRoundTrips([45, 80, 79]))).toMatchObject({ value: expect.closeTo(0.079), level: 'warning' });
  });
  test('are ignored for failed probes, which are recorded more often', () => {
    for (const unanswered of [[26], [18, 24], [48, 54]])
      expect(getRtt(sampleRoundTrips([2900, 1500], undefined, unanswered))).toMatchObject({
        unknown: { reason: 'collecting' },
      });
    expect(getRtt(sampleRoundTrips([2900, 1500]))).toMatchObject({ level: 'critical' });
  });
  test('to a down peer are ignored as stale until a while after it recovers', () => {
    const slow = [300, 300, 300, 300, 300, 300];
    const sampleWithOutage = (from: number, to: number) =>
      sampleRoundTrips(slow, (at) => (at >= from && at < to ? { b: 'hung' } : {}));
    expect(getRtt(sampleWithOutage(150, 999))).toMatchObject({ unknown: { reason: 'no-observations' } });
    expect(getRtt(sampleWithOutage(120, 150))).toMatchObject({ unknown: { reason: 'no-observations' } });
    expect(getRtt(sampleWithOutage(30, 60))).toMatchObject({ value: expect.closeTo(0.3), level: 'critical' });
  });
});

const planHistogramGrowth = (family: string, bound: number) => (seconds: number) => ({
  c: { page: makePage(seconds, { [family]: { [bound / 2]: 0, [bound]: seconds * 50, Infinity: 0 } } as Page) },
});

describe('levels', () => {
  test.each<[CheckId, string, number, string]>([
    ['wal-fsync-p99', 'etcd_disk_wal_fsync_duration_seconds', 0.016, 'WAL fsync p99 16 ms > 10 ms'],
    ['backend-commit-p99', 'etcd_disk_backend_commit_duration_seconds', 0.064, 'backend commit p99 64 ms > 25 ms'],
  ])('%s', (check, family, bound, text) => {
    expect(listFindingsFor(check, makeSamples(3, planHistogramGrowth(family, bound)))).toMatchObject([
      { severity: 'warning', subjectName: 'c', text, remedy: expect.stringMatching(/\.$/) },
    ]);
    expect(listFindingsFor(check, makeSamples(3, planHistogramGrowth(family, 0.004)))).toEqual([]);
    expect(listFindingsFor(check, makeSamples(1, planHistogramGrowth(family, bound)))).toEqual([]);
  });
  test('are critical from the mixin threshold', () =>
    expect(
      listFindingsFor('wal-fsync-p99', makeSamples(3, planHistogramGrowth('etcd_disk_wal_fsync_duration_seconds', 2))),
    ).toMatchObject([{ severity: 'critical', threshold: 0.5 }]));
  test('apply-backlog', () => {
    const at = (applied: bigint) =>
      listFindingsFor('apply-backlog', [
        sampleCluster(0, { b: { status: { raftIndex: 9000n, appliedIndex: applied } } }),
      ]);
    expect(at(8400n)).toMatchObject([{ severity: 'warning', value: 600, text: 'apply backlog 600 > 500' }]);
    expect(at(1000n)).toMatchObject([{ severity: 'critical' }]);
    expect(at(8990n)).toEqual([]);
  });
  test('quota-used', () => {
    const at = (quota: number) =>
      listFindingsFor('quota-used', [sampleCluster(0, { b: { page: { etcd_server_quota_backend_bytes: quota } } })]);
    expect(at(22e6)).toMatchObject([{ severity: 'warning', subjectName: 'b', text: 'quota used 91% > 80%' }]);
    expect(at(20.5e6)).toMatchObject([{ severity: 'critical' }]);
    expect(at(200e6)).toEqual([]);
  });
  test('a check can be disabled and a threshold changed', () => {
    const slow = makeSamples(3, planHistogramGrowth('etcd_disk_wal_fsync_duration_seconds', 0.016));
    expect(listFindingsFor('wal-fsync-p99', slow, { checks: { 'wal-fsync-p99': false } })).toEqual([]);
    expect(listFindingsFor('wal-fsync-p99', slow, { metrics: { walFsyncP99: { warning: 0.1 } } })).toEqual([]);
    expect(listFindingsFor('wal-fsync-p99', slow, { metrics: { walFsyncP99: { critical: 0.012 } } })).toMatchObject([
      { severity: 'critical', threshold: 0.012 },
    ]);
  });
});
