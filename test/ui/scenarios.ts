import {
  makeBreach,
  makeClusterView,
  makeDownMember,
  makeMemberView,
  makeReadings,
  viewTimeMs,
} from '../../lab/samples/views.ts';
import type { Finding } from '../../src/model/view/finding.ts';
import type { ClusterView, MemberView } from '../../src/model/view/view.ts';
import { makeCause } from '../model/make-cause.ts';

/** Builds `count` healthy members named cp-1, cp-2 and so on. The leader is cp-2, or cp-1 if it is alone. */
function makeMembers(count: number): MemberView[] {
  return Array.from({ length: count }, (_, index) =>
    makeMemberView(`cp-${index + 1}`, {
      ...(index === (count > 1 ? 1 : 0) ? { role: 'leader', startedAt: viewTimeMs - 532_800_000 } : {}),
      readings: makeReadings({ walFsyncP99: 0.0038 + index * 0.0003, cpuCores: 0.031 + index * 0.004 }),
    }),
  );
}

const slow = makeMemberView('cp-3', {
  health: 'SLOW',
  level: 'warning',
  ageSeconds: 1,
  readings: makeReadings({ walFsyncP99: 0.0382, backendCommitP99: 0.061, raftIndexLag: 212, slowApplyPerSecond: 4.1 }),
});
const breaches = [makeBreach(slow, 'walFsyncP99', 23), makeBreach(slow, 'backendCommitP99', 21)];

const slowDisk = makeCause({
  cause: 'slow-disk',
  severity: 'warning',
  subject: slow.id,
  subjectName: slow.label,
  headline: 'cp-3 has a slow disk.',
  effect: 'Reads and writes work. If another member fails, writes become slow.',
  why: ['WAL fsync p99 38 ms, usually 4 ms; the others 4 ms'],
  do: [{ where: 'on cp-3', command: 'iostat -x 1', remark: 'look at await and %util' }],
  dont: 'drain or restart cp-1 or cp-2',
  chart: 'fsync',
  because: ['wal-fsync-p99', 'backend-commit-p99'],
  explains: breaches.map(({ finding }) => finding),
  evidence: ['WAL fsync p99 38 ms', 'backend commit p99 61 ms'],
  against: 'not the network (peer RTT 0.7 ms)',
  next: [{ where: 'on cp-3', command: 'iostat -x 1', remark: "await and %util of etcd's disk" }],
});

function makeClusterProblem(
  check: Finding['check'],
  severity: Finding['severity'],
  text: string,
  remedy: string,
): Partial<ClusterView> {
  const finding: Finding = {
    check,
    severity,
    subjectType: 'cluster',
    subject: 'cluster',
    subjectName: 'cluster',
    text,
    remedy,
    source: 'etcd documentation',
  };
  const raisedAt = viewTimeMs - 30_000;
  const { subject, subjectName } = finding;
  return {
    findings: [finding],
    alerts: [{ key: `${check} cluster`, check, subject, subjectName, severity, raisedAt, flaps: 0, finding }],
    events: [{ at: raisedAt, kind: severity === 'critical' ? 'CRIT' : 'WARN', text, alertKey: `${check} cluster` }],
  };
}

const [first, second, third] = makeMembers(3) as [MemberView, MemberView, MemberView];
const nospace = { memberId: third.id, memberName: third.label, type: 'NOSPACE' } as const;

/** The cluster states that the golden files show, by name. */
export const scenarios: Readonly<Record<string, ClusterView>> = {
  'healthy-1': makeClusterView(makeMembers(1)),
  'healthy-3': makeClusterView([first, second, third]),
  'healthy-5': makeClusterView(makeMembers(5)),
  'healthy-7': makeClusterView(makeMembers(7)),
  'slow-disk': makeClusterView([first, second, slow], {
    findings: breaches.map(({ finding }) => finding),
    causes: [slowDisk],
    alerts: breaches.map(({ alert }) => alert),
    events: [
      ...breaches.map(({ event }) => event),
      { at: viewTimeMs - 249_000, kind: 'MARK', text: 'start drain cp-3' },
      {
        at: viewTimeMs - 271_000,
        kind: 'OK',
        subject: first.id,
        subjectName: 'cp-1',
        text: 'reachable again after 4.2 s',
      },
    ],
  }),
  down: makeClusterView(
    [first, second, makeDownMember('cp-3')],
    makeClusterProblem(
      'member-down',
      'critical',
      'cp-3 is unreachable: connect ECONNREFUSED 10.0.0.13:2379',
      'Start it again.',
    ),
  ),
  'quorum-lost': makeClusterView(
    [
      makeMemberView('cp-1', {
        health: 'NOLEADER',
        level: 'critical',
        readings: makeReadings({ peerRttP99: undefined }),
      }),
      makeDownMember('cp-2', 'connect ETIMEDOUT 10.0.0.12:2379'),
      makeDownMember('cp-3'),
    ],
    {
      ...makeClusterProblem(
        'quorum-lost',
        'critical',
        '1 of 3 voters is healthy, 2 are needed',
        'Bring one member back first.',
      ),
      revisionPerSecond: 0,
    },
  ),
  nospace: makeClusterView(
    [
      first,
      second,
      {
        ...third,
        health: 'NOSPACE',
        level: 'critical',
        alarms: [nospace],
        readings: makeReadings({ quotaUsedRatio: 1 }),
      },
    ],
    makeClusterProblem(
      'alarm-nospace',
      'critical',
      'NOSPACE alarm on cp-3: writes are refused',
      'Compact, defragment, disarm.',
    ),
  ),
  learner: makeClusterView([
    first,
    second,
    third,
    makeMemberView('cp-4', { role: 'learner', readings: makeReadings({ raftIndexLag: 18_400 }) }),
  ]),
  'api-only': makeClusterView([
    first,
    second,
    makeMemberView('cp-3', {
      health: 'NOMETRICS',
      level: 'warning',
      access: 'api-only',
      problem: 'gRPC ok, /metrics: 403 Forbidden; allow the client certificate or give --metrics-urls',
      readings: makeReadings(
        { dbSizeBytes: 2 ** 31, dbInUseBytes: 2 ** 30, dbInUseRatio: 0.5, raftIndexLag: 0, statusRttSeconds: 0.001 },
        { reason: 'no-metrics' },
      ),
    }),
  ]),
};
