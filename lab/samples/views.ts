import type { Reading, UnknownValue } from '../../src/model/core/reading.ts';
import { withLevel } from '../../src/model/metrics/read-metric.ts';
import { type MetricId, metricIds, metricRegistry } from '../../src/model/metrics/registry.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { MemberSample } from '../../src/model/sample/sample.ts';
import type { Alert, EventEntry, Finding } from '../../src/model/view/finding.ts';
import type { MemberIssue, MemberState } from '../../src/model/view/members/member-state.ts';
import type { ClusterView, MemberView } from '../../src/model/view/view.ts';
import { type MemberPlan, makeMember, makeSample, type Page, withRead } from './samples.ts';
import { withTimeline } from './timeline-entries.ts';

/** The wall-clock time of every synthetic view. */
export const viewTimeMs = Date.UTC(2026, 10, 21, 14, 2, 11);

const mebibyte = 2 ** 20;

const healthyValues: Readonly<Partial<Record<MetricId, number>>> = {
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
  peerSentBytesPerSecond: 0.4 * mebibyte,
  peerReceivedBytesPerSecond: 1.2 * mebibyte,
  dbSizeBytes: 2150 * mebibyte,
  dbInUseBytes: 1311 * mebibyte,
  dbInUseRatio: 0.61,
  quotaBytes: 8192 * mebibyte,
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
  residentBytes: 412 * mebibyte,
  openFdsRatio: 0.02,
  uptimeSeconds: 271,
  statusRttSeconds: 0.0012,
};

/** Builds a reading whose level follows from the registry's thresholds. */
export function makeReading(id: MetricId, value: number | undefined, unknown?: UnknownValue): Reading {
  if (value === undefined) return { level: 'unknown', unknown: unknown ?? { reason: 'not-asked' } };
  const { level } = withLevel({ value }, metricRegistry[id].levels);
  return { value, level, observations: 1204, windowSeconds: id === 'dbGrowthBytesPerSecond' ? 1800 : 60 };
}

/**
 * Builds the readings of a healthy member. An override of `undefined` makes that reading unknown. With `unknown`, every
 * reading without an override is unknown for that reason.
 */
export function makeReadings(
  overrides: Readonly<Partial<Record<MetricId, number | undefined>>> = {},
  unknown?: UnknownValue,
): Record<MetricId, Reading> {
  const values: Readonly<Partial<Record<MetricId, number | undefined>>> = unknown
    ? overrides
    : { ...healthyValues, ...overrides };
  // Unlisted metrics with thresholds default to 0, so that a new metric does not make healthy members unmeasured.
  const getDefault = (id: MetricId) =>
    unknown || id in overrides || metricRegistry[id].levels === undefined ? undefined : 0;
  return Object.fromEntries(
    metricIds.map((id) => [id, makeReading(id, values[id] ?? getDefault(id), unknown)]),
  ) as Record<MetricId, Reading>;
}

const makeDegradedState = (issue: MemberIssue): MemberState => ({ kind: 'degraded', issues: [issue] });
const statesByHealth: Partial<Record<MemberView['health'], MemberState>> = {
  DOWN: { kind: 'down' },
  HUNG: { kind: 'hung' },
  STARTING: { kind: 'starting', phase: 'waiting-for-peers' },
  UNSTARTED: { kind: 'never-started' },
  CORRUPT: makeDegradedState('corrupt'),
  DEFRAG: makeDegradedState('defragmenting'),
  NOLEADER: makeDegradedState('no-leader'),
  STALLED: makeDegradedState('stalled'),
  SLOW: makeDegradedState('slow'),
  LAG: makeDegradedState('lagging'),
};

/** Builds the view of a member, which is healthy by default. */
export function makeMemberView(label: string, overrides: Partial<MemberView> = {}): MemberView {
  const id = overrides.id ?? `8e9e05c5${label.length.toString(16)}${hashText(label)}`;
  return {
    id,
    label,
    role: 'follower',
    state: statesByHealth[overrides.health ?? 'ok'] ?? { kind: 'up' },
    health: 'ok',
    level: 'ok',
    access: 'full',
    version: '3.6.4',
    ageSeconds: 0,
    startedAt: viewTimeMs - 271_000,
    reads: 'served',
    readings: makeReadings(),
    alarms: [],
    sample: makeMemberSample(id, label),
    ...overrides,
  };
}

/** Builds the view of an unreachable member. */
export function makeDownMember(label: string, problem = 'connect ECONNREFUSED 10.0.0.13:2379'): MemberView {
  return makeMemberView(label, {
    role: 'unknown',
    health: 'DOWN',
    level: 'critical',
    access: 'down',
    version: undefined,
    ageSeconds: 14,
    problem,
    readings: makeReadings({}, { reason: 'down' }),
  });
}

/**
 * Builds a view of these members, and derives its quorum, leader and RTTs from them unless they are overridden. Each
 * member's status names that leader.
 */
