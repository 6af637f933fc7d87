import { formatDuration, formatTimes, joinLabels, joinNames } from '../../../util/format.ts';
import { listChecksTagged } from '../../checks/checks.ts';
import { listRestartRisks } from '../../checks/config/restart-risks.ts';
import { describeProbe } from '../../commands/exit-advice.ts';
import type { CheckId } from '../../core/check-id.ts';
import { onHost, type Step } from '../../core/step.ts';
import { findFrequentDisconnects, findRecentExits, type MemberExit } from '../../history/member-exits.ts';
import { listRestarts, type MemberRestart, measureUptimeBefore } from '../../history/member-history.ts';
import { findLabelById } from '../../sample/access.ts';
import type { Finding } from '../../view/finding.ts';
import { isUnavailable } from '../../view/member-state.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  downtimeChecks,
  type PossibleCause,
} from '../cause-definition.ts';
import { describeReading, getFindings, getSoleMember } from '../evidence.ts';
import { findExhaustion, suggestOomCheck } from '../host/exhaustion.ts';
import { adviseReplacement } from './join-steps.ts';

export const restart: CauseDefinition = {
  id: 'restart',
  title: 'restart',
  diagnostic: 'logs',
  states: ['no-tolerance'],
  inputs: 'process_start_time_seconds and counters of each member',
  find: (context) =>
    context.view.members.flatMap((member) => {
      const support = getFindings(context, ['member-restarted'], member.id);
      const [finding] = support;
      const restarts = listRestarts(context.moment, member.id);
      if (!finding || isUnavailable(member) || member.state.kind === 'crash-looping') return [];
      const probe = context.moment.sample.diagnostics?.exits?.find(({ memberId }) => memberId === member.id)?.probe;
      const exhaustion = findExhaustion(context, member);
      return {
        about: member,
        confidence: 'medium',
        severity: 'info',
        headline: `${member.label} restarted${restarts.length > 1 ? ` ${restarts.length} times` : ''} and is back.`,
        support,
        evidence: [
          exhaustion?.isCurrent === false && `it exited with ${exhaustion.summary}`,
          probe && `it was restarted ${describeProbe(probe)}`,
          finding.text,
          describeRunTimes(context, member, restarts.slice(-1)),
        ],
        steps: [context.commands.logs(member, 'if unplanned, look for an OOM kill, a panic or a failed probe')],
      };
    }),
};

/** The findings that the episodes of a repeating failure leave behind. Only elections affect the other members. */
export function listSeriesEffects(context: CauseContext, { id }: MemberView): readonly (CheckId | Finding)[] {
  const requests = getFindings(context, requestChecks, context.view.leader.changes > 0 ? undefined : id);
  return [...downtimeChecks, ...requests, ...getFindings(context, ['leader-lost'], id)];
}

const requestChecks = listChecksTagged('election', 'request', 'heartbeat');

/** The result is the same whether or not the process happened to be running at the last sample. */
export function explainCrashLoop(context: CauseContext, member: MemberView): PossibleCause {
  const { label, id, access } = member;
  const exhaustion = findExhaustion(context, member);
  const { observed } = findRecentExits(context.moment, id);
  const restarts = listRestarts(context.moment, id).filter(({ mono }) => mono >= (observed[0]?.mono ?? 0));
  const downFindings = getFindings(context, ['member-down'], id);
  return {
    about: member,
    confidence: 'high',
    severity: downFindings.length > 0 ? undefined : 'warning',
    headline: `${label} keeps restarting${exhaustion === undefined ? '' : `${exhaustion.isCurrent ? ':' : ', with'} ${exhaustion.summary}`}.`,
    brief: `${label} keeps restarting`,
    dont: 'take another voter down',
    support: [...downFindings, ...getFindings(context, ['repeated-failure', 'member-restarted'], id)],
    consequences: listSeriesEffects(context, member),
    ownConsequences: ['disk-space', 'fd-usage', 'metrics-unavailable', 'linearizable-read', 'follower-lag'],
    evidence: [
      exhaustion?.evidence,
      observed.length > 0 && describeMemberExits(context, observed),
      describeDisconnects(context, member),
      observed.length === 0 && describeReading(member, 'uptimeSeconds'),
      restarts.length > 0 && detail(describeRunTimes(context, member, restarts.slice(-maxListedRuns))),
      access === 'down' && detail(member.sample.statusError?.text),
    ],
    steps: exhaustion ? [...exhaustion.steps, context.commands.logs(member)] : listCrashSteps(context, member),
  };
}

