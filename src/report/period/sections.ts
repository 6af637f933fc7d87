import { clockTime } from '../../model/basics/clock.ts';
import {
  formatDuration,
  formatInteger,
  formatSeconds,
  howOften,
  joinNames,
  namesOf,
  plural,
} from '../../model/basics/format.ts';
import { usualWindow } from '../../model/basics/screen-options.ts';
import { type Severity, worstFirst } from '../../model/basics/severity.ts';
import { lastedText } from '../../model/history/spell.ts';
import { type MetricId, registry } from '../../model/metrics/registry.ts';
import type { KeptHappening } from '../../model/summary/period/kept-happenings.ts';
import { failureMetrics, latencyMetrics, type MemberPeriod } from '../../model/summary/period/member-period.ts';
import type { Availability, Period } from '../../model/summary/period/period.ts';
import { dayOf, lengthOf, listOf, timeIn, totalOf } from './words.ts';

/** The raw text of a report. Each output format must sanitize and escape all of it. */
export type Content = {
  readonly title: string;
  readonly answer: string;
  readonly severity: Severity;
  readonly sections: readonly Section[];
};

/** The sentences are printed below the table. */
export type Section = { readonly title: string; readonly table?: Table; readonly sentences: readonly string[] };

/** Only the last column can hold long text. */
export type Table = { readonly columns: readonly string[]; readonly rows: readonly Row[] };

export type Row = { readonly cells: readonly string[]; readonly severity?: Severity | undefined };

/** Builds the content that all output formats share. */
export function contentOf(period: Period, source: string): Content {
  const { from, to } = period;
  const end = dayOf(to) === dayOf(from) ? clockTime(to) : `${dayOf(to)} ${clockTime(to)}`;
  const sections = [
    buildEventSection,
    buildMaintenanceSection,
    buildDowntimeSection,
    buildAvailabilitySection,
    buildLatencySection,
    buildProblemSection,
    losses,
  ].map((section) => section(period));
  return {
    title: `etcd from ${dayOf(from)} ${clockTime(from)} to ${end} UTC`,
    answer: answerOf(period),
    severity: severityOf(period),
    sections: [...sections, buildAccuracySection(period, source)].flatMap(({ table, ...section }) => {
      if (table?.rows.length) return [{ ...section, table }];
      return section.sentences.length > 0 ? [section] : [];
    }),
  };
}

function toTimeCells(period: Period, { at, endedAt, wasFound }: KeptHappening): string[] {
  const duration = lastedText(formatDuration(Math.max(0, (endedAt ?? period.to) - at) / 1000), wasFound);
  return [timeIn(period, at), endedAt === at ? '' : `${duration}${endedAt === undefined ? ', ongoing' : ''}`];
}

function buildEventSection(period: Period): Section {
  const events = period.happenings.filter(({ kind, severity }) => severity === 'info' || kind === 'maintenance');
  const rows = events.map((entry) => ({ cells: [...toTimeCells(period, entry), describeEntry(entry)] }));
  return {
    title: 'Events',
    table: { columns: ['at', 'for', 'what'], rows },
    sentences: rows.length > 0 ? [] : ['The samples show no events.'],
  };
}

/** A note longer than this is a list of errors, so its short form is used. */
const maxNoteLength = 160;

function describeEntry({ kind, text, short }: KeptHappening): string {
  if (kind === 'mark') return `mark: ${text}`;
  return kind === 'note' && text.length > maxNoteLength ? short : text;
}

export const stepNames = ['cordoned', 'drained', 'down', 'back', 'uncordoned'] as const;

function buildMaintenanceSection(period: Period): Section {
  const rows = period.nodeSteps.map((node) => {
    const times = stepNames.map((step) => (step === 'down' && node.foundDown ? undefined : node[`${step}At`]));
    return { cells: [node.node, ...times.map((at) => (at === undefined ? 'not seen' : timeIn(period, at)))] };
  });
  return { title: 'Node maintenance', table: { columns: ['node', ...stepNames], rows }, sentences: [] };
}

