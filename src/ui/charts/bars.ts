import { listMetricChecks } from '../../model/checks/custom-thresholds.ts';
import { isBreached } from '../../model/core/severity.ts';
import { getReading } from '../../model/metrics/custom-metrics.ts';
import type { Levels } from '../../model/metrics/registry/entry.ts';
import { findBreachedLevel, getMetricLevels, hasThresholds } from '../../model/metrics/thresholds.ts';
import type { Trend, TrendRequest } from '../../model/metrics/trends.ts';
import { isRebooting } from '../../model/view/reboots.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import type { Display, PaneContext, Span, Tone } from '../pane.ts';
import { type ChartColumn, drawColumns } from './columns.ts';
import { countBuckets, type TimeScale } from './time-scale.ts';
import { getHeight, stepsPerRow, type ValueScale } from './value-scales.ts';

/** The history of one member's metric, with the data that colors its bars. */
export type Bars = {
  readonly trend: Trend;
  readonly levels: Levels;
  readonly breaches: readonly Breach[];
  /** Failed polls are critical from this time on (epoch ms). */
  readonly downSince: number;
};

type Breach = { readonly since: number; readonly until: number; readonly isCritical: boolean };

export type BarSource = Omit<TrendRequest, 'columns' | 'secondsPerColumn'>;

export const failedGlyph = 'x';

export function selectBars(context: PaneContext, member: MemberView, source: BarSource, time: TimeScale): Bars {
  const { view } = context;
  return {
    trend: context.trend({ ...source, columns: countBuckets(time), secondsPerColumn: time.bucketSeconds }),
    levels: getMetricLevels(view, source.metric) ?? {},
    breaches: listBreaches(view, member, source, time),
    downSince: findDownSince(view, member),
  };
}

export const hasNoBars = ({ trend }: Bars): boolean =>
  trend.values.findLast((value) => value !== undefined) === undefined && !trend.failed.includes(true);

/** Draws bars on a scale, top row first. */
export function drawBars(bars: Bars, time: TimeScale, scale: ValueScale, display: Display): Span[][] {
  const { values, failed } = bars.trend;
  const buckets = values.map((value, bucket): ChartColumn => {
    if (failed[bucket]) return { height: 0, sign: failedGlyph, tone: pickBucketTone(bars, bucket, time) };
    if (value === undefined) return undefined;
    return { height: getHeight(value, scale), tone: pickBucketTone(bars, bucket, time) };
  });
  return drawColumns(buckets, time, scale.steps / stepsPerRow, display);
}

/** A bar has an alert's color only if it is over the threshold and the alert fired, so colors agree with the badge. */
function pickBucketTone({ trend, levels, breaches, downSince }: Bars, bucket: number, time: TimeScale): Tone {
  const from = trend.startAt + bucket * time.bucketSeconds * 1000;
  const to = from + time.bucketSeconds * 1000;
  if (trend.failed[bucket]) return to > downSince ? 'critical' : 'dim';
  const severity = findBreachedLevel(trend.values[bucket] ?? 0, levels)?.severity;
  if (severity === undefined) return hasThresholds(levels) ? 'normal' : 'series';
  const breach = breaches.find(({ since, until }) => since < to && until >= from);
  return breach === undefined ? 'spike' : breach.isCritical ? severity : 'warning';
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
