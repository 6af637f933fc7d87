import { formatBytes, formatDuration, formatRatio, formatSeconds } from '../../model/basics/format.ts';
import { hasNoQuota, type Reading } from '../../model/basics/reading.ts';
import { isBeyondBound, severitySign } from '../../model/basics/severity.ts';
import { goesOn, isDown, type NodeSteps } from '../../model/history/node-steps.ts';
import { canDrainOne } from '../../model/maintenance/can-drain.ts';
import type { Maintenance } from '../../model/maintenance/progress.ts';
import { readingOf } from '../../model/metrics/own-metrics.ts';
import type { MetricEntry, MetricId } from '../../model/metrics/registry.ts';
import { boundsOf } from '../../model/metrics/thresholds.ts';
import { isVoter } from '../../model/view/quorum.ts';
import { downSeconds, isRebooting } from '../../model/view/reboots.ts';
import type { ClusterView, MemberView, Role } from '../../model/view/view.ts';
import { fit, width } from '../../text/width.ts';
import { drawBars, isEmpty, selectBars } from '../charts/bars.ts';
import { fitTimeScale, linearScale, maxSpans, secondsPerColumn, thresholdScale } from '../charts/time-scale.ts';
import type { Look, PaneContext, Span, Tone } from '../pane.ts';
import { describeGap, duration, isIdle, readingFigure, withUnit } from '../widgets/figure.ts';
import { cell, cutSpan, foreign, span } from '../widgets/row.ts';
import { hasSparkline, type MemberColumn, optionalColumns, quotaColumns, stepColumns } from './columns.ts';

/** Units such as `/s` stay lowercase, and a metric from the config file keeps the user's spelling. */
export const formatHeader = ({ key, header }: MemberColumn): string =>
  optionalColumns.some((column) => column.key === key)
    ? header.replace(/(?<!\/)\b\w+/g, (word) => word.toUpperCase())
    : header;

export const figureHead = (column: MemberColumn): string => fit(formatHeader(column), column.width, 'right');

/** Returns the column header of a sparkline and its value, such as `FSYNC p99, 4m`. */
export function sparkHead({ view }: PaneContext, column: MemberColumn, columns: number): string {
  const seconds = columns * secondsPerColumn(fitTimeScale(view, columns, maxSpans.sparkline));
  const title = `${formatHeader(column)} p99`;
  const timed = `${title}, ${duration(Math.max(60, seconds - (seconds % 60)))}`;
  const maxWidth = columns + column.width;
  return fit(timed.length <= maxWidth ? timed : title, maxWidth);
}

/** Unlike the charts, a sparkline includes the open bucket, because its buckets are long. */
export function sparkSpans(context: PaneContext, member: MemberView, metric: MetricId, columns: number): Span[] {
  const { view, look } = context;
  const time = fitTimeScale(view, columns, maxSpans.sparkline);
  const bars = selectBars(context, member, { metric, memberId: member.id }, time);
  const { unknown } = member.readings[metric];
  if (unknown?.reason !== 'no-observations' && isEmpty(bars)) {
    const reason = describeGap(context, member.readings[metric]) ?? '';
    return [cell(width(reason) <= columns ? reason : '', columns, 'dim')];
  }
  const scale = thresholdScale(boundsOf(view, metric)) ?? linearScale(bars.trend.values);
  return drawBars(bars, time, scale, 1, look).flat();
}

/** Returns a member's value in a column. A value beyond a threshold ends in `!` or `!!`. */
export function figureSpan(context: PaneContext, member: MemberView, column: MemberColumn): Span {
  if (hasSparkline(column) && readingOf(member, column.key).unknown?.reason === 'no-observations' && isIdle(context))
    return span('idle', 'dim');
  const { text, tone } = selectContent(member, column, context.look);
  return cutSpan(text, column.width, tone);
}

function selectContent(member: MemberView, column: MemberColumn, look: Look): Span {
  if (column.key === 'id') return span(fit(foreign(member.id, look), column.width, 'left', ''), 'dim');
  if (column.key === 'version') return span(foreign(member.version ?? '-', look));
  if (column.key === 'age')
    return span(member.ageSeconds === undefined ? 'never' : formatDuration(member.ageSeconds), 'dim');
  if (column.entry === undefined) return span('-');
  const reading = readingOf(member, column.key);
  const mark = severitySign(reading.level);
  const isWide = column.key === 'quotaUsedRatio' && column.width === quotaColumns;
  const text = isWide ? formatDatabase(member) : formatReading(reading, column.entry, hasSparkline(column));
  // Keep a blank between a sparkline and its value.
  const maxWidth = column.width - Number(hasSparkline(column));
  const short = width(text + mark) > maxWidth && !isWide ? text.replace(/\.\d+/, '') : text;
  // The marker before the name also shows the severity, so drop a `!` rather than a digit.
  return span(short + mark.slice(0, Math.max(1, maxWidth - width(short))), pickTone(reading));
}

