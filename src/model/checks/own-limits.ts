import { type CheckId, isLimitId, type LimitId, limitedMetric, limitId } from '../basics/check-id.ts';
import { type AnyMetricId, isInRegistry } from '../metrics/own-metrics.ts';
import { type MetricId, metricIds, registry } from '../metrics/registry.ts';
import { type ChangedBounds, hasBounds, type Thresholds } from '../metrics/thresholds.ts';
import type { Finding } from '../view/finding.ts';
import type { Check } from './check.ts';
import { checks } from './checks.ts';
import { levelCheck } from './metric-levels.ts';

/** The built-in checks, plus one for each configured threshold on a metric that has no check. */
export function checksWith(bounds: ChangedBounds | undefined): readonly Check[] {
  const metrics = (Object.keys(bounds ?? {}) as AnyMetricId[]).filter((metric) => hasBounds(bounds?.[metric]));
  const ids = metrics.map(toCheckId).filter(isLimitId);
  return ids.length === 0 ? checks : [...checks, ...ids.map(createThresholdCheck)];
}

export const checkById = (id: CheckId): Check | undefined =>
  isLimitId(id) ? createThresholdCheck(id) : checksById.get(id);

const checksById = new Map(checks.map((check) => [check.id, check]));

/** The checks that a threshold on this metric affects. */
export const checksOfMetric = (metric: AnyMetricId): readonly CheckId[] =>
  [toCheckId(metric), isInRegistry(metric) ? specificChecks[metric] : undefined].filter((id) => id !== undefined);

export const limitRemedy = "Find the start in the metric's chart, and check what changed at that time.";

const configSource = 'your threshold in the config file';

const createThresholdCheck = (id: LimitId): Check =>
  levelCheck(limitedMetric(id) as AnyMetricId, { id, remedy: limitRemedy, source: configSource });

function toCheckId(metric: AnyMetricId): CheckId {
  const entry = isInRegistry(metric) ? registry[metric] : undefined;
  return entry?.check?.id ?? entry?.judgedBy ?? limitId(metric);
}

/** Checks that also use a metric's threshold. They give more detail, but fire only under additional conditions. */
const specificChecks: Readonly<Partial<Record<MetricId, CheckId>>> = {
  leaderChanges: 'leader-changes',
  dbInUseRatio: 'fragmentation',
  secondsToQuota: 'growth-forecast',
};

/** Whether a more specific finding covers this threshold finding. */
export function isToldBetter({ check, subject }: Finding, findings: readonly Finding[]): boolean {
  const specific = isLimitId(check) && specificChecks[limitedMetric(check) as MetricId];
  return findings.some((other) => other.check === specific && [subject, 'cluster'].includes(other.subject));
}

/** Labels a finding whose threshold comes from the config file. */
export function namingOwnLimit(finding: Finding, thresholds: Thresholds | undefined): Finding {
  if (thresholds === undefined || !exceedsCustomThreshold(finding, thresholds)) return finding;
  return { ...finding, isOwnLimit: true, text: `${finding.text} (your threshold)`, source: configSource };
}

function exceedsCustomThreshold({ check, severity, threshold }: Finding, thresholds: Thresholds): boolean {
  if (severity === 'info' || threshold === undefined) return false;
  if (isLimitId(check)) return true;
  const metric = metricIds.find((id) => checksOfMetric(id).includes(check));
  const override = thresholds.checks?.[check] || undefined;
  const configured = (metric && thresholds.metrics?.[metric]?.[severity]) ?? override?.[severity];
  const builtIn = (metric && registry[metric].levels?.[severity]) ?? checkById(check)?.levels?.[severity];
  return configured !== undefined && configured !== builtIn;
}
