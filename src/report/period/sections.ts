import { defaultWindowSeconds } from '../../model/core/option-values.ts';
import { type Severity, sortBySeverity } from '../../model/core/severity.ts';
import { qualifyDuration } from '../../model/history/streak.ts';
import { type MetricId, metricRegistry } from '../../model/metrics/registry.ts';
import { failureMetrics, latencyMetrics, type MemberPeriod } from '../../model/summary/period/member-period.ts';
import type { ArchivedEntry, Availability, Period } from '../../model/summary/period/period.ts';
import {
  formatDuration,
  formatInteger,
  formatSeconds,
  formatTimes,
  joinLabels,
  joinNames,
  plural,
} from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { formatClock } from '../../util/time.ts';
import { formatIsoDay, formatPeriodTime, formatSpanLength, formatSpanList, formatSpanTotal } from './format-time.ts';

/** The raw text of a report. Each output format must sanitize and escape all of it. */
export type PeriodContent = {
  readonly title: string;
  readonly summary: string;
  readonly severity: Severity;
  readonly sections: readonly PeriodSection[];
};

/** The sentences are printed below the table. */
export type PeriodSection = {
  readonly title: string;
  readonly table?: SectionTable;
  readonly sentences: readonly string[];
};

/** Only the last column can hold long text. */
export type SectionTable = { readonly columns: readonly string[]; readonly rows: readonly SectionRow[] };

export type SectionRow = { readonly cells: readonly string[]; readonly severity?: Severity | undefined };

/** Builds the content that all output formats share. */
export function buildPeriodContent(period: Period, source: string): PeriodContent {
  const { from, to } = period;
  const end = formatIsoDay(to) === formatIsoDay(from) ? formatClock(to) : `${formatIsoDay(to)} ${formatClock(to)}`;
  const sections = [
    buildEventSection,
    buildMaintenanceSection,
    buildDowntimeSection,
    buildAvailabilitySection,
    buildLatencySection,
    buildProblemSection,
    buildLossSection,
  ].map((build) => build(period));
  return {
    title: `etcd from ${formatIsoDay(from)} ${formatClock(from)} to ${end} UTC`,
    summary: formatPeriodSummary(period),
    severity: getPeriodSeverity(period),
    sections: [...sections, buildAccuracySection(period, source)].flatMap(({ table, ...section }) => {
      if (table?.rows.length) return [{ ...section, table }];
      return section.sentences.length > 0 ? [section] : [];
    }),
  };
}

function toTimeCells(period: Period, { at, endedAt, preexisting }: ArchivedEntry): string[] {
  const duration = qualifyDuration(formatDuration(Math.max(0, (endedAt ?? period.to) - at) / 1000), preexisting);
  return [formatPeriodTime(period, at), endedAt === at ? '' : `${duration}${endedAt === undefined ? ', ongoing' : ''}`];
}

function buildEventSection(period: Period): PeriodSection {
  const events = period.timeline.filter(({ kind, severity }) => severity === 'info' || kind === 'maintenance');
  const rows = events.map((entry) => ({ cells: [...toTimeCells(period, entry), describeEntry(entry)] }));
  return {
    title: 'Events',
    table: { columns: ['at', 'for', 'what'], rows },
    sentences: rows.length > 0 ? [] : ['The samples show no events.'],
  };
}

/** A note longer than this is a list of errors, so its short form is used. */
const maxNoteLength = 160;

function describeEntry({ kind, text, short }: ArchivedEntry): string {
  if (kind === 'mark') return `mark: ${text}`;
  return kind === 'note' && text.length > maxNoteLength ? short : text;
}

export const nodeStepNames = ['cordoned', 'drained', 'down', 'back', 'uncordoned'] as const;

function buildMaintenanceSection(period: Period): PeriodSection {
  const rows = period.nodeSteps.map((node) => {
    const times = nodeStepNames.map((step) => (step === 'down' && node.wasAlreadyDown ? undefined : node[`${step}At`]));
    return { cells: [node.node, ...times.map((at) => (at === undefined ? 'not seen' : formatPeriodTime(period, at)))] };
  });
  return { title: 'Node maintenance', table: { columns: ['node', ...nodeStepNames], rows }, sentences: [] };
}

function buildDowntimeSection(period: Period): PeriodSection {
  const rows = period.members.map(({ label, downtime: spans, restarts }): SectionRow => {
    if (spans === undefined) return { cells: [label, 'unknown', '', 'it could not be queried'] };
    if (spans.count === 0) return { cells: [label, restarts > 0 ? 'between samples' : 'never', `${restarts}`, ''] };
    const when = `${formatSpanList(period, spans)}${spans.isOngoing ? '; not back at the end' : ''}`;
    return { cells: [label, formatSpanTotal(spans), `${restarts}`, when] };
  });
  const columns = ['member', 'down', 'restarts seen', 'when'];
  return { title: 'Downtime per member', table: { columns, rows }, sentences: [] };
}

