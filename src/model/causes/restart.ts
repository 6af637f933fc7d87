import { formatDuration, howOften, joinNames } from '../basics/format.ts';
import { onHost, type Step } from '../basics/step.ts';
import { type End, endsOf, lostOftenBy } from '../history/member-ends.ts';
import { answeredSecondsBefore, type Restart, restartsOf } from '../history/member-history.ts';
import { labelById } from '../sample/access.ts';
import { isUnavailable } from '../view/member-state.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, detail, missingMember, type PossibleCause } from './cause-row.ts';
import { findingsOf, readingText } from './evidence.ts';
import { findKill, lackOf } from './last-seen.ts';
import { rejoinSteps } from './lost-data.ts';

/** A member that restarted and answers again. */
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
      const lack = lackOf(context, member);
      return {
        about: member,
        confidence: 'medium',
        severity: 'info',
        headline: `${member.label} restarted${restarts.length > 1 ? ` ${restarts.length} times` : ''} and is back.`,
        support,
        evidence: [
          lack?.isNow === false && `it exited with ${lack.what}`,
          finding.text,
          ranForText(context, member, restarts.slice(-1)),
        ],
        steps: [context.commands.logs(member, 'if unplanned, look for an OOM kill, a panic or a failed probe')],
      };
    }),
};

/** A member whose process ends soon after each start. It is told alike whether the last sample has met it running or not. */
export function restartLoop(context: CauseContext, member: MemberView): PossibleCause {
  const { label, id, access } = member;
  const lack = lackOf(context, member);
  const { seen } = endsOf(context.moment, id);
  const restarts = restartsOf(context.moment, id).filter(({ mono }) => mono >= (seen[0]?.mono ?? 0));
  const missing = findingsOf(context, ['member-down'], id);
  return {
    about: member,
    confidence: 'high',
    severity: missing.length > 0 ? undefined : 'warning',
    headline: `${label} keeps restarting${lack === undefined ? '' : `${lack.isNow ? ':' : ', with'} ${lack.what}`}.`,
    brief: `${label} keeps restarting`,
    dont: 'take another voter down',
    support: [...missing, ...findingsOf(context, ['member-restarted'], id)],
    consequences: missingMember,
    ownConsequences: ['disk-space', 'fd-usage', 'metrics-unavailable', 'linearizable-read', 'follower-lag'],
    evidence: [
      lack?.why,
      seen.length > 0 && endsText(context, seen),
      lostOftenText(context, member),
      seen.length === 0 && readingText(member, 'uptimeSeconds'),
      restarts.length > 0 && detail(ranForText(context, member, restarts.slice(-mostRuns))),
      access === 'down' && detail(member.sample.statusError?.text),
    ],
    steps: lack ? [...lack.steps, context.commands.logs(member)] : lastWordsSteps(context, member),
  };
}

/** What to do about a process that ends by itself, by what its log says last. */
export function lastWordsSteps({ commands, view, moment }: CauseContext, member: MemberView): readonly Step[] {
  // Without its log it ends at the first heartbeat.
  const hasData =
    (member.seenSeconds ?? 0) > 0 ||
    endsOf(moment, member.id).again.some(({ by, ranSeconds }) => by === 'answers' && ranSeconds > 0);
  return [
    commands.logs(member),
    onHost(member, 'df -h', 'on "no space left", free disk space'),
    findKill(member, 'no error in the log suggests an OOM kill or a failed probe'),
    ...(hasData ? [] : [saysDataIsLost, ...rejoinSteps(view, commands, member)]),
  ];
}

const saysDataIsLost = 'If its log shows "tocommit" or "bootstrapped", it has lost its data';

/** "its process ended 4 times in 12s". */
export function endsText({ moment }: CauseContext, seen: readonly End[]): string {
  const [first = moment] = seen;
  const seconds = moment.secondsSince(first) + moment.sample.intervalSeconds;
  const often = `${howOften(seen.length)} in the last ${formatDuration(seconds)}`;
  return seen.some(({ by }) => by === 'address')
    ? `its port opened and closed again ${often}`
    : `its process exited ${often}`;
}

/** What the counters of its peers tell, also of the time before we looked. */
export function lostOftenText({ moment, view }: CauseContext, { id }: MemberView): string | undefined {
  const lost = lostOftenBy(moment, id);
  return (
    lost &&
    `${labelById(view.members, lost.peer.id)} has lost the connection to it ${howOften(lost.times)} since starting`
  );
}

const mostRuns = 5;

const ranForText = ({ moment }: CauseContext, { id }: MemberView, restarts: readonly Restart[]): string =>
  `before that it ran for ${joinNames(restarts.map((restart) => formatDuration(answeredSecondsBefore(moment, id, restart))))}`;
