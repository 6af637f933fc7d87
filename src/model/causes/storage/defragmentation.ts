import { joinLabels, plural } from '../../../util/format.ts';
import { listChecksTagged } from '../../checks/checks.ts';
import type { CheckId } from '../../core/check-id.ts';
import { onHost } from '../../core/step.ts';
import { measureMemberStreak } from '../../history/member-history.ts';
import { formatObservedDuration } from '../../history/streak.ts';
import { isDefragmenting } from '../../history/write-availability.ts';
import { describeDefragDuration, maxDefragSeconds } from '../../view/defrag-estimate.ts';
import type { Finding } from '../../view/finding.ts';
import type { CauseContext, CauseDefinition } from '../cause-definition.ts';
import { describeReading, getFindings, getSoleMember, listAffectedMembers } from '../evidence.ts';

/** A member that is being defragmented blocks its clients and stops applying entries, but still stores them. */
export const defragmentation: CauseDefinition = {
  id: 'defragmentation',
  title: 'defragmentation',
  alertRemedy: 'Wait for the defragmentation to finish before you touch another member.',
  outranks: ['busy-host'],
  pastState: 'was being defragmented',
  hasOutageEffect: true,
  chart: 'database',
  isTitleRedundant: true,
  find: (context) => {
    const support = getFindings(context, ['defrag-in-flight']);
    const members = listAffectedMembers(context, support);
    const [first] = members;
    if (first === undefined) return [];
    const seconds = measureDefragSeconds(context, first.id) ?? 0;
    const brief = `${joinLabels(members)} ${plural(members, 'is', 'are')} being defragmented`;
    const areOthersUp = context.view.members.every((member) => members.includes(member) || member.state.kind === 'up');
    return {
      about: getSoleMember(members),
      confidence: 'high',
      headline: `${brief}: ${plural(members, 'its', 'their')} clients wait until that finishes.`,
      brief,
      affectsClients: members.some(({ id }) => id === context.view.leader.id),
      effect: `Requests through ${joinLabels(members)} are blocked.`,
      holdsVoters: true,
      dont: 'interrupt the defragmentation with a restart',
      support,
      consequences: [
        ...context.findings.filter((finding) => isBlocked(finding) && members.some(({ id }) => id === finding.subject)),
        ...(areOthersUp ? (['quorum-margin', 'nothing-committed'] as const) : []),
      ],
      evidence: [
        `etcd reports a defragmentation${seconds > 0 ? `, running for ${formatObservedDuration(context.moment, seconds)}` : ''}`,
        describeReading(first, 'dbSizeBytes'),
      ],
      steps: [
        seconds < maxDefragSeconds
          ? `Wait for it to finish. It takes ${describeDefragDuration(context.view)}`
          : onHost(first, 'etcdoc diagnose disk', 'it is taking unusually long'),
        'RKE2 and K3s can defragment at a start. If a scheduled job started it, run that job during low traffic',
      ],
    };
  },
};

export const isCausedByDefrag = (finding: Finding, context: CauseContext): boolean =>
  getFindings(context, ['defrag-in-flight'], finding.subject).length > 0 &&
  isBlocked(finding) &&
  (measureDefragSeconds(context, finding.subject) ?? maxDefragSeconds) < maxDefragSeconds;

const blockedChecks: readonly CheckId[] = ['member-down', ...listChecksTagged('request', 'heartbeat', 'lag')];

const isBlocked = ({ check }: Finding): boolean => blockedChecks.includes(check);

const measureDefragSeconds = ({ moment }: CauseContext, id: string): number | undefined =>
  measureMemberStreak(moment, id, isDefragmenting);
