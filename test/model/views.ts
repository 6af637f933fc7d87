import type { Reading, UnknownValue } from '../../src/model/core/reading.ts';
import { withLevel } from '../../src/model/metrics/read-metric.ts';
import { type MetricId, metricIds, metricRegistry } from '../../src/model/metrics/registry.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { MemberSample } from '../../src/model/sample/sample.ts';
import type { Alert, EventEntry, Finding } from '../../src/model/view/finding.ts';
import type { MemberIssue, MemberState } from '../../src/model/view/member-state.ts';
import type { ClusterView, MemberView } from '../../src/model/view/view.ts';
import { type MemberPlan, memberOf, type Page, sampleOf } from './samples.ts';
import { withHappenings } from './timeline-entries.ts';

/** The moment of every made-up view, wall ms. */
export const at = Date.UTC(2026, 10, 21, 14, 2, 11);

const mebi = 2 ** 20;

const usual: Readonly<Partial<Record<MetricId, number>>> = {
  walFsyncP99: 0.0041,
  backendCommitP99: 0.0098,
  raftIndexLag: 0,
  applyBacklog: 0,
  revisionLag: 0,
  leaderChanges: 1,
  proposalsPending: 0,
  proposalsFailedPerSecond: 0,
  proposalsCommittedPerSecond: 318,
  proposalsAppliedPerSecond: 318,
  slowApplyPerSecond: 0,
  heartbeatFailuresPerSecond: 0,
  peerRttP99: 0.0009,
  peerSentBytesPerSecond: 0.4 * mebi,
  peerReceivedBytesPerSecond: 1.2 * mebi,
  dbSizeBytes: 2150 * mebi,
  dbInUseBytes: 1311 * mebi,
  dbInUseRatio: 0.61,
  quotaBytes: 8192 * mebi,
  quotaUsedRatio: 0.262,
  dbGrowthBytesPerSecond: 320,
  keys: 48_100,
  watchers: 3100,
  putsPerSecond: 310,
  rangesPerSecond: 2100,
  txnsPerSecond: 290,
  deletesPerSecond: 12,
  writesPerSecond: 322,
  cpuCores: 0.031,
  residentBytes: 412 * mebi,
  openFdsRatio: 0.02,
  uptimeSeconds: 271,
  statusRttSeconds: 0.0012,
};

/** A reading whose level follows from the registry's bounds. */
export function readingOf(id: MetricId, value: number | undefined, unknown?: UnknownValue): Reading {
  if (value === undefined) return { level: 'unknown', unknown: unknown ?? { reason: 'not-asked' } };
  const { level } = withLevel({ value }, metricRegistry[id].levels);
  return { value, level, observations: 1204, windowSeconds: id === 'dbGrowthBytesPerSecond' ? 1800 : 60 };
}

/** Readings of a healthy member but for what is given; `undefined` takes a number away. */
export function readingsOf(
  given: Readonly<Partial<Record<MetricId, number | undefined>>> = {},
  unknown?: UnknownValue,
): Record<MetricId, Reading> {
  const values: Readonly<Partial<Record<MetricId, number | undefined>>> = unknown ? given : { ...usual, ...given };
  // What has bounds and is not named here is well: a new metric must not make every healthy member unmeasured.
  const calm = (id: MetricId) => (unknown || id in given || metricRegistry[id].levels === undefined ? undefined : 0);
  return Object.fromEntries(metricIds.map((id) => [id, readingOf(id, values[id] ?? calm(id), unknown)])) as Record<
    MetricId,
    Reading
  >;
}

const degraded = (issue: MemberIssue): MemberState => ({ kind: 'degraded', issues: [issue] });
const statesByHealth: Partial<Record<MemberView['health'], MemberState>> = {
  DOWN: { kind: 'down' },
  HUNG: { kind: 'hung' },
  STARTING: { kind: 'starting', phase: 'waiting-for-peers' },
  UNSTARTED: { kind: 'never-started' },
  CORRUPT: degraded('corrupt'),
  DEFRAG: degraded('defragmenting'),
  NOLEADER: degraded('no-leader'),
  STALLED: degraded('stalled'),
  SLOW: degraded('slow'),
  LAG: degraded('lagging'),
};

