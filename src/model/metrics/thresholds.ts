import type { CheckId } from '../basics/check-id.ts';
import { type AnyMetricId, metricOf, type OwnMetrics, ownMetricIds } from './own-metrics.ts';
import { type Levels, metricIds } from './registry.ts';

/** The bounds of a check, in the unit of its number. */
export type CheckBounds = Pick<Levels, 'warning' | 'critical'> & {
  /** For checks that count over time: the time that `critical` covers, where it is shorter than that of the check. */
  readonly criticalWithinSeconds?: number | undefined;
};

/** By what the configuration has a cluster judged. Its bounds replace those of the registry and of the checks; a check set to false is switched off. */
export type Thresholds = {
  readonly metrics?: ChangedBounds | undefined;
  readonly checks?: Readonly<Partial<Record<CheckId, false | CheckBounds>>> | undefined;
  readonly waits?: Waits | undefined;
  readonly ownMetrics?: OwnMetrics | undefined;
};

/** For how many seconds the configuration wants a finding to last before it is an alert. */
export type Waits = Readonly<Partial<Record<CheckId, number>>>;

/** The bounds of a metric that are in force. */
export type LevelsOf = (metric: AnyMetricId) => Levels | undefined;

/** The bounds of the registry, each replaced where the configuration gives another. */
export function levelsWith(thresholds: Thresholds | undefined): LevelsOf {
  return (metric) => {
    const { levels, check, judgedBy, below } = metricOf(thresholds, metric);
    const byMetric = thresholds?.metrics?.[metric];
    const id = check?.id ?? judgedBy;
    const byCheck = id && thresholds?.checks?.[id];
    return byMetric || byCheck ? { ...(below && { below }), ...levels, ...byCheck, ...byMetric } : levels;
  };
}

/** The bounds that the configuration changed, as a view holds them. */
export type ChangedBounds = Readonly<Partial<Record<AnyMetricId, Levels>>>;

/** The bounds that the configuration changed, for the view; undefined when it changed none. */
export function changedBounds(thresholds: Thresholds | undefined): ChangedBounds | undefined {
  const levelsOf = levelsWith(thresholds);
  const changed = [...metricIds, ...ownMetricIds(thresholds)].filter(
    (metric) => levelsOf(metric) !== metricOf(thresholds, metric).levels,
  );
  if (changed.length === 0) return undefined;
  return Object.fromEntries(changed.map((metric) => [metric, levelsOf(metric)]));
}

export const hasBounds = (levels: Levels | undefined): boolean =>
  levels?.warning !== undefined || levels?.critical !== undefined;

/** The worst bound that a number is beyond, and its severity; undefined when it is within all. One that equals its bound is within it. */
export function exceededBound(value: number, { warning, critical, below = false }: Levels) {
  if (isBeyond(value, critical, below)) return { severity: 'critical', threshold: critical } as const;
  return isBeyond(value, warning, below) ? ({ severity: 'warning', threshold: warning } as const) : undefined;
}

const isBeyond = (value: number, bound: number | undefined, below: boolean): bound is number =>
  bound !== undefined && (below ? value < bound : value > bound);

/** The bounds of a metric by which a view was judged: those of the configuration, else the registry's. */
export function boundsOf(
  view: Pick<Thresholds, 'ownMetrics'> & { readonly bounds?: ChangedBounds | undefined },
  metric: AnyMetricId,
): Levels | undefined {
  return view.bounds?.[metric] ?? metricOf(view, metric).levels;
}
