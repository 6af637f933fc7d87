import { capitalised } from '../basics/did-you-mean.ts';
import { plural } from '../basics/format.ts';
import { findCauseRow } from '../causes/causes.ts';
import { worksWhileFull } from '../checks/alarms.ts';
import { runningMaintenance } from '../maintenance/progress.ts';
import { isHidden } from '../sample/access.ts';
import { whyRefused } from '../sample/refusal.ts';
import { describeUnasked, hasNoLeader, listUnaskedVoters } from '../view/quorum.ts';
import type { Alarm, ClusterView } from '../view/view.ts';
import type { Badge, BadgeRow } from './badge-row.ts';
import { judge } from './verdict.ts';

const withoutLeader = {
  works: 'Only stale reads work.',
  fails: { what: 'No writes or linearizable reads', since: 'no-leader' },
} as const;

/**
 * The states, worst first. Reasons for rejected writes are in the order in which they must be fixed: disarming an alarm
 * needs quorum, and free space does not repair inconsistent data.
 */
export const badges: readonly BadgeRow[] = [
  {
    word: 'NO ANSWER',
    level: 'critical',
    // A member that rejects our credentials has responded.
    holds: (view) => view.members.every(({ access }) => access === 'down') && whyRefused(view) === undefined,
    id: 'unreachable',
    headline: () => 'All members are unreachable.',
    works: 'The state of etcd is unknown.',
  },
  {
    word: 'NO WRITES',
    level: 'critical',
    why: 'no quorum',
    holds: ({ quorum }) => quorum.state === 'lost',
    id: 'no-quorum',
    headline: ({ quorum: { healthy, needed } }) =>
      `Quorum is lost: ${plural(healthy, '# voter is', '# voters are')} healthy, ${needed} needed.`,
    ...withoutLeader,
    fails: { ...withoutLeader.fails, since: 'quorum-lost' },
  },
  {
    word: 'NO WRITES',
    level: 'critical',
    why: 'no leader',
    // A member queried on its own can be cut off from a leader that the others still see.
    holds: (view) => view.clusterId !== undefined && hasNoLeader(view),
    id: 'no-leader',
    headline: () => 'The cluster has no leader. An election is running.',
    ...withoutLeader,
  },
  {
    word: 'NO WRITES',
    level: 'critical',
    why: 'nothing committed',
    holds: ({ commitsNothingSince }) => commitsNothingSince !== undefined,
    id: 'no-commits',
    headline: () => 'The leader is not committing writes.',
    works: 'Reads work.',
    fails: { what: 'No writes', since: 'nothing-committed' },
  },
  {
    word: 'NO WRITES',
    level: 'critical',
    why: 'members disagree on data',
    holds: hasAlarm('CORRUPT'),
    id: 'corrupt',
    headline: () => 'The members disagree on data.',
    works: 'Reads work, but results can differ between members.',
    fails: { what: 'Writes and deletes fail', since: 'alarm-corrupt' },
  },
  {
    word: 'NO WRITES',
    level: 'critical',
    why: 'database full',
    holds: hasAlarm('NOSPACE'),
    id: 'nospace',
    headline: () => 'The database is full: etcd rejects all writes.',
    works: (view) => `${capitalised(worksWhileFull(view))}.`,
    fails: { what: 'No writes', since: 'alarm-nospace' },
  },
  {
    word: 'AT RISK',
    level: 'critical',
    why: 'unknown alarm',
    holds: hasAlarm('UNKNOWN'),
    id: 'unknown-alarm',
    headline: () => 'An unknown alarm is active.',
    works: 'Whether writes work is unknown.',
  },
  {
    word: 'AT RISK',
    level: 'critical',
    // Transient: the next samples show whether quorum is lost, or whether a leader exists that etcdoc cannot reach.
    holds: ({ clusterId, members, quorum: { healthy, unknown = 0, needed } }) =>
      clusterId !== undefined &&
      members.length > 0 &&
      healthy + unknown < needed &&
      !members.some(({ sample }) => isHidden(sample)),
    id: 'too-few-voters',
    tellsItself: true,
    headline: ({ quorum: { healthy, voters, needed } }) =>
      `Only ${healthy} of ${voters} voters ${plural(healthy, 'is', 'are')} healthy, ${needed} needed.`,
    works: 'Whether writes work is unknown.',
  },
  {
    word: 'MAINTENANCE',
    level: 'ok',
    // Listed before the states that a planned reboot alone would trigger.
    holds: (view) => runningMaintenance(view) !== undefined && isHealthyExceptReboot(view),
    headline: () => 'Nodes are in maintenance.',
    works: ({ quorum: { canLose, healthy, voters } }) =>
      `Reads and writes work.${canLose === 0 && healthy < voters ? ' If one more node fails, writes stop.' : ''}`,
  },
  {
    word: 'AT RISK',
    level: 'warning',
    // Excludes clusters that are too small to ever tolerate a failure.
    holds: (view) => {
      const { healthy, unknown = 0, voters, needed } = view.quorum;
      return healthy + unknown <= needed && healthy + unknown >= needed && needed < voters;
    },
    id: 'no-tolerance',
    headline: ({ quorum: { healthy, voters } }) => `Only ${healthy} of ${voters} voters are healthy.`,
    works: 'Reads and writes work. If one more voter fails, writes stop.',
  },
  {
    word: 'AT RISK',
    level: 'warning',
    holds: ({ findings }) =>
      findings.some(({ check, severity }) => check === 'nodes-cordoned' && severity === 'critical'),
    id: 'cordons',
    headline: () => 'More nodes are cordoned than etcd can lose.',
    works: 'Reads and writes work.',
  },
  {
    word: 'UNHEALTHY',
    // Red is reserved for problems that affect clients.
    level: 'warning',
    holds: (view) => judge(view).verdict === 'unhealthy',
    id: 'unhealthy',
    headline: () => 'A check has failed.',
    works: 'Reads and writes work.',
  },
  {
    word: 'DEGRADED',
    level: 'warning',
    holds: (view) => judge(view).verdict === 'degraded',
    headline: () => 'A check has failed.',
    works: 'Reads and writes work.',
  },
  {
    word: 'UNKNOWN',
    level: 'unknown',
    holds: (view) => listUnaskedVoters(view).length > 0,
    tellsItself: true,
    headline: (view) => `${describeUnasked(view)}.`,
    works: 'Fault tolerance is unknown.',
  },
  {
    word: 'UNKNOWN',
    level: 'unknown',
    holds: (view) => judge(view).verdict === 'unknown' && view.quorum.state === 'ok',
    id: 'denied',
    headline: () => 'Alarms cannot be read.',
    works: 'The cluster has quorum. An alarm could still block writes.',
  },
  {
    word: 'UNKNOWN',
    level: 'unknown',
    holds: (view) => judge(view).verdict === 'unknown',
    id: 'denied',
    headline: () => 'Quorum is unknown: too few voters could be queried.',
    works: '',
  },
  {
    word: 'NOTICE',
    level: 'unknown',
    holds: ({ causes }) => causes.some((cause) => findCauseRow(cause)?.states?.includes('notice')),
    id: 'notice',
    headline: () => 'The cluster is healthy, but needs attention.',
    works: 'The cluster itself is healthy.',
  },
];

function isHealthyExceptReboot(view: ClusterView): boolean {
  const findings = view.findings.filter(({ check }) => check !== 'planned-reboot');
  const causes = view.causes.filter(({ cause }) => cause !== 'planned-reboot');
  const rebooting = view.findings.length - findings.length;
  const { healthy, voters } = view.quorum;
  return healthy + rebooting >= voters && judge({ ...view, findings, causes }).verdict === 'healthy';
}

function hasAlarm(type: Alarm['type']) {
  return ({ alarms }: ClusterView): boolean => alarms.some((alarm) => alarm.type === type);
}

export function badgeOf(view: ClusterView): Badge {
  const { word, level, why } = rowFor(view) ?? healthy;
  return { word, level, why };
}

/** The worst state that applies. Returns undefined for a healthy cluster. */
export const rowFor = (view: ClusterView): BadgeRow | undefined => badges.find(({ holds }) => holds(view));

export const healthy: Badge = { word: 'HEALTHY', level: 'ok' };
