import { plural } from '../../../util/format.ts';
import { describeForcedStart, isForcedStartCertain } from '../../checks/config/forced-start.ts';
import { listRestartRisks } from '../../checks/config/restart-risks.ts';
import type { ProblemId } from '../cluster-problems.ts';
import { listGateProblems } from '../gates.ts';
import { type UpgradeContext, type UpgradeRule, upgradeReasons } from './context.ts';

const { no, unknown, note } = upgradeReasons;

export const healthRules: readonly UpgradeRule[] = [checkCluster, checkLearners, checkRestartRisks, checkForcedStarts];

/** The JSON output has one id for each of these groups of problems. */
const releasedIds: Readonly<Partial<Record<ProblemId, string>>> = {
  'unqueried-voter': 'member-list',
  'unqueried-learner': 'member-list',
  'alarms-hidden': 'alarm',
  nospace: 'alarm',
  'failed-voter': 'health',
  'degraded-member': 'health',
  'no-status': 'health',
  divergence: 'health',
  'force-new-cluster': 'restart-risk',
};

function checkCluster({ facts }: UpgradeContext) {
  const { voters, needed } = facts.quorum;
  return [
    ...listGateProblems(facts, 'upgrade').map(({ id, answer, reason, remedy }) =>
      upgradeReasons[answer](releasedIds[id] ?? id, reason, remedy),
    ),
    facts.clusterId !== undefined &&
      voters === needed &&
      note('downtime', `with ${plural(voters, '# voter')}, etcd is unavailable during each restart`),
  ];
}

function checkForcedStarts({ members }: UpgradeContext) {
  return members.map(({ label, forced }) => {
    if (forced === undefined) return undefined;
    const { text, remedy } = describeForcedStart(forced);
    return (isForcedStartCertain(forced) ? no : unknown)('restart-risk', `${label} ${text}`, remedy);
  });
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
  const retry = 'try again in a few seconds';
  return [...risks, isPending && unknown('restart-risk', 'the peer certificates have not been read yet', retry)];
}