function buildAvailabilitySection(period: Period): PeriodSection {
  const { leader, writes, leaderChanges } = period;
  return {
    title: 'Leader and writes',
    sentences: [
      `Longest time without a leader: ${describeLongestOutage(period, leader)}.`,
      `Longest time without writes: ${describeLongestOutage(period, writes)}.`,
      ...(leaderChanges > 0 ? [`A leader was elected ${formatTimes(leaderChanges)}.`] : []),
    ],
  };
}

function describeLongestOutage(period: Period, { unavailable, unknown, wasKnown }: Availability): string {
  if (!wasKnown) return 'unknown';
  const [longest] = unavailable.longest;
  return [
    longest ? `${formatSpanLength(longest)} from ${formatPeriodTime(period, longest.at)}` : 'none seen',
    ...(unavailable.count > 1 ? [`${formatTimes(unavailable.count)}, ${formatSpanTotal(unavailable)} in total`] : []),
    ...(unknown.count > 0 ? [`unknown for ${formatSpanList(period, unknown)}`] : []),
  ].join('; ');
}

function buildLatencySection(period: Period): PeriodSection {
  const rows: SectionRow[] = [];
  const unmeasured: string[] = [];
  for (const metric of latencyMetrics) {
    const { title } = metricRegistry[metric];
    const perMember = period.members.flatMap(({ label, worst }) => {
      const peak = worst.get(metric);
      return peak ? [{ ...peak, label }] : [];
    });
    const [worst] = perMember.sort((a, b) => b.value - a.value);
    if (worst)
      rows.push({ cells: [title, formatSeconds(worst.value), formatPeriodTime(period, worst.at), worst.label] });
    else unmeasured.push(title);
  }
  return {
    title: 'Worst latencies',
    table: { columns: ['what', 'worst', 'at', 'member'], rows },
    sentences: unmeasured.length > 0 ? [`Not measured: ${joinNames(unmeasured)}.`] : [],
  };
}

function buildProblemSection(period: Period): PeriodSection {
  const rows = period.timeline
    .filter(({ severity }) => severity !== 'info')
    .map((entry) => ({ cells: [...toTimeCells(period, entry), entry.severity, entry.text], severity: entry.severity }));
  return {
    title: 'Problems',
    table: { columns: ['at', 'for', 'severity', 'what'], rows },
    sentences: rows.length > 0 ? [] : ['No measurement raised a warning.'],
  };
}

function buildAccuracySection(period: Period, source: string): PeriodSection {
  const { samples, clusterId, gaps, omittedCount } = period;
  const interval = formatDuration(period.intervalSeconds);
  return {
    title: 'Accuracy',
    sentences: [
      `${plural(samples, '# sample')}${clusterId === undefined ? '' : ` of cluster ${clusterId}`}, from ${source}.`,
      `Times are UTC and accurate to the sample interval of ${interval}. Shorter events, such as an election, can be missed. A percentile covers the ${defaultWindowSeconds} seconds before its time. A member counts as down while it does not respond to etcdoc.`,
      gaps.count === 0
        ? 'The samples have no gaps.'
        : `The samples have ${plural(gaps.count, '# gap')}: ${formatSpanList(period, gaps)}. These periods are unknown.`,
      ...(omittedCount > 0
        ? [
            `Omitted: ${plural(omittedCount, '# event')}, the oldest and least severe. Report on a shorter period to see them.`,
          ]
        : []),
    ],
  };
}

function buildLossSection(period: Period): PeriodSection {
  const wasAnyDown = period.members.some(({ downtime, restarts }) => restarts > 0 || downtime?.count !== 0);
  return {
    title: 'Losses',
    sentences: [
      explainDataLoss(period),
      ...[...failureMetrics].map(([metric, noun]) => `Failed ${noun}s: ${formatFailureCounts(period, metric)}.`),
      ...(wasAnyDown
        ? ['Requests sent to a member while it was down are not counted, because only their clients saw them.']
        : []),
    ],
  };
}

function explainDataLoss(period: Period): string {
  const { data } = period;
  switch (data.kind) {
    case 'intact': {
      const trend = data.from === data.to ? 'stayed at' : `rose from ${formatInteger(data.from)} to`;
      return `The samples show no loss of stored data: the revision ${trend} ${formatInteger(data.to)} and never decreased, and no member reported corruption.`;
    }
    case 'rolled-back':
      return `Stored writes were lost: at ${formatPeriodTime(period, data.at)} the revision dropped from ${formatInteger(data.from)} to ${formatInteger(data.to)}, as it does when a backup is restored.`;
    case 'behind':
      return `Data loss is unknown: the revision had reached ${formatInteger(data.from)}, and the members that responded at the end had ${formatInteger(data.to)}.`;
    case 'other-cluster':
      return `Data loss is unknown: at ${formatPeriodTime(period, data.at)} the cluster id changed.`;
    case 'corrupt':
      return `Data loss is unknown: at ${formatPeriodTime(period, data.at)} the CORRUPT alarm was active.`;
    case 'unknown':
      return 'Data loss is unknown: that needs the revision of the last sample and of an earlier one.';
  }
}