/** Advice for a crashing process, covering each error that its server log can end with. */
export function listCrashSteps({ commands, view, moment }: CauseContext, member: MemberView): readonly Step[] {
  // A member that has lost its WAL exits at the first heartbeat.
  const hasData =
    (member.observedUptimeSeconds ?? 0) > 0 ||
    findRecentExits(moment, member.id).repeated.some(
      ({ evidence, ranSeconds }) => evidence === 'responses' && ranSeconds > 0,
    );
  return [
    commands.logs(member),
    onHost(member, 'df -h', 'on "no space left", free disk space'),
    suggestOomCheck(member, 'no error in the log suggests an OOM kill or a failed probe'),
    ...(hasData
      ? []
      : [dataLossHint, adviseReplacement(view, commands, member, 'only if its data is permanently lost')]),
  ];
}

const dataLossHint = 'If its log shows "tocommit" or "bootstrapped", it has lost its data';

export function describeMemberExits({ moment }: CauseContext, exits: readonly MemberExit[]): string {
  const [first = moment] = exits;
  const seconds = moment.secondsSince(first) + moment.sample.intervalSeconds;
  const frequency = `${formatTimes(exits.length)} in the last ${formatDuration(seconds)}`;
  return exits.some(({ evidence }) => evidence === 'port')
    ? `its port opened and closed again ${frequency}`
    : `its process exited ${frequency}`;
}

/** Uses the peers' counters, which also cover the time before etcdoc started. */
export function describeDisconnects({ moment, view }: CauseContext, { id }: MemberView): string | undefined {
  const lost = findFrequentDisconnects(moment, id);
  if (!lost) return undefined;
  return `${findLabelById(view.members, lost.peer.id)} has lost the connection to it ${formatTimes(lost.times)} since starting`;
}

const maxListedRuns = 5;

const describeRunTimes = ({ moment }: CauseContext, { id }: MemberView, restarts: readonly MemberRestart[]): string =>
  `before that it ran for ${joinNames(restarts.map((restart) => formatDuration(measureUptimeBefore(moment, id, restart))))}`;

/** Members that share a risk are reported together. */
export const restartRisk: CauseDefinition = {
  id: 'restart-risk',
  title: 'restart risk',
  hasOutageEffect: true,
  inputs: "the open data files, mounts and CA files of each member's process",
  namedBy: ['restart-risk'],
  find: (context) => {
    const { view, commands } = context;
    const affected = getFindings(context, ['restart-risk']).flatMap((finding) => {
      const member = view.members.find(({ id }) => id === finding.subject);
      const risk = member && listRestartRisks(member, view).find(({ check }) => check === 'restart-risk');
      return member && risk ? { finding, member, risk } : [];
    });
    return [...Map.groupBy(affected, ({ risk }) => risk.id).values()].flatMap((group) => {
      if (group[0] === undefined) return [];
      const { member, risk } = group[0];
      const members = group.map((entry) => entry.member);
      return {
        about: getSoleMember(members),
        confidence: 'high',
        headline: `${members.length > 1 ? 'Each of ' : ''}${joinLabels(members)}: ${risk.text}.`,
        effect: risk.effect,
        support: group.map(({ finding }) => finding),
        evidence: [...new Set(group.map((entry) => entry.risk.evidence))],
        steps: [risk.losesData && commands.snapshot(member), risk.remedy],
      };
    });
  },
};
