import { memoizeRecent } from '../../util/collections.ts';
import { joinLabels } from '../../util/format.ts';
import { gateResults, type Refusal } from '../core/gate-result.ts';
import { isPresent } from '../core/step.ts';
import { hasPrivatePort, lacksAddress } from '../sample/access.ts';
import { getAlarmName } from '../sample/alarms.ts';
import { findAlarmDenial, findDenialReason, formatDenial } from '../sample/connection-errors.ts';
import { describeUnknownAlarm } from '../view/alarms.ts';
import type { Facts } from '../view/facts.ts';
import { noEtcdAdvice, noEtcdText } from '../view/failed-discovery.ts';
import { awaitsWitness, hasIssue } from '../view/members/member-state.ts';
import { describeUnqueriedVoters, isVoter, listUnqueriedVoters } from '../view/quorum.ts';
import type { Alarm, MemberView } from '../view/view.ts';
import { listForcedMembers } from './forced-start.ts';
import { describeLock, findActiveLock, grantLockPermission, lockPermission } from './lock.ts';
import { listPartitionedPairs } from './peer-links.ts';
import { refuseReportedRisk, reportsRisk } from './reported-risks.ts';
import { findVoterProblem } from './voter-problems.ts';

const { no, unknown, pending } = gateResults;

/** A reason why the cluster is not fit for some maintenance. `gates.ts` says which. */
export type ProblemId =
  | 'unreachable'
  | 'member-list'
  | 'no-quorum'
  | 'alarms-hidden'
  | 'no-leader'
  | 'unqueried-voter'
  | 'unqueried-learner'
  | 'lock'
  | 'lock-unknown'
  | 'nospace'
  | 'alarm'
  | 'failed-voter'
  | 'degraded-member'
  | 'no-address'
  | 'no-status'
  | 'divergence'
  | 'peer-links'
  | 'defrag'
  | 'snapshot'
  | 'leader-changes'
  | 'no-commits'
  | 'force-new-cluster';

/**
 * Lists the problems, most fundamental first. It reads facts and never findings, so alert settings cannot open a gate.
 * Cached, because each frame asks the drain gate about every member.
 */
export const listClusterProblems: (facts: Facts) => readonly Refusal<ProblemId>[] = memoizeRecent((facts: Facts) => {
  const blindness = checkVisibility(facts);
  if (blindness !== undefined) return [blindness];
  return [
    facts.quorum.state === 'lost' && no('no-quorum', 'there is no quorum', 'bring voters back (see etcdoc check)'),
    ...checkAlarms(facts),
    checkLock(facts),
    ...checkForcedStarts(facts),
    ...facts.members.map(checkMember),
    ...checkUnknownMembers(facts),
    ...checkRaft(facts),
  ].filter(isPresent);
}, 1);

const investigate = 'run etcdoc check';
export const waitAndRetry = 'wait until that finishes, then try again';

/** Without a member list, nothing else can be evaluated. */
function checkVisibility(facts: Facts): Refusal<ProblemId> | undefined {
  const { members, endpoints, fallbackReason } = facts;
  if (facts.isEtcdAbsent) return unknown('unreachable', noEtcdText, noEtcdAdvice);
  if (facts.freshness.state === 'stale' || members.every(({ access }) => access === 'down')) {
    const denial = members.length === 0 ? findDenialReason(facts) : undefined;
    if (denial !== undefined) return unknown('unreachable', formatDenial(denial), investigate);
    const brief = 'all members are unreachable';
    const errors = endpoints.map(({ endpoint, error }) => `${endpoint}: ${error.text}`).join('; ');
    return {
      ...unknown('unreachable', errors === '' ? brief : `${brief}: ${errors}`, fallbackReason ?? investigate),
      brief,
    };
  }
  if (facts.kubernetes !== undefined) {
    const reason = "a kubeconfig does not reach etcd's member list, alarms or lock";
    return unknown('member-list', reason, 'run this on an etcd node');
  }
  if (facts.clusterId !== undefined) return undefined;
  const reason = 'the member list is unknown, so the voters cannot be counted';
  return unknown('member-list', reason, fallbackReason ?? 'pass a client endpoint with --endpoints');
}

function checkAlarms(facts: Facts): readonly Refusal<ProblemId>[] {
  const denial = facts.alarms.length === 0 ? findAlarmDenial(facts) : undefined;
  if (denial !== undefined) return [unknown('alarms-hidden', `alarms cannot be read: ${denial.reason}`, denial.remedy)];
  return [...new Map(facts.alarms.map((alarm) => [getAlarmName(alarm), alarm])).values()].map(describeAlarm);
}