function buildDowntimeSection(period: Period): Section {
  const rows = period.members.map(({ label, away: spans, restarts }): Row => {
    if (spans === undefined) return { cells: [label, 'unknown', '', 'it could not be queried'] };
    if (spans.count === 0) return { cells: [label, restarts > 0 ? 'between samples' : 'never', `${restarts}`, ''] };
    const when = `${listOf(period, spans)}${spans.goesOn ? '; not back at the end' : ''}`;
    return { cells: [label, totalOf(spans), `${restarts}`, when] };
  });
  const columns = ['member', 'down', 'restarts seen', 'when'];
  return { title: 'Downtime per member', table: { columns, rows }, sentences: [] };
}

function buildAvailabilitySection(period: Period): Section {
  const { leader, writes, leaderChanges } = period;
  return {
    title: 'Leader and writes',
    sentences: [
      `Longest time without a leader: ${describeLongestOutage(period, leader)}.`,
      `Longest time without writes: ${describeLongestOutage(period, writes)}.`,
      ...(leaderChanges > 0 ? [`A leader was elected ${howOften(leaderChanges)}.`] : []),
    ],
  };
}

function describeLongestOutage(period: Period, { without, unknown, wasKnown }: Availability): string {
  if (!wasKnown) return 'unknown';
  const [longest] = without.longest;
  return [
    longest ? `${lengthOf(longest)} from ${timeIn(period, longest.at)}` : 'none seen',
    ...(without.count > 1 ? [`${howOften(without.count)}, ${totalOf(without)} in total`] : []),
    ...(unknown.count > 0 ? [`unknown for ${listOf(period, unknown)}`] : []),
  ].join('; ');
}

function buildLatencySection(period: Period): Section {
  const rows: Row[] = [];
  const unmeasured: string[] = [];
  for (const metric of latencyMetrics) {
    const { title } = registry[metric];
    const perMember = period.members.flatMap(({ label, worst }) => {
      const peak = worst.get(metric);
      return peak ? [{ ...peak, label }] : [];
    });
    const [worst] = perMember.sort((a, b) => b.value - a.value);
    if (worst) rows.push({ cells: [title, formatSeconds(worst.value), timeIn(period, worst.at), worst.label] });
    else unmeasured.push(title);
  }
  return {
    title: 'Worst latencies',
    table: { columns: ['what', 'worst', 'at', 'member'], rows },
    sentences: unmeasured.length > 0 ? [`Not measured: ${joinNames(unmeasured)}.`] : [],
  };
}

function buildProblemSection(period: Period): Section {
  const rows = period.happenings
    .filter(({ severity }) => severity !== 'info')
    .map((entry) => ({ cells: [...toTimeCells(period, entry), entry.severity, entry.text], severity: entry.severity }));
  return {
    title: 'Problems',
    table: { columns: ['at', 'for', 'severity', 'what'], rows },
    sentences: rows.length > 0 ? [] : ['No measurement raised a warning.'],
  };
}

function buildAccuracySection(period: Period, source: string): Section {
  const { samples, clusterId, gaps, leftOut } = period;
  const interval = formatDuration(period.intervalSeconds);
  return {
    title: 'Accuracy',
    sentences: [
      `${plural(samples, '# sample')}${clusterId === undefined ? '' : ` of cluster ${clusterId}`}, from ${source}.`,
      `Times are UTC and accurate to the sample interval of ${interval}. Shorter events, such as an election, can be missed. A percentile covers the ${usualWindow} seconds before its time. A member counts as down while it does not respond to etcdoc.`,
      gaps.count === 0
        ? 'The samples have no gaps.'
        : `The samples have ${plural(gaps.count, '# gap')}: ${listOf(period, gaps)}. These periods are unknown.`,
      ...(leftOut > 0
        ? [
            `Omitted: ${plural(leftOut, '# event')}, the oldest and least severe. Report on a shorter period to see them.`,
          ]
        : []),
    ],
  };
}

