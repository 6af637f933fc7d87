import type { Check } from '../model/checks/check.ts';
import { listChecks } from '../model/checks/custom-thresholds.ts';
import type { CheckId } from '../model/core/check-id.ts';
import { hasNoQuota } from '../model/core/reading.ts';
import { type Severity, severityLabels } from '../model/core/severity.ts';
import { type AnyMetricId, getMetric, getReading } from '../model/metrics/custom-metrics.ts';
import { findDenialReason } from '../model/sample/connection-errors.ts';
import type { UnmeasuredCheck } from '../model/view/finding.ts';
import type { ClusterView } from '../model/view/view.ts';
import { formatValue } from '../util/format.ts';
import { wrapParagraph } from './text-layout.ts';

/** `part` passed where it could be measured, `unknown` was not measured, and `off` is disabled or not applicable. */
type CheckState = Severity | 'pass' | 'part' | 'unknown' | 'off';

export type CheckResult = {
  readonly check: Check;
  readonly state: CheckState;
  readonly unmeasured: readonly UnmeasuredCheck[];
  readonly offReason?: string | undefined;
};

/** Returns a result for every check, in definition order. */
export function listCheckResults(view: ClusterView, disabled: ReadonlyMap<CheckId, string> = new Map()): CheckResult[] {
  const byCheck = Map.groupBy(view.unmeasured ?? [], ({ check }) => check);
  const areAllDown = view.members.every(({ access }) => access === 'down');
  return listChecks(view.levelOverrides).map((check) => {
    const offReason = disabled.get(check.id) ?? (isThresholdMissing(check, view) ? 'no threshold is set' : undefined);
    if (offReason !== undefined) return { check, state: 'off', unmeasured: [], offReason };
    const unmeasured = byCheck.get(check.id) ?? (areAllDown ? [toUnreachable(check, findDenialReason(view))] : []);
    const state = deriveCheckState(check.id, view, unmeasured);
    const notApplicable = state === 'pass' ? check.notApplicable?.(view.members, view) : undefined;
    return notApplicable === undefined
      ? { check, state, unmeasured }
      : { check, state: 'off', unmeasured, offReason: notApplicable };
  });
}

function deriveCheckState(check: CheckId, view: ClusterView, unmeasured: readonly UnmeasuredCheck[]): CheckState {
  const worst = view.findings.find((finding) => finding.check === check);
  if (worst) return worst.severity;
  if (unmeasured.length === 0) return 'pass';
  const subjects = new Set(unmeasured.map(({ subject }) => subject));
  const started = view.members.filter(({ role }) => role !== 'unstarted');
  return subjects.has('cluster') || started.every(({ id }) => subjects.has(id)) ? 'unknown' : 'part';
}

/** A check that found nothing because all members are unreachable has not passed. */
const toUnreachable = ({ id }: Check, text = 'all members are unreachable'): UnmeasuredCheck => ({
  check: id,
  subject: 'cluster',
  subjectName: 'cluster',
  text,
});

/** Whether the check needs a threshold and none is set. */
function isThresholdMissing({ metric }: Check, view: ClusterView): boolean {
  // A rule set has its own thresholds.
  if (metric === undefined || view.rules !== undefined) return false;
  const entry = getMetric(view, metric);
  return entry.check !== undefined && entry.levels === undefined && view.levelOverrides?.[metric] === undefined;
}

const stateLabels: Readonly<Record<CheckState, string>> = {
  ...severityLabels,
  pass: 'PASS',
  part: 'PART',
  unknown: '?',
  off: 'OFF',
};

/** Formats one line per check, with its result, the values it read and anything it could not measure. */
export function formatCheckList(view: ClusterView, results: readonly CheckResult[]): string {
  const lines = results.map((result) => {
    const text = [result.check.id, ...describeResult(view, result)].join('; ');
    return wrapParagraph(text, `  ${stateLabels[result.state].padEnd(4)} `);
  });
  return lines.join('');
}

function describeResult(view: ClusterView, { check, state, unmeasured, offReason }: CheckResult): string[] {
  if (offReason !== undefined) return [offReason];
  const measured = state === 'unknown' ? [] : [describeMeasured(view, check)];
  const reasons = Map.groupBy(unmeasured, ({ text }) => text);
  const gaps = [...reasons].map(([text, group]) => {
    const names = group.map(({ subject, subjectName }) => (subject === 'cluster' ? '' : subjectName));
    const isClusterWide = names.includes('') || names.length === view.members.length;
    return isClusterWide ? text : `not ${names.join(', ')}: ${text}`;
  });
  return [...measured, ...gaps];
}

function describeMeasured(view: ClusterView, check: Check): string {
  if (check.metric !== undefined) return formatMetricValues(view, check.metric);
  return formatObservations(view, check) ?? `read ${check.inputs}`;
}

/** For example, "certificate expiry cp-1 364d left, cp-2 20d left". */
function formatObservations({ members, at }: ClusterView, { title, formatPassed }: Check): string | undefined {
  const observations = members.flatMap((member) => {
    const text = formatPassed?.(member, at);
    return text === undefined ? [] : [`${member.label} ${text}`];
  });
  return observations.length === 0 ? undefined : `${title} ${observations.join(', ')}`;
}

/** For example, "cp-1 2 ms, cp-2 3 ms" after the metric's title. */
function formatMetricValues(view: ClusterView, id: AnyMetricId): string {
  const { title, unit } = getMetric(view, id);
  const values = view.members.flatMap((member) => {
    const { label } = member;
    const { value, unknown } = getReading(member, id);
    if (hasNoQuota({ unknown })) return [`${label} none`];
    return value === undefined ? [] : [`${label} ${formatValue(value, unit)}`];
  });
  return `${title} ${values.join(', ')}`;
}
