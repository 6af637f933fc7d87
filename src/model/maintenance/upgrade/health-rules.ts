import { joinLabels, plural } from '../../../util/format.ts';
import { listRestartRisks } from '../../checks/config/restart-risks.ts';
import { getAlarmName } from '../../sample/alarms.ts';
import { findAlarmDenial } from '../../sample/connection-errors.ts';
import type { MemberView } from '../../view/view.ts';
import { listPartitionedPairs } from '../peer-links.ts';
import { findVoterProblem } from '../voter-problems.ts';
import { type UpgradeContext, type UpgradeRule, upgradeReasons } from './context.ts';

const { no, unknown, note } = upgradeReasons;

/** Every member restarts once, so all of them must be healthy, not only a quorum. */
export const healthRules: readonly UpgradeRule[] = [checkCluster, checkAlarms, checkLearners, checkRestartRisks];

const investigate = 'run etcdoc check to find the cause';
const retry = 'try again in a few seconds';

function checkCluster({ facts }: UpgradeContext) {
  const { members, quorum, endpoints } = facts;
  if (facts.freshness.state === 'stale' || members.every(({ access }) => access === 'down')) {
    const detail = endpoints[0] ? ` (${endpoints[0].endpoint}: ${endpoints[0].error.text})` : '';
    return [unknown('unreachable', `no member can be queried${detail}`, investigate)];
  }
  if (facts.clusterId === undefined)
    return [unknown('member-list', 'the member list is unknown', 'pass a client endpoint with --endpoints')];
  const healthy = members.filter((member) => findVoterProblem(member) === undefined);
  return [
    quorum.state === 'lost'
      ? no('no-quorum', 'there is no quorum', investigate)
      : facts.leader.id === undefined && unknown('no-leader', 'no leader is known', retry),
    Boolean(facts.unpolled?.length) && unknown('member-list', 'some members were not queried', 'remove --no-expand'),
    ...members.map(checkMember),
    ...listPartitionedPairs(healthy, facts).map((pair) =>
      no('peer-links', `${joinLabels(pair)} cannot reach each other`, 'fix the peer network between them'),
    ),
    facts.isLeaderUnstable && no('leader-changes', 'leadership is unstable', investigate),
    facts.commitsStalledSince !== undefined && no('no-commits', 'the leader is not committing writes', investigate),
    quorum.voters === quorum.needed &&
      note('downtime', `with ${plural(quorum.voters, '# voter')}, etcd is unavailable during each restart`),
  ];
}

function checkMember(member: MemberView) {
  const { label, state, sample } = member;
  const problem = findVoterProblem(member);
  if (problem) return (state.kind === 'unknown' ? unknown : no)('health', `${label} ${problem.text}`, investigate);
  if (!sample.status?.version) return unknown('health', `the status of ${label} cannot be read`, investigate);
  return member.mayHaveDiverged && unknown('health', `the data of ${label} possibly differs`, retry);
}

function checkAlarms({ facts }: UpgradeContext) {
  const denial = facts.alarms.length === 0 ? findAlarmDenial(facts) : undefined;
  if (denial !== undefined) return [unknown('alarm', `alarms cannot be read: ${denial.reason}`, denial.remedy)];
  return [...new Set(facts.alarms.map(getAlarmName))].map((name) =>
    no('alarm', `alarm ${name} is active`, investigate),
  );
}

function checkLearners({ facts }: UpgradeContext) {
  return facts.members.map(
    ({ label, sample }) => sample.learner && no('learner', `${label} is a learner`, `promote or remove ${label}`),
  );
}

function checkRestartRisks({ facts }: UpgradeContext) {
  const risks = facts.members.flatMap((member) =>
    listRestartRisks(member, facts).map(
      ({ canRejoin, text, remedy }) =>
        canRejoin !== 'yes' &&
        upgradeReasons[canRejoin]('restart-risk', `restarting ${member.label} is a risk: ${text}`, remedy),
    ),
  );
  const isPending = facts.members.some(({ sample }) => sample.peerTls?.state === 'pending');
  return [...risks, isPending && unknown('restart-risk', 'the peer certificates have not been read yet', retry)];
}
