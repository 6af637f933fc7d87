import { describe, expect, test } from 'vitest';
import {
  countRoundTrips,
  type MemberPlan,
  makeMetricSet,
  makePage,
  makeSample,
  type Page,
  sampleCluster,
  toMemberId,
} from '../../../../lab/samples/samples.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import type { ClusterSample, ErrorKind } from '../../../../src/model/sample/sample.ts';

const buildView = (samples: readonly ClusterSample[]) => {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (const sample of samples) monitor.push(sample);
  if (!monitor.latest) throw new Error('no view');
  return monitor.latest;
};
const buildMemberC = (plan: MemberPlan | 'down' | 'hung', seconds: readonly number[] = [0]) => {
  const member = buildView(seconds.map((at) => sampleCluster(at, { c: plan }))).members.find(
    ({ id }) => id === toMemberId('c'),
  );
  if (!member) throw new Error('no member c');
  return member;
};
const withPage = (over: Page): MemberPlan => ({ page: makePage(0, over) });
const formatAlarm = (name: string, type: string) => `memberID:${BigInt(`0x${toMemberId(name)}`)} alarm:${type} `;

describe('health', () => {
  test.each<[string, MemberPlan | 'down' | 'hung', string, string]>([
    ['well', {}, 'ok', 'ok'],
    ['refusing', 'down', 'DOWN', 'critical'],
    ['silent', 'hung', 'HUNG', 'critical'],
    ['never started', { name: '', clientUrls: [], status: false, page: false }, 'UNSTARTED', 'warning'],
    [
      'corrupt',
      { status: { errors: [formatAlarm('c', 'CORRUPT'), formatAlarm('c', 'NOSPACE')] } },
      'CORRUPT',
      'critical',
    ],
    ['out of space', { status: { errors: [formatAlarm('c', 'NOSPACE')] } }, 'NOSPACE', 'critical'],
    ["not at fault for another's alarm", { status: { errors: [formatAlarm('b', 'NOSPACE')] } }, 'ok', 'ok'],
    ['leaderless', { status: { leaderId: undefined, errors: ['etcdserver: no leader'] } }, 'NOLEADER', 'critical'],
    [
      'defragmenting, Status blocked',
      { status: false, error: 'timeout', ...withPage({ etcd_disk_defrag_inflight: 1 }) },
      'DEFRAG',
      'warning',
    ],
    ['far behind', { status: { raftIndex: 1000n, appliedIndex: 200n } }, 'LAG', 'warning'],
    ['near its quota', withPage({ etcd_server_quota_backend_bytes: 21_000_000 }), 'WARN', 'critical'],
    ['without gRPC', { status: false, error: 'rpc', page: makePage(0) }, 'WARN', 'warning'],
    ['of which Status is refused', { status: false, error: 'auth', page: makePage(0) }, 'UNKNOWN', 'unknown'],
    ['without metrics', { page: false }, 'NOMETRICS', 'unknown'],
    [
      'that etcdoc cannot ask for want of file descriptors',
      { status: false, page: false, error: 'local' },
      'UNKNOWN',
      'unknown',
    ],
  ])('%s', (_, plan, health, level) => expect(buildMemberC(plan)).toMatchObject({ health, level }));

  test("is slow when the member's own disk is slow", () => {
    const slow = (seconds: number) => ({
      etcd_disk_wal_fsync_duration_seconds: { 0.016: 0, 0.064: seconds * 50, Infinity: 0 },
    });
    const view = buildView([0, 2].map((at) => sampleCluster(at, { c: { page: makePage(at, slow(at)) } })));
    expect(view.members.map(({ health }) => health)).toEqual(['ok', 'ok', 'SLOW']);
    expect(view.findings).toMatchObject([
      { check: 'wal-fsync-p99', subjectName: 'c', threshold: 0.01, text: 'WAL fsync p99 64 ms > 10 ms' },
    ]);
  });
});

