import { plural } from '../../../util/format.ts';
import { closesGate, gateResults } from '../../core/gate-result.ts';
import { isPresent } from '../../core/step.ts';
import type { ProblemId } from '../cluster-problems.ts';
import { describeForcedStart, isForcedStartCertain } from '../forced-start.ts';
import { listGateProblems } from '../gates.ts';
import { checkReportedRisks } from '../reported-risks.ts';
import { listRestartRisks, restartRules } from '../restart-risks.ts';
import { checkPendingCertificates, checkPendingFiles } from '../start-conditions.ts';
import type { UpgradeContext, UpgradeRule } from './context.ts';

const { no, unknown, note } = gateResults;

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
    ...listGateProblems(facts, 'upgrade').map((refusal) => ({ ...refusal, id: releasedIds[refusal.id] ?? refusal.id })),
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
    listRestartRisks(member, facts)
      .filter(closesGate)
      .map((risk) => ({
        ...risk,
        reason: `restarting ${member.label} is a risk: ${risk.reason}`,
      })),
  );
  const reported = facts.members.map((member) =>
    Object.keys(restartRules)
      .flatMap((condition) => checkReportedRisks(member, condition))
      .find(closesGate),
  );
  const pending = checkPendingFiles(facts.members) ?? checkPendingCertificates(facts);
  return [...risks, ...reported, pending].filter(isPresent).map((refusal) => ({ ...refusal, id: 'restart-risk' }));
}
