import { formatDuration, formatValue } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { slowRequestChecks } from '../causes/cause-definition.ts';
import { findCause, findCauseDefinition, formatCauseTitle } from '../causes/causes.ts';
import { findCheck } from '../checks/custom-thresholds.ts';
import { type CheckId, getThresholdMetric, isThresholdId } from '../core/check-id.ts';
import type { DiagnosticId } from '../core/diagnostic.ts';
import { trimPeriod } from '../core/message.ts';
import { sortBySeverity } from '../core/severity.ts';
import { isPresent } from '../core/step.ts';
import type { ClusterStateId, ProblemTraits } from '../core/traits.ts';
import type { AnyMetricId } from '../metrics/custom-metrics.ts';
import type { AnyChart, Cause, CauseId } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import { findPlannedReboot } from '../view/reboots.ts';
import type { TimelineEntry } from '../view/timeline-entry.ts';
import type { ClusterView } from '../view/view.ts';
import { isStalledByDisks } from './disk-stall.ts';
import { findClusterState } from './states.ts';

/** A cause, or a finding that no cause explains, prepared for display. */
export type Problem = Pick<
  Cause,
  'headline' | 'brief' | 'effect' | 'why' | 'do' | 'exports' | 'dont' | 'severity' | 'subject'
> & {
  readonly id: CauseId | CheckId;
  readonly source: Cause | Finding;
  readonly chart: AnyChart;
  readonly diagnostic: DiagnosticId | undefined;
  readonly isAbsence: boolean | undefined;
  readonly explainsState: boolean;
  /** The subject and the name of the problem: "cp-3: slow disk". */
  readonly short: string;
};

/**
 * Ranks the problem that explains the cluster state first, then the rest by severity. If there is a more specific
 * problem, symptoms are listed last, and only if they are critical. A planned reboot yields to every other problem.
 * Within a severity, a member that refuses connections comes first, unless it went down for a reboot.
 */
export function rankProblems(view: ClusterView, state: ClusterStateId | undefined): readonly Problem[] {
  const causes = view.causes
    .map((cause) => ({
      ...cause,
      ...pickTraits(findCauseDefinition(cause), state),
      id: cause.cause,
      source: cause,
      severity: cause.effectiveSeverity ?? cause.severity,
      short: formatShortTitle(cause, formatCauseTitle(cause)),
    }))
    .filter(({ severity, explainsState }) => severity !== 'info' || explainsState);
  const unexplained = view.findings.filter(
    (finding) => finding.severity !== 'info' && !causes.some(({ explains }) => explains.includes(finding)),
  );
  const isRefusing = ({ isAbsence, subject }: Problem) =>
    isAbsence === true &&
    view.members.some(
      (member) =>
        member.id === subject && member.sample.statusError?.code === 'port-closed' && !findPlannedReboot(view, member),
    );
  const listFindings = (isDirect: boolean) =>
    unexplained
      .filter(({ isDirectEvidence = false }) => isDirectEvidence === isDirect)
      .map((finding) => toProblem(finding, view, state));
  const found: readonly Problem[] = [...listFindings(true), ...causes, ...listFindings(false)];
  const all = isStalledByDisks(view, state)
    ? found.map((problem) => ({ ...problem, explainsState: problem.id === 'slow-disk' }))
    : found;
  const problems = sortBySeverity(all.toSorted((a, b) => Number(isRefusing(b)) - Number(isRefusing(a))));
  const unplanned = problems.filter(({ id }) => id !== 'planned-reboot');
  if (unplanned.every(({ severity }) => severity === 'info')) return orderProblems(problems);
  return [...orderProblems(unplanned), ...problems.filter((problem) => !unplanned.includes(problem))];
}

function orderProblems(problems: readonly Problem[]): readonly Problem[] {
  const specific = problems.filter(({ id }) => !symptoms.has(id));
  const critical = problems.filter(({ id, severity }) => symptoms.has(id) && severity === 'critical');
  const ranked = specific.some(({ severity }) => severity !== 'info') ? [...specific, ...critical] : problems;
  const first = ranked.find(({ explainsState }) => explainsState);
  return first ? [first, ...ranked.filter((problem) => problem !== first)] : ranked;
}

