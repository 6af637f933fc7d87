import { formatDuration, formatTimes, joinLabels, joinNames } from '../../../util/format.ts';
import { type Optional, onHost } from '../../core/step.ts';
import { isDowntime, listEpisodes, type MemberExit } from '../../history/episodes/episodes.ts';
import { findFrequentDisconnects } from '../../history/episodes/failed-starts.ts';
import { findRecentExits } from '../../history/episodes/member-exits.ts';
import { listRestartRisks } from '../../maintenance/restart-risks.ts';
import { findLabelById } from '../../sample/access.ts';
import { isUnavailable } from '../../view/members/member-state.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  downtimeChecks,
  type PossibleCause,
  slowMemberChecks,
} from '../cause-definition.ts';
import { describeReading, getFindings, getSoleMember } from '../evidence.ts';
import { findExhaustion, suggestOomCheck } from '../host/exhaustion.ts';
import { adviseReplacement } from './join-steps.ts';

export const restart: CauseDefinition = {
  id: 'restart',
  title: 'restart',
  isPast: true,
  diagnostic: 'logs',
  find: (context) =>
    context.view.members.flatMap((member) => {
      const support = getFindings(context, ['member-restarted'], member.id);
      const [finding] = support;
      if (!finding || isUnavailable(member) || member.state.kind === 'crash-looping') return [];
      const exhaustion = findExhaustion(context, member);
      return {
        about: member,
        confidence: 'medium',
        severity: 'info',
        headline: `${member.label} restarted and is back.`,
        support,
        evidence: [
          exhaustion?.isCurrent === false && `it exited with ${exhaustion.summary}`,
          finding.text,
          describeRunTimes(listEpisodes(context.moment, member.id).findLast(isDowntime)?.exits ?? []),
        ],
        steps: [context.commands.logs(member)],
      };
    }),
};

/** The result is the same whether or not the process happened to be running at the last sample. */
export function explainCrashLoop(context: CauseContext, member: MemberView): PossibleCause {
  const { label, id, access } = member;
  const exhaustion = findExhaustion(context, member);
  const { exits } = findRecentExits(context.moment, id);
  const downFindings = getFindings(context, ['member-down'], id);
  return {
    about: member,
    confidence: 'high',
    severity: downFindings.length > 0 ? undefined : 'warning',
    headline: `${label} keeps restarting${exhaustion === undefined ? '' : `${exhaustion.isCurrent ? ':' : ', with'} ${exhaustion.summary}`}.`,
    brief: `${label} keeps restarting`,
    holdsVoters: true,
    support: [...downFindings, ...getFindings(context, ['repeated-failure', 'member-restarted'], id)],
    consequences: downtimeChecks,
    ownConsequences: ['disk-space', 'fd-usage', 'metrics-unavailable', 'leader-lost', ...slowMemberChecks],
    evidence: [
      exhaustion?.evidence,
      exits.length > 0 && describeMemberExits(context, exits),
      describeDisconnects(context, member),
      exits.length === 0 && describeReading(member, 'uptimeSeconds'),
      detail(describeRunTimes(exits)),
      access === 'down' && detail(member.sample.statusError?.text),
    ],
    steps: exhaustion ? [...exhaustion.steps, context.commands.logs(member)] : listCrashSteps(context, member),
  };
}

/** Advice for a crashing process, covering each error that its server log can end with. */
export function listCrashSteps({ commands, view, moment }: CauseContext, member: MemberView): PossibleCause['steps'] {
  // A member that has lost its WAL exits at the first heartbeat.
  const hasData =
    (member.observedUptimeSeconds ?? 0) > 0 ||
    findRecentExits(moment, member.id).exits.some(
      ({ seconds = 0, evidence }, index) => index > 0 && seconds > 0 && evidence === 'responses',
    );
  return [
    commands.logs(member),
    onHost(member, 'df -h', 'on "no space left", free disk space'),
    suggestOomCheck(member),
    ...(hasData
      ? []
      : [dataLossHint, adviseReplacement(view, commands, member, 'only if its data is permanently lost')]),
  ];
}

const dataLossHint = 'If its log shows "tocommit" or "bootstrapped", it has lost its data';

export function describeMemberExits({ moment }: CauseContext, exits: readonly MemberExit[]): string {
  const seconds = (moment.at - (exits[0]?.endedAt ?? moment.at)) / 1000 + moment.sample.intervalSeconds;
  return `its process exited ${formatTimes(exits.length)} in the last ${formatDuration(seconds)}`;
}

/** Uses the peers' counters, which also cover the time before etcdoc started. */
export function describeDisconnects({ moment, view }: CauseContext, { id }: MemberView): string | undefined {
  const lost = findFrequentDisconnects(moment.sample, id);
  if (!lost) return undefined;
  return `${findLabelById(view.members, lost.peer.id)} has lost the connection to it ${formatTimes(lost.times)} since starting`;
}

const maxListedRuns = 5;

function describeRunTimes(exits: readonly MemberExit[]): Optional<string> {
  const runs = exits.flatMap(({ seconds }) => (seconds ? formatDuration(seconds) : [])).slice(-maxListedRuns);
  return runs.length > 0 && `before that it ran for ${joinNames(runs)}`;
}

/** Members that share a risk are reported together. */
export const restartRisk: CauseDefinition = {
  id: 'restart-risk',
  title: 'restart risk',
  hasOutageEffect: true,
  find: (context) => {
    const { view, commands } = context;
    const affected = getFindings(context, ['restart-risk']).flatMap((finding) => {
      const member = view.members.find(({ id }) => id === finding.subject);
      const risk = member && listRestartRisks(member, view).find(({ warning }) => warning?.check === 'restart-risk');
      return member && risk ? { finding, member, risk } : [];
    });
    return [...Map.groupBy(affected, ({ risk }) => risk.reason).values()].flatMap((group) => {
      if (group[0] === undefined) return [];
      const { member, risk } = group[0];
      const members = group.map((entry) => entry.member);
      return {
        about: getSoleMember(members),
        confidence: 'high',
        headline: `${members.length > 1 ? 'Each of ' : ''}${joinLabels(members)}: ${risk.warning?.shortReason ?? risk.reason}.`,
        effect: risk.warning?.effect,
        support: group.map(({ finding }) => finding),
        ownConsequences: risk.id.startsWith('start-') ? ['settings-differ'] : [],
        evidence: [...new Set(group.map((entry) => entry.risk.warning?.evidence))],
        steps: [risk.warning?.losesData && commands.snapshot(member), risk.remedy],
      };
    });
  },
};
