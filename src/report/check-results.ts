import type { CheckId } from '../model/basics/check-id.ts';
import { formatValue } from '../model/basics/format.ts';
import { hasNoQuota } from '../model/basics/reading.ts';
import type { Severity } from '../model/basics/severity.ts';
import { severityWords } from '../model/basics/severity-words.ts';
import type { Check } from '../model/checks/check.ts';
import { checksWith } from '../model/checks/own-limits.ts';
import { type AnyMetricId, metricOf, readingOf } from '../model/metrics/own-metrics.ts';
import { whyRefused } from '../model/sample/refusal.ts';
import type { UnmeasuredCheck } from '../model/view/finding.ts';
import type { ClusterView } from '../model/view/view.ts';
import { paragraph } from './paragraph.ts';

/** `part`: measured in part, and found nothing there; `unknown`: not measured; `off`: switched off, or there is nothing to check. */
type CheckState = Severity | 'pass' | 'part' | 'unknown' | 'off';

/** The result of one check. */
export type CheckResult = {
  readonly check: Check;
  readonly state: CheckState;
  /** What it could not measure, and why. */
  readonly unmeasured: readonly UnmeasuredCheck[];
  /** Why it is off. */
  readonly offBecause?: string | undefined;
};

/** The result of every check, in the order of the table. */
export function checkResults(view: ClusterView, off: ReadonlyMap<CheckId, string> = new Map()): CheckResult[] {
  return checksWith(view.bounds).map((check) => {
    const offBecause = off.get(check.id) ?? (hasNoBound(check, view) ? noBound : undefined);
    if (offBecause !== undefined) return { check, state: 'off', unmeasured: [], offBecause };
    const reported = (view.unmeasured ?? []).filter((one) => one.check === check.id);
    const unmeasured =
      reported.length === 0 && view.members.every(({ access }) => access === 'down')
        ? [noAnswer(check, whyRefused(view))]
        : reported;
    const state = stateOf(check.id, view, unmeasured);
    const notApplicable = state === 'pass' ? check.notApplicable?.(view.members) : undefined;
    return notApplicable === undefined
      ? { check, state, unmeasured }
      : { check, state: 'off', unmeasured, offBecause: notApplicable };
  });
}

function stateOf(check: CheckId, view: ClusterView, unmeasured: readonly UnmeasuredCheck[]): CheckState {
  const worst = view.findings.find((finding) => finding.check === check);
  if (worst) return worst.severity;
  if (unmeasured.length === 0) return 'pass';
  const subjects = new Set(unmeasured.map(({ subject }) => subject));
  const started = view.members.filter(({ role }) => role !== 'unstarted');
  return subjects.has('cluster') || started.every(({ id }) => subjects.has(id)) ? 'unknown' : 'part';
}

/** For a check that found nothing because no member answers: that is no pass. */
const noAnswer = ({ id }: Check, text = 'all members are unreachable'): UnmeasuredCheck => ({
  check: id,
  subject: 'cluster',
  subjectName: 'cluster',
  text,
});

/** Whether a check compares a metric with a bound, and none is set. */
function hasNoBound({ metric }: Check, view: ClusterView): boolean {
  // A rule set brings its own.
  if (metric === undefined || view.rules !== undefined) return false;
  const entry = metricOf(view, metric);
  return entry.check !== undefined && entry.levels === undefined && view.bounds?.[metric] === undefined;
}

const noBound = 'no threshold is set';

const words: Readonly<Record<CheckState, string>> = {
  ...severityWords,
  pass: 'PASS',
  part: 'PART',
  unknown: '?',
  off: 'OFF',
};

/** A line per check: its result, the values it read, and what it could not measure. */
export function checkList(view: ClusterView, results: readonly CheckResult[]): string {
  return results
    .map((result) =>
      paragraph([result.check.id, ...outcome(view, result)].join('; '), `  ${words[result.state].padEnd(4)} `),
    )
    .join('');
}

function outcome(view: ClusterView, { check, state, unmeasured, offBecause }: CheckResult): string[] {
  if (offBecause !== undefined) return [offBecause];
  const read =
    state === 'unknown'
      ? []
      : [check.metric === undefined ? (seenBy(view, check) ?? `read ${check.reads}`) : valuesOf(view, check.metric)];
  const reasons = Map.groupBy(unmeasured, ({ text }) => text);
  const unseen = [...reasons].map(([text, ones]) => {
    const names = ones.map(({ subject, subjectName }) => (subject === 'cluster' ? '' : subjectName));
    const whole = names.includes('') || names.length === view.members.length;
    return whole ? text : `not ${names.join(', ')}: ${text}`;
  });
  return [...read, ...unseen];
}

/** "certificate expiry cp-1 364d left, cp-2 20d left" for a check that shows what it saw. */
function seenBy({ members, at }: ClusterView, { title, shows }: Check): string | undefined {
  const seen = members.flatMap((member) => {
    const text = shows?.(member, at);
    return text === undefined ? [] : [`${member.label} ${text}`];
  });
  return seen.length === 0 ? undefined : `${title} ${seen.join(', ')}`;
}

/** "cp-1 2 ms, cp-2 3 ms" for a check that reads one metric. */
function valuesOf(view: ClusterView, id: AnyMetricId): string {
  const { title, unit } = metricOf(view, id);
  const values = view.members.flatMap((member) => {
    const { label } = member;
    const { value, unknown } = readingOf(member, id);
    if (hasNoQuota({ unknown })) return [`${label} none`];
    return value === undefined ? [] : [`${label} ${formatValue(value, unit)}`];
  });
  return `${title} ${values.join(', ')}`;
}