function formatFailureCounts({ members }: Period, metric: MetricId): string {
  const unmeasured = members.filter(({ failures }) => !failures.has(metric));
  if (unmeasured.length === members.length) return 'unknown, because the samples lack these metrics';
  const perMember = members.flatMap(({ label, failures }) => {
    const count = failures.get(metric);
    return count ? [`${formatInteger(count)} on ${label}`] : [];
  });
  return `${perMember.join(', ') || 'none counted'}${unmeasured.length > 0 ? `; unknown for ${joinLabels(unmeasured)}` : ''}`;
}

/** Summarizes the period in one sentence. */
function formatPeriodSummary(period: Period): string {
  const { seconds, missingSeconds } = period;
  const missing = missingSeconds > 0 ? `, of which ${formatDuration(missingSeconds)} were not recorded` : '';
  const parts = [
    describeMembers(period),
    describeWrites(period),
    ...describeFailedRequests(period),
    ...describeProblems(period),
    describeDataLoss(period),
  ];
  return `In ${formatDuration(seconds)}${missing}, ${parts.join('; ')}.`;
}

/**
 * Critical, which the page shows in red, needs evidence that clients were affected: lost writes, or an outage. Unknown
 * data loss or write availability counts as a warning.
 */
function getPeriodSeverity({ timeline, data, writes }: Period): Severity {
  const worst = sortBySeverity(timeline)[0]?.severity ?? 'info';
  if (data.kind === 'rolled-back' || (worst === 'critical' && writes.unavailable.count > 0)) return 'critical';
  if (worst === 'critical') return 'warning';
  return data.kind === 'intact' && writes.wasKnown && writes.unavailable.count === 0 ? worst : 'warning';
}

function describeMembers(period: Period): string {
  if (period.members.every(({ downtime }) => downtime === undefined)) return 'no member could be queried';
  const groups = [...Map.groupBy(period.members, (member) => classifyMember(period, member))];
  const parts = groups.flatMap(([outcome, members]) => {
    if (outcome === undefined) return [];
    const [one, many] = outcomes[outcome];
    return `${joinLabels(members)} ${plural(members, one, many)}`;
  });
  return joinNames(parts) || 'no member was down';
}

const outcomes = {
  unknown: ['could not be queried', 'could not be queried'],
  stillDown: ['was still down at the end', 'were still down at the end'],
  rebooted: ['rebooted as planned', 'rebooted as planned'],
  planned: ['restarted etcd as planned', 'restarted etcd as planned'],
  wasDown: ['was temporarily down', 'were temporarily down'],
  restarted: ['restarted', 'restarted'],
} as const satisfies Record<string, readonly [one: string, many: string]>;

function classifyMember({ nodeSteps, from }: Period, member: MemberPeriod): keyof typeof outcomes | undefined {
  const { id, downtime, restarts } = member;
  if (downtime === undefined) return 'unknown';
  if (downtime.isOngoing) return 'stillDown';
  const times = Math.max(downtime.count, restarts);
  if (times === 0) return undefined;
  const planned = nodeSteps.filter(
    ({ memberId, isUnplanned, backAt = 0 }) => memberId === id && !isUnplanned && backAt > from,
  );
  if (planned.length >= times) return planned.every(({ hasRebooted }) => hasRebooted) ? 'rebooted' : 'planned';
  return downtime.count > 0 ? 'wasDown' : 'restarted';
}

function describeWrites({ writes: { unavailable, unknown, wasKnown }, gaps, leaderChanges }: Period): string {
  if (!wasKnown) return 'it is unknown whether writes worked';
  if (unavailable.count === 0 && unknown.count + gaps.count > 0) return 'no write outage was seen';
  if (unavailable.count === 0)
    return leaderChanges > 0 ? 'writes paused only for leader elections' : 'writes never stopped';
  const duration =
    unavailable.count === 1
      ? `for ${formatSpanTotal(unavailable)}`
      : `${formatTimes(unavailable.count)}, for ${formatSpanTotal(unavailable)} in total`;
  return `writes stopped ${duration}${unavailable.isOngoing ? ' and still failed at the end' : ''}`;
}

function describeFailedRequests({ members }: Period): string[] {
  const count = sumBy(members, ({ failures }) => failures.get('grpcFailedRatio') ?? 0);
  return count === 0 ? [] : [`etcd counted ${plural(count, '# failed request')}`];
}

function describeProblems({ timeline, omittedCount }: Period): string[] {
  const problems = sortBySeverity(timeline.filter(({ severity }) => severity !== 'info'));
  const [worst] = problems;
  if (worst === undefined) return [];
  const qualifier = omittedCount > 0 ? 'at least ' : '';
  if (problems.length === 1) return [`there was ${qualifier}1 problem (${worst.short})`];
  const critical = problems.filter(({ severity }) => severity === 'critical').length;
  return [`there were ${qualifier}${plural(problems.length, '# problem')}, ${critical || 'none'} of them critical`];
}

function describeDataLoss({ data }: Period): string {
  if (data.kind === 'intact') return 'there is no sign of lost data';
  return data.kind === 'rolled-back' ? 'data was lost' : 'it is unknown whether data was lost';
}
