import type { CheckId } from '../basics/check-id.ts';
import { type AnyMetricId, metricOf, type OwnMetrics, ownMetricIds } from './own-metrics.ts';
import { type Levels, metricIds } from './registry.ts';

/** The thresholds of a check, in the unit of its value. */
export type CheckBounds = Pick<Levels, 'warning' | 'critical'> & {
  /** For checks that count over time: a shorter window that applies only to `critical`. */
  readonly criticalWithinSeconds?: number | undefined;
};

/** Overrides from the config for the thresholds of metrics and checks. A check set to false is disabled. */
export type Thresholds = {
  readonly metrics?: ChangedBounds | undefined;
  readonly checks?: Readonly<Partial<Record<CheckId, false | CheckBounds>>> | undefined;
  readonly waits?: Waits | undefined;
  readonly ownMetrics?: OwnMetrics | undefined;
};

/** How many seconds a finding must last before it becomes an alert. */
export type Waits = Readonly<Partial<Record<CheckId, number>>>;

export type LevelsOf = (metric: AnyMetricId) => Levels | undefined;

/** Returns a lookup for the effective thresholds: those of the registry, with the config's overrides. */
export function levelsWith(thresholds: Thresholds | undefined): LevelsOf {
  return (metric) => {
    const { levels, check, judgedBy, below } = metricOf(thresholds, metric);
    const byMetric = thresholds?.metrics?.[metric];
    const id = check?.id ?? judgedBy;
    const byCheck = id && thresholds?.checks?.[id];
    return byMetric || byCheck ? { ...(below && { below }), ...levels, ...byCheck, ...byMetric } : levels;
  };
}

export type ChangedBounds = Readonly<Partial<Record<AnyMetricId, Levels>>>;

/** Returns the thresholds that the config overrides, or undefined if there are none. */
export function changedBounds(thresholds: Thresholds | undefined): ChangedBounds | undefined {
  const getLevels = levelsWith(thresholds);
  const changed = [...metricIds, ...ownMetricIds(thresholds)].filter(
    (metric) => getLevels(metric) !== metricOf(thresholds, metric).levels,
  );
  if (changed.length === 0) return undefined;
  return Object.fromEntries(changed.map((metric) => [metric, getLevels(metric)]));
}

export const hasBounds = (levels: Levels | undefined): boolean =>
  levels?.warning !== undefined || levels?.critical !== undefined;

/** Returns the worst threshold that a value breaches, if any. A value equal to a threshold does not breach it. */
export function exceededBound(value: number, { warning, critical, below = false }: Levels) {
  if (isBeyond(value, critical, below)) return { severity: 'critical', threshold: critical } as const;
  return isBeyond(value, warning, below) ? ({ severity: 'warning', threshold: warning } as const) : undefined;
}

const isBeyond = (value: number, bound: number | undefined, below: boolean): bound is number =>
  bound !== undefined && (below ? value < bound : value > bound);

/** Returns the thresholds that applied to a view: those of the config, or else the registry's. */
export function boundsOf(
  view: Pick<Thresholds, 'ownMetrics'> & { readonly bounds?: ChangedBounds | undefined },
  metric: AnyMetricId,
): Levels | undefined {
  return view.bounds?.[metric] ?? metricOf(view, metric).levels;
}
