import { formatDuration } from '../../../util/format.ts';
import { median } from '../../../util/math.ts';
import { countDropouts } from '../../checks/members/repeated-failure.ts';
import { getPeerHost } from '../../commands/endpoint.ts';
import { type Optional, onHost, type Step } from '../../core/step.ts';
import { type Dropout, type DropoutSeries, findDropouts } from '../../history/dropouts.ts';
import type { Absence } from '../../sample/absence.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext, CauseDefinition, PossibleCause } from '../cause-definition.ts';
import { getFindings, listAffectedMembers } from '../evidence.ts';
import { listSeriesEffects } from './restart.ts';

/** A process that keeps running, but is repeatedly frozen or cut off. `member-down` covers one that keeps exiting. */
export const memberFlapping: CauseDefinition = {
  id: 'member-flapping',
  title: 'member flapping',
  diagnostic: 'network',
  states: ['unreachable', 'no-quorum', 'no-leader', 'too-few-voters', 'no-tolerance'],
  inputs: 'the interruptions of each member in the last minutes',
  namedBy: ['repeated-failure'],
  find: (context) =>
    listAffectedMembers(context, getFindings(context, ['repeated-failure'])).flatMap((member) => {
      const series = member.state.kind === 'crash-looping' ? undefined : findDropouts(context.moment, member.id);
      return series === undefined ? [] : explainSeries(context, member, series);
    }),
};

function explainSeries(context: CauseContext, member: MemberView, series: DropoutSeries): PossibleCause {
  const { dropouts, isAbsent } = series;
  const { members, quorum } = context.view;
  const absences = new Set(dropouts.flatMap((dropout) => dropout.absences));
  // A frozen process still completes TCP handshakes, and cannot report that it has no leader.
  const absence = (['cut-off', 'no-route'] as const).find((kind) => absences.has(kind)) ?? 'silent';
  const brief = `${member.label} keeps ${absence === 'silent' ? 'dropping out' : 'losing its network'}`;
  const isAlone = dropouts.at(-1)?.absences.includes('cut-off') || members.length === 1;
  // Other voters that are down are a problem of their own, unless this host is the one that is cut off.
  const explainsOutage = isAbsent && (isAlone || quorum.healthy >= quorum.voters - 1);
  const down = getFindings(context, ['member-down', 'no-leader'], isAbsent && isAlone ? undefined : member.id);
  return {
    about: member,
    confidence: 'high',
    severity: isAbsent ? 'critical' : 'warning',
    headline: `${brief}: ${countDropouts(context.moment, series)}.`,
    brief,
    dont: 'take another voter down',
    support: getFindings(context, ['repeated-failure'], member.id),
    consequences: [...listSeriesEffects(context, member), ...down, ...(explainsOutage ? outageChecks : [])],
    ownConsequences: ['follower-lag', 'revision-lag', 'apply-backlog', 'no-new-entry', 'metrics-unavailable'],
    evidence: [
      `each time, ${descriptions[absence]} for ${describeLengths(isAbsent ? dropouts.slice(0, -1) : dropouts)}`,
      describePeriod(dropouts),
      isAbsent ? 'it is missing now' : 'it is back now',
    ],
    against:
      member.lastComeback === 'same-process' || absence === 'cut-off'
        ? 'not a crash: the process kept running'
        : undefined,
    steps: listSteps(context, member, absence),
  };
}

const outageChecks = ['quorum-lost', 'endpoint-down', 'stale', 'nothing-committed'] as const;

const descriptions: Readonly<Record<Absence, string>> = {
  silent: 'requests to it timed out',
  'no-route': 'its host did not accept connections',
  'cut-off': 'it responded, but had lost the other members',
};

function describeLengths(dropouts: readonly Dropout[]): string {
  const lengths = dropouts.map(({ seconds }) => seconds);
  const [shortest, longest] = [Math.min(...lengths), Math.max(...lengths)];
  return longest - shortest < 3
    ? `about ${formatDuration(median(lengths))}`
    : `${formatDuration(shortest)} to ${formatDuration(longest)}`;
}

/** A fixed period points to a scheduled job. */
function describePeriod(dropouts: readonly Dropout[]): Optional<string> {
  const periods = dropouts.slice(1).map(({ at }, index) => (at - (dropouts[index]?.at ?? at)) / 1000);
  const typical = median(periods);
  const isRegular = periods.length > 1 && periods.every((seconds) => Math.abs(seconds - typical) <= 2 + typical / 10);
  return isRegular && `it happens about every ${formatDuration(typical)}, as a scheduled job would`;
}

function listSteps({ commands }: CauseContext, member: MemberView, absence: Absence): readonly Optional<Step>[] {
  const network = [
    onHost(member, "dmesg -T | grep -iE 'link (is )?(up|down)|conntrack'; ip -s link", 'shows a flapping link'),
    onHost('from another member', `ping -O ${getPeerHost(member)}`, 'shows whether the whole host drops out'),
  ];
  if (absence !== 'silent')
    return [
      `Find what interrupts the network of ${member.label}: a flapping link, a duplicate IP address or a firewall reload`,
      ...network,
    ];
  return [
    `Find what pauses ${member.label} or its network at those times: a VM snapshot or migration, a backup, swapping or a flapping link`,
    ...network.toReversed(),
    commands.logs(member),
  ];
}