function formatReading(reading: Reading, { unit, column }: MetricEntry, hasUnit: boolean): string {
  if (reading.value === undefined) return readingFigure(reading, unit);
  if (column?.show === 'perHour') return readingFigure({ ...reading, value: reading.value * 3600 }, unit);
  if (column?.show === 'duration') return formatDuration(Math.round(reading.value));
  // Finer digits would change with every sample, and etcd's histograms are not that exact.
  if (hasUnit) return formatSeconds(Math.max(1, Math.round(reading.value * 1000)) / 1000);
  if (unit === 'ratio' || unit === 'cores') return formatRatio(reading.value);
  if (column?.show === 'withUnit') return withUnit(reading.value, unit);
  return readingFigure(reading, unit);
}

/** `15M / 2.0G    1%` */
function formatDatabase({ readings: { dbSizeBytes, quotaBytes, quotaUsedRatio } }: MemberView): string {
  if (dbSizeBytes.value === undefined) return '-';
  const size = formatBytes(dbSizeBytes.value);
  if (quotaBytes.value === undefined) return `${size} / ${hasNoQuota(quotaBytes) ? 'no quota' : '-'}`;
  const used = quotaUsedRatio.value === undefined ? '-' : formatRatio(quotaUsedRatio.value);
  return `${size} / ${formatBytes(quotaBytes.value)} ${used.padStart(5 - severitySign(quotaUsedRatio.level).length)}`;
}

const pickTone = ({ level, value }: Reading): Tone =>
  isBeyondBound(level) ? level : value === undefined ? 'dim' : 'plain';

export function roleSpan({ role, health }: MemberView, columns: number): Span {
  if (health === 'NOLEADER') return cutSpan('no leader', columns, 'critical');
  if (health === 'DIVERGED') return cutSpan('diverged', columns, 'critical');
  if (health === 'STALLED') return cutSpan('stalled', columns, 'critical');
  return cutSpan(roleLabels[role], columns, role === 'leader' ? 'accent' : role === 'unknown' ? 'dim' : 'plain');
}

const roleLabels: Readonly<Record<Role, string>> = {
  leader: 'leader',
  follower: 'follower',
  learner: 'learner',
  unstarted: 'new',
  unknown: '-',
};

/** Draws the maintenance progress of a member's node. The event log has the time of each step. */
export function stepSpan(view: ClusterView, member: MemberView, maintenance: Maintenance): Span {
  const steps = maintenance.steps.get(member.id);
  const [text, tone] = steps ? describeSteps(view, member, steps) : describeWaiting(member, maintenance);
  return cutSpan(text, stepColumns, tone);
}

/** Returns the answer of `check --can-drain` in a word or two. */
export function safeSpan(view: ClusterView, member: MemberView): Span {
  if (member.access === 'down') return span('-', 'dim');
  const { answer, secondsLeft } = canDrainOne(view, member);
  if (secondsLeft !== undefined) return span(`in ${formatDuration(secondsLeft)}`);
  return span({ yes: 'yes', after: 'move leader', wait: 'not yet', no: 'no', unknown: 'unknown' }[answer]);
}

function describeWaiting(member: MemberView, { next }: Maintenance): [string, Tone] {
  const { node, nodeProblem, isNodeEncrypted } = member.sample;
  if (nodeProblem) return [isNodeEncrypted ? 'node encrypted' : 'node unknown', 'dim'];
  if (node?.ready === false) return ['node not ready', 'plain'];
  return member === next ? ['next', 'plain'] : [isVoter(member) ? 'pending' : '-', 'dim'];
}

function describeSteps(view: ClusterView, member: MemberView, steps: NodeSteps): [string, Tone] {
  if (!goesOn(steps)) return ['done', 'dim'];
  if (isDown(steps)) {
    const time = `${steps.foundDown ? '>' : ''}${formatDuration(Math.round(downSeconds(view, steps)))}`;
    return isRebooting(view, member) ? [`rebooting ${time}`, 'accent'] : [`down ${time}`, 'critical'];
  }
  if (steps.backAt !== undefined) return ['back, cordoned', 'accent'];
  if (steps.isUpgrade) return ['upgrading', 'accent'];
  if (steps.drainedAt !== undefined) return ['drained', 'accent'];
  const { podsLeft, hasAllPods, evictedAt } = member.sample.node ?? {};
  if (evictedAt === undefined) return ['cordoned', 'accent'];
  if (!podsLeft) return ['draining', 'accent'];
  return [`${podsLeft}${hasAllPods ? '' : '+'} ${podsLeft === 1 ? 'pod' : 'pods'} left`, 'accent'];
}
