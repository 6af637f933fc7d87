import { defaultWindowSeconds } from '../../model/core/option-values.ts';
import { getShownValue, hasNoQuota, type Reading } from '../../model/core/reading.ts';
import { getSeverityMarker, isBreached } from '../../model/core/severity.ts';
import { answerLabels, getDrain } from '../../model/maintenance/can-drain.ts';
import { findActiveLock } from '../../model/maintenance/lock.ts';
import type { RollingMaintenance } from '../../model/maintenance/progress.ts';
import { getReading } from '../../model/metrics/custom-metrics.ts';
import type { MetricEntry } from '../../model/metrics/registry/entry.ts';
import type { MetricId } from '../../model/metrics/registry.ts';
import { formatApplyLag } from '../../model/view/members/health.ts';
import type { NodeSteps } from '../../model/view/nodes/node-phase.ts';
import { isOverdue } from '../../model/view/nodes/node-return.ts';
import { findStartTime, isRebooting, measureRebootSeconds } from '../../model/view/nodes/reboots.ts';
import type { ClusterView, MemberRole, MemberView } from '../../model/view/view.ts';
import { fitText, measureWidth } from '../../text/width.ts';
import { formatBytes, formatDuration, formatRatio } from '../../util/format.ts';
import { drawBars, fitBarScale, hasNoBars, selectBars } from '../charts/bars.ts';
import { fitTimeScale, formatScaleSpan, maxSpanSeconds } from '../charts/time-scale.ts';
import { findHighest, type ValueRange } from '../charts/value-scales.ts';
import type { Display, Line, PaneContext, Span, Tone } from '../pane.ts';
import {
  describeGap,
  findDifferentUsual,
  formatBareReading,
  formatDiskLatency,
  formatElapsed,
  formatRange,
  formatWithUnit,
  isIdle,
} from '../widgets/format.ts';
import { cell, clippedSpan, sanitize, span } from '../widgets/row.ts';
import { hasSparkline, type MemberColumn, optionalColumns, quotaColumns, stepColumns } from './columns.ts';

/** Units such as `/s` stay lowercase, and a metric from the config file keeps the user's spelling. */
export const formatColumnHeader = ({ key, header }: MemberColumn): string =>
  optionalColumns.some((column) => column.key === key)
    ? header.replace(/(?<!\/)\b\w+/g, (word) => word.toUpperCase())
    : header;

export const formatValueHead = (column: MemberColumn): string =>
  fitText(formatColumnHeader(column), column.width, 'right');

/** The sparklines of one metric, by member id. `range` is their scale, or undefined if nothing was measured. */
export type Sparklines = { readonly lines: ReadonlyMap<string, Line>; readonly range: ValueRange | undefined };

/** Labels the sparkline and the value beside it separately: `FSYNC mean 2-20 ms, 4m   p99`. */
export function formatSparkHead(
  { view }: PaneContext,
  column: MemberColumn,
  columns: number,
  { order, range }: { readonly order: string; readonly range: ValueRange | undefined },
): string {
  const window = view.windowSeconds === defaultWindowSeconds ? '' : ` (${formatElapsed(view.windowSeconds)})`;
  const figure = `${order}p99${window}`;
  // The figure's label is right-aligned with the value, excluding its marker.
  const width = columns + column.width - markerColumns - figure.length;
  const time = formatScaleSpan(fitTimeScale(view, columns, maxSpanSeconds.sparkline));
  const details = [` mean, ${time}`, ' mean', ' avg'];
  // Both sparklines get the same form, so the longer title decides.
  const fits = (detail: string) => `COMMIT${detail} `.length <= width;
  const scaled = range && ` mean ${formatRange(range, 'seconds', '-')}, ${time}`;
  const detail = scaled && fits(` mean 0.05-0.5 ms, ${time} `) ? scaled : (details.find(fits) ?? '');
  return fitText(fitText(formatColumnHeader(column) + detail, width) + figure, columns + column.width);
}

/**
 * Draws the sparkline of each member, all on one scale. Its buckets are long, so it includes the open one
 * in the first minute, and whenever something is going on.
 */