describe('the problem text', () => {
  test('says why a member is down', () => {
    expect(buildMemberC('down').problem).toBe('unreachable: connect ECONNREFUSED 10.0.0.1:2379');
    expect(buildMemberC('hung').problem).toBe('not responding (timeout after 2s)');
    expect(buildMemberC({ status: false, error: 'timeout', page: makePage(0) }).problem).toBe(
      'not responding, but it serves metrics (timeout after 2s)',
    );
  });
  test('says what is missing and how to get it', () => {
    const { problem, access } = buildMemberC({ page: false });
    expect(access).toBe('api-only');
    expect(problem).toMatch(/no metrics \(connect ECONNREFUSED .*--listen-metrics-urls.*etcd-expose-metrics: true/);
  });
  test('is absent for a healthy member', () => expect(buildMemberC({}).problem).toBeUndefined());
});

test.each<[ErrorKind, string]>([
  ['refused', 'DOWN'],
  ['reset', 'DOWN'],
  ['dns', 'DOWN'],
  ['tls', 'DOWN'],
  ['timeout', 'HUNG'],
])('a Status call that fails with %s is %s', (error, health) =>
  expect(buildMemberC({ status: false, page: false, error }).health).toBe(health),
);

describe('roles', () => {
  const roles = (over: Parameters<typeof sampleCluster>[1]) =>
    buildView([sampleCluster(0, over)]).members.map(({ role }) => role);
  test('are distinguished', () =>
    expect(
      roles({ c: 'down', d: { learner: true }, e: { name: '', clientUrls: [], status: false, page: false } }),
    ).toEqual(['leader', 'follower', 'unknown', 'learner', 'unstarted']));
  test("follow the member's self-reported learner status", () =>
    expect(roles({ c: { learner: true, status: { learner: false } } })).toEqual(['leader', 'follower', 'follower']));
  test('an unnamed member is shown by its id', () =>
    expect(buildView([sampleCluster(0, { c: { name: '' } })]).members[2]?.label).toBe('8e9e05c5'));
});

describe('age', () => {
  const down = { c: 'down' } as const;
  test('counts from the last response', () => {
    const view = buildView([sampleCluster(0), sampleCluster(2), sampleCluster(4, down), sampleCluster(6, down)]);
    expect(view.members.map(({ ageSeconds }) => ageSeconds)).toEqual([0, 0, 4]);
  });
  test('is unknown for a member that never responded', () =>
    expect(buildView([sampleCluster(0, down), sampleCluster(2, down)]).members[2]?.ageSeconds).toBeUndefined());
});

describe('freshness', () => {
  const none = { a: 'down', b: 'down', c: 'down' } as const;
  test('complete, partial, stale', () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    const at = (seconds: number, over = {}) => monitor.push(sampleCluster(seconds, over)).freshness;
    const complete = at(0);
    expect(complete).toMatchObject({ state: 'complete' });
    expect(at(2, { c: 'down' })).toEqual({ state: 'partial', completeAt: complete.completeAt });
    expect(at(4, none).state).toBe('partial');
    expect(at(6, none).state).toBe('partial');
    expect(at(8, none).state).toBe('partial');
    expect(at(10, none)).toEqual({ state: 'stale', completeAt: complete.completeAt });
    expect(at(12).state).toBe('complete');
  });
  test('does not wait for a member that never started', () =>
    expect(
      buildView([sampleCluster(0, { d: { name: '', clientUrls: [], status: false, page: false } })]).freshness.state,
    ).toBe('complete'));
});

describe('alarms', () => {
  const errors = [formatAlarm('b', 'NOSPACE'), formatAlarm('c', 'NOSPACE')];
  test('are listed once per member though each member repeats them', () => {
    const view = buildView([
      sampleCluster(0, { a: { status: { errors } }, b: { status: { errors } }, c: { status: { errors } } }),
    ]);
    expect(view.alarms).toEqual([
      { memberId: toMemberId('b'), memberName: 'b', type: 'NOSPACE' },
      { memberId: toMemberId('c'), memberName: 'c', type: 'NOSPACE' },
    ]);
    expect(view.members.map(({ alarms }) => alarms.length)).toEqual([0, 1, 1]);
    expect(view.findings.filter(({ check }) => check === 'alarm-nospace')).toMatchObject([
      { subject: 'cluster', severity: 'critical' },
    ]);
  });
  test('are read with and without the trailing space, several in one text, and beyond 2^63', () => {
    const text = 'memberID:18446744073709551615 alarm:CORRUPT memberID:5 alarm:NOSPACE';
    expect(buildView([sampleCluster(0, { a: { status: { errors: [text] } } })]).alarms).toEqual([
      { memberId: '5', memberName: '5', type: 'NOSPACE' },
      { memberId: 'ffffffffffffffff', memberName: 'ffffffff', type: 'CORRUPT' },
    ]);
  });
  test('are sorted by name, regardless of the reported order', () => {
    const alarmErrors = ['b', 'c', 'a'].map((name) => formatAlarm(name, 'NOSPACE'));
    const listAlarmNames = (errors: readonly string[]) => {
      const view = buildView([sampleCluster(0, { a: { name: 'cp-10', status: { errors } }, b: { name: 'cp-9' } })]);
      return [view.alarms.map(({ memberName }) => memberName).join(' '), view.findings[0]?.text];
    };
    expect(listAlarmNames(alarmErrors)).toEqual(listAlarmNames(alarmErrors.toReversed()));
    expect(listAlarmNames(alarmErrors)).toEqual(['c cp-9 cp-10', expect.stringContaining('raised by c, cp-9, cp-10:')]);
  });
  test('of a removed member belong to the cluster, not to a row', () => {
    const view = buildView([sampleCluster(0, { a: { status: { errors: ['memberID:99 alarm:CORRUPT '] } } })]);
    expect(view.alarms).toHaveLength(1);
    expect(view.members.flatMap(({ alarms }) => alarms)).toEqual([]);
    expect(view.findings[0]).toMatchObject({ check: 'alarm-corrupt' });
  });
});

