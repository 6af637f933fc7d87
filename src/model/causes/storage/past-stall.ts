import { formatDuration, formatSeconds, formatTimes, plural } from '../../../util/format.ts';
import { formatClock } from '../../../util/time.ts';
import { describeStalls, describeUptime, listEarlierFailures } from '../../checks/members/past-failures.ts';
import { onHost } from '../../core/step.ts';
import { findOngoingEpisode } from '../../history/episodes/episodes.ts';
import { countStalls, dateLastStall } from '../../history/stalls.ts';
import { lookBackSeconds } from '../../sample/past-sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import type { CauseContext, CauseDefinition, PossibleCause } from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';

/** A disk that stalled recently. People often start etcdoc only after their clients have failed. */
export const recentStall: CauseDefinition = {
  id: 'recent-stall',
  title: 'recent disk stall',
  isPast: true,
  chart: 'fsync',
  diagnostic: 'disk',
  states: ['notice'],
  find: (context) => explainStalls(context, (ageSeconds) => ageSeconds <= lookBackSeconds),
};

/** Older or undated stalls get a note at first. After that, only their finding remains. */
export const earlierStall: CauseDefinition = {
  id: 'earlier-stall',
  title: 'earlier disk stall',
  isPast: true,
  chart: 'fsync',
  isNote: true,
  find: (context) =>
    context.moment.historySeconds() < 120 ? explainStalls(context, (ageSeconds) => ageSeconds > lookBackSeconds) : [],
};

function explainStalls(context: CauseContext, matchesAge: (maxSeconds: number) => boolean): readonly PossibleCause[] {
  const { moment, view } = context;
  return view.members.flatMap((member) => {
    const support = getFindings(context, ['past-trouble'], member.id);
    const stalls = support.length > 0 ? countStalls(member.sample) : undefined;
    const set = member.sample.metrics?.set;
    if (stalls === undefined || set === undefined || findOngoingEpisode(moment, member.id)) return [];
    const { at: lastAt, logged, wasStarved } = dateLastStall(moment, member.id, member.startedAt);
    if (wasStarved) return [];
    if (!matchesAge((view.at - (lastAt ?? member.startedAt ?? 0)) / 1000)) return [];
    const when =
      lastAt === undefined
        ? ` ${describeUptime(member)}`
        : `, ${plural(stalls.count, '', 'most recently ')}${formatDuration(Math.round(Math.max(0, view.at - lastAt) / 1000))} ago`;
    const expired = sumSeries(set, 'etcd_debugging_server_lease_expired_total') ?? 0;
    const failures = [
      ...listEarlierFailures(moment, member),
      ...(expired > 0 ? [plural(expired, '# expired lease')] : []),
    ];
    return {
      about: member,
      confidence: 'high',
      severity: 'info',
      headline: `${member.label} works now, but its fsync stalled ${formatTimes(stalls.count)}${when}.`,
      brief: `${member.label} works now, but its fsync stalled earlier`,
      effect: 'Reads and writes work now. During a stall, requests time out and leases can expire.',
      since: lastAt,
      support,
      evidence: [
        describeStalls(stalls, 'fsync'),
        logged && `its log shows an fdatasync of ${formatSeconds(logged.seconds)} at ${formatClock(logged.at)}`,
        failures.length > 0 && `also since its start: ${failures.join(', ')}`,
      ],
      steps: [
        `Move other I/O, such as backups and VM snapshots, off the disk of ${member.label}, or give etcd its own disk`,
        onHost(member, 'etcdoc diagnose disk', 'shows other writers'),
        context.commands.logs(member),
      ],
    };
  });
}