/** A member that is well but for what is given. */
export function memberView(label: string, given: Partial<MemberView> = {}): MemberView {
  const id = given.id ?? `8e9e05c5${label.length.toString(16)}${hash(label)}`;
  return {
    id,
    label,
    role: 'follower',
    state: statesByHealth[given.health ?? 'ok'] ?? { kind: 'up' },
    health: 'ok',
    level: 'ok',
    access: 'full',
    version: '3.6.4',
    ageSeconds: 0,
    startedAt: at - 271_000,
    readings: readingsOf(),
    alarms: [],
    sample: memberSample(id, label),
    ...given,
  };
}

/** A member that does not answer. */
export function downMember(label: string, problem = 'connect ECONNREFUSED 10.0.0.13:2379'): MemberView {
  return memberView(label, {
    role: 'unknown',
    health: 'DOWN',
    level: 'critical',
    access: 'down',
    version: undefined,
    ageSeconds: 14,
    problem,
    readings: readingsOf({}, { reason: 'down' }),
  });
}

/** A view of these members; quorum, leader, rtt and totals follow from them unless given. All that answer name the leader. */
export function clusterView(some: readonly MemberView[], given: Partial<ClusterView> = {}): ClusterView {
  const leaderId = some.find(({ role }) => role === 'leader')?.id;
  const members = leaderId === undefined ? some : some.map((member) => following(member, leaderId));
  const voters = members.filter(({ role }) => role !== 'learner');
  const healthy = voters.filter(({ access }) => access !== 'down').length;
  const needed = Math.floor(voters.length / 2) + 1;
  const leader = members.find(({ role }) => role === 'leader');
  const reachable = members.filter(({ access }) => access !== 'down');
  return withHappenings({
    at,
    intervalSeconds: 2,
    windowSeconds: 60,
    historySeconds: 240,
    clusterId: '9c1f2b71d04ae3f5',
    freshness: { state: reachable.length === members.length ? 'complete' : 'partial', completeAt: at },
    quorum: {
      state: healthy >= needed ? 'ok' : 'lost',
      voters: voters.length,
      healthy,
      needed,
      canLose: Math.max(0, healthy - needed),
    },
    leader: {
      id: leader?.id,
      name: leader?.label,
      since: at - 532_800_000,
      changes: 0,
      coveredSeconds: 3600,
      spans: leader ? [{ fromAt: at - 240_000, toAt: at, id: leader.id, name: leader.label, term: 42n }] : [],
    },
    term: 42n,
    revision: 8_412_771n,
    revisionPerSecond: 312,
    compactRevision: 8_401_200,
    versions: [...new Set(reachable.flatMap(({ version }) => version ?? []))].sort(),
    clusterVersion: '3.6.0',
    storageVersion: '3.6.0',
    totals: {
      putsPerSecond: 310,
      rangesPerSecond: 2100,
      txnsPerSecond: 290,
      deletesPerSecond: 12,
      writesPerSecond: 322,
      watchers: 9200,
    },
    alarms: members.flatMap(({ alarms }) => alarms),
    members,
    endpoints: [],
    rtt: Object.fromEntries(
      members.map((from, row) => [
        from.id,
        Object.fromEntries(
          members
            .filter((to) => to !== from)
            .map((to, column) => [to.id, readingOf('peerRttP99', 0.0006 + 0.0001 * (row + column))]),
        ),
      ]),
    ),
    findings: [],
    causes: [],
    alerts: [],
    events: [{ at: at - 3_600_000, kind: 'INFO', text: 'watching started, interval 2 s, window 60 s' }],
    ...given,
  });
}

function following(member: MemberView, leaderId: string): MemberView {
  const { status } = member.sample;
  const isMadeUp = status?.leaderId === madeUpLeader;
  return isMadeUp ? { ...member, sample: { ...member.sample, status: { ...status, leaderId } } } : member;
}

