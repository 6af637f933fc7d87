import { formatInteger, namesOf } from '../../model/basics/format.ts';
import type { MetricId } from '../../model/metrics/registry.ts';
import { failureMetrics } from '../../model/summary/period/member-period.ts';
import type { Period } from '../../model/summary/period/period.ts';
import type { Section } from './content.ts';
import { timeIn } from './words.ts';

/** What was lost, and on what grounds that is said. */
export function losses(period: Period): Section {
  const wasAway = period.members.some(({ away, restarts }) => restarts > 0 || away?.count !== 0);
  return {
    title: 'Losses',
    sentences: [
      dataSentence(period),
      ...[...failureMetrics].map(([metric, noun]) => `Failed ${noun}s: ${failed(period, metric)}.`),
      ...(wasAway
        ? ['Requests sent to a member while it was down are not counted, because only their clients saw them.']
        : []),
    ],
  };
}

function dataSentence(period: Period): string {
  const { data } = period;
  switch (data.kind) {
    case 'kept': {
      const course = data.from === data.to ? 'stayed at' : `rose from ${formatInteger(data.from)} to`;
      return `The samples show no loss of stored data: the revision ${course} ${formatInteger(data.to)} and never decreased, and no member reported corruption.`;
    }
    case 'went-back':
      return `Stored writes were lost: at ${timeIn(period, data.at)} the revision dropped from ${formatInteger(data.from)} to ${formatInteger(data.to)}, as it does when a backup is restored.`;
    case 'behind':
      return `Data loss is unknown: the revision had reached ${formatInteger(data.from)}, and the members that responded at the end had ${formatInteger(data.to)}.`;
    case 'other-cluster':
      return `Data loss is unknown: at ${timeIn(period, data.at)} the cluster id changed.`;
    case 'corrupt':
      return `Data loss is unknown: at ${timeIn(period, data.at)} the CORRUPT alarm was active.`;
    case 'untold':
      return 'Data loss is unknown: that needs the revision of the last sample and of an earlier one.';
  }
}

function failed({ members }: Period, metric: MetricId): string {
  const unread = members.filter(({ failures }) => !failures.has(metric));
  if (unread.length === members.length) return 'unknown, because the samples lack these metrics';
  const each = members.flatMap(({ label, failures }) => {
    const count = failures.get(metric);
    return count ? [`${formatInteger(count)} on ${label}`] : [];
  });
  return `${each.join(', ') || 'none counted'}${unread.length > 0 ? `; unknown for ${namesOf(unread)}` : ''}`;
}
