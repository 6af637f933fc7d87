import { formatDuration, formatInteger, formatSeconds, plural } from '../../../util/format.ts';
import { isPresent } from '../../core/step.ts';
import { findLastRestart } from '../../history/episodes.ts';
import type { Moment } from '../../history/moment.ts';
import { countStalls, diskFamilies, minStallSeconds, type Stalls } from '../../history/stalls.ts';
import { failureCounters } from '../../metrics/failure-counters.ts';
import { sumSeries } from '../../sample/series-index.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, listMissingMetrics } from '../check.ts';

/** Reports what a member has counted since its start. It is always info, so it never changes the exit code. */
export const pastFailuresCheck: Check = {
  id: 'past-trouble',
  title: 'past trouble',
  alertText: 'the member has had stalls or failures since it started',
  alertRemedy: 'Run etcdoc diagnose logs on its host to see when.',
  runbook: 'slow-disk',
  inputs:
    'fsyncs and commits above 2 s, time spent on defragmentation, and all failure counters since the start of each member',
  omitsEvents: true,
  evaluateMember: (member, { moment }) => {
    const stalls = countStalls(member.sample);
    const events = [...(stalls ? [describeStalls(stalls, 'fsync')] : []), ...listEarlierFailures(moment, member)];
    if (events.length === 0) return undefined;
    return {
      severity: 'info',
      text: `in the past, ${describeUptime(member)}: ${events.join(', ')}`,
      remedy: 'Find the times in its log (etcdoc diagnose logs).',
      source: "totals since the member's start",
    };
  },
  unmeasured: listMissingMetrics,
};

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
