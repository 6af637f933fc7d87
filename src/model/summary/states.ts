import { capitalised } from '../basics/capitalised.ts';
import { plural } from '../basics/format.ts';
import { findCauseRow } from '../causes/cause-words.ts';
import { worksWhileFull } from '../checks/alarms.ts';
import { runningMaintenance } from '../maintenance/progress.ts';
import { isHidden } from '../sample/access.ts';
import { whyRefused } from '../sample/refusal.ts';
import { describeUnasked, hasNoLeader, listUnaskedVoters } from '../view/quorum.ts';
import type { Alarm, ClusterView } from '../view/view.ts';
import type { BadgeRow } from './badge-row.ts';
import { judge } from './verdict.ts';

const withoutLeader = {
  works: 'Only stale reads work.',
  fails: { what: 'No writes or linearizable reads', since: 'no-leader' },
} as const;

/**
 * ★ The states, worst first. Of several reasons for refused writes the one that must be fixed first stands first:
 * without quorum no alarm can be disarmed, and free space does not repair data that differs.
 */
export const badges: readonly BadgeRow[] = [
  {
    word: 'NO ANSWER',
    level: 'critical',
    // Who refuses our user has answered.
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
    headline: ({ quorum: { healthy: well, needed } }) =>
      `Quorum is lost: ${plural(well, '# voter is', '# voters are')} healthy, ${needed} needed.`,
    ...withoutLeader,
    fails: { ...withoutLeader.fails, since: 'quorum-lost' },
  },
  {
    word: 'NO WRITES',
    level: 'critical',
    why: 'no leader',
    // A member that is asked alone may be cut off from a leader that the others have.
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
    holds: alarmed('CORRUPT'),
    id: 'corrupt',
    headline: () => 'The members disagree on data.',
    works: 'Reads work, but results can differ between members.',
    fails: { what: 'Writes and deletes fail', since: 'alarm-corrupt' },
  },
  {
    word: 'NO WRITES',
    level: 'critical',
    why: 'database full',
    holds: alarmed('NOSPACE'),
    id: 'nospace',
    headline: () => 'The database is full: etcd rejects all writes.',
    works: (view) => `${capitalised(worksWhileFull(view))}.`,
    fails: { what: 'No writes', since: 'alarm-nospace' },
  },
  {
    word: 'AT RISK',
    level: 'critical',
    why: 'unknown alarm',
    holds: alarmed('UNKNOWN'),
    id: 'unknown-alarm',
    headline: () => 'An unknown alarm is active.',
    works: 'Whether writes work is unknown.',
  },
  {
    word: 'AT RISK',
    level: 'critical',
    // A moment later it is known whether the quorum is lost, or that a leader is there which only others reach.
    holds: ({ clusterId, members, quorum: { healthy: well, unknown = 0, needed } }) =>
      clusterId !== undefined &&
      members.length > 0 &&
      well + unknown < needed &&
      !members.some(({ sample }) => isHidden(sample)),
    id: 'too-few-voters',
    tellsItself: true,
    headline: ({ quorum: { healthy: well, voters, needed } }) =>
      `Only ${well} of ${voters} voters ${plural(well, 'is', 'are')} healthy, ${needed} needed.`,
    works: 'Whether writes work is unknown.',
  },
  {
    word: 'MAINTENANCE',
    level: 'ok',
    // It stands before the states that a planned reboot alone would bring.
    holds: (view) => runningMaintenance(view) !== undefined && isWellButForReboot(view),
    headline: () => 'Nodes are in maintenance.',
    works: ({ quorum: { canLose, healthy: well, voters } }) =>
      `Reads and writes work.${canLose === 0 && well < voters ? ' If one more node fails, writes stop.' : ''}`,
  },
  {
    word: 'AT RISK',
    level: 'warning',
    // A cluster of one voter can never lose one.
    holds: (view) => {
      const { healthy: well, unknown = 0, voters, needed } = view.quorum;
      return well + unknown <= needed && well + unknown >= needed && needed < voters;
    },
    id: 'no-tolerance',
    headline: ({ quorum: { healthy: well, voters } }) => `Only ${well} of ${voters} voters are healthy.`,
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
    // Red is for what clients feel.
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

function isWellButForReboot(view: ClusterView): boolean {
  const findings = view.findings.filter(({ check }) => check !== 'planned-reboot');
  const causes = view.causes.filter(({ cause }) => cause !== 'planned-reboot');
  const rebooting = view.findings.length - findings.length;
  const { healthy: well, voters } = view.quorum;
  return well + rebooting >= voters && judge({ ...view, findings, causes }).verdict === 'healthy';
}

function alarmed(type: Alarm['type']) {
  return ({ alarms }: ClusterView): boolean => alarms.some((alarm) => alarm.type === type);
}
