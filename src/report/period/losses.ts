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
    title: 'What was lost',
    sentences: [
      dataSentence(period),
      ...[...failureMetrics].map(([metric, noun]) => `Failed ${noun}s: ${failed(period, metric)}.`),
      ...(wasAway
        ? ['Requests that went to a member while it was away are not counted: only their clients know them.']
        : []),
    ],
  };
}

function dataSentence(period: Period): string {
  const { data } = period;
  switch (data.kind) {
    case 'kept': {
      const course = data.from === data.to ? 'stayed at' : `rose from ${formatInteger(data.from)} to`;
      return `Nothing that etcd had stored, as far as the samples show: the revision ${course} ${formatInteger(data.to)} and never went back, and no member reported corrupt data.`;
    }
    case 'went-back':
      return `Stored writes: at ${timeIn(period, data.at)} the revision went back from ${formatInteger(data.from)} to ${formatInteger(data.to)}, as it does when a backup is restored.`;
    case 'behind':
      return `Not known: the revision had reached ${formatInteger(data.from)}, and the members that answered at the end had ${formatInteger(data.to)}.`;
    case 'other-cluster':
      return `Not known: at ${timeIn(period, data.at)} the id of the cluster changed.`;
    case 'corrupt':
      return `Not known: at ${timeIn(period, data.at)} the alarm CORRUPT was on.`;
    case 'untold':
      return 'Not known: that takes the revision of the last sample and of one before it.';
  }
}

function failed({ members }: Period, metric: MetricId): string {
  const unread = members.filter(({ failures }) => !failures.has(metric));
  if (unread.length === members.length) return 'not known, the samples have no metrics that count them';
  const each = members.flatMap(({ label, failures }) => {
    const count = failures.get(metric);
    return count ? [`${formatInteger(count)} on ${label}`] : [];
  });
  return `${each.join(', ') || 'none counted'}${unread.length > 0 ? `; not known of ${namesOf(unread)}` : ''}`;
}
