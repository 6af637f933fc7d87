import type { CheckId } from '../basics/check-id.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import { type Check, type CheckFinding, unmeasuredMembers } from './check.ts';
import { listRestartRisks } from './restart-risks.ts';

const needsHost = "needs etcdoc on the member's host, with access to the etcd process";

export const restartRiskCheck: Check = {
  id: 'restart-risk',
  title: 'restart risk',
  reads: "the open data files, mounts and CA files of each member's process",
  ofMember: (member, _, facts) =>
    member.sample.host?.startFiles && warnOfRisks('restart-risk', member, facts, 'the files of the etcd process'),
  unmeasured: (facts) => unmeasuredMembers(facts, ({ sample }) => (sample.host?.startFiles ? undefined : needsHost)),
  notApplicable: (members) => (members.some(({ sample }) => sample.host?.startFiles) ? undefined : needsHost),
  unknown: (_, member) => member?.access !== 'full',
};

/** One warning for all the restart risks of a member that belong to this check. */
export function warnOfRisks(
  check: CheckId,
  member: MemberView,
  facts: Facts,
  source: string,
): CheckFinding | undefined {
  const risks = listRestartRisks(member, facts).filter((risk) => risk.check === check);
  const [worst] = risks;
  return (
    worst && { severity: 'warning', text: risks.map(({ text }) => text).join('; '), remedy: `${worst.remedy}.`, source }
  );
}
