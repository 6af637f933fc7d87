import { listMetricChecks } from '../../model/checks/custom-thresholds.ts';
import { isBreached } from '../../model/core/severity.ts';
import { type AnyMetricId, getMetric, getReading, isInRegistry } from '../../model/metrics/custom-metrics.ts';
import type { Histograms } from '../../model/metrics/heatmap.ts';
import { usualFactor } from '../../model/metrics/latency/allowance.ts';
import type { Levels } from '../../model/metrics/registry/entry.ts';
import { metricRegistry } from '../../model/metrics/registry.ts';
import { findBreachedLevel, getMetricLevels, hasThresholds } from '../../model/metrics/thresholds.ts';
import type { TrendRequest } from '../../model/metrics/trends.ts';
import { isRebooting } from '../../model/view/nodes/reboots.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import type { Unit } from '../../util/format.ts';
import { median } from '../../util/math.ts';
import type { Display, PaneContext, Span, Tone } from '../pane.ts';
import { type ChartColumn, drawColumns } from './columns.ts';
import { countBuckets, type TimeScale } from './time-scale.ts';
import {
  type BucketValues,
  fitMeanScale,
  fitStripScale,
  getHeight,
  listFinite,
  stepsPerRow,
  type ValueScale,
} from './value-scales.ts';

/** The history of one member's metric, with the tone of each bar. */
export type Bars = {
  readonly values: BucketValues;
  readonly failed: readonly boolean[];
  readonly tones: readonly Tone[];
  readonly levels: Levels;
  /** Set for a disk. Its `values` are then the means of these histograms, which also resolve the lowest bucket. */
  readonly histograms?: Histograms | undefined;
};

type Breach = { readonly since: number; readonly until: number; readonly isCritical: boolean };

export type BarSource = Omit<TrendRequest, 'columns' | 'secondsPerColumn'>;

export const failedGlyph = 'x';

export const isDiskLatency = (view: ClusterView, metric: AnyMetricId): boolean =>
  getMetric(view, metric).latency === 'disk';

export function selectBars(context: PaneContext, member: MemberView, source: BarSource, time: TimeScale): Bars {
  const { view } = context;
  const trend = context.trend({ ...source, columns: countBuckets(time), secondsPerColumn: time.bucketSeconds });
  const levels = getMetricLevels(view, source.metric) ?? {};
  const isDisk = isDiskLatency(view, source.metric);
  const usualMean = findUsualMean(view, member, source.metric);
  const breaches = listBreaches(view, member, source, time);
  const downSince = findDownSince(view, member);
  // A bar has an alert's color only if it is over the threshold and the alert fired, so colors agree with the badge.
  const tones = trend.values.map((value, bucket): Tone => {
    const to = trend.startAt + (bucket + 1) * time.bucketSeconds * 1000;
    if (trend.failed[bucket]) return to > downSince ? 'critical' : 'dim';
    const severity = findBreachedLevel(value ?? 0, levels)?.severity;
    if (severity === undefined) return hasThresholds(levels) ? 'normal' : 'series';
    const breach = breaches.find(({ since, until }) => since < to && until >= to - time.bucketSeconds * 1000);
    // The p99 of one bar is its slowest operation, which is over the threshold on most disks.
    if (isDisk && (breach === undefined || (trend.means?.[bucket] ?? 0) < usualMean)) return 'normal';
    if (breach === undefined) return 'spike';
    return breach.isCritical ? severity : 'warning';
  });
  if (!isDisk) return { values: trend.values, failed: trend.failed, tones, levels };
  return { values: trend.means ?? [], histograms: trend.histograms, failed: trend.failed, tones, levels };
}

