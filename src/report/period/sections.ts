import { describeRollback } from '../../model/checks/storage/rollback.ts';
import { listForms } from '../../model/core/message.ts';
import { severityLabels } from '../../model/core/severity.ts';
import { isPresent } from '../../model/core/step.ts';
import { type MetricId, metricRegistry } from '../../model/metrics/registry.ts';
import { formatFirstLine } from '../../model/summary/readable-status.ts';
import type { Badge, StateColor } from '../../model/summary/state-definition.ts';
import { failureMetrics, latencyMetrics } from '../../model/timeline/period/member-period.ts';
import type { Availability, Period } from '../../model/timeline/period/period.ts';
import type { PeriodRow } from '../../model/timeline/period/period-timeline.ts';
import { clean, redactUrls } from '../../text/clean.ts';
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
import { capitalize } from '../../util/strings.ts';
import { formatClock } from '../../util/time.ts';
import { formatIsoDay, formatPeriodTime, formatSpanLength, formatSpanList, formatSpanTotal } from './format-time.ts';
import { pickPeriodColor, summarizePeriod } from './summary.ts';

/** The raw text of a report. Each output format must sanitize and escape all of it. */
export type PeriodContent = {
  readonly title: string;
  readonly summary: string;
  readonly color: StateColor;
  /** Paragraphs between the summary and the timeline. */
  readonly facts: readonly string[];
  readonly timeline: PeriodSection;
  readonly sections: readonly PeriodSection[];
};

/** The sentences are printed below the table. */
export type PeriodSection = {
  readonly title: string;
  readonly table?: SectionTable | undefined;
  readonly sentences: readonly string[];
};

/** Only the last column can hold long text. */
export type SectionTable = { readonly columns: readonly string[]; readonly rows: readonly SectionRow[] };

export type SectionRow = {
  readonly cells: readonly string[];
  /** Colors the cell that holds its label. */
  readonly badge?: Badge | undefined;
  /** The screen's headline, which is printed below the last cell. */
  readonly quote?: string | undefined;
};

/** Builds the content that all output formats share. */
export function buildPeriodContent(period: Period, source: string): PeriodContent {
  const { from, to } = period;
  const end = formatIsoDay(to) === formatIsoDay(from) ? formatClock(to) : `${formatIsoDay(to)} ${formatClock(to)}`;
  const sections = [
    buildImpactSection,
    buildMemberSection,
    buildMaintenanceSection,
    buildLatencySection,
    buildAlertSection,
  ].map((build) => build(period));
  return {
    title: `etcd from ${formatIsoDay(from)} ${formatClock(from)} to ${end} UTC`,
    summary: summarizePeriod(period),
    color: pickPeriodColor(period),
    facts: listFacts(period),
    timeline: buildTimelineSection(period),
    sections: [...sections, buildAccuracySection(period, source)].filter(
      ({ table, sentences }) => table || sentences.length > 0,
    ),
  };
}

const toTable = (columns: readonly string[], rows: readonly SectionRow[]): SectionTable | undefined =>
  rows.length === 0 ? undefined : { columns, rows };

function listFacts({ data, members, seconds, missingSeconds, lastView }: Period): readonly string[] {
  const failed = sumBy(members, ({ failures }) => failures.get('grpcFailedRatio') ?? 0);
  const losses = [
    data.kind === 'intact' && 'There is no sign of lost data.',
    data.kind !== 'intact' && data.kind !== 'rolled-back' && 'It is unknown whether data was lost.',
    failed > 0 && `etcd counted ${plural(failed, '# failed request')}.`,
    missingSeconds > 0 && `Of ${formatDuration(seconds)}, ${formatDuration(missingSeconds)} were not recorded.`,
  ];
  const end = `At the end: ${redactUrls(formatFirstLine(lastView))}`;
  const usual = lastView.findings.find(({ isUsual }) => isUsual);
  return [losses.filter(isPresent).join(' '), end, usual ? `${capitalize(usual.text)}.` : ''].filter(Boolean);
}

function toTimeCells(period: Period, { at, endedAt, isPartial }: PeriodRow): string[] {
  const seconds = Math.max(0, Math.round(((endedAt ?? period.to) - at) / 1000));
  const duration = `${formatDuration(seconds)}${isPartial || endedAt === undefined ? '+' : ''}`;
  return [formatPeriodTime(period, at), endedAt === at ? '' : duration];
}

function buildTimelineSection(period: Period): PeriodSection {
  const rows = period.timeline
    .filter(({ kind }) => kind !== 'alert')
    .map((row, index, all): SectionRow => {
      const { badge, headline } = row;
      const isRepeated = headline === `${row.text}.` || headline === all[index - 1]?.headline;
      const quote = headline === undefined || isRepeated ? undefined : `"${headline}"`;
      return { cells: [...toTimeCells(period, row), badge?.label ?? '', describeRow(row)], badge, quote };
    });
  const others = period.timeline.length - rows.length;
  const sentences = [
    rows.length === 0 && 'The samples show no events.',
    rows.some(({ quote }) => quote) && 'States and quotes are from the first line of etcdoc top.',
    others > 0 && `${plural(others, '# other alert is', '# other alerts are')} listed below.`,
  ].filter(isPresent);
  const table = toTable(['at', 'for', 'state', 'event'], rows);
  return { title: 'Timeline', table, sentences: sentences.length === 0 ? [] : [sentences.join(' ')] };
}

