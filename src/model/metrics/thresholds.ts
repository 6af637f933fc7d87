import type { CheckId } from '../core/check-id.ts';
import { type AnyMetricId, type CustomMetrics, getMetric, listCustomMetricIds } from './custom-metrics.ts';
import type { Levels } from './registry/entry.ts';
import { metricIds } from './registry.ts';

/** The thresholds of a check, in the unit of its value. */
export type CheckThresholds = Pick<Levels, 'warning' | 'critical'> & {
  /** For checks that count over time: a shorter window that applies only to `critical`. */
  readonly criticalWithinSeconds?: number | undefined;
};

/** Overrides from the config for the thresholds of metrics and checks. A check set to false is disabled. */
export type Thresholds = {
  readonly metrics?: LevelOverrides | undefined;
  readonly checks?: Readonly<Partial<Record<CheckId, false | CheckThresholds>>> | undefined;
  readonly alertDelays?: AlertDelays | undefined;
  readonly customMetrics?: CustomMetrics | undefined;
  /** Disks that are as usual get no notice, nor do the slow requests that they cause. */
  readonly acceptsModestDisks?: boolean | undefined;
};

/** How many seconds a finding must last before it becomes an alert. */
export type AlertDelays = Readonly<Partial<Record<CheckId, number>>>;

export type LevelOverrides = Readonly<Partial<Record<AnyMetricId, Levels>>>;

export type LevelsLookup = (metric: AnyMetricId) => Levels | undefined;

/** Returns a lookup for the effective thresholds: those of the registry, with the config's overrides. */
export function createLevelsLookup(thresholds: Thresholds | undefined): LevelsLookup {
  return (metric) => {
    const { levels, check, checkedBy, below } = getMetric(thresholds, metric);
    const byMetric = thresholds?.metrics?.[metric];
    const id = check?.id ?? checkedBy;
    const byCheck = id && thresholds?.checks?.[id];
    return byMetric || byCheck ? { ...(below && { below }), ...levels, ...byCheck, ...byMetric } : levels;
  };
}

/** Whether the config sets or removes the warning threshold of a metric. */
export function hasCustomWarning(thresholds: Thresholds | undefined, metric: AnyMetricId): boolean {
  const id = getMetric(thresholds, metric).check?.id;
  return [thresholds?.metrics?.[metric], id && thresholds?.checks?.[id]].some(
    (levels) => levels && 'warning' in levels,
  );
}

/** Returns the thresholds that the config overrides, or undefined if there are none. */
export function getLevelOverrides(thresholds: Thresholds | undefined): LevelOverrides | undefined {
  const getLevels = createLevelsLookup(thresholds);
  const changed = [...metricIds, ...listCustomMetricIds(thresholds)].filter(
    (metric) => getLevels(metric) !== getMetric(thresholds, metric).levels,
  );
  if (changed.length === 0) return undefined;
  return Object.fromEntries(changed.map((metric) => [metric, getLevels(metric)]));
}

export const getBackupThresholds = (thresholds: Thresholds | undefined): CheckThresholds | undefined =>
  thresholds?.checks?.['backup-age'] || undefined;

export const hasThresholds = (levels: Levels | undefined): boolean =>
  levels?.warning !== undefined || levels?.critical !== undefined;

/** Returns the worst threshold that a value breaches, if any. A value equal to a threshold does not breach it. */
export function findBreachedLevel(value: number, { warning, critical, below = false }: Levels) {
  if (isBeyond(value, critical, below)) return { severity: 'critical', threshold: critical } as const;
  return isBeyond(value, warning, below) ? ({ severity: 'warning', threshold: warning } as const) : undefined;
}

const isBeyond = (value: number, threshold: number | undefined, below: boolean): threshold is number =>
  threshold !== undefined && (below ? value < threshold : value > threshold);

/** Returns the thresholds that applied to a view: those of the config, or else the registry's. */
export function getMetricLevels(
  view: Pick<Thresholds, 'customMetrics'> & { readonly levelOverrides?: LevelOverrides | undefined },
  metric: AnyMetricId,
): Levels | undefined {
  return view.levelOverrides?.[metric] ?? getMetric(view, metric).levels;
}
