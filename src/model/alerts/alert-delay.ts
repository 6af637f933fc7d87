import type { Severity } from '../basics/severity.ts';
import type { Check } from '../checks/check.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Finding } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';

/** Whether an alert comes at once, as on the screen, or waits until a finding has outlasted the window, as in the daemon. */
export type AlertDelay = 'none' | 'outlast-window';

/**
 * How long a finding has to hold before it is an alert. On an idle cluster two slow observations make a percentile high for a whole window:
 * only a warning that lasts longer has new observations behind it. A critical finding does not wait for that.
 */
export function holdSeconds(
  check: Check,
  severity: Severity,
  { windowSeconds, intervalSeconds }: Facts,
  delay: AlertDelay,
): number {
  const own = check.forSeconds ?? 0;
  if (delay === 'none' || !check.outlastsWindow || severity === 'critical') return own;
  return Math.max(own, windowSeconds + intervalSeconds);
}

/**
 * For how many seconds a finding has to last before it is an alert: `usual`, unless the configuration says otherwise. A warning that only
 * follows from what has to wait, waits as long: else it would raise the same alarm under another name.
 */
export function waitOf(finding: Finding, { waits, causes }: Pick<ClusterView, 'waits' | 'causes'>, usual = 0): number {
  const own = waits?.[finding.check];
  if (waits === undefined || own !== undefined || finding.severity === 'critical') return own ?? usual;
  const because = causes.find(({ explains }) => explains.includes(finding))?.because ?? [];
  return because.length === 0 ? usual : Math.max(usual, Math.min(...because.map((check) => waits[check] ?? 0)));
}