describe('the cluster', () => {
  test('counts replicated work once and sums per-member work', () => {
    const { totals } = buildView([sampleCluster(0), sampleCluster(2)]);
    expect(totals).toMatchObject({ putsPerSecond: 10, rangesPerSecond: 300 });
    expect(totals.watchers).toBeUndefined();
  });
  test('has no total if a member with metrics lacks the value', () => {
    const { etcd_mvcc_range_total: _, ...page } = makePage(2);
    expect(buildView([sampleCluster(0), sampleCluster(2, { c: { page } })]).totals.rangesPerSecond).toBeUndefined();
  });
  test('measures revisions per second over ten seconds', () => {
    const at = (seconds: number) =>
      sampleCluster(seconds, { b: { status: { revision: BigInt(1000 + seconds * 300) } } });
    expect(buildView([at(0)]).revisionPerSecond).toBeUndefined();
    expect(buildView([0, 2, 4, 6, 8, 10, 12].map(at)).revisionPerSecond).toBe(300);
    expect(buildView([at(10), sampleCluster(12)]).revisionPerSecond).toBeUndefined();
  });
  test('has the RTT between members by direction', () => {
    const key = `etcd_network_peer_round_trip_time_seconds{To="${toMemberId('b')}"}`;
    const at = (seconds: number) =>
      sampleCluster(seconds, {
        a: { page: makePage(seconds, { [key]: { 0.0008: 0, 0.0016: countRoundTrips(seconds), Infinity: 0 } }) },
      });
    const { rtt } = buildView([at(0), at(2)]);
    expect(rtt[toMemberId('a')]?.[toMemberId('b')]).toMatchObject({
      value: expect.closeTo(0.0016, 4),
      level: 'ok',
      observations: 2,
    });
    expect(rtt[toMemberId('b')]?.[toMemberId('a')]?.value).toBeUndefined();
  });
  test('lists versions lowest first', () =>
    expect(
      buildView([sampleCluster(0, { a: { status: { version: '3.10.1' } }, b: { status: { version: '3.9.2' } } })])
        .versions,
    ).toEqual(['3.5.16', '3.9.2', '3.10.1']));
  test('treats a compact revision of -1 as never compacted', () => {
    const at = (revision: number) =>
      buildView([sampleCluster(0, { a: withPage({ etcd_debugging_mvcc_compact_revision: revision }) })])
        .compactRevision;
    expect([at(-1), at(8)]).toEqual([undefined, 8]);
  });
});

test('a metrics-only member is down when its scrape fails, with the scrape error as the reason', () => {
  const alone = (page: boolean) => {
    const sample = makeSample({ seconds: page ? 0 : 15, members: { x: { name: '', clientUrls: [], status: false } } });
    const members = sample.members.map((member) => ({
      ...member,
      peerUrls: [],
      ...(page
        ? { metrics: { from: 'x', seconds: 0.01, bytes: 1, mono: sample.mono, set: makeMetricSet(makePage(0)) } }
        : { metricsError: { kind: 'refused' as const, text: 'page refused' } }),
    }));
    return { ...sample, clusterId: undefined, members };
  };
  const monitor = createMonitor({ windowSeconds: 60 });
  expect(monitor.push(alone(true)).findings).toEqual([]);
  expect(monitor.push(alone(false)).findings).toMatchObject([
    { check: 'member-down', text: 'unreachable: page refused' },
  ]);
});
