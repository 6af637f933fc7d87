import { formatBytes, formatDuration, formatRatio } from '../../model/basics/format.ts';
import { hasNoQuota } from '../../model/basics/reading.ts';
import { isBeyondBound } from '../../model/basics/severity.ts';
import { severitySign } from '../../model/basics/severity-words.ts';
import { type MetricId, registry } from '../../model/metrics/registry.ts';
import { boundsOf } from '../../model/metrics/thresholds.ts';
import { isRebooting } from '../../model/view/reboots.ts';
import type { ClusterView, MemberView, Role } from '../../model/view/view.ts';
import { fit, width } from '../../text/width.ts';
import { toneWithinBounds } from '../charts/area-charts.ts';
import { columnSeconds } from '../charts/columns.ts';
import { failedGlyph, gapGlyph, glyphOf } from '../charts/ramp.ts';
import type { Look, PaneProps, Span, Tone } from '../pane.ts';
import { reach, readingFigure, unknownWords, withUnit } from '../widgets/figure.ts';
import { cell, foreign, span } from '../widgets/row.ts';
import { barColumns, type MemberColumn } from './columns.ts';

/** What a member shows in a column, exactly as wide as it; a breached value carries `!` or `!!`. */
export function memberCell(member: MemberView, column: MemberColumn, look: Look): readonly Span[] {
  if (column.key === 'quotaUsedRatio' && column.width === barColumns) return databaseBar(member, look);
  const { text, tone } = contentOf(member, column, look);
  return [cell(text, column.width, tone, 'right')];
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
      return readingContent(member, column.key, column.width);
  }
}

function readingContent(member: MemberView, id: MetricId, columns: number): Span {
  const reading = member.readings[id];
  const mark = severitySign(reading.level);
  const text = columnFigure(member, id);
  const room = columns - mark.length;
  const short = width(text) > room ? text.replace(/\.\d+/, '') : text;
  // The sign before the name says how bad it is: rather one `!` less than a digit less.
  return span(short + mark.slice(0, Math.max(1, columns - width(short))), toneOf(member, id));
}

/** Values of a column's own scale: growth per hour, up time as a time, shares without fractions. */
function columnFigure(member: MemberView, id: MetricId): string {
  const reading = member.readings[id];
  const { unit, column } = registry[id];
  if (reading.value === undefined) return readingFigure(reading, unit);
  if (column?.show === 'perHour') return readingFigure({ ...reading, value: reading.value * 3600 }, unit);
  if (column?.show === 'duration') return formatDuration(Math.round(reading.value));
  if (column?.show === 'withUnit' || unit === 'cores') return withUnit(reading.value, unit);
  if (unit === 'ratio') return formatRatio(reading.value);
  return readingFigure(reading, unit);
}

/** A percentile over fewer observations than this says little. */
const isPercentile = (id: MetricId): boolean => registry[id].recipe.kind === 'quantile';
const fewObservations = 100;

function toneOf(member: MemberView, id: MetricId): Tone {
  const { level, observations = fewObservations, value } = member.readings[id];
  if (isBeyondBound(level)) return level;
  return value === undefined || (isPercentile(id) && observations < fewObservations) ? 'dim' : 'plain';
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
  if (health === 'NOLEADER') return cell('no leader', columns, 'critical');
  if (health === 'STALLED') return cell('stalled', columns, 'critical');
  return cell(roles[role], columns, role === 'leader' ? 'accent' : 'dim');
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
  const { critical, warning = critical } = boundsOf(view, metric) ?? {};
  const secondsPerColumn = columnSeconds(columns, spanSeconds, view.intervalSeconds);
  const trend = props.trend({ metric, memberId: member.id, columns, secondsPerColumn });
  const first = trend.values.length - columns;
  const values = trend.values.slice(-columns);
  if (!warning || (values.every((value) => value === undefined) && !trend.failed.includes(true)))
    return [cell(unknownWords(member.readings[metric].unknown) ?? '', columns, 'dim')];
  const times = troubledTimes(view, member, metric);
  const spans: Span[] = [];
  for (let column = 0; column < columns; column++) {
    const failed = trend.failed[first + column] === true;
    const from = trend.startAt + (first + column) * secondsPerColumn * 1000;
    const inTrouble = times.find(({ since, until }) => since < from + secondsPerColumn * 1000 && until >= from);
    const text = failed ? failedGlyph : glyphOf(values[column], warning, look);
    // A blank has no colour of its own: it never splits a run.
    const before = text === gapGlyph ? spans.at(-1)?.tone : undefined;
    spans.push(
      span(text, before ?? (failed ? failedTone(view, member, from, secondsPerColumn) : (inTrouble?.tone ?? 'calm'))),
    );
  }
  return spans;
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

/** `fsync p99, last 4m`. */
export function sparkHead(metric: MetricId, columns: number, intervalSeconds: number): string {
  const { title, brief = title } = registry[metric];
  const whole = `${brief}, last ${reach(columns * columnSeconds(columns, spanSeconds, intervalSeconds))}`;
  return whole.length <= columns ? whole : brief;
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
