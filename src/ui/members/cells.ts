import { formatBytes, formatDuration, formatRatio } from '../../model/basics/format.ts';
import { hasNoQuota, type Reading } from '../../model/basics/reading.ts';
import { isBeyondBound } from '../../model/basics/severity.ts';
import { severitySign } from '../../model/basics/severity-words.ts';
import { checksOfMetric } from '../../model/checks/own-limits.ts';
import { readingOf } from '../../model/metrics/own-metrics.ts';
import { type MetricEntry, type MetricId, registry } from '../../model/metrics/registry.ts';
import { boundsOf, exceededBound } from '../../model/metrics/thresholds.ts';
import { isRebooting } from '../../model/view/reboots.ts';
import type { ClusterView, MemberView, Role } from '../../model/view/view.ts';
import { fit, width } from '../../text/width.ts';
import { toneWithinBounds } from '../charts/area-charts.ts';
import { columnSeconds } from '../charts/columns.ts';
import { failedGlyph, gapGlyph, glyphOf } from '../charts/ramp.ts';
import type { Look, PaneProps, Span, Tone } from '../pane.ts';
import { reach, readingFigure, unknownWords, withUnit } from '../widgets/figure.ts';
import { cell, cutSpan, foreign, span } from '../widgets/row.ts';
import type { TableColumn } from '../widgets/table.ts';
import { barColumns, type MemberColumn } from './columns.ts';

/** The column of a number in a table. `order` is the sign of the one that it is sorted by: it stands in the gap. */
export function figureColumn({ key, header, width: columns }: MemberColumn, gap: number, order = ''): TableColumn {
  const name = fit(header, columns, header === 'database' ? 'left' : 'right');
  return { key, head: [span(order + name, order ? 'accent' : 'dim')], align: 'right', gap: gap - order.length };
}

/** What a member shows in a column, never wider than it; a breached value carries `!` or `!!`. */
export function memberCell(member: MemberView, column: MemberColumn, look: Look): readonly Span[] {
  if (column.key === 'quotaUsedRatio' && column.width === barColumns) return databaseBar(member, look);
  const { text, tone } = contentOf(member, column, look);
  return [cutSpan(text, column.width, tone)];
}

function contentOf(member: MemberView, column: MemberColumn, look: Look): Span {
  switch (column.key) {
    case 'id':
      return span(fit(foreign(member.id, look), column.width, 'left', ''), 'dim');
    case 'version':
      return span(foreign(member.version ?? '-', look));
    case 'age':
      return span(member.ageSeconds === undefined ? 'never' : formatDuration(member.ageSeconds), 'dim');
    default:
      return column.entry ? readingContent(readingOf(member, column.key), column.entry, column.width) : span('-');
  }
}

function readingContent(reading: Reading, entry: MetricEntry, columns: number): Span {
  const mark = severitySign(reading.level);
  const text = columnFigure(reading, entry);
  const room = columns - mark.length;
  const short = width(text) > room ? text.replace(/\.\d+/, '') : text;
  // The sign before the name says how bad it is: rather one `!` less than a digit less.
  return span(short + mark.slice(0, Math.max(1, columns - width(short))), toneOf(reading, entry));
}

/** Values of a column's own scale: growth per hour, up time as a time, shares without fractions. */
function columnFigure(reading: Reading, { unit, column }: MetricEntry): string {
  if (reading.value === undefined) return readingFigure(reading, unit);
  if (column?.show === 'perHour') return readingFigure({ ...reading, value: reading.value * 3600 }, unit);
  if (column?.show === 'duration') return formatDuration(Math.round(reading.value));
  if (column?.show === 'withUnit' || unit === 'cores') return withUnit(reading.value, unit);
  if (unit === 'ratio') return formatRatio(reading.value);
  return readingFigure(reading, unit);
}

/** A percentile over fewer observations than this says little. */
const fewObservations = 100;

function toneOf({ level, observations = fewObservations, value }: Reading, { recipe }: MetricEntry): Tone {
  if (isBeyondBound(level)) return level;
  return value === undefined || (recipe.kind === 'quantile' && observations < fewObservations) ? 'dim' : 'plain';
}

const bar = 8;

/** `━━━━━━━━ 2.1G of 8G`: the share of the quota, and both sizes; `2.1G no quota` without one. */
function databaseBar({ readings }: MemberView, look: Look): readonly Span[] {
  const { dbSizeBytes, quotaBytes, quotaUsedRatio } = readings;
  const share = quotaUsedRatio.value;
  const quota = quotaBytes.value === undefined ? '' : ` of ${formatBytes(quotaBytes.value)}`;
  const sizes = `${dbSizeBytes.value === undefined ? '-' : formatBytes(dbSizeBytes.value)}${hasNoQuota(quotaBytes) ? ' no quota' : quota}`;
  const [full, rest] = look.glyphs === 'ascii' ? ['=', '-'] : ['━', '━'];
  const filled = share === undefined ? 0 : Math.max(1, Math.min(bar, Math.round(share * bar)));
  const beyond = isBeyondBound(quotaUsedRatio.level) ? quotaUsedRatio.level : undefined;
  return [
    span(full.repeat(filled), share === undefined ? 'faint' : (beyond ?? toneWithinBounds(share))),
    span(rest.repeat(bar - filled), 'faint'),
    cell(` ${sizes}`, barColumns - bar, beyond ?? 'plain'),
  ];
}