const pickTraits = (traits: ProblemTraits | undefined, state: ClusterStateId | undefined) => ({
  diagnostic: traits?.diagnostic,
  isAbsence: traits?.reportsDowntime,
  explainsState: traits?.states?.some((id) => id === state) ?? false,
});

/** Almost any problem makes requests slow down or fail for a while. */
const symptoms: ReadonlySet<string> = new Set([...slowRequestChecks, 'linearizable-read', 'heartbeat-failures']);

function toProblem(
  finding: Finding,
  { members, alertDelays }: ClusterView,
  state: ClusterStateId | undefined,
): Problem {
  const { check, severity, subject, subjectName, text, remedy, value, threshold, unit } = finding;
  const delay = alertDelays?.[check];
  const traits = findCheck(check);
  const names = members.map(({ label }) => label);
  const addSubject = (message: string) =>
    subject === 'cluster' ? capitalize(message, names) : `${subjectName}: ${message}`;
  return {
    ...pickTraits(traits, state),
    id: check,
    source: finding,
    severity,
    subject,
    headline: `${trimPeriod(addSubject(text))}.`,
    brief: finding.shorter?.slice(0, 1).map(addSubject)[0],
    short: formatShortTitle(finding, traits?.title ?? check),
    effect: traits?.effect,
    why: [
      ...(value === undefined || threshold === undefined || unit === undefined
        ? []
        : [`measured ${formatValue(value, unit)}, threshold ${formatValue(threshold, unit)}`]),
      ...(finding.evidence ?? []),
      ...(finding.unexplained?.evidence ?? []),
      ...(delay ? [describeAlertDelay(delay)] : []),
    ],
    do: [finding.unexplained?.step, remedy !== '' && remedy].filter(isPresent),
    chart: isThresholdId(check) ? (getThresholdMetric(check) as AnyMetricId) : (traits?.chart ?? 'load'),
  };
}

const formatShortTitle = ({ subject, subjectName }: Pick<Finding, 'subject' | 'subjectName'>, title: string): string =>
  subject === 'cluster' ? capitalize(title) : `${subjectName}: ${title}`;

export const describeAlertDelay = (seconds: number): string => `alerts after ${formatDuration(seconds)}`;

export type SuggestedDiagnostic = {
  readonly id: DiagnosticId;
  /** The affected member's id, or 'cluster'. */
  readonly subject: string;
  /** The diagnostic loads etcd but has no prompt of its own, so the user must see its cost first. */
  readonly isCostly: boolean;
};

export const isCostlyDiagnostic = (id: string | undefined): boolean => id === 'hashkv' || id === 'keyspace';

/** Uses the highest-ranked problem that has a diagnostic, or else an ongoing burst. */
export function suggestDiagnostic(view: ClusterView): SuggestedDiagnostic | undefined {
  const notes = view.causes.filter((cause) => findCauseDefinition(cause)?.isNote).map(withDiagnostic);
  return pickFirst([...rankProblems(view, findClusterState(view)?.id), ...notes]);
}

/** Uses the entry's cause, or else the checks of its alerts. A resolved problem can no longer be diagnosed. */
export function suggestEntryDiagnostic(entry: TimelineEntry, view: ClusterView): SuggestedDiagnostic | undefined {
  if (entry.endedAt !== undefined || entry.severity === 'info') return undefined;
  const alerts = view.alerts.filter(({ key, clearedAt }) => clearedAt === undefined && entry.alertKeys?.includes(key));
  const causes = [
    ...alerts.flatMap((alert) => findCause(alert, view.causes) ?? []),
    // A cause based only on readings has no alert, so the entry names it directly.
    ...view.causes.filter(({ cause }) => cause === entry.cause),
  ];
  return pickFirst([
    ...causes.map(withDiagnostic),
    ...alerts.map(({ check, subject }) => ({ diagnostic: findCheck(check)?.diagnostic, subject })),
  ]);
}

const withDiagnostic = (cause: Cause) => ({
  diagnostic: findCauseDefinition(cause)?.diagnostic,
  subject: cause.subject,
});

function pickFirst(problems: readonly Pick<Problem, 'diagnostic' | 'subject'>[]): SuggestedDiagnostic | undefined {
  for (const { diagnostic: id, subject } of problems) if (id) return { id, subject, isCostly: isCostlyDiagnostic(id) };
  return undefined;
}