function describeAlarm(alarm: Alarm): Refusal<ProblemId> {
  const brief = `alarm ${getAlarmName(alarm)} is active`;
  if (alarm.type === 'NOSPACE') return no('nospace', brief, 'resolve the alarm (see etcdoc check), then try again');
  if (alarm.type !== 'CORRUPT') return { ...no('alarm', describeUnknownAlarm(alarm), investigate), brief };
  return {
    ...no('alarm', 'the CORRUPT alarm is active: the members hold different data', 'run etcdoc diagnose hashkv'),
    brief,
  };
}

function checkLock(facts: Facts): Refusal<ProblemId> | undefined {
  if (facts.lockProblem === 'denied') {
    const reason = `this user cannot read the maintenance lock, and needs ${lockPermission}`;
    return { ...unknown('lock-unknown', reason, grantLockPermission), brief: 'this user cannot read the lock' };
  }
  if (facts.lockProblem !== undefined) return pending('lock-unknown', 'the maintenance lock could not be read');
  const lock = findActiveLock(facts);
  if (lock === undefined) return undefined;
  const { brief, reason, release } = describeLock(lock, facts);
  return { ...no('lock', reason, release, { isTransient: !lock.isPermanent }), brief, exemptId: lock.memberId };
}

/** Blocks the maintenance of every member, because the forced one can restart at any time. */
function checkForcedStarts(facts: Facts): readonly Refusal<ProblemId>[] {
  const forced = listForcedMembers(facts).map(({ member, isCertain, reason, remedy }) => ({
    ...(isCertain ? no : unknown)('force-new-cluster', reason, remedy),
    brief: `${member.label} ${isCertain ? 'has' : 'was started with'} force-new-cluster`,
  }));
  const reporting = facts.members.filter((member) => reportsRisk(member, 'force-new-cluster'));
  return [...forced, ...reporting.map(({ label }) => refuseReportedRisk('force-new-cluster', label))];
}

function checkMember(member: MemberView): Refusal<ProblemId> | undefined {
  const { id: exemptId, label, state, sample } = member;
  const problem = findVoterProblem(member);
  if (problem === undefined)
    return sample.status?.version || member.indirect
      ? undefined
      : unknown('no-status', `the status of ${label} cannot be read`, investigate);
  const id = isVoter(member) && !problem.isMinor ? 'failed-voter' : 'degraded-member';
  const create = state.kind === 'unknown' ? unknown : no;
  return { ...create(id, `${label} ${problem.text}`, investigate, { isTransient: problem.isTransient }), exemptId };
}

function checkUnknownMembers(facts: Facts) {
  const voters = facts.members.filter(isVoter);
  const unreachable = voters.filter(({ sample }) => lacksAddress(sample) && !hasPrivatePort(sample));
  const unseen = voters.filter(awaitsWitness);
  const suspects = voters.filter(({ mayHaveDiverged }) => mayHaveDiverged);
  const expand = 'remove --no-expand';
  return [
    listUnqueriedVoters(facts).length > 0 && unknown('unqueried-voter', describeUnqueriedVoters(facts), expand),
    facts.unpolled?.some(({ learner }) => learner) && unknown('unqueried-learner', 'a learner was not queried', expand),
    unreachable.length > 0 &&
      unknown(
        'no-address',
        `${joinLabels(unreachable)} cannot be queried from here`,
        'pass one address per member with --endpoints, and try again',
        // Its address can be unknown only because it is rebooting.
        { isTransient: unreachable.every(({ id }) => id === findActiveLock(facts)?.memberId) },
      ),
    unseen.length > 0 && pending('no-address', `the state of ${joinLabels(unseen)} is not known yet`),
    suspects.length > 0 && pending('divergence', `the data of ${joinLabels(suspects)} possibly differs`),
  ];
}

function checkRaft(facts: Facts) {
  const { members, quorum, leader } = facts;
  const healthy = members.filter((member) => findVoterProblem(member) === undefined);
  return [
    quorum.state !== 'lost' &&
      (quorum.state === 'unknown' || leader.id === undefined) &&
      pending('no-leader', 'no leader is known: an election is running, or too few voters respond'),
    ...listPartitionedPairs(healthy, facts).map((pair) =>
      no('peer-links', `${joinLabels(pair)} cannot reach each other`, 'fix the peer network between them'),
    ),
    ...members
      .filter((member) => isVoter(member) && hasIssue(member, 'defragmenting'))
      .map(({ id, label }) => ({
        ...no('defrag', `${label} is being defragmented`, waitAndRetry, { isTransient: true }),
        exemptId: id,
      })),
    facts.isLeaderUnstable === true && {
      ...no('leader-changes', 'leadership is unstable', investigate, { isTransient: true }),
      ignoredAs: facts.hasFailedOverOften ? undefined : ('leader-changes' as const),
    },
    members.some((member) => hasIssue(member, 'snapshot-transfer')) &&
      no('snapshot', 'a snapshot is being sent to a member', waitAndRetry, { isTransient: true }),
    facts.commitsStalledSince !== undefined &&
      no('no-commits', 'the leader is not committing writes', investigate, { isTransient: true }),
  ];
}
