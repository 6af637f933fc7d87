import { clockTime } from '../../model/basics/clock.ts';
import { formatDuration, formatSeconds, howOften, joinNames, plural } from '../../model/basics/format.ts';
import { usualWindow } from '../../model/basics/screen-options.ts';
import { lastedText } from '../../model/history/lasted.ts';
import { registry } from '../../model/metrics/registry.ts';
import type { KeptHappening } from '../../model/summary/period/kept-happenings.ts';
import { latencyMetrics } from '../../model/summary/period/member-period.ts';
import type { Availability, Period } from '../../model/summary/period/period.ts';
import { answerOf, severityOf } from './answer.ts';
import type { Content, Row, Section } from './content.ts';
import { losses } from './losses.ts';
import { dayOf, lengthOf, listOf, timeIn, totalOf } from './words.ts';

/** What a report says, in every format. `source` names where the samples are from. */
export function contentOf(period: Period, source: string): Content {
  const { from, to } = period;
  const end = dayOf(to) === dayOf(from) ? clockTime(to) : `${dayOf(to)} ${clockTime(to)}`;
  const sections = [done, steps, away, availability, latencies, wrong, losses].map((section) => section(period));
  return {
    title: `etcd from ${dayOf(from)} ${clockTime(from)} to ${end} UTC`,
    answer: answerOf(period),
    severity: severityOf(period),
    sections: [...sections, exactness(period, source)].flatMap(({ table, ...section }) => {
      if (table?.rows.length) return [{ ...section, table }];
      return section.sentences.length > 0 ? [section] : [];
    }),
  };
}

function timeCells(period: Period, { at, endedAt, wasFound }: KeptHappening): string[] {
  const lasted = lastedText(formatDuration(Math.max(0, (endedAt ?? period.to) - at) / 1000), wasFound);
  return [timeIn(period, at), endedAt === at ? '' : `${lasted}${endedAt === undefined ? ', ongoing' : ''}`];
}

function done(period: Period): Section {
  const all = period.happenings.filter(({ kind, severity }) => severity === 'info' || kind === 'maintenance');
  const rows = all.map((one) => ({
    cells: [...timeCells(period, one), textOf(one)],
  }));
  return {
    title: 'Events',
    table: { columns: ['at', 'for', 'what'], rows },
    sentences: rows.length > 0 ? [] : ['The samples show no events.'],
  };
}

/** A longer note is a list of errors. */
const longestNote = 160;

function textOf({ kind, text, short }: KeptHappening): string {
  if (kind === 'mark') return `mark: ${text}`;
  return kind === 'note' && text.length > longestNote ? short : text;
}

/** The steps of a maintenance in their order. */
export const stepNames = ['cordoned', 'drained', 'down', 'back', 'uncordoned'] as const;

function steps(period: Period): Section {
  const rows = period.nodeSteps.map((one) => {
    const times = stepNames.map((step) => (step === 'down' && one.foundDown ? undefined : one[`${step}At`]));
    return { cells: [one.node, ...times.map((at) => (at === undefined ? 'not seen' : timeIn(period, at)))] };
  });
  return { title: 'Node maintenance', table: { columns: ['node', ...stepNames], rows }, sentences: [] };
}

function away(period: Period): Section {
  const rows = period.members.map(({ label, away: spans, restarts }): Row => {
    if (spans === undefined) return { cells: [label, 'unknown', '', 'it could not be queried'] };
    if (spans.count === 0) return { cells: [label, restarts > 0 ? 'between samples' : 'never', `${restarts}`, ''] };
    const when = `${listOf(period, spans)}${spans.goesOn ? '; not back at the end' : ''}`;
    return { cells: [label, totalOf(spans), `${restarts}`, when] };
  });
  const columns = ['member', 'down', 'restarts seen', 'when'];
  return { title: 'Downtime per member', table: { columns, rows }, sentences: [] };
}

function availability(period: Period): Section {
  const { leader, writes, leaderChanges } = period;
  return {
    title: 'Leader and writes',
    sentences: [
      `Longest time without a leader: ${longestWithout(period, leader)}.`,
      `Longest time without writes: ${longestWithout(period, writes)}.`,
      ...(leaderChanges > 0 ? [`A leader was elected ${howOften(leaderChanges)}.`] : []),
    ],
  };
}

function longestWithout(period: Period, { without, unknown, wasKnown }: Availability): string {
  if (!wasKnown) return 'unknown';
  const [longest] = without.longest;
  return [
    longest ? `${lengthOf(longest)} from ${timeIn(period, longest.at)}` : 'none seen',
    ...(without.count > 1 ? [`${howOften(without.count)}, ${totalOf(without)} in total`] : []),
    ...(unknown.count > 0 ? [`unknown for ${listOf(period, unknown)}`] : []),
  ].join('; ');
}

function latencies(period: Period): Section {
  const rows: Row[] = [];
  const unmeasured: string[] = [];
  for (const metric of latencyMetrics) {
    const { title } = registry[metric];
    const each = period.members.flatMap(({ label, worst }) => {
      const found = worst.get(metric);
      return found ? [{ ...found, label }] : [];
    });
    const [worst] = each.sort((a, b) => b.value - a.value);
    if (worst) rows.push({ cells: [title, formatSeconds(worst.value), timeIn(period, worst.at), worst.label] });
    else unmeasured.push(title);
  }
  return {
    title: 'Worst latencies',
    table: { columns: ['what', 'worst', 'at', 'member'], rows },
    sentences: unmeasured.length > 0 ? [`Not measured: ${joinNames(unmeasured)}.`] : [],
  };
}

function wrong(period: Period): Section {
  const rows = period.happenings
    .filter(({ severity }) => severity !== 'info')
    .map((one) => ({ cells: [...timeCells(period, one), one.severity, one.text], severity: one.severity }));
  return {
    title: 'Problems',
    table: { columns: ['at', 'for', 'severity', 'what'], rows },
    sentences: rows.length > 0 ? [] : ['No measurement raised a warning.'],
  };
}

function exactness(period: Period, source: string): Section {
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