/** A longer text is a list of errors or measurements, so a shorter form is used. */
const maxTextLength = 90;

function describeRow(row: PeriodRow): string {
  if (row.kind === 'mark') return `mark: ${row.text}`;
  const fitting = listForms(row).find(({ length }) => length <= maxTextLength) ?? row.short;
  // The last finding of an incident can have a duration of its own, which would contradict the row's.
  const text = row.kind === 'incident' || row.kind === 'alert' ? row.short : fitting;
  return row.endedAt === undefined ? `${text} (ongoing)` : text;
}

const nodeStepNames = ['cordoned', 'drained', 'down', 'back', 'uncordoned'] as const;

function buildMaintenanceSection(period: Period): PeriodSection {
  const rows = period.nodeSteps.map((node) => {
    const times = nodeStepNames.map((step) => (step === 'down' && node.wasAlreadyDown ? undefined : node[`${step}At`]));
    return { cells: [node.node, ...times.map((at) => (at === undefined ? 'not seen' : formatPeriodTime(period, at)))] };
  });
  return { title: 'Node maintenance', table: toTable(['node', ...nodeStepNames], rows), sentences: [] };
}

function buildMemberSection({ members, lastView }: Period): PeriodSection {
  const rows = members.map(({ id, label, downtime, restarts }): SectionRow => {
    const name = lastView.members.find((member) => member.id === id)?.label ?? label;
    const identity = name === label ? id : `${id} (${redactUrls(clean(name))})`;
    if (downtime === undefined) return { cells: [label, 'unknown', '', identity] };
    const unseen = restarts > 0 ? 'between samples' : 'never';
    return { cells: [label, downtime.count > 0 ? formatSpanTotal(downtime) : unseen, `${restarts}`, identity] };
  });
  return { title: 'Members', table: toTable(['member', 'unavailable', 'restarts seen', 'id'], rows), sentences: [] };
}

function buildImpactSection(period: Period): PeriodSection {
  const { leader, writes, leaderChanges } = period;
  const wasAnyDown = period.members.some(({ downtime, restarts }) => restarts > 0 || downtime?.count !== 0);
  const sentences = [
    period.timeline.some(({ kind, severity }) => kind === 'earlier' && severity !== 'info') &&
      'These figures leave out the events before the first sample.',
    `Longest time without writes: ${describeLongestOutage(period, writes)}.`,
    `Longest time without a leader: ${describeLongestOutage(period, leader)}.`,
    leaderChanges > 0 && `A leader was elected ${formatTimes(leaderChanges)}.`,
    explainDataLoss(period),
    ...[...failureMetrics].map(([metric, noun]) => `Failed ${noun}s: ${formatFailureCounts(period, metric)}.`),
    wasAnyDown && 'Requests sent to a member while it was down are not counted, because only their clients saw them.',
  ];
  return { title: 'Impact', sentences: sentences.filter(isPresent) };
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
    table: toTable(['metric', 'worst', 'at', 'member'], rows),
    sentences: unmeasured.length > 0 ? [`Not measured: ${joinNames(unmeasured)}.`] : [],
  };
}

function buildAlertSection(period: Period): PeriodSection {
  const rows = period.timeline
    .filter(({ kind }) => kind === 'alert')
    .map((row) => ({ cells: [...toTimeCells(period, row), severityLabels[row.severity], describeRow(row)] }));
  return { title: 'Other alerts', table: toTable(['at', 'for', 'severity', 'alert'], rows), sentences: [] };
}

function buildAccuracySection(period: Period, source: string): PeriodSection {
  const { samples, gaps, omittedCount } = period;
  const { clusterId, windowSeconds } = period.lastView;
  const interval = formatDuration(period.intervalSeconds);
  return {
    title: 'Accuracy',
    sentences: [
      `${plural(samples, '# sample')}${clusterId === undefined ? '' : ` of cluster ${clusterId}`}, from ${source}.`,
      `Times are UTC and accurate to the sample interval of ${interval}. Shorter events, such as an election, can be missed. A percentile covers at most the ${windowSeconds} seconds before its time. A duration with + is a lower bound. A member counts as unavailable while it does not respond to etcdoc.`,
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

function explainDataLoss(period: Period): string {
  const { data } = period;
  switch (data.kind) {
    case 'intact': {
      const trend = data.from === data.to ? 'stayed at' : `rose from ${formatInteger(data.from)} to`;
      return `The samples show no loss of stored data: the revision ${trend} ${formatInteger(data.to)} and never decreased, and no member reported corruption.`;
    }
    case 'rolled-back':
      return `Stored writes were lost: at ${formatPeriodTime(period, data.at)} ${describeRollback(data.rollback)}, as it does when a backup is restored.`;
    case 'changed':
      return `Data loss is unknown: at ${formatPeriodTime(period, data.at)} ${describeRollback(data.rollback)}.`;
    case 'behind':
      return `Data loss is unknown: the revision had reached ${formatInteger(data.from)}, and the members that responded at the end had ${formatInteger(data.to)}.`;
    case 'other-cluster':
      return `Data loss is unknown: at ${formatPeriodTime(period, data.at)} the cluster id changed.`;
    case 'corrupt':
      return `Data loss is unknown: at ${formatPeriodTime(period, data.at)} the CORRUPT alarm was active.`;
    case 'unknown':
      return 'Data loss is unknown: that needs a response from the leader at the end, and an earlier sample.';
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
