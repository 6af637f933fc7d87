import { joinLabels, plural } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { findCheck } from '../checks/custom-thresholds.ts';
import { listForms, type Message } from '../core/message.ts';
import { compareSeverity, getWorstSeverity } from '../core/severity.ts';
import { countStalls } from '../history/stalls.ts';
import { getMetric } from '../metrics/custom-metrics.ts';
import type { Cause } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';

/** Whether a problem is a lasting condition rather than an event. A cause is one if all of its findings are. */
export function isStanding(problem: Finding | Cause): boolean {
  if ('check' in problem) {
    const limit = findCheck(problem.check)?.standingUpTo;
    return problem.isUsual ?? (limit !== undefined && compareSeverity(problem.severity, limit) >= 0);
  }
  const findings = problem.explains.filter(({ severity }) => severity !== 'info');
  return (
    findings.length > 0 &&
    findings.every(isStanding) &&
    compareSeverity(problem.severity, getWorstSeverity(findings)) >= 0
  );
}

/** Leaves only what is happening now. */
export const omitStanding = (view: ClusterView): ClusterView => ({
  ...view,
  findings: view.findings.filter((finding) => !isStanding(finding)),
  causes: view.causes.filter((cause) => !isStanding(cause)),
});

/** Of all that is usual for a cluster, only a disk that misses etcd's guideline is worth a row. */
export function isModestDisk({ check, isUsual }: Finding): boolean {
  const metric = isUsual ? findCheck(check)?.metric : undefined;
  return metric !== undefined && getMetric(undefined, metric).latency === 'disk';
}

/** One line for modest disks and their earlier stalls. */
export function describeUsualLatency({ findings, members }: ClusterView): Message | undefined {
  const usual = findings.find(isModestDisk);
  const stalled = members.filter(
    ({ id, sample }) =>
      findings.some(({ check, subject }) => check === 'past-trouble' && subject === id) && countStalls(sample),
  );
  if (stalled.length === 0) return usual;
  const stalls = plural(
    sumBy(stalled, ({ sample }) => countStalls(sample)?.count ?? 0),
    '# past stall',
  );
  if (usual === undefined) return { text: `${joinLabels(stalled)}: ${stalls} of fsync, over 2 s`, shorter: [stalls] };
  const [full, ...shorter] = listForms(usual);
  return { text: `${full}; ${stalls}`, shorter: [`${full}`, ...shorter] };
}