export function drawSparklines(
  context: PaneContext,
  members: readonly MemberView[],
  metric: MetricId,
  columns: number,
): Sparklines {
  const { view, display, diagnosis } = context;
  const time = fitTimeScale(view, columns, maxSpanSeconds.sparkline);
  const isClosed = diagnosis.badge.label === 'HEALTHY' && view.watchedSeconds >= 60;
  const all = members.map((member) => ({
    member,
    bars: selectBars(context, member, { metric, memberId: member.id, isClosed }, time),
  }));
  const scale = fitBarScale(
    all.map(({ bars }) => bars),
    1,
    'seconds',
  );
  const lines = new Map(
    all.map(({ member, bars }): [string, Line] => {
      const reading = member.readings[metric];
      if (reading.unknown?.reason === 'no-observations' || !hasNoBars(bars))
        return [member.id, drawBars(bars, time, scale, display).flat()];
      const reason = describeGap(context, reading) ?? '';
      return [member.id, [cell(measureWidth(reason) <= columns ? reason : '', columns, 'dim')]];
    }),
  );
  const isEmpty = all.every(({ bars }) => findHighest(bars.values) === undefined);
  return { lines, range: scale.kind === 'log' && !isEmpty ? scale : undefined };
}

/** Returns a member's value in a column. A value beyond a threshold ends in `!` or `!!`. */
export function drawValue(context: PaneContext, member: MemberView, column: MemberColumn): Span {
  if (hasSparkline(column) && getReading(member, column.key).unknown?.reason === 'no-observations' && isIdle(context))
    return span(`idle${' '.repeat(markerColumns)}`, 'dim');
  const startedAt = column.key === 'uptimeSeconds' && member.access !== 'down' ? findStartTime(member) : undefined;
  if (startedAt !== undefined && member.readings.uptimeSeconds.value === undefined)
    return clippedSpan(formatDuration(Math.max(0, Math.round((context.view.at - startedAt) / 1000))), column.width);
  const { text, tone } = selectContent(member, column, context.display);
  return clippedSpan(text, column.width, tone);
}

function selectContent(member: MemberView, column: MemberColumn, display: Display): Span {
  if (column.key === 'id') return span(fitText(sanitize(member.id, display), column.width, 'left', ''), 'dim');
  if (column.key === 'version') return span(sanitize(member.version ?? '-', display));
  if (column.key === 'age')
    return span(member.ageSeconds === undefined ? 'never' : formatDuration(member.ageSeconds), 'dim');
  if (column.entry === undefined) return span('-');
  const applyLag = column.key === 'raftIndexLag' ? formatApplyLag(member.readings) : undefined;
  if (applyLag !== undefined) return span(applyLag, pickTone(member.readings.applyLagSeconds));
  const reading = getReading(member, column.key);
  const mark = getSeverityMarker(reading.level);
  const isWide = column.key === 'quotaUsedRatio' && column.width === quotaColumns;
  const text = isWide ? formatDatabase(member) : formatReading(reading, column.entry, hasSparkline(column));
  // The values next to a sparkline stay aligned when they get a marker.
  if (hasSparkline(column)) return span(text + mark.padEnd(markerColumns), pickTone(reading));
  const short = measureWidth(text + mark) > column.width && !isWide ? text.replace(/\.\d+/, '') : text;
  // The marker before the name also shows the severity, so drop a `!` rather than a digit.
  return span(short + mark.slice(0, Math.max(1, column.width - measureWidth(short))), pickTone(reading));
}

const markerColumns = '!!'.length;

function formatReading(reading: Reading, { unit, column }: MetricEntry, hasUnit: boolean): string {
  if (reading.value === undefined) return formatBareReading(reading, unit);
  if (column?.format === 'perHour') return formatBareReading({ ...reading, value: reading.value * 3600 }, unit);
  if (column?.format === 'duration') return formatDuration(Math.round(reading.value));
  if (hasUnit) return formatDiskLatency(getShownValue(reading) ?? 0);
  if (unit === 'ratio' || unit === 'cores') return formatRatio(reading.value);
  if (column?.format === 'withUnit') return formatWithUnit(reading.value, unit);
  return formatBareReading(reading, unit);
}

export function drawUsualFsync(member: MemberView): Span {
  const usual = findDifferentUsual(member, 'walFsyncP99');
  return span(usual === undefined ? '' : formatDiskLatency(usual), 'dim');
}