/** A finding with its alert and event, as the model words them. */
export function breach(
  member: MemberView,
  metric: MetricId,
  seconds: number,
): { finding: Finding; alert: Alert; event: EventEntry } {
  const { title, check, unit, levels } = metricRegistry[metric];
  const value = member.readings[metric].value ?? 0;
  const threshold = levels?.warning ?? 0;
  const finding: Finding = {
    check: check?.id ?? 'wal-fsync-p99',
    severity: 'warning',
    subjectType: 'member',
    subject: member.id,
    subjectName: member.label,
    value,
    threshold,
    unit,
    text: `${title} ${(value * 1000).toFixed(1)} ms > ${threshold * 1000} ms`,
    remedy: check?.remedy ?? '',
    source: check?.source ?? '',
  };
  const key = `${finding.check} ${member.id}`;
  const raisedAt = at - seconds * 1000;
  const { check: id, subject, subjectName, severity, text } = finding;
  const measured = { min: value / 10, max: value * 1.87 };
  return {
    finding,
    alert: { key, check: id, subject, subjectName, severity, raisedAt, flaps: 0, ...measured, finding },
    event: { at: raisedAt, kind: 'WARN', subject, subjectName, text, alertKey: key },
  };
}

/** Named by a member until it stands in a view with a leader. */
const madeUpLeader = 'b71f2c10aa01';

/** The sample behind a member that is well. */
function memberSample(id: string, name: string): MemberSample {
  const status = {
    ...{ version: '3.6.4', leaderId: madeUpLeader, term: 42n, raftIndex: 9_000_000n, appliedIndex: 9_000_000n },
    ...{ revision: 8_412_771n, dbSizeBytes: 2150 * mebi, dbInUseBytes: undefined, rttSeconds: 0.0012 },
  };
  const { metrics, ...sample } = memberOf(name, { id, status, page: {} }, 0);
  return {
    ...sample,
    endpoint: 'https://10.0.0.11:2379',
    peerUrls: ['https://10.0.0.11:2380'],
    clientUrls: ['https://10.0.0.11:2379'],
    metrics: metrics && { ...metrics, from: 'https://10.0.0.11:2379/metrics', bytes: 160_000 },
  };
}

function hash(text: string): string {
  let sum = 7;
  for (const character of text) sum = (sum * 31 + (character.codePointAt(0) ?? 0)) >>> 0;
  return sum.toString(16);
}

/** A page of a busy member after `seconds`: 100 fsyncs a second, nearly all below `fsync` seconds. */
const page = (seconds: number, fsync: number): Page => ({
  etcd_disk_wal_fsync_duration_seconds: { 0.001: 0, [fsync]: 100 * seconds, Infinity: 0 },
  etcd_disk_backend_commit_duration_seconds: { 0.001: 0, 0.004: 10 * seconds, Infinity: 0 },
  etcd_server_quota_backend_bytes: 2048 * mebi,
  etcd_server_has_leader: 1,
  process_start_time_seconds: 1_795_269_000,
  process_cpu_seconds_total: 0.25 * seconds,
});

/** Three members: a leads, b has a slow disk and an unkind name, c does not answer. Ten seconds of history. */
export function troubledView(name = 'b\x1b[2Jb'): ClusterView {
  return lastView((seconds) => ({
    a: { page: page(seconds, 0.002) },
    b: { name, page: page(seconds, 0.064) },
    c: { status: false, error: 'timeout' },
  }));
}

/** Three members that are well. */
export function healthyView(): ClusterView {
  return lastView((seconds) => ({
    a: { page: page(seconds, 0.002) },
    b: { page: page(seconds, 0.002) },
    c: { page: page(seconds, 0.002) },
  }));
}

/** The view after samples at 0, 2 ... 10 s of members that depend on the time. */
export function lastView(members: (seconds: number) => Readonly<Record<string, MemberPlan>>): ClusterView {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (let seconds = 0; seconds <= 10; seconds += 2)
    monitor.push(sampleOf({ seconds, members: members(seconds + 100) }));
  if (!monitor.latest) throw new Error('a monitor with samples has a view');
  return monitor.latest;
}
