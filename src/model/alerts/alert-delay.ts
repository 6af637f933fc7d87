import type { Check } from '../checks/check.ts';
import type { Severity } from '../core/severity.ts';
import type { Facts } from '../view/facts.ts';
import type { Finding } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';

/** The screen raises alerts immediately. The daemon waits until a finding has outlasted the metrics window. */
export type AlertDelay = 'none' | 'outlast-window';

/**
 * How long a finding stays pending before it fires. On an idle cluster, two slow observations raise a percentile for a
 * whole window, so only a longer warning rests on new data. Critical findings skip that wait.
 */
export function getPendingSeconds(
  check: Check,
  severity: Severity,
  { windowSeconds, intervalSeconds }: Facts,
  delay: AlertDelay,
): number {
  const forSeconds = check.forSeconds ?? 0;
  if (delay === 'none' || !check.outlastsWindow || severity === 'critical') return forSeconds;
  return Math.max(forSeconds, windowSeconds + intervalSeconds);
}

/**
 * The configured alert delay in seconds, or `fallback`. A warning that results from a delayed check inherits its
 * delay, because it would otherwise report the same problem under another name.
 */
export function getAlertDelay(
  finding: Finding,
  { alertDelays, causes }: Pick<ClusterView, 'alertDelays' | 'causes'>,
  fallback = 0,
): number {
  const delay = alertDelays?.[finding.check];
  if (alertDelays === undefined || delay !== undefined || finding.severity === 'critical') return delay ?? fallback;
  const checks = causes.find(({ explains }) => explains.includes(finding))?.because ?? [];
  return checks.length === 0
    ? fallback
    : Math.max(fallback, Math.min(...checks.map((check) => alertDelays[check] ?? 0)));
}