/** `15M / 2.0G    1%` */
function formatDatabase({ readings: { dbSizeBytes, quotaBytes, quotaUsedRatio } }: MemberView): string {
  if (dbSizeBytes.value === undefined) return '-';
  const size = formatBytes(dbSizeBytes.value);
  if (quotaBytes.value === undefined) return `${size} / ${hasNoQuota(quotaBytes) ? 'no quota' : '-'}`;
  const used = quotaUsedRatio.value === undefined ? '-' : formatRatio(quotaUsedRatio.value);
  return `${size} / ${formatBytes(quotaBytes.value)} ${used.padStart(5 - getSeverityMarker(quotaUsedRatio.level).length)}`;
}

function pickTone({ level, value }: Reading): Tone {
  if (isBreached(level)) return level;
  return value === undefined ? 'dim' : 'plain';
}

export function drawRole({ role, health }: MemberView, columns: number): Span {
  if (health === 'NOLEADER') return clippedSpan('no leader', columns, 'critical');
  if (health === 'DIVERGED') return clippedSpan('diverged', columns, 'critical');
  if (health === 'STALLED') return clippedSpan('stalled', columns, 'critical');
  return clippedSpan(roleLabels[role], columns, roleTones[role] ?? 'plain');
}

const roleTones: Readonly<Partial<Record<MemberRole, Tone>>> = { leader: 'accent', unknown: 'dim' };

const roleLabels: Readonly<Record<MemberRole, string>> = {
  leader: 'leader',
  follower: 'follower',
  learner: 'learner',
  unstarted: 'new',
  unknown: '-',
};

/** Draws the maintenance progress of a member's node. The event log has the time of each step. */
export function drawNodeStep(view: ClusterView, member: MemberView, maintenance: RollingMaintenance | undefined): Span {
  const steps = maintenance?.steps.get(member.id);
  const [text, tone] = steps ? describeSteps(view, member, steps) : describeUncordoned(view, member);
  return clippedSpan(text, stepColumns, tone);
}

/** Returns the answer of `check --can-drain` in a word or two. */
export function drawSafeToDrain(view: ClusterView, member: MemberView): Span {
  if (member.access === 'down') return span('-', 'dim');
  const { answer, secondsLeft } = getDrain(view, member);
  if (secondsLeft !== undefined) return span(`${answerLabels[answer]} ${formatDuration(secondsLeft)}`);
  return span(answerLabels[answer]);
}

/** A node without a watched step is not called pending, because it can have been done earlier. */
function describeUncordoned(view: ClusterView, member: MemberView): [string, Tone] {
  const { node, nodeProblem, isNodeEncrypted } = member.sample;
  if (nodeProblem) return [isNodeEncrypted ? 'node encrypted' : 'node unknown', 'dim'];
  if (member.shortfall || node?.ready === false) return describeMissing(member);
  return findActiveLock(view)?.memberId === member.id ? ['locked', 'accent'] : ['-', 'dim'];
}

function describeMissing({ shortfall }: MemberView): [string, Tone] {
  const [program] = shortfall?.programs ?? [];
  return [program ? `no ${program}` : 'node not ready', shortfall && isOverdue(shortfall) ? 'warning' : 'plain'];
}

function describeSteps(view: ClusterView, member: MemberView, steps: NodeSteps): [string, Tone] {
  switch (steps.phase.kind) {
    case 'draining':
      return [describeDrain(member), 'accent'];
    case 'drained':
    case 'upgrading':
      return [steps.phase.kind, 'accent'];
    case 'down': {
      const time = `${steps.wasAlreadyDown ? '>' : ''}${formatDuration(Math.round(measureRebootSeconds(view, steps)))}`;
      if (!isRebooting(view, member)) return [`down ${time}`, 'critical'];
      return [`${steps.phase.hasPodsLeft ? 'down' : 'rebooting'} ${time}`, 'accent'];
    }
    case 'unconfirmed':
      return ['up, cordoned', 'accent'];
    case 'etcd-restarted':
      return ['etcd restarted', 'accent'];
    case 'not-back':
      return describeMissing(member);
    case 'back':
      return ['back, cordoned', 'accent'];
    case 'done':
      return ['done', 'dim'];
    case 'reverted':
      return ['-', 'dim'];
  }
}

function describeDrain({ sample }: MemberView): string {
  const { podsLeft, hasAllPods, evictedAt } = sample.node ?? {};
  if (evictedAt === undefined) return 'cordoned';
  if (!podsLeft) return 'draining';
  return `${podsLeft}${hasAllPods ? '' : '+'} ${podsLeft === 1 ? 'pod' : 'pods'} left`;
}
