import { describe, expect, test } from 'vitest';
import { makeSample, type SamplePlan } from '../../../lab/samples/samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { createShape } from '../../../src/model/sample/metric-set.ts';
import type { MetricsSample } from '../../../src/model/sample/sample.ts';
import type { MemberView } from '../../../src/model/view/view.ts';
import type { OverlayProps } from '../../../src/ui/records.ts';
import { defaultUiState, makePaneMember, makePaneReading, makePaneView, toScreenText } from '../panes/fixtures.ts';
import { drawOverlay } from './fixtures.ts';

const renderDetail = (given: Partial<OverlayProps>) =>
  toScreenText(drawOverlay({ kind: 'detail' }, { rows: 80, ...given }));
const renderMemberDetail = (changes: Partial<MemberView>, sample: Partial<MemberView['sample']>, columns = 100) => {
  const base = makePaneMember('a', 'cp-1', changes);
  return renderDetail({ view: makePaneView([{ ...base, sample: { ...base.sample, ...sample } }]), columns });
};

test('shows the selected member, or the first by default', () => {
  expect(renderDetail({ state: { ...defaultUiState, selectedId: 'd2034aa1' } })).toMatch(
    /^Member cp-3, .*\n! SLOW: WAL fsync p99 38 ms \(threshold 10 ms\)$[^~]*^Recent events$[^~]*^Identity$/m,
  );
  expect(renderDetail({})).toMatch(/^Member cp-1, follower$/m);
});

test('quantiles and buckets cover the window', () => {
  const plan = (seconds: number, count: number): SamplePlan => {
    const histogram = { 0.001: count, 0.002: count * 2, 0.064: count, Infinity: 0 };
    const page = { process_start_time_seconds: 1000, etcd_disk_wal_fsync_duration_seconds: histogram };
    return { seconds, members: { a: { id: '8e9e05c5', page } } };
  };
  const samples = [plan(0, 0), plan(2, 100), plan(4, 200)].map(makeSample);
  const monitor = createMonitor({ windowSeconds: 60 });
  const text = renderDetail({ view: samples.map((sample) => monitor.push(sample)).at(-1) ?? expect.fail() });
  expect(text).toMatch(/WAL fsync {2}800 observations in 4s/);
  expect(text).toMatch(/p50 2 ms {2}p90 39 ms {2}p99 62 ms/);
  expect(text).toMatch(/WAL fsync p99 +62 ms/);
  expect(text).toMatch(/1 to 2 ms +400 {2}#+/);
  expect(text).not.toContain('64 to inf');
  expect(text).toContain('backend commit  no observations in the window');
});

describe('the metrics source', () => {
  const read: MetricsSample = {
    ...{ set: { shape: createShape([]), values: new Float64Array() }, from: 'http://cp-1:2381/metrics' },
    ...{ mono: 0, seconds: 0.004, bytes: 184_320 },
  };

  test('shows the address, size and time', () => {
    expect(renderMemberDetail({}, { metrics: read })).toMatch(/metrics +http:\/\/cp-1:2381\/metrics \(180K in 4 ms\)/);
  });

  test('lists the attempts when none responds', () => {
    const text = renderMemberDetail(
      { access: 'api-only' },
      { metricsError: { kind: 'http', text: 'http://cp-1:2381/metrics: 403' } },
    );
    expect(text).toContain('HTTP error: http://cp-1:2381/metrics: 403');
    expect(text).toContain('api-only: gRPC is reachable, metrics are not');
    expect(text).toMatch(/serving certificate +unknown/);
    expect(renderMemberDetail({}, {})).toMatch(/metrics +unavailable$/m);
    expect(renderMemberDetail({}, { metricsError: { kind: 'refused', text: 'port 2381' } })).toMatch(
      /metrics +unreachable: port/,
    );
  });

  test("shows a peer daemon with the data's age and origin", () => {
    const relay = { from: 'http://127.0.0.1:2381/metrics\u001b[2J', everySeconds: 15 };
    const text = renderMemberDetail(
      { relayAgeSeconds: 6 },
      { metrics: { ...read, from: 'http://10.0.0.12:8080/member', relay } },
    );
    expect(text).toMatch(/metrics +the etcdoc daemon at 10\.0\.0\.12:8080, 6s old; it scrapes/);
    expect(text).toContain('http://127.0.0.1:2381/metrics\\x1b[2J');
    expect(text).toContain('full: gRPC, and metrics from the etcdoc daemon on its host');
  });
});

test('round trips to its peers are a dash where unknown, never a zero', () => {
  const members = ['a', 'b', 'c'].map((id) => makePaneMember(id, `cp-${id}`));
  const rtt = { a: { b: { ...makePaneReading(0.061, 'warning'), observations: 40 } } };
  const text = renderDetail({ view: makePaneView(members, { rtt }) });
  expect(text).toMatch(/^ {2}cp-b +61\.0 ms ! over 40 probes$/m);
  expect(text).toMatch(/^ {2}cp-c +-$/m);
});

test("shows only the member's own events", () => {
  const events = ['a', 'b'].map(
    (id) => ({ at: 0, kind: 'OK', subject: id, subjectName: id, text: `${id} is back` }) as const,
  );
  const text = renderDetail({
    view: makePaneView([makePaneMember('a', 'cp-1'), makePaneMember('b', 'cp-2')], { events }),
  });
  expect(text).toContain('a is back');
  expect(text).not.toContain('b is back');
});

test("a wide screen shows all the narrow layout's content in two columns", () => {
  const words = (columns: number) => new Set(renderDetail({ columns }).split(/ {2,}|\n/));
  expect(renderDetail({ columns: 160 })).toMatch(/^Raft and database +Mean peer RTT$/m);
  expect([...words(80)].filter((word) => !words(160).has(word) && !word.startsWith('LAST '))).toEqual([]);
});

test('shows the available host stats and their source', () => {
  expect(renderMemberDetail({}, {})).toMatch(/^Host\n {2}source +none: needs etcdoc on that host/m);
  const readings = { ...makePaneMember('a', 'cp-1').readings, hostCpuRatio: { value: 0.97, level: 'ok' } as const };
  const text = renderMemberDetail({ readings }, { host: { upSeconds: 1, from: 'http://10.0.0.11:8080/member' } });
  expect(text).toMatch(/^Host\n {2}source +the etcdoc daemon at 10.0.0.11:8080\n {2}host CPU used +97%$/m);
  expect(text).not.toContain('host CPU steal');
  expect(renderMemberDetail({}, { host: { upSeconds: 1 } })).toMatch(/^ {2}source +local$/m);
});

test('shows the control plane if its leases are in etcd', () => {
  expect(renderDetail({})).not.toContain('control plane');
  const components = [{ kind: 'scheduler', host: 'cp-2', renewedAt: 0, lives: true }] as const;
  const text = renderDetail({
    view: { ...makePaneView([makePaneMember('a', 'cp-1')]), controlPlane: { readAt: 0, components } },
  });
  expect(text).toMatch(/^Kubernetes control plane\n.*\n {2}scheduler +cp-2 is the leader$/m);
});