/** A bar below this mean is not part of a fault. It is 0 if the disk is always slow, or the user set a threshold. */
function findUsualMean(view: ClusterView, { latency }: MemberView, metric: AnyMetricId): number {
  if (!isInRegistry(metric)) return 0;
  const { usualMedian = 0, isUnfit } = latency?.judgments[metric] ?? {};
  const isDefault = getMetricLevels(view, metric)?.warning === metricRegistry[metric].levels?.warning;
  return isDefault && !isUnfit ? usualFactor * usualMedian : 0;
}

export const isFaultTone = (tone: Tone | undefined): boolean => tone === 'warning' || tone === 'critical';

export const hasNoBars = ({ values, failed }: Bars): boolean =>
  values.findLast((value) => value !== undefined) === undefined && !failed.includes(true);

/** Returns one scale for the bars of several members. */
export function fitBarScale(all: readonly Bars[], rows: number, unit: Unit): ValueScale {
  const values = all.flatMap((bars) => bars.values);
  const { levels, histograms } = all[0] ?? {};
  if (histograms === undefined) return fitStripScale(values, rows, unit, levels);
  return fitMeanScale(values, rows, Math.min(findHealthyMean(all), levels?.warning ?? Number.POSITIVE_INFINITY));
}

/** Disks that differ by less than this share a level, around which the bars of each of them vary. */
const similarFactor = 1.3;

/** The level of the slowest healthy disk. Without a healthy bar, it lies well below the bars. */
function findHealthyMean(all: readonly Bars[]): number {
  const healthy = all.map(({ values, tones }) => listFinite(values.filter((_, index) => !isFaultTone(tones[index]))));
  if (healthy.flat().length === 0) return median(all.flatMap(({ values }) => listFinite(values))) / 3;
  return Math.max(median(healthy.flat()), ...healthy.map((values) => median(values) / similarFactor));
}

/** Draws bars on a scale, top row first. */
export function drawBars(
  { values, failed, tones }: Bars,
  time: TimeScale,
  scale: ValueScale,
  display: Display,
): Span[][] {
  const buckets = tones.map((tone, bucket): ChartColumn => {
    const value = values[bucket];
    if (failed[bucket]) return { height: 0, sign: failedGlyph, tone };
    return value === undefined ? undefined : { height: getHeight(value, scale), tone };
  });
  return drawColumns(buckets, time, Math.ceil(scale.steps / stepsPerRow), display);
}

/** The slow observations that raise an alert come shortly before it. */
const leadSeconds = 15;

const forever = Number.POSITIVE_INFINITY;

function listBreaches(view: ClusterView, member: MemberView, source: BarSource, time: TimeScale): Breach[] {
  const checks = listMetricChecks(source.metric);
  // An alert with a configured delay does not mark when the breach began, so every bar over the threshold counts.
  if (checks.some((check) => view.alertDelays?.[check])) return [{ since: 0, until: forever, isCritical: true }];
  const alerted = view.alerts
    .filter(({ subject, check }) => (subject === member.id || subject === source.memberId) && checks.includes(check))
    .filter(({ severity }) => severity !== 'info')
    .map(({ raisedAt, forSeconds = 0, absentSince, clearedAt, severity }) => ({
      since: raisedAt - (forSeconds + leadSeconds) * 1000,
      until: absentSince ?? clearedAt ?? forever,
      isCritical: severity === 'critical',
    }));
  const { level } = getReading(member, source.metric);
  if (!isBreached(level)) return alerted;
  // The current level colors the newest bars, because the alert can still be pending or have a higher severity.
  const since = view.at - (view.at % (time.bucketSeconds * 1000)) - view.windowSeconds * 1000;
  return [{ since, until: forever, isCritical: level === 'critical' }, ...alerted];
}

/** Failed polls are critical only during an outage that is still going on and is not planned. */
function findDownSince(view: ClusterView, member: MemberView): number {
  const isDown = member.access === 'down' && isBreached(member.level) && !isRebooting(view, member);
  if (!isDown) return forever;
  return member.ageSeconds === undefined ? 0 : Math.round(view.at - member.ageSeconds * 1000);
}
