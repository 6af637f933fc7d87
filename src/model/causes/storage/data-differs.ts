import { formatInteger, joinLabels } from '../../../util/format.ts';
import { prefixStep } from '../../core/step.ts';
import { getDisarmCorruptArgs, isAlarmActive } from '../../view/alarms.ts';
import { hasIssue } from '../../view/members/member-state.ts';
import type { CauseContext, CauseDefinition, PossibleCause } from '../cause-definition.ts';
import { getFindings, getSoleMember } from '../evidence.ts';

/** Either etcd has raised the CORRUPT alarm and rejects writes, or only the revisions show the divergence. */
export const dataDiffers: CauseDefinition = {
  id: 'data-differs',
  title: 'data inconsistency',
  alertRemedy: 'Compare the data of all members with etcdoc diagnose hashkv.',
  hasOutageEffect: true,
  diagnostic: 'hashkv',
  states: ['unhealthy'],
  find: (context) => {
    const support = getFindings(context, ['alarm-corrupt']);
    if (support.length === 0) return explainDivergence(context);
    const { commands, view } = context;
    const alarmed = view.members.filter((member) => isAlarmActive(member, 'CORRUPT'));
    return {
      about: getSoleMember(alarmed),
      confidence: 'high',
      headline: 'The members hold different data: etcd rejects all writes.',
      brief: 'The members hold different data',
      dont: 'disarm the alarm first: clients would continue with inconsistent data',
      support,
      consequences: ['grpc-failed', 'proposals-failed', 'revision-lag'],
      evidence: ['etcd compared its members and raised the CORRUPT alarm'],
      steps: [
        commands.etcdoc('diagnose hashkv', 'shows which member differs'),
        commands.rescueMember('for that member, only if all others agree', 'NAME'),
        prefixStep('only if all members agree', commands.etcdoc(getDisarmCorruptArgs(view), 'disarms the alarm'), ', '),
      ],
    };
  },
};

function explainDivergence(context: CauseContext): PossibleCause | [] {
  const { commands, view } = context;
  const diverged = view.members.filter((member) => hasIssue(member, 'diverged'));
  if (diverged.length === 0) return [];
  const outlier = getSoleMember(diverged);
  const positions = view.members.flatMap(({ label, sample: { status } }) =>
    status
      ? `${label} has revision ${formatInteger(status.revision)} at index ${formatInteger(status.appliedIndex)}`
      : [],
  );
  return {
    about: outlier,
    confidence: 'high',
    severity: 'critical',
    headline: outlier
      ? `${outlier.label} holds different data than the other members.`
      : `${joinLabels(diverged)} hold different data.`,
    affectsClients: true,
    effect: 'Clients get different results depending on the member.',
    holdsVoters: true,
    dont: outlier && `make ${outlier.label} the leader`,
    support: diverged.flatMap(({ id }) => getFindings(context, ['revision-lag'], id)),
    consequences: ['revision-lag', 'quorum-margin'],
    evidence: [positions.join(', ')],
    steps: [
      commands.etcdoc('diagnose hashkv', 'confirms which member differs'),
      outlier
        ? commands.rescueMember('only if all others agree', outlier.label)
        : 'Take a snapshot of each member before you replace any of them',
    ],
  };
}
