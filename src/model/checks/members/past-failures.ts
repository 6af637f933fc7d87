import { formatDuration, formatInteger, formatSeconds, plural } from '../../../util/format.ts';
import { isPresent } from '../../core/step.ts';
import { findLastRestart } from '../../history/episodes.ts';
import type { Moment } from '../../history/moment.ts';
import { failureCounters } from '../../metrics/failure-counters.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { getHistogramIndex, sumSeries } from '../../sample/series-index.ts';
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

/** `seconds` is a lower bound for the longest stall. */
export type Stalls = { readonly count: number; readonly seconds: number };

/** A bucket bound of etcd's disk histograms, and twice the default election timeout. */
export const minStallSeconds = 2.048;

/** Counts the multi-second observations of a histogram since the member's start. */
export function countStalls(
  member: MemberSample | undefined,
  family = 'etcd_disk_wal_fsync_duration_seconds',
): Stalls | undefined {
  const set = member?.metrics?.set;
  const index = set && getHistogramIndex(set.shape, family);
  if (set === undefined || index === undefined) return undefined;
  const countUpTo = (bucket: number) => set.values[index.buckets.at(bucket)?.[0] ?? -1] ?? 0;
  const count = countUpTo(-1) - countUpTo(index.bounds.findIndex((bound) => bound >= minStallSeconds));
  if (!(count > 0)) return undefined;
  return { count, seconds: index.bounds.findLast((_, bucket) => countUpTo(bucket) < countUpTo(-1)) ?? minStallSeconds };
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
  const commits = countStalls(oldest, 'etcd_disk_backend_commit_duration_seconds');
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
