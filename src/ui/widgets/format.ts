import {
  getShownValue,
  hasNoQuota,
  type Reading,
  type UnknownValue,
  unknownReasons,
} from '../../model/core/reading.ts';
import { type AnyMetricId, getReading, isInRegistry } from '../../model/metrics/custom-metrics.ts';
import { usualFactor } from '../../model/metrics/latency/allowance.ts';
import { metricRegistry } from '../../model/metrics/registry.ts';
import type { MemberView } from '../../model/view/view.ts';
import { formatBytes, formatCount, formatDuration, formatSeconds, formatValue, type Unit } from '../../util/format.ts';
import type { PaneContext } from '../pane.ts';

/** Formats a value for a narrow cell, without its unit. Seconds become ms, and ratios become percentages. */
export function formatBare(value: number | undefined, unit: Unit): string {
  if (value === undefined || Number.isNaN(value)) return '-';
  if (!Number.isFinite(value)) return value > 0 ? 'inf' : '-inf';
  switch (unit) {
    case 'seconds':
      return Math.abs(value) >= 99.95 ? formatDuration(value) : formatTenths(value * 1000);
    case 'ratio':
    case 'cores':
      return formatTenths(value * 100);
    case 'bytes':
    case 'bytesPerSecond':
      return formatBytes(value);
    default:
      return formatCount(value);
  }
}

/** Like `formatBare`, but with the unit: "4.1 ms", "26%", "2.1G", "120/s". */
export function formatWithUnit(value: number | undefined, unit: Unit): string {
  const text = formatBare(value, unit);
  if (unit === 'perSecond' || unit === 'bytesPerSecond') return /\d/.test(text) ? `${text}/s` : text;
  if (!/^-?[\d.]+$/.test(text)) return text;
  if (unit === 'seconds') return `${text} ms`;
  return unit === 'ratio' || unit === 'cores' ? `${text}%` : text;
}

/** Returns `...` while more history is needed, `none` without a quota, and `-` for any other missing value. */
export function formatBareReading(reading: Reading | undefined, unit: Unit): string {
  if (reading?.value === undefined && reading?.unknown?.reason === 'collecting') return '...';
  if (reading !== undefined && hasNoQuota(reading)) return 'none';
  return formatBare(reading?.value, unit);
}

/** Returns a short reason why a value is missing. */
export function formatMissing(unknown: UnknownValue | undefined): string | undefined {
  if (unknown?.reason === 'collecting') return unknownReasons.collecting.short(formatElapsed(unknown.secondsLeft));
  return unknown && unknownReasons[unknown.reason].short;
}

/** Omits a trailing zero unit (`5m`, not `5m00s`). Returns `-` if the duration is unknown. */
export function formatElapsed(seconds: number | undefined): string {
  if (seconds === undefined || !Number.isFinite(seconds)) return '-';
  return formatDuration(Math.max(0, seconds)).replace(/(?<=[mhd])00[smh]$/, '');
}

/** Omits the seconds, so that the text does not change with every sample: `<1m`, `12m`, `4h05m`, `211d`. */
export function formatCoarseAge(seconds: number): string {
  if (seconds < 60) return '<1m';
  const unit = seconds < 10 * 86_400 ? 60 : 86_400;
  return formatElapsed(seconds - (seconds % unit));
}

/** Formats a value as alerts do, but CPU as a percentage like the table. */
export const formatRounded = (value: number, unit: Unit): string =>
  formatValue(value, unit === 'cores' ? 'ratio' : unit);

/** "2 to 20 ms", "2 ms to 1 s" */
export function formatRange(
  range: { readonly min: number; readonly max: number },
  unit: Unit,
  separator: string,
): string {
  const [min, max] = [formatRounded(range.min, unit), formatRounded(range.max, unit)];
  return (min.endsWith(' ms') && max.endsWith(' ms') ? min.slice(0, -' ms'.length) : min) + separator + max;
}

/** Formats a quantile of a disk. etcd's histograms resolve nothing below 1 ms, and no finer digits above it. */
export const formatDiskLatency = (seconds: number): string =>
  seconds <= 0.001 ? '<1 ms' : formatSeconds(Math.round(seconds * 1000) / 1000);

/** Returns a member's usual latency only if the current one is much higher, and over the default threshold. */
export function findDifferentUsual(member: MemberView, metric: AnyMetricId): number | undefined {
  if (!isInRegistry(metric)) return undefined;
  const reading = getReading(member, metric);
  const usual = member.latency?.judgments[metric]?.usual ?? reading.usual;
  if (usual === undefined) return undefined;
  const limit = Math.max(usualFactor * usual, metricRegistry[metric].levels?.warning ?? 0);
  return (getShownValue(reading) ?? 0) > limit ? usual : undefined;
}

/** A cluster that has a problem is never called idle, because the problem may be why nothing is written. */
export const isIdle = ({ view, diagnosis }: Pick<PaneContext, 'view' | 'diagnosis'>): boolean =>
  view.totals.writesPerSecond === 0 && diagnosis.badge.level === 'ok';

/** Explains why a chart or sparkline is empty. */
export function describeGap(context: PaneContext, { unknown }: Reading): string | undefined {
  if (unknown?.reason === 'collecting') return 'collecting';
  return unknown?.reason === 'no-observations' && isIdle(context) ? 'idle' : formatMissing(unknown);
}

function formatTenths(value: number): string {
  if (Math.abs(value) >= 100_000) return formatCount(value);
  return Math.abs(value) < 99.95 ? value.toFixed(1) : value.toFixed(0);
}