/** The word behind the name: only what is special has one. */
export function roleSpan({ role, health }: MemberView, columns: number): Span {
  if (health === 'NOLEADER') return cutSpan('no leader', columns, 'critical');
  if (health === 'DIVERGED') return cutSpan('diverged', columns, 'critical');
  if (health === 'STALLED') return cutSpan('stalled', columns, 'critical');
  return cutSpan(roles[role], columns, role === 'leader' ? 'accent' : 'dim');
}

const roles: Readonly<Record<Role, string>> = {
  leader: 'leader',
  follower: '',
  learner: 'learner',
  unstarted: 'new',
  unknown: '',
};

const spanSeconds = 240;

/** The last minutes of a metric in the member's row: its height is the value, its colour the state that the member was in. */
export function sparkSpans(props: PaneProps, member: MemberView, metric: MetricId, columns: number): readonly Span[] {
  const { view, look } = props;
  const bounds = boundsOf(view, metric) ?? {};
  const { critical, warning = critical } = bounds;
  const secondsPerColumn = columnSeconds(columns, spanSeconds, view.intervalSeconds);
  const trend = props.trend({ metric, memberId: member.id, columns, secondsPerColumn });
  const first = trend.values.length - columns;
  const values = trend.values.slice(-columns);
  if (!warning || (values.every((value) => value === undefined) && !trend.failed.includes(true)))
    return [cutSpan(unknownWords(member.readings[metric].unknown) ?? '', columns, 'dim')];
  const times = troubledTimes(view, member, metric);
  // Where the configuration holds alerts back, they do not tell when the member was slow.
  const isHeldBack = checksOfMetric(metric).some((check) => view.waits?.[check]);
  const toneOfValue = (value = 0): Tone => (isHeldBack && exceededBound(value, bounds)?.severity) || 'calm';
  const runs: { text: string; tone: Tone }[] = [];
  for (let column = 0; column < columns; column++) {
    const failed = trend.failed[first + column] === true;
    const from = trend.startAt + (first + column) * secondsPerColumn * 1000;
    const inTrouble = times.find(({ since, until }) => since < from + secondsPerColumn * 1000 && until >= from);
    const text = failed ? failedGlyph : glyphOf(values[column], warning, look);
    const tone = failed
      ? member.health === 'UNKNOWN'
        ? 'dim'
        : failedTone(view, member, from, secondsPerColumn)
      : (inTrouble?.tone ?? toneOfValue(values[column]));
    const run = runs.at(-1);
    // A blank has no colour of its own: it never splits a run.
    if (run && (text === gapGlyph || run.tone === tone)) run.text += text;
    else runs.push({ text, tone });
  }
  return runs.map(({ text, tone }) => span(text, tone));
}

/** Polls without an answer are no alarm while the member was down on purpose. */
function failedTone(view: ClusterView, member: MemberView, from: number, seconds: number): Tone {
  const now = isRebooting(view, member) ? view.at : 0;
  const wasPlanned = view.nodeSteps?.some(
    ({ memberId, unplanned, downAt = Number.POSITIVE_INFINITY, backAt = now }) =>
      memberId === member.id && !unplanned && downAt < from + seconds * 1000 && backAt >= from,
  );
  return wasPlanned ? 'dim' : 'critical';
}

export const sparkKey = (metric: MetricId): string => `${metric} history`;

/** The column of a sparkline, under `fsync p99, last 4m` or as much of that as fits. */
export function sparkColumn({ view }: PaneProps, metric: MetricId, columns: number, gap: number): TableColumn {
  const { title, brief = title } = registry[metric];
  const back = reach(columns * columnSeconds(columns, spanSeconds, view.intervalSeconds));
  const head = [`${brief}, last ${back}`, `${brief}, ${back}`].find((text) => text.length <= columns) ?? brief;
  return { key: sparkKey(metric), head: [cell(head, columns, 'dim')], align: 'left', gap };
}

/** When the member was beyond a bound of this metric. One slow write among few is high and proves nothing: it was no alert. */
function troubledTimes(view: ClusterView, { id }: MemberView, metric: MetricId) {
  const check = registry[metric].check?.id;
  return view.alerts
    .filter((alert) => alert.subject === id && alert.check === check && alert.severity !== 'info')
    .map(({ raisedAt, goneAt, clearedAt, severity }) => ({
      since: raisedAt,
      until: clearedAt ?? goneAt ?? view.at,
      tone: severity === 'critical' ? ('critical' as const) : ('warning' as const),
    }));
}
