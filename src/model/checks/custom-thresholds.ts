import {
  type CheckId,
  getThresholdMetric,
  isThresholdId,
  type ThresholdCheckId,
  toThresholdId,
} from '../core/check-id.ts';
import type { RunbookSection } from '../core/runbook.ts';
import { type AnyMetricId, isInRegistry } from '../metrics/custom-metrics.ts';
import { type MetricId, metricIds, metricRegistry } from '../metrics/registry.ts';
import { hasThresholds, type LevelOverrides, type Thresholds } from '../metrics/thresholds.ts';
import type { Finding } from '../view/finding.ts';
import type { Check } from './check.ts';
import { checks } from './checks.ts';
import { createLevelCheck } from './metric-levels.ts';

/** The built-in checks, plus one for each configured threshold on a metric that has no check. */
export function listChecks(overrides: LevelOverrides | undefined): readonly Check[] {
  const metrics = (Object.keys(overrides ?? {}) as AnyMetricId[]).filter((id) => hasThresholds(overrides?.[id]));
  const ids = metrics.map(toCheckId).filter(isThresholdId);
  return ids.length === 0 ? checks : [...checks, ...ids.map(createThresholdCheck)];
}

export const findCheck = (id: CheckId): Check | undefined =>
  isThresholdId(id) ? createThresholdCheck(id) : checksById.get(id);

export function getCheckRunbook(id: CheckId): RunbookSection {
  const check = findCheck(id);
  if (!check) throw new Error(`no check ${id}`);
  return check.runbook;
}

const checksById = new Map(checks.map((check) => [check.id, check]));

/** The checks that a threshold on this metric affects. */
export const listMetricChecks = (metric: AnyMetricId): readonly CheckId[] =>
  [toCheckId(metric), isInRegistry(metric) ? specificChecks[metric] : undefined].filter((id) => id !== undefined);

export const customThresholdRemedy = "Find the start in the metric's chart, and check what changed at that time.";

const configSource = 'your threshold in the config file';

const createThresholdCheck = (id: ThresholdCheckId): Check =>
  createLevelCheck(getThresholdMetric(id) as AnyMetricId, {
    id,
    runbook: 'your-own-threshold',
    remedy: customThresholdRemedy,
    source: configSource,
  });

function toCheckId(metric: AnyMetricId): CheckId {
  const entry = isInRegistry(metric) ? metricRegistry[metric] : undefined;
  return entry?.check?.id ?? entry?.checkedBy ?? toThresholdId(metric);
}

/** Checks that also use a metric's threshold. They give more detail, but fire only under additional conditions. */
const specificChecks: Readonly<Partial<Record<MetricId, CheckId>>> = {
  leaderChanges: 'leader-changes',
  dbInUseRatio: 'fragmentation',
  secondsToQuota: 'growth-forecast',
};

/** Whether a more specific finding covers this threshold finding. */
export function isSuperseded({ check, subject }: Finding, findings: readonly Finding[]): boolean {
  const specific = isThresholdId(check) && specificChecks[getThresholdMetric(check) as MetricId];
  return findings.some((other) => other.check === specific && [subject, 'cluster'].includes(other.subject));
}

export function labelCustomThreshold(finding: Finding, thresholds: Thresholds | undefined): Finding {
  if (thresholds === undefined || !exceedsCustomThreshold(finding, thresholds)) return finding;
  return { ...finding, isCustomThreshold: true, text: `${finding.text} (your threshold)`, source: configSource };
}

function exceedsCustomThreshold({ check, severity, threshold }: Finding, thresholds: Thresholds): boolean {
  if (severity === 'info' || threshold === undefined) return false;
  if (isThresholdId(check)) return true;
  const metric = metricIds.find((id) => listMetricChecks(id).includes(check));
  const override = thresholds.checks?.[check] || undefined;
  const configured = (metric && thresholds.metrics?.[metric]?.[severity]) ?? override?.[severity];
  const builtIn = (metric && metricRegistry[metric].levels?.[severity]) ?? findCheck(check)?.levels?.[severity];
  return configured !== undefined && configured !== builtIn;
}
