import { formatDuration, formatDurationRange } from '../../../util/format.ts';
import { median } from '../../../util/math.ts';
import { getPeerHost } from '../../commands/endpoint.ts';
import { trimPeriod } from '../../core/message.ts';
import { type Optional, onHost, type Step } from '../../core/step.ts';
import { countEpisodes, findEpisodeSeries } from '../../history/episodes/episode-series.ts';
import { type Episode, findOngoingEpisode, getEpisodeSeconds } from '../../history/episodes/episodes.ts';
import { type AbsenceKind, pastAbsences } from '../../sample/absence.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext, CauseDefinition, PossibleCause } from '../cause-definition.ts';
import { getFindings, listAffectedMembers } from '../evidence.ts';

/** A process that is back, but was repeatedly frozen or cut off. `member-down` covers one that keeps exiting. */
export const memberFlapping: CauseDefinition = {
  id: 'member-flapping',
  title: 'member flapping',
  isPast: true,
  diagnostic: 'network',
  find: (context) =>
    listAffectedMembers(context, getFindings(context, ['repeated-failure'])).flatMap((member) => {
      const series = findEpisodeSeries(context.moment, member.id);
      const last = series.at(-1);
      const isBack = member.state.kind !== 'crash-looping' && !findOngoingEpisode(context.moment, member.id);
      return last && isBack ? explainSeries(context, member, series, last) : [];
    }),
};

/** While the member is away, the cause that the current evidence shows keeps its headline and gets a clause. */
export function addSeriesClause(context: CauseContext, cause: PossibleCause): PossibleCause {
  const { moment } = context;
  const { about, headline, brief = trimPeriod(headline), ownConsequences = [] } = cause;
  const isAway = cause.support.some(({ check }) => check === 'member-down' || check === 'no-leader');
  const series = about && isAway ? findEpisodeSeries(moment, about.id) : [];
  if (series.every(({ end }) => end !== undefined)) return cause;
  return {
    ...cause,
    headline: `${trimPeriod(headline)} (${countEpisodes(moment, series)}).`,
    brief,
    evidence: [...cause.evidence, describePeriod(series)],
    ownConsequences: [...ownConsequences, 'repeated-failure'],
  };
}

function explainSeries(
  context: CauseContext,
  member: MemberView,
  series: readonly Episode[],
  { kind, outcome }: Episode,
): PossibleCause {
  const lengths = series.map((episode) => getEpisodeSeconds(episode, context.moment.at));
  const brief = `${member.label} is back, but keeps dropping out`;
  return {
    about: member,
    confidence: 'high',
    headline: `${brief}: ${countEpisodes(context.moment, series)}.`,
    brief,
    holdsVoters: true,
    support: getFindings(context, ['repeated-failure'], member.id),
    evidence: [`each time, it ${pastAbsences[kind]} for ${formatDurationRange(lengths)}`, describePeriod(series)],
    against: outcome === 'same-process' ? 'not a crash: the process kept running' : undefined,
    steps: listSteps(context, member, kind),
  };
}

/** A fixed period points to a scheduled job. */
function describePeriod(series: readonly Episode[]): Optional<string> {
  const periods = series.slice(1).map(({ start }, index) => (start.at - (series[index]?.start ?? start).at) / 1000);
  const typical = median(periods);
  const isRegular = periods.length > 1 && periods.every((seconds) => Math.abs(seconds - typical) <= 2 + typical / 10);
  return isRegular && `it happens about every ${formatDuration(typical)}`;
}

function listSteps({ commands }: CauseContext, member: MemberView, kind: AbsenceKind): readonly Optional<Step>[] {
  if (kind === 'port-closed') return [commands.logs(member), commands.processStatus(member)];
  const network = [
    onHost(member, "dmesg -T | grep -iE 'link (is )?(up|down)|conntrack'; ip -s link", 'shows a flapping link'),
    onHost('from another member', `ping -O ${getPeerHost(member)}`, 'shows whether the whole host drops out'),
  ];
  if (kind !== 'silent')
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
