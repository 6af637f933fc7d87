import { formatDuration, howOften, joinNames, namesOf } from '../basics/format.ts';
import { onHost, type Step } from '../basics/step.ts';
import { listRestartRisks } from '../checks/restart-risks.ts';
import { type End, endsOf, lostOftenBy } from '../history/member-ends.ts';
import { answeredSecondsBefore, type Restart, restartsOf } from '../history/member-history.ts';
import { labelById } from '../sample/access.ts';
import { isUnavailable } from '../view/member-state.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, detail, missingMember, type PossibleCause } from './cause-row.ts';
import { findingsOf, onlyOne, readingText } from './evidence.ts';
import { rejoinSteps } from './join-steps.ts';
import { findKill, lackOf } from './last-seen.ts';

export const restart: CauseRow = {
  id: 'restart',
  title: 'restart',
  diagnostic: 'logs',
  states: ['no-tolerance'],
  reads: 'process_start_time_seconds and counters of each member',
  find: (context) =>
    context.view.members.flatMap((member) => {
      const support = findingsOf(context, ['member-restarted'], member.id);
      const [finding] = support;
      const restarts = restartsOf(context.moment, member.id);
      if (!finding || isUnavailable(member) || member.state.kind === 'crash-looping') return [];
      const exhaustion = lackOf(context, member);
      return {
        about: member,
        confidence: 'medium',
        severity: 'info',
        headline: `${member.label} restarted${restarts.length > 1 ? ` ${restarts.length} times` : ''} and is back.`,
        support,
        evidence: [
          exhaustion?.isNow === false && `it exited with ${exhaustion.what}`,
          finding.text,
          describeRunTimes(context, member, restarts.slice(-1)),
        ],
        steps: [context.commands.logs(member, 'if unplanned, look for an OOM kill, a panic or a failed probe')],
      };
    }),
};

/** The result is the same whether or not the process happened to be running at the last sample. */
export function restartLoop(context: CauseContext, member: MemberView): PossibleCause {
  const { label, id, access } = member;
  const exhaustion = lackOf(context, member);
  const { seen } = endsOf(context.moment, id);
  const restarts = restartsOf(context.moment, id).filter(({ mono }) => mono >= (seen[0]?.mono ?? 0));
  const missing = findingsOf(context, ['member-down'], id);
  return {
    about: member,
    confidence: 'high',
    severity: missing.length > 0 ? undefined : 'warning',
    headline: `${label} keeps restarting${exhaustion === undefined ? '' : `${exhaustion.isNow ? ':' : ', with'} ${exhaustion.what}`}.`,
    brief: `${label} keeps restarting`,
    dont: 'take another voter down',
    support: [...missing, ...findingsOf(context, ['member-restarted'], id)],
    consequences: missingMember,
    ownConsequences: ['disk-space', 'fd-usage', 'metrics-unavailable', 'linearizable-read', 'follower-lag'],
    evidence: [
      exhaustion?.why,
      seen.length > 0 && endsText(context, seen),
      lostOftenText(context, member),
      seen.length === 0 && readingText(member, 'uptimeSeconds'),
      restarts.length > 0 && detail(describeRunTimes(context, member, restarts.slice(-maxListedRuns))),
      access === 'down' && detail(member.sample.statusError?.text),
    ],
    steps: exhaustion ? [...exhaustion.steps, context.commands.logs(member)] : lastWordsSteps(context, member),
  };
}

/** Advice for a crashing process, based on the last lines of its server log. */
export function lastWordsSteps({ commands, view, moment }: CauseContext, member: MemberView): readonly Step[] {
  // A member that has lost its WAL exits at the first heartbeat.
  const hasData =
    (member.seenSeconds ?? 0) > 0 ||
    endsOf(moment, member.id).again.some(({ by, ranSeconds }) => by === 'answers' && ranSeconds > 0);
  return [
    commands.logs(member),
    onHost(member, 'df -h', 'on "no space left", free disk space'),
    findKill(member, 'no error in the log suggests an OOM kill or a failed probe'),
    ...(hasData ? [] : [dataLossHint, ...rejoinSteps(view, commands, member)]),
  ];
}

const dataLossHint = 'If its log shows "tocommit" or "bootstrapped", it has lost its data';

export function endsText({ moment }: CauseContext, exits: readonly End[]): string {
  const [first = moment] = exits;
  const seconds = moment.secondsSince(first) + moment.sample.intervalSeconds;
  const frequency = `${howOften(exits.length)} in the last ${formatDuration(seconds)}`;
  return exits.some(({ by }) => by === 'address')
    ? `its port opened and closed again ${frequency}`
    : `its process exited ${frequency}`;
}

/** Uses the peers' counters, which also cover the time before etcdoc started. */
export function lostOftenText({ moment, view }: CauseContext, { id }: MemberView): string | undefined {
  const lost = lostOftenBy(moment, id);
  return (
    lost &&
    `${labelById(view.members, lost.peer.id)} has lost the connection to it ${howOften(lost.times)} since starting`
  );
}

const maxListedRuns = 5;

const describeRunTimes = ({ moment }: CauseContext, { id }: MemberView, restarts: readonly Restart[]): string =>
  `before that it ran for ${joinNames(restarts.map((restart) => formatDuration(answeredSecondsBefore(moment, id, restart))))}`;

/** Members that share a risk are reported together. */
export const restartRisk: CauseRow = {
  id: 'restart-risk',
  title: 'restart risk',
  reads: "the open data files, mounts and CA files of each member's process",
  namedBy: ['restart-risk'],
  find: (context) => {
    const { view, commands } = context;
    const affected = findingsOf(context, ['restart-risk']).flatMap((finding) => {
      const member = view.members.find(({ id }) => id === finding.subject);
      const risk = member && listRestartRisks(member, view).find(({ check }) => check === 'restart-risk');
      return member && risk ? { finding, member, risk } : [];
    });
    return [...Map.groupBy(affected, ({ risk }) => risk.id).values()].flatMap((group) => {
      if (group[0] === undefined) return [];
      const { member, risk } = group[0];
      const members = group.map((entry) => entry.member);
      return {
        about: onlyOne(members),
        confidence: 'high',
        headline: `${members.length > 1 ? 'Each of ' : ''}${namesOf(members)}: ${risk.text}.`,
        effect: risk.effect,
        support: group.map(({ finding }) => finding),
        evidence: [...new Set(group.map((entry) => entry.risk.why))],
        steps: [risk.losesData && commands.snapshot(member), risk.remedy],
      };
    });
  },
};
