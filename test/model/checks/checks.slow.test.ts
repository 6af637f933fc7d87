import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, type Page, sampleCluster, startTimeMs } from '../../../lab/samples/samples.ts';
import type { CheckId } from '../../../src/model/core/check-id.ts';
import type { Thresholds } from '../../../src/model/metrics/thresholds.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import type { Finding } from '../../../src/model/view/finding.ts';

const collectFindings = (
  check: CheckId,
  samples: readonly ClusterSample[],
  thresholds?: Thresholds,
): readonly Finding[] => {
  const monitor = createMonitor({ windowSeconds: 60, thresholds });
  for (const sample of samples) monitor.push(sample);
  return monitor.latest?.findings.filter((finding) => finding.check === check) ?? [];
};
const makeSamples = (count: number, plan: (seconds: number) => Parameters<typeof sampleCluster>[1], step = 2) =>
  Array.from({ length: count }, (_, i) => sampleCluster(i * step, plan(i * step)));
const planHistogramGrowth = (family: string, bound: number) => (seconds: number) => ({
  c: { page: makePage(seconds, { [family]: { [bound / 2]: 0, [bound]: seconds * 50, Infinity: 0 } } as Page) },
});

test('a healthy cluster has no findings', () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (const sample of makeSamples(40, () => ({}))) monitor.push(sample);
  expect(monitor.latest?.findings).toEqual([]);
  expect(monitor.latest?.alerts).toEqual([]);
  expect(monitor.latest?.events.map(({ text }) => text)).toEqual(['etcdoc started: 3 members, interval 2s']);
});

describe('levels', () => {
  test.each<[CheckId, string, number, string]>([
    ['wal-fsync-p99', 'etcd_disk_wal_fsync_duration_seconds', 0.016, 'WAL fsync p99 16 ms > 10 ms'],
    ['backend-commit-p99', 'etcd_disk_backend_commit_duration_seconds', 0.064, 'backend commit p99 64 ms > 25 ms'],
  ])('%s', (check, family, bound, text) => {
    expect(collectFindings(check, makeSamples(3, planHistogramGrowth(family, bound)))).toMatchObject([
      { severity: 'warning', subjectName: 'c', text, remedy: expect.stringMatching(/\.$/) },
    ]);
    expect(collectFindings(check, makeSamples(3, planHistogramGrowth(family, 0.004)))).toEqual([]);
    expect(collectFindings(check, makeSamples(1, planHistogramGrowth(family, bound)))).toEqual([]);
  });
  test('are critical from the mixin threshold', () =>
    expect(
      collectFindings('wal-fsync-p99', makeSamples(3, planHistogramGrowth('etcd_disk_wal_fsync_duration_seconds', 2))),
    ).toMatchObject([{ severity: 'critical', threshold: 0.5 }]));
  test('apply-backlog', () => {
    const at = (applied: bigint) =>
      collectFindings('apply-backlog', [
        sampleCluster(0, { b: { status: { raftIndex: 9000n, appliedIndex: applied } } }),
      ]);
    expect(at(8400n)).toMatchObject([{ severity: 'warning', value: 600, text: 'apply backlog 600 > 500' }]);
    expect(at(1000n)).toMatchObject([{ severity: 'critical' }]);
    expect(at(8990n)).toEqual([]);
  });
  test('quota-used', () => {
    const at = (quota: number) =>
      collectFindings('quota-used', [sampleCluster(0, { b: { page: { etcd_server_quota_backend_bytes: quota } } })]);
    expect(at(22e6)).toMatchObject([{ severity: 'warning', subjectName: 'b', text: 'quota used 91% > 80%' }]);
    expect(at(20.5e6)).toMatchObject([{ severity: 'critical' }]);
    expect(at(200e6)).toEqual([]);
  });
  test('a check can be disabled and a threshold changed', () => {
    const slow = makeSamples(3, planHistogramGrowth('etcd_disk_wal_fsync_duration_seconds', 0.016));
    expect(collectFindings('wal-fsync-p99', slow, { checks: { 'wal-fsync-p99': false } })).toEqual([]);
    expect(collectFindings('wal-fsync-p99', slow, { metrics: { walFsyncP99: { warning: 0.1 } } })).toEqual([]);
    expect(collectFindings('wal-fsync-p99', slow, { metrics: { walFsyncP99: { critical: 0.012 } } })).toMatchObject([
      { severity: 'critical', threshold: 0.012 },
    ]);
  });
});

