import { getShownValue } from '../../model/core/reading.ts';
import { isBreached, withSeverityMarker } from '../../model/core/severity.ts';
import { isPresent } from '../../model/core/step.ts';
import type { AnyMetricId } from '../../model/metrics/custom-metrics.ts';
import { getMetric, getReading } from '../../model/metrics/custom-metrics.ts';
import { adviseOnMissingMetrics } from '../../model/summary/metrics-hint.ts';
import { formatHealth, isRebooting } from '../../model/view/nodes/reboots.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { formatValue } from '../../util/format.ts';
import { clamp } from '../../util/math.ts';
import { drawBars, fitBarScale, hasNoBars, isDiskLatency, selectBars } from '../charts/bars.ts';
import { fitTimeScale, formatScaleSpan, maxSpanSeconds } from '../charts/time-scale.ts';
import type { Line, PaneContext, Span } from '../pane.ts';
import type { BreachedReading } from '../widgets/breached-readings.ts';
import { formatMemberThreshold, listBreachedReadings } from '../widgets/breached-readings.ts';
import { findDifferentUsual, formatDiskLatency, formatMissing } from '../widgets/format.ts';
import { drawMemberMarker } from '../widgets/markers.ts';
import { cell, drawText, measureSpans, row, sanitize, span } from '../widgets/row.ts';

/** These values are listed even while they are within their thresholds. */
const usualMetrics: readonly AnyMetricId[] = ['walFsyncP99', 'backendCommitP99', 'peerRttP99'];

const titleColumns = 24;
const valueColumns = 11;
const maxHistoryColumns = 60;

/** Draws the member's state and its reason, and then each value with its threshold and history. */
export function drawMemberReason(member: MemberView, context: PaneContext): Line[] {
  const { view, columns, display } = context;
  const breaches = listBreachedReadings(view, member);
  const tone = isBreached(member.level) && !isRebooting(view, member) ? member.level : 'bold';
  const prefix = [drawMemberMarker(view, member, display), span(`${formatHealth(view, member)}: `, tone)];
  const metrics = new Set([...breaches.map(({ metric }) => metric), ...usualMetrics]);
  const indent = [cell('', measureSpans(prefix))];
  const reasons = listReasons(view, member, breaches).flatMap((reason, index) =>
    drawText(sanitize(reason, display), columns, 'plain', index === 0 ? prefix : indent),
  );
  return [...reasons, ...drawValues(member, [...metrics], context)];
}

function listReasons(view: ClusterView, member: MemberView, breaches: readonly BreachedReading[]): readonly string[] {
  // The Connection section has the errors.
  const hint = member.health === 'NOMETRICS' || member.indirect ? adviseOnMissingMetrics(view)?.text : undefined;
  const values = breaches.map((breach) => breach.text + explainMissingAlert(breach));
  const isDueToValue = member.health === 'SLOW' || member.health === 'LAG';
  const reasons = isDueToValue ? values : [hint ?? member.problem, ...values].filter(isPresent);
  const isUsual = Object.values(member.readings).some(({ usual }) => usual !== undefined);
  return reasons.length > 0
    ? reasons
    : [`no measured value is ${isUsual ? 'clearly worse than usual' : 'beyond its threshold'}`];
}

function explainMissingAlert({ isDisabled, finding }: BreachedReading): string {
  if (isDisabled) return ', but its check is disabled';
  if (finding?.afterEffectOf) return `; ${finding.afterEffectOf}`;
  return finding?.isPending ? ', and its alert is pending' : '';
}

function drawValues(member: MemberView, metrics: readonly AnyMetricId[], context: PaneContext): Line[] {
  const { view, columns, display } = context;
  const historyColumns = clamp(columns - 2 - titleColumns - 3 * valueColumns, 1, maxHistoryColumns);
  const time = fitTimeScale(view, historyColumns, maxSpanSeconds.chart);
  const drawRow = (title: string, value: Span, usual: string, threshold: string, history: readonly Span[]) =>
    row(columns, [
      span('  '),
      cell(title, titleColumns, 'dim'),
      cell(value.text, valueColumns, value.tone),
      cell(usual, valueColumns, 'dim'),
      cell(threshold, valueColumns, 'dim'),
      ...history,
    ]);
  const lines = metrics.map((metric) => {
    const { title, unit } = getMetric(view, metric);
    const reading = getReading(member, metric);
    const { level, unknown } = reading;
    const value = getShownValue(reading);
    const usual = findDifferentUsual(member, metric);
    const isDisk = isDiskLatency(view, metric);
    const format = (figure: number) => (isDisk ? formatDiskLatency(figure) : formatValue(figure, unit));
    const text = value === undefined ? '-' : withSeverityMarker(format(value), level);
    const bars = selectBars(context, member, { metric, memberId: member.id, isClosed: false }, time);
    const history = hasNoBars(bars)
      ? [span(formatMissing(unknown) ?? '', 'dim')]
      : drawBars(bars, time, fitBarScale([bars], 1, unit), display).flat();
    const threshold = formatMemberThreshold(view, member, metric);
    return drawRow(
      sanitize(title, display),
      span(text, isBreached(level) ? level : 'plain'),
      usual === undefined ? '' : format(usual),
      threshold,
      history,
    );
  });
  const hasUsual = metrics.some((metric) => findDifferentUsual(member, metric) !== undefined);
  const history = span(`LAST ${formatScaleSpan(time)}, disk mean`, 'dim');
  return [drawRow('', span('NOW', 'dim'), hasUsual ? 'USUAL' : '', 'THRESHOLD', [history]), ...lines];
}
