import { listMetricChecks } from '../../model/checks/custom-thresholds.ts';
import { isBreached } from '../../model/core/severity.ts';
import type { BucketIncrease } from '../../model/history/increase.ts';
import { type AnyMetricId, getReading, isInRegistry } from '../../model/metrics/custom-metrics.ts';
import { hasSpike } from '../../model/metrics/latency/estimate.ts';
import { compareWithUsual } from '../../model/metrics/latency/read-latency.ts';
import type { Tally } from '../../model/metrics/latency/tally.ts';
import type { Levels } from '../../model/metrics/registry/entry.ts';
import { metricRegistry } from '../../model/metrics/registry.ts';
import { findBreachedLevel, getMetricLevels, hasThresholds } from '../../model/metrics/thresholds.ts';
import type { TrendRequest } from '../../model/metrics/trends.ts';
import { isRebooting } from '../../model/view/nodes/reboots.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import type { Unit } from '../../util/format.ts';
import type { Display, PaneContext, Span, Tone } from '../pane.ts';
import { type ChartColumn, drawColumns } from './columns.ts';
import { countBuckets, type TimeScale } from './time-scale.ts';
import {
  type BucketValues,
  findHighest,
  fitStripScale,
  getHeight,
  stepsPerRow,
  type ValueScale,
} from './value-scales.ts';

/** The history of one member's metric, with the tone of each bar. */
export type Bars = {
  readonly values: BucketValues;
  readonly failed: readonly boolean[];
  readonly tones: readonly Tone[];
  /** The highest measured value. Its bar is lower if chance explains it. */
  readonly peak: number | undefined;
  /** The thresholds. For a modest disk, `warning` is its usual p99. */
  readonly levels: Levels;
};

type Breach = { readonly since: number; readonly until: number; readonly isCritical: boolean };

export type BarSource = Omit<TrendRequest, 'columns' | 'secondsPerColumn'>;

export const failedGlyph = 'x';

export function selectBars(context: PaneContext, member: MemberView, source: BarSource, time: TimeScale): Bars {
  const { view } = context;
  const trend = context.trend({ ...source, columns: countBuckets(time), secondsPerColumn: time.bucketSeconds });
  const levels = getMetricLevels(view, source.metric) ?? {};
  const usual = findUsualLevel(view, member, source.metric);
  const breaches = listBreaches(view, member, source, time);
  const downSince = findDownSince(view, member);
  const bars = trend.values.map((value, bucket): Bar => {
    const to = trend.startAt + (bucket + 1) * time.bucketSeconds * 1000;
    if (trend.failed[bucket]) return { value, tone: to > downSince ? 'critical' : 'dim' };
    const breach = breaches.find(({ since, until }) => since < to && until >= to - time.bucketSeconds * 1000);
    return judgeBar({ value, histogram: trend.histograms?.[bucket], breach }, levels, usual);
  });
  return {
    values: bars.map(({ value }) => value),
    failed: trend.failed,
    peak: findHighest(trend.values),
    tones: bars.map(({ tone }) => tone),
    levels: usual ? { ...levels, warning: usual.seconds } : levels,
  };
}

type Bar = { readonly value: number | undefined; readonly tone: Tone };
type Period = Pick<Bar, 'value'> & {
  readonly histogram: BucketIncrease | undefined;
  readonly breach: Breach | undefined;
};
type UsualLevel = { readonly baseline: Tally; readonly seconds: number };

/** A bar has an alert's color only if it is over the threshold and the alert fired, so colors agree with the badge. */
function judgeBar({ value, histogram, breach }: Period, levels: Levels, usual: UsualLevel | undefined): Bar {
  const severity = findBreachedLevel(value ?? 0, levels)?.severity;
  if (severity === undefined) return { value, tone: hasThresholds(levels) ? 'normal' : 'series' };
  // The p99 of a bar is its slowest operation, which by chance is often far above the usual p99.
  if (usual && histogram && !hasSpike(histogram, usual.baseline, (breach ? levels.warning : usual.seconds) ?? 0))
    return { value: Math.min(value ?? 0, usual.seconds), tone: 'normal' };
  if (breach === undefined) return { value, tone: 'spike' };
  return { value, tone: breach.isCritical ? severity : 'warning' };
}

/** The p99 up to which a disk is as usual. The user's own warning threshold applies whatever is usual. */
function findUsualLevel(view: ClusterView, member: MemberView, metric: AnyMetricId): UsualLevel | undefined {
  if (!isInRegistry(metric)) return undefined;
  const { baseline, usual = 0 } = member.latency?.judgments[metric] ?? {};
  const { warning } = metricRegistry[metric].levels ?? {};
  const reading = member.readings[metric];
  const wasAlwaysSlow = isBreached(reading.level) && usual > (warning ?? 0) && !compareWithUsual(reading, 'seconds');
  if (!baseline || !warning || wasAlwaysSlow || getMetricLevels(view, metric)?.warning !== warning) return undefined;
  return { baseline, seconds: Math.max(usual, warning) };
}

export const hasNoBars = ({ values, failed }: Bars): boolean =>
  values.findLast((value) => value !== undefined) === undefined && !failed.includes(true);

/** Returns one scale for the bars of several members. Whatever is usual for one of them is low. */
export function fitBarScale(all: readonly Bars[], rows: number, unit: Unit): ValueScale {
  const [highest] = all.map(({ levels }) => levels).sort((a, b) => (b.warning ?? 0) - (a.warning ?? 0));
  return fitStripScale(
    all.flatMap(({ values }) => values),
    rows,
    unit,
    highest,
  );
}

/** Draws bars on a scale, top row first. */
export function drawBars(
  { values, failed, tones }: Bars,
  time: TimeScale,
  scale: ValueScale,
  display: Display,
): Span[][] {
  // A fault has to stand out without color, even if its p99 is close to the usual one.
  const minFaultHeight = scale.kind === 'log' ? Math.ceil((2 * scale.steps) / 3) : 0;
  const buckets = tones.map((tone, bucket): ChartColumn => {
    const value = values[bucket];
    if (failed[bucket]) return { height: 0, sign: failedGlyph, tone };
    if (value === undefined) return undefined;
    const isFault = tone === 'warning' || tone === 'critical';
    return { height: Math.max(getHeight(value, scale), isFault ? minFaultHeight : 0), tone };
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
