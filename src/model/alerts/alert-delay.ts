import type { Check } from '../checks/check.ts';
import { getCheckGroup } from '../checks/check-group.ts';
import type { Severity } from '../core/severity.ts';
import { listUnexplained } from '../view/cause.ts';
import type { Facts } from '../view/facts.ts';
import type { Finding } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';

/** The screen raises alerts immediately. The daemon waits until a finding has outlasted the metrics window. */
export type AlertDelay = 'none' | 'outlast-window';

/**
 * A brief stall raises a percentile, a rate or a mean for a whole window. Only a longer warning rests on new data, and
 * so does not start after its fault has ended. Most critical findings skip that wait.
 */
export const outlastsWindow = (check: Check): boolean => getCheckGroup(check) === 'performance';

/** How long a finding stays pending before it fires. */
export function getPendingSeconds(
  check: Check,
  severity: Severity,
  { windowSeconds, intervalSeconds }: Facts,
  delay: AlertDelay,
): number {
  const forSeconds = check.forSeconds ?? 0;
  if (delay === 'none' || !outlastsWindow(check)) return forSeconds;
  if (severity === 'critical' && !check.outlastsFault) return forSeconds;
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
  // A delay waits for one restart to finish, and a series of failures is another problem.
  if (finding.check === 'repeated-failure') return fallback;
  const checks = causes.find(({ explains }) => explains.includes(finding))?.because ?? [];
  return checks.length === 0
    ? fallback
    : Math.max(fallback, Math.min(...checks.map((check) => alertDelays[check] ?? 0)));
}

/** Marks the findings with these alert keys, and the causes that rest only on them. Any other cause confirms them. */
export function markPending(view: ClusterView, keys: readonly string[]): ClusterView {
  if (keys.length === 0) return view;
  const isNew = ({ check, subject }: Finding) => keys.includes(`${check} ${subject}`);
  const confirmed = view.causes.filter(
    ({ severity, isConclusive, explains }) =>
      severity === 'info' || isConclusive || explains.some((finding) => finding.severity !== 'info' && !isNew(finding)),
  );
  const pending = listUnexplained(view.findings, confirmed).filter(isNew);
  const marked = new Map(pending.map((finding) => [finding, toPending(finding)]));
  const mark = (finding: Finding): Finding => marked.get(finding) ?? finding;
  const causes = view.causes.map((cause) =>
    confirmed.includes(cause) ? cause : { ...cause, isPending: true, explains: cause.explains.map(mark) },
  );
  return { ...view, findings: view.findings.map(mark), causes };
}

const toPending = (finding: Finding): Finding => ({ ...finding, isUsual: undefined, isPending: true });
