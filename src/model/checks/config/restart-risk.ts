import { formatStep } from '../../core/step.ts';
import { explainUnreadLaunch, listRestartRisks } from '../../maintenance/restart-risks.ts';
import type { Facts } from '../../view/facts.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, type CheckFinding, listUnmeasured } from '../check.ts';

const needsHost = "needs etcdoc on the member's host, with access to the etcd process";

export const restartRiskCheck: Check = {
  id: 'restart-risk',
  title: 'restart risk',
  alertText: 'the member might not survive a restart',
  alertRemedy: 'Do not restart it. Run etcdoc check on its host, which names the file at fault.',
  runbook: 'configuration-risks',
  inputs: "each member's settings, TLS files, addresses, data, mounts and supervisor",
  evaluateMember: (member, _, facts) =>
    (member.sample.host?.startFiles ?? (member.access === 'down' ? undefined : member.sample.host?.startFaults)) &&
    reportRestartRisks(member, facts),
  unmeasured: (facts) =>
    listUnmeasured(facts, (member) => (reportRestartRisks(member, facts) ? undefined : explainUnmeasured(member))),
  notApplicable: (members) => (members.some(({ sample }) => sample.host?.startFiles) ? undefined : needsHost),
  isInconclusive: (_, member) => member?.access !== 'full' || member.sample.host?.isStartPending === true,
};

function explainUnmeasured({ sample: { host } }: MemberView): string | undefined {
  return host?.startFiles === undefined ? needsHost : explainUnreadLaunch(host);
}

/** One warning for all the restart risks of a member that belong to this check. */
function reportRestartRisks(member: MemberView, facts: Facts): CheckFinding | undefined {
  const risks = listRestartRisks(member, facts).filter(({ warning }) => warning?.check === 'restart-risk');
  const [worst] = risks;
  const text = risks.map(({ reason }) => reason).join('; ');
  const source = 'the files of the etcd process';
  return worst && { severity: 'warning', text, remedy: `${formatStep(worst.remedy)}.`, source };
}
