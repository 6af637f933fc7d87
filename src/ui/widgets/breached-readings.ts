import { listMetricChecks } from '../../model/checks/custom-thresholds.ts';
import { isBreached, sortBySeverity } from '../../model/core/severity.ts';
import type { AnyMetricId } from '../../model/metrics/custom-metrics.ts';
import { getMetric, getReading, listCustomMetricIds } from '../../model/metrics/custom-metrics.ts';
import { metricIds } from '../../model/metrics/registry.ts';
import { getMetricLevels } from '../../model/metrics/thresholds.ts';
import type { Finding } from '../../model/view/finding.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { formatValue } from '../../util/format.ts';

/** A value beyond its threshold, which the screen marks whether or not an alert fires. */
export type BreachedReading = {
  readonly metric: AnyMetricId;
  /** For example, "backend commit p99 169 ms (threshold 25 ms)". */
  readonly text: string;
  readonly isDisabled: boolean;
  readonly finding: Finding | undefined;
};

/** Returns the member's marked values, worst first. */
export function listBreachedReadings(view: ClusterView, member: MemberView): readonly BreachedReading[] {
  const breaches = [...metricIds, ...listCustomMetricIds(view)].flatMap((metric) => {
    const { value, level } = getReading(member, metric);
    if (value === undefined || !isBreached(level)) return [];
    const { title, unit } = getMetric(view, metric);
    const checks = listMetricChecks(metric);
    return {
      metric,
      severity: level,
      text: `${title} ${formatValue(value, unit)} (threshold ${formatMemberThreshold(view, member, metric)})`,
      isDisabled: checks.some((check) => view.disabledChecks?.includes(check)),
      finding: view.findings.find(({ check, subject }) => subject === member.id && checks.includes(check)),
    };
  });
  return sortBySeverity(breaches);
}

/** Returns the threshold that the member's value has crossed, or else the next one. */
export function formatMemberThreshold(view: ClusterView, member: MemberView, metric: AnyMetricId): string {
  const { critical, warning = critical } = getMetricLevels(view, metric) ?? {};
  const threshold = getReading(member, metric).level === 'critical' ? critical : warning;
  return threshold === undefined ? '-' : formatValue(threshold, getMetric(view, metric).unit);
}