describe('members', () => {
  test('down and hung', () => {
    expect(collectFindings('member-down', [sampleCluster(0, { c: 'down' })])).toMatchObject([
      { severity: 'critical', text: 'unreachable: connect ECONNREFUSED 10.0.0.1:2379' },
    ]);
    expect(collectFindings('member-down', [sampleCluster(0, { c: 'hung' })])).toMatchObject([
      {
        text: 'hung: its host is off or cut off, or etcd is frozen, starved of CPU or waiting for its disk (timeout after 2s)',
      },
    ]);
    expect(collectFindings('member-down', [sampleCluster(0, { c: { page: false } })])).toEqual([]);
  });
  test('that only serve metrics are a warning, unless no endpoint supplies a member list', () => {
    const deaf = sampleCluster(0, { c: { page: makePage(0), status: false } });
    expect(collectFindings('member-down', [deaf])).toMatchObject([
      {
        severity: 'warning',
        subjectName: 'c',
        text: 'metrics are reachable, but the API is not: connect ECONNREFUSED 10.0.0.1:2379',
      },
    ]);
    const alone = { ...deaf, clusterId: undefined };
    expect(collectFindings('member-down', [alone])).toEqual([]);
    const { members } = createMonitor({ windowSeconds: 60 }).push(alone);
    expect(members.map(({ health }) => health)).toEqual(['ok', 'ok', 'NOAPI']);
  });
  test('a down learner is a warning, distinct from one that never started', () => {
    expect(
      collectFindings('member-down', [sampleCluster(0, { d: { learner: true, status: false, page: false } })]),
    ).toMatchObject([{ severity: 'warning' }]);
    const fresh: MemberPlan = { name: '', clientUrls: [], status: false, page: false };
    expect(collectFindings('member-down', [sampleCluster(0, { d: fresh })])).toEqual([]);
    expect(collectFindings('member-unstarted', [sampleCluster(0, { d: fresh })])).toMatchObject([
      { severity: 'warning' },
    ]);
  });
  test('a restart is reported for five minutes, with its versions', () => {
    const makeRestartPlan = (seconds: number) =>
      seconds < 10
        ? {}
        : {
            c: {
              page: makePage(seconds - 9, {
                process_start_time_seconds: startTimeMs / 1000 + 9,
                process_cpu_seconds_total: 0.1,
              }),
              status: { version: '3.5.17' },
            },
          };
    expect(collectFindings('member-restarted', makeSamples(5, makeRestartPlan))).toEqual([]);
    expect(collectFindings('member-restarted', makeSamples(8, makeRestartPlan))).toMatchObject([
      { severity: 'info', text: 'restarted 4s ago (3.5.16 -> 3.5.17)' },
    ]);
    expect(collectFindings('member-restarted', makeSamples(170, makeRestartPlan))).toEqual([]);
  });
  test('missing metrics are a warning only if they were available before', () => {
    const none = { c: { page: false } } as const;
    expect(
      collectFindings(
        'metrics-unavailable',
        makeSamples(3, () => none),
      ),
    ).toMatchObject([{ severity: 'info' }]);
    expect(
      collectFindings(
        'metrics-unavailable',
        makeSamples(3, (seconds) => (seconds < 2 ? {} : none)),
      ),
    ).toMatchObject([{ severity: 'warning' }]);
    expect(collectFindings('metrics-unavailable', [sampleCluster(0, { c: 'down' })])).toEqual([]);
  });
  test('defragmenting', () => {
    expect(
      collectFindings('defrag-in-flight', [
        sampleCluster(0, { c: { page: makePage(0, { etcd_disk_defrag_inflight: 1 }) } }),
      ]),
    ).toHaveLength(1);
    expect(
      collectFindings('defrag-in-flight', [
        sampleCluster(0, { c: { page: makePage(0, { etcd_disk_defrag_inflight: 0 }) } }),
      ]),
    ).toEqual([]);
  });
});

