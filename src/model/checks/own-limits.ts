import { type CheckId, isLimitId, type LimitId, limitedMetric, limitId } from '../basics/check-id.ts';
import { type AnyMetricId, isInRegistry } from '../metrics/own-metrics.ts';
import { type MetricId, metricIds, registry } from '../metrics/registry.ts';
import { type ChangedBounds, hasBounds, type Thresholds } from '../metrics/thresholds.ts';
import type { Finding } from '../view/finding.ts';
import type { Check } from './check.ts';
import { checks } from './checks.ts';
import { levelCheck } from './metric-levels.ts';

/** The checks of the table, and one for each limit of the configuration on a metric that none of them judges. */
export function checksWith(bounds: ChangedBounds | undefined): readonly Check[] {
  const limited = (Object.keys(bounds ?? {}) as AnyMetricId[]).filter((metric) => hasBounds(bounds?.[metric]));
  const ids = limited.map(judgeOf).filter(isLimitId);
  return ids.length === 0 ? checks : [...checks, ...ids.map(limitCheck)];
}

export const checkById = (id: CheckId): Check | undefined => (isLimitId(id) ? limitCheck(id) : checksById.get(id));

const checksById = new Map(checks.map((check) => [check.id, check]));

/** The checks whose findings a limit on this metric brings. */
export const checksOfMetric = (metric: AnyMetricId): readonly CheckId[] =>
  [judgeOf(metric), isInRegistry(metric) ? betterChecks[metric] : undefined].filter((id) => id !== undefined);

/** What to do about the finding of any such limit. */
export const limitRemedy = "Find the start in the metric's chart, and check what changed at that time.";

/** Where a bound is from that the configuration has set. */
const ownSource = 'your threshold in the config file';

const limitCheck = (id: LimitId): Check =>
  levelCheck(limitedMetric(id) as AnyMetricId, { id, remedy: limitRemedy, source: ownSource });

function judgeOf(metric: AnyMetricId): CheckId {
  const entry = isInRegistry(metric) ? registry[metric] : undefined;
  return entry?.check?.id ?? entry?.judgedBy ?? limitId(metric);
}

/** ★ Checks that take the limit on a metric too, and tell more than its number; but they have conditions of their own. */
const betterChecks: Readonly<Partial<Record<MetricId, CheckId>>> = {
  leaderChanges: 'leader-changes',
  dbInUseRatio: 'fragmentation',
  secondsToQuota: 'growth-forecast',
};

/** Whether this is the finding of a limit that another of the findings tells better. */
export function isToldBetter({ check, subject }: Finding, findings: readonly Finding[]): boolean {
  const better = isLimitId(check) && betterChecks[limitedMetric(check) as MetricId];
  return findings.some((other) => other.check === better && [subject, 'cluster'].includes(other.subject));
}

/** The finding, which says so where the bound that it is beyond is one of the configuration. */
export function namingOwnLimit(finding: Finding, thresholds: Thresholds | undefined): Finding {
  if (thresholds === undefined || !isBeyondOwnLimit(finding, thresholds)) return finding;
  return { ...finding, isOwnLimit: true, text: `${finding.text} (your threshold)`, source: ownSource };
}

function isBeyondOwnLimit({ check, severity, threshold }: Finding, thresholds: Thresholds): boolean {
  if (severity === 'info' || threshold === undefined) return false;
  if (isLimitId(check)) return true;
  const metric = metricIds.find((id) => checksOfMetric(id).includes(check));
  const ofCheck = thresholds.checks?.[check] || undefined;
  const given = (metric && thresholds.metrics?.[metric]?.[severity]) ?? ofCheck?.[severity];
  const usual = (metric && registry[metric].levels?.[severity]) ?? checkById(check)?.levels?.[severity];
  return given !== undefined && given !== usual;
}