export function losses(period: Period): Section {
  const wasAnyDown = period.members.some(({ away, restarts }) => restarts > 0 || away?.count !== 0);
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
    case 'kept': {
      const trend = data.from === data.to ? 'stayed at' : `rose from ${formatInteger(data.from)} to`;
      return `The samples show no loss of stored data: the revision ${trend} ${formatInteger(data.to)} and never decreased, and no member reported corruption.`;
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

function formatFailureCounts({ members }: Period, metric: MetricId): string {
  const unmeasured = members.filter(({ failures }) => !failures.has(metric));
  if (unmeasured.length === members.length) return 'unknown, because the samples lack these metrics';
  const perMember = members.flatMap(({ label, failures }) => {
    const count = failures.get(metric);
    return count ? [`${formatInteger(count)} on ${label}`] : [];
  });
  return `${perMember.join(', ') || 'none counted'}${unmeasured.length > 0 ? `; unknown for ${namesOf(unmeasured)}` : ''}`;
}

/** Summarizes the period in one sentence. */
export function answerOf(period: Period): string {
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

/** Returns the worst severity in the period. Unknown data loss or write availability counts as a warning. */
export function severityOf({ happenings, data, writes }: Period): Severity {
  const worst = worstFirst(happenings)[0]?.severity ?? 'info';
  if (data.kind === 'went-back' || worst === 'critical') return 'critical';
  return data.kind === 'kept' && writes.wasKnown && writes.without.count === 0 ? worst : 'warning';
}

function describeMembers(period: Period): string {
  if (period.members.every(({ away }) => away === undefined)) return 'no member could be queried';
  const groups = [...Map.groupBy(period.members, (member) => classifyMember(period, member))];
  const parts = groups.flatMap(([outcome, members]) =>
    outcome === undefined ? [] : [`${namesOf(members)} ${plural(members, outcomes[outcome][0], outcomes[outcome][1])}`],
  );
  return joinNames(parts) || 'no member was down';
}

const outcomes = {
  unknown: ['could not be queried', 'could not be queried'],
  stillDown: ['was still down at the end', 'were still down at the end'],
  planned: ['rebooted as planned', 'rebooted as planned'],
  wasDown: ['was temporarily down', 'were temporarily down'],
  restarted: ['restarted', 'restarted'],
} as const satisfies Record<string, readonly [one: string, many: string]>;

function classifyMember(
  { nodeSteps, from }: Period,
  { id, away, restarts }: MemberPeriod,
): keyof typeof outcomes | undefined {
  if (away === undefined) return 'unknown';
  if (away.goesOn) return 'stillDown';
  const times = Math.max(away.count, restarts);
  if (times === 0) return undefined;
  const planned = nodeSteps.filter(
    ({ memberId, unplanned, backAt = 0 }) => memberId === id && !unplanned && backAt > from,
  );
  if (planned.length >= times) return 'planned';
  return away.count > 0 ? 'wasDown' : 'restarted';
}

function describeWrites({ writes: { without, unknown, wasKnown }, gaps, leaderChanges }: Period): string {
  if (!wasKnown) return 'it is unknown whether writes worked';
  if (without.count === 0 && unknown.count + gaps.count > 0) return 'no write outage was seen';
  if (without.count === 0)
    return leaderChanges > 0 ? 'writes paused only for leader elections' : 'writes never stopped';
  const duration =
    without.count === 1 ? `for ${totalOf(without)}` : `${howOften(without.count)}, for ${totalOf(without)} in total`;
  return `writes stopped ${duration}${without.goesOn ? ' and still failed at the end' : ''}`;
}

function describeFailedRequests({ members }: Period): string[] {
  const count = members.reduce((sum, { failures }) => sum + (failures.get('grpcFailedRatio') ?? 0), 0);
  return count === 0 ? [] : [`etcd counted ${plural(count, '# failed request')}`];
}

function describeProblems({ happenings, leftOut }: Period): string[] {
  const problems = worstFirst(happenings.filter(({ severity }) => severity !== 'info'));
  const [worst] = problems;
  if (worst === undefined) return [];
  const qualifier = leftOut > 0 ? 'at least ' : '';
  if (problems.length === 1) return [`there was ${qualifier}1 problem (${worst.short})`];
  const critical = problems.filter(({ severity }) => severity === 'critical').length;
  return [`there were ${qualifier}${plural(problems.length, '# problem')}, ${critical || 'none'} of them critical`];
}

function describeDataLoss({ data }: Period): string {
  if (data.kind === 'kept') return 'there is no sign of lost data';
  return data.kind === 'went-back' ? 'data was lost' : 'it is unknown whether data was lost';
}
