import { formatDuration, formatInteger, formatSeconds, plural } from '../../../util/format.ts';
import { formatClock } from '../../../util/time.ts';
import { isPresent } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import {
  type Episode,
  findLastRestart,
  getEpisodeSeconds,
  isLasting,
  listRecentEpisodes,
} from '../../history/episodes/episodes.ts';
import type { Moment } from '../../history/moment.ts';
import type { NodeMaintenance } from '../../history/node-maintenance.ts';
import { countStalls, diskFamilies, minStallSeconds, type Stalls } from '../../history/stalls.ts';
import { qualifyDuration } from '../../history/streak.ts';
import { getWritesState, measureWriteOutage } from '../../history/write-availability.ts';
import { failureCounters } from '../../metrics/failure-counters.ts';
import { pastAbsences } from '../../sample/absence.ts';
import { lookBackSeconds } from '../../sample/past-sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, listMissingMetrics } from '../check.ts';

const inWindow = `in the last ${lookBackSeconds / 60} min`;
const remedy = 'Find the times and the reasons in the log (etcdoc diagnose logs).';

/** Reports the failures that are over, watched or read. It is always info, so it never changes the exit code. */
export const pastFailuresCheck: Check = {
  id: 'past-trouble',
  title: 'past trouble',
  alertText: 'the member has had stalls or failures that are over',
  alertRemedy: 'Run etcdoc diagnose logs on its host to see when.',
  runbook: 'slow-disk',
  inputs:
    "known outages and absences of the last 15 minutes; fsyncs and commits above 2 s, time spent on defragmentation, and failure counters since each member's start",
  omitsEvents: true,
  evaluateMember: (member, { moment }, { nodeSteps }) => {
    const stalls = countStalls(member.sample);
    const totals = [...(stalls ? [describeStalls(stalls, 'fsync')] : []), ...listEarlierFailures(moment, member)];
    const absences = describeEndedAbsences(moment, member.id, nodeSteps);
    if (absences === undefined && totals.length === 0) return undefined;
    const parts = [absences, totals.length > 0 && `in the past, ${describeUptime(member)}: ${totals.join(', ')}`];
    const source = absences ? "the member's history" : "totals since the member's start";
    return { severity: 'info', text: parts.filter(isPresent).join('; '), remedy, source };
  },
  evaluate: (_, { moment }) => {
    const { failedSeconds } = measureWriteOutage(moment, moment.at - lookBackSeconds * 1000, moment.at);
    if (getWritesState(moment) !== 'ok' || failedSeconds <= timings.pauseSeconds) return [];
    const text = `writes failed for ${formatDuration(Math.round(failedSeconds))} ${inWindow}`;
    return { severity: 'info', text, remedy, source: "the cluster's history" };
  },
  unmeasured: listMissingMetrics,
};

/** A planned reboot is not a failure, and neither is a period in which etcdoc itself was cut off. */
function describeEndedAbsences(moment: Moment, id: string, steps: readonly NodeMaintenance[] = []): string | undefined {
  const isPlanned = ({ wasPlanned, start: { at } }: Episode) =>
    wasPlanned || steps.some((step) => step.memberId === id && at >= step.seenAt && at <= (step.uncordonedAt ?? at));
  const episodes = listRecentEpisodes(moment, id, lookBackSeconds)
    .filter((episode) => episode.end !== undefined && !episode.wasOutOfSight && !isPlanned(episode))
    .filter((episode) => episode.outcome === 'restarted' || isLasting(episode, moment.at));
  const last = episodes.at(-1);
  if (last?.end === undefined) return undefined;
  const length = qualifyDuration(formatDuration(Math.round(getEpisodeSeconds(last, moment.at))), !last.lastSeenAt);
  const event = isLasting(last, moment.at) ? `${pastAbsences[last.kind]} for ${length}, until` : 'restarted at';
  const count = episodes.length > 1 ? ` (${episodes.length} failures ${inWindow})` : '';
  return `${event} ${formatClock(last.end.at)}${count}`;
}

export const describeStalls = ({ count, seconds }: Stalls, operation: string): string =>
  `${plural(count, `# stalled ${operation}`)} (${plural(count, '', 'the longest ')}over ${Math.floor(seconds)} s)`;

export function describeUptime({ readings }: MemberView): string {
  const { value } = readings.uptimeSeconds;
  return `since its start${value === undefined ? '' : ` ${formatDuration(Math.round(value))} ago`}`;
}

/** The failures up to the oldest sample. Other checks have reported the later ones. */
export function listEarlierFailures(moment: Moment, { id, sample }: MemberView): readonly string[] {
  const oldest = moment.oldest.member(id);
  const hasRestarted = (findLastRestart(moment, id)?.sampleNumber ?? -1) > moment.oldest.sampleNumber;
  if (oldest?.metrics === undefined || sample.metrics === undefined || hasRestarted) return [];
  const { set } = oldest.metrics;
  const commits = countStalls(oldest, diskFamilies.commit);
  const defragSeconds = sumSeries(set, 'etcd_disk_backend_defrag_duration_seconds_sum') ?? 0;
  return [
    defragSeconds > minStallSeconds && `${formatSeconds(defragSeconds)} blocked by defragmentation`,
    commits && describeStalls(commits, 'commit'),
    ...failureCounters.map(({ family, where, minCount, noun, isObsolete }) => {
      const count = sumSeries(set, family, where) ?? 0;
      return count >= minCount && !isObsolete?.(moment.sample) && `${formatInteger(count)} ${noun}`;
    }),
  ].filter(isPresent);
}