export function makeClusterView(memberViews: readonly MemberView[], overrides: Partial<ClusterView> = {}): ClusterView {
  const leaderId = memberViews.find(({ role }) => role === 'leader')?.id;
  const members = leaderId === undefined ? memberViews : memberViews.map((member) => withLeader(member, leaderId));
  const voters = members.filter(({ role }) => role !== 'learner');
  const healthy = voters.filter(({ access }) => access !== 'down').length;
  const needed = Math.floor(voters.length / 2) + 1;
  const leader = members.find(({ role }) => role === 'leader');
  const reachable = members.filter(({ access }) => access !== 'down');
  return withTimeline({
    at: viewTimeMs,
    intervalSeconds: 2,
    windowSeconds: 60,
    watchedSeconds: 3600,
    historySeconds: 240,
    clusterId: '9c1f2b71d04ae3f5',
    freshness: { state: reachable.length === members.length ? 'complete' : 'partial', completeAt: viewTimeMs },
    quorum: {
      state: healthy >= needed ? 'ok' : 'lost',
      voters: voters.length,
      healthy,
      needed,
      canLose: Math.max(0, healthy - needed),
    },
    isLeaderWorking: leader !== undefined,
    leader: {
      id: leader?.id,
      name: leader?.label,
      since: viewTimeMs - 532_800_000,
      changes: 0,
      coveredSeconds: 3600,
      spans: leader
        ? [{ fromAt: viewTimeMs - 240_000, toAt: viewTimeMs, id: leader.id, name: leader.label, term: 42n }]
        : [],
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
            .map((to, column) => [to.id, makeReading('peerRttP99', 0.0006 + 0.0001 * (row + column))]),
        ),
      ]),
    ),
    findings: [],
    causes: [],
    alerts: [],
    events: [{ at: viewTimeMs - 3_600_000, kind: 'INFO', text: 'watching started, interval 2 s, window 60 s' }],
    ...overrides,
  });
}

function withLeader(member: MemberView, leaderId: string): MemberView {
  const { status } = member.sample;
  const isPlaceholder = status?.leaderId === placeholderLeaderId;
  return isPlaceholder ? { ...member, sample: { ...member.sample, status: { ...status, leaderId } } } : member;
}

/** Builds the finding, alert and event for a metric that crossed its warning threshold `seconds` ago. */
export function makeBreach(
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
  const raisedAt = viewTimeMs - seconds * 1000;
  const { check: id, subject, subjectName, severity, text } = finding;
  const measured = { min: value / 10, max: value * 1.87 };
  return {
    finding,
    alert: { key, check: id, subject, subjectName, severity, raisedAt, flaps: 0, ...measured, finding },
    event: { at: raisedAt, kind: 'WARN', subject, subjectName, text, alertKey: key },
  };
}

/** The leader ID in a member's status until the member is added to a view that has a leader. */
const placeholderLeaderId = 'b71f2c10aa01';

/** Builds the sample of a healthy member. */
function makeMemberSample(id: string, name: string): MemberSample {
  const status = {
    ...{ version: '3.6.4', leaderId: placeholderLeaderId, term: 42n, raftIndex: 9_000_000n, appliedIndex: 9_000_000n },
    ...{ revision: 8_412_771n, dbSizeBytes: 2150 * mebibyte, dbInUseBytes: undefined, rttSeconds: 0.0012 },
  };
  const linearizable = { at: viewTimeMs, seconds: 0.002 };
  const { metrics, ...sample } = makeMember(name, { id, status, page: {}, linearizable }, 0);
  return {
    ...sample,
    endpoint: 'https://10.0.0.11:2379',
    peerUrls: ['https://10.0.0.11:2380'],
    clientUrls: ['https://10.0.0.11:2379'],
    metrics: metrics && { ...metrics, from: 'https://10.0.0.11:2379/metrics', bytes: 160_000 },
  };
}

function hashText(text: string): string {
  let sum = 7;
  for (const character of text) sum = (sum * 31 + (character.codePointAt(0) ?? 0)) >>> 0;
  return sum.toString(16);
}

/** Builds the page of a busy member at `seconds`, with 100 fsyncs per second that take up to `fsync` seconds each. */
const makeBusyPage = (seconds: number, fsync: number): Page => ({
  etcd_disk_wal_fsync_duration_seconds: { [fsync / 2]: 0, [fsync]: 100 * seconds, Infinity: 0 },
  etcd_disk_backend_commit_duration_seconds: { 0.001: 0, 0.004: 10 * seconds, Infinity: 0 },
  etcd_server_quota_backend_bytes: 2048 * mebibyte,
  etcd_server_has_leader: 1,
  process_start_time_seconds: 1_795_269_000,
  process_cpu_seconds_total: 0.25 * seconds,
});

/**
 * Builds a view with ten seconds of history: a is the leader, b has a slow disk and an escape sequence in its name, and
 * c times out.
 */
export function makeTroubledView(name = 'b\x1b[2Jb'): ClusterView {
  return makeLatestView((seconds) => ({
    a: { page: makeBusyPage(seconds, 0.002) },
    b: { name, page: makeBusyPage(seconds, 0.064) },
    c: { status: false, error: 'timeout' },
  }));
}

/** Builds a view of three healthy members. */
export function makeHealthyView(): ClusterView {
  return makeLatestView((seconds) => ({
    a: { page: makeBusyPage(seconds, 0.002) },
    b: { page: makeBusyPage(seconds, 0.002) },
    c: { page: makeBusyPage(seconds, 0.002) },
  }));
}

/** Returns the view after samples at 0, 2, ... 10 seconds. `members` receives that time plus 100 seconds. */
export function makeLatestView(members: (seconds: number) => Readonly<Record<string, MemberPlan>>): ClusterView {
  const monitor = createMonitor({ windowSeconds: 60 });
  for (let seconds = 0; seconds <= 10; seconds += 2)
    monitor.push(withRead(makeSample({ seconds, members: members(seconds + 100) })));
  if (!monitor.latest) throw new Error('the monitor has no view');
  return monitor.latest;
}