describe('progress', () => {
  test('follower-lag', () => {
    const at = (behind: bigint, plan: MemberPlan = {}, thresholds?: Thresholds) =>
      collectFindings(
        'follower-lag',
        [
          sampleCluster(0, {
            a: { status: { raftIndex: 100_000n } },
            b: { status: { raftIndex: 100_000n } },
            c: { ...plan, status: { raftIndex: 100_000n - behind } },
          }),
        ],
        thresholds,
      );
    expect(at(2000n)).toMatchObject([{ severity: 'warning', subjectName: 'c', text: 'raft lag 2k entries > 1k' }]);
    expect(at(9000n)).toMatchObject([{ severity: 'critical' }]);
    expect(at(12n)).toEqual([]);
    expect(at(12n, {}, { checks: { 'follower-lag': { critical: 10 } } })).toMatchObject([
      { severity: 'critical', threshold: 10 },
    ]);
    expect(at(12n, {}, { metrics: { raftIndexLag: { warning: 10 } } })).toMatchObject([{ severity: 'warning' }]);
    expect(at(9000n, { learner: true })).toEqual([]);
  });
  test('a learner catches up, has caught up, or is stuck', () => {
    const at = (index: (seconds: number) => number, count = 3) =>
      collectFindings(
        'learner',
        makeSamples(count, (seconds) => ({
          a: { status: { raftIndex: 50_000n } },
          d: { learner: true, page: false, status: { raftIndex: BigInt(index(seconds)) } },
        })),
      );
    expect(at((seconds) => seconds * 10)).toMatchObject([
      { severity: 'info', text: 'learner, lagging by 50k entries' },
    ]);
    expect(at(() => 50_000)).toMatchObject([{ severity: 'info', text: expect.stringContaining('caught up') }]);
    expect(at(() => 10, 160)).toMatchObject([{ severity: 'info', text: 'learner, lagging by 50k entries' }]);
    expect(at((seconds) => seconds, 160)).toMatchObject([{ severity: 'info' }]);
    expect(at(() => 50_000, 140)).toMatchObject([{ severity: 'info' }]);
    expect(collectFindings('learner', [sampleCluster(0)])).toEqual([]);
  });
});

describe('the database', () => {
  test('fragmentation must exceed both a size and a ratio', () => {
    const at = (dbSizeBytes: number, dbInUseBytes: number, thresholds?: Thresholds) =>
      collectFindings(
        'fragmentation',
        [sampleCluster(0, { c: { status: { dbSizeBytes, dbInUseBytes } } })],
        thresholds,
      );
    expect(at(1e9, 3e8)).toMatchObject([
      { value: 0.3, text: 'only 30% of 954M in use < 50%; defragmentation would free 668M' },
    ]);
    expect(at(1e9, 6e8)).toEqual([]);
    expect(at(2e8, 5e7)).toEqual([]);
    expect(at(1e9, 3e8, { checks: { fragmentation: { critical: 0.4 } } })).toMatchObject([
      { severity: 'critical', threshold: 0.4 },
    ]);
    expect(at(1e9, 6e8, { metrics: { dbInUseRatio: { warning: 0.7 } } })).toMatchObject([{ threshold: 0.7 }]);
  });
});

describe('versions', () => {
  const at = (b: string) => collectFindings('version-skew', [sampleCluster(0, { b: { status: { version: b } } })]);
  test('one minor apart is an upgrade, more is a mistake', () => {
    expect(at('3.5.16')).toEqual([]);
    expect(at('3.6.1')).toMatchObject([{ severity: 'info' }]);
    expect(at('3.4.23')).toMatchObject([
      { severity: 'info', text: 'members run 3.4.23, 3.5.16: an upgrade or downgrade is in progress' },
    ]);
    expect(at('3.7.0')).toMatchObject([{ severity: 'warning' }]);
    expect(at('4.0.0')).toMatchObject([{ severity: 'warning' }]);
  });
  test('an endpoint of another cluster is rejected with a message', () => {
    const endpoints = [
      { endpoint: 'https://x:2379', error: { kind: 'cluster-mismatch', text: 'https://x:2379 belongs to cluster 5' } },
      { endpoint: 'https://y:2379', error: { kind: 'refused', text: 'no' } },
    ] as const;
    expect(collectFindings('cluster-mismatch', [sampleCluster(0, {}, { endpoints })])).toMatchObject([
      { subject: 'https://x:2379', severity: 'critical' },
    ]);
  });
});
