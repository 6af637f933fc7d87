import { type CheckId, isLimitId, limitedMetric } from '../basics/check-id.ts';
import type { DiagnosticId } from '../basics/diagnostic.ts';
import { capitalised } from '../basics/did-you-mean.ts';
import { formatDuration, formatValue } from '../basics/format.ts';
import { trimPeriod } from '../basics/message.ts';
import { worstFirst } from '../basics/severity.ts';
import { isGiven } from '../basics/step.ts';
import type { ClusterStateId, ProblemTraits } from '../basics/traits.ts';
import { slowRequests } from '../causes/cause-row.ts';
import { causeOf, causeTitle, findCauseRow } from '../causes/causes.ts';
import { checkById } from '../checks/own-limits.ts';
import type { AnyMetricId } from '../metrics/own-metrics.ts';
import type { AnyChart, Cause, CauseId } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import type { Happening } from '../view/happening.ts';
import type { ClusterView } from '../view/view.ts';
import { rowFor } from './states.ts';

/** A cause, or a finding that no cause explains, prepared for display. */
export type Problem = Pick<
  Cause,
  'headline' | 'brief' | 'effect' | 'why' | 'do' | 'exports' | 'dont' | 'severity' | 'subject'
> & {
  readonly id: CauseId | CheckId;
  readonly chart: AnyChart;
  readonly diagnostic: DiagnosticId | undefined;
  readonly isAbsence: boolean | undefined;
  readonly explainsState: boolean;
  /** The subject and the name of the problem: "cp-3: slow disk". */
  readonly short: string;
};

/**
 * Ranks the problem that explains the cluster state first, then the rest by severity. If there is a more specific
 * problem, symptoms are listed last, and only if they are critical.
 */
export function rankProblems(view: ClusterView, state: ClusterStateId | undefined): readonly Problem[] {
  const causes = view.causes
    .map((cause) => ({
      ...cause,
      ...pickTraits(findCauseRow(cause), state),
      id: cause.cause,
      severity: cause.effectiveSeverity ?? cause.severity,
      short: nameProblem(cause, causeTitle(cause)),
    }))
    .filter(({ severity, explainsState }) => severity !== 'info' || explainsState);
  const unexplained = view.findings.filter(
    (finding) => finding.severity !== 'info' && !causes.some(({ explains }) => explains.includes(finding)),
  );
  const problems = worstFirst([...causes, ...unexplained.map((finding) => toProblem(finding, view, state))]);
  const specific = problems.filter(({ id }) => !symptoms.has(id));
  const critical = problems.filter(({ id, severity }) => symptoms.has(id) && severity === 'critical');
  const ranked = specific.some(({ severity }) => severity !== 'info') ? [...specific, ...critical] : problems;
  const first = ranked.find(({ explainsState }) => explainsState);
  return first ? [first, ...ranked.filter((problem) => problem !== first)] : ranked;
}

const pickTraits = (traits: ProblemTraits | undefined, state: ClusterStateId | undefined) => ({
  diagnostic: traits?.diagnostic,
  isAbsence: traits?.isAbsence,
  explainsState: traits?.states?.some((id) => id === state) ?? false,
});

/** Almost any problem makes requests slow down or fail for a while. */
const symptoms: ReadonlySet<string> = new Set([...slowRequests, 'linearizable-read', 'heartbeat-failures']);

function toProblem(finding: Finding, { members, waits }: ClusterView, state: ClusterStateId | undefined): Problem {
  const { check, severity, subject, subjectName, text, remedy, value, threshold, unit } = finding;
  const delay = waits?.[check];
  const traits = checkById(check);
  const names = members.map(({ label }) => label);
  const addSubject = (message: string) =>
    subject === 'cluster' ? capitalised(message, names) : `${subjectName}: ${message}`;
  return {
    ...pickTraits(traits, state),
    id: check,
    severity,
    subject,
    headline: `${trimPeriod(addSubject(text))}.`,
    brief: finding.shorter?.slice(0, 1).map(addSubject)[0],
    short: nameProblem(finding, traits?.title ?? check),
    effect: traits?.effect,
    why: [
      ...(value === undefined || threshold === undefined || unit === undefined
        ? []
        : [`measured ${formatValue(value, unit)}, threshold ${formatValue(threshold, unit)}`]),
      ...(finding.unexplained?.evidence ?? []),
      ...(delay ? [waitText(delay)] : []),
    ],
    do: [finding.unexplained?.step, remedy !== '' && remedy].filter(isGiven),
    chart: isLimitId(check) ? (limitedMetric(check) as AnyMetricId) : (traits?.chart ?? 'load'),
  };
}

const nameProblem = ({ subject, subjectName }: Pick<Finding, 'subject' | 'subjectName'>, title: string): string =>
  subject === 'cluster' ? capitalised(title) : `${subjectName}: ${title}`;

export const waitText = (seconds: number): string => `alerts after ${formatDuration(seconds)}`;

export type FittingDiagnostic = {
  readonly id: DiagnosticId;
  /** The affected member's id, or 'cluster'. */
  readonly subject: string;
  /** The diagnostic loads etcd but has no prompt of its own, so the user must see its cost first. */
  readonly isCostly: boolean;
};

export const isCostlyDiagnostic = (id: string | undefined): boolean => id === 'hashkv' || id === 'keyspace';

/** Uses the highest-ranked problem that has a diagnostic, or else an ongoing burst. */
export function diagnosticForView(view: ClusterView): FittingDiagnostic | undefined {
  const notes = view.causes.filter((cause) => findCauseRow(cause)?.isNote).map(withDiagnostic);
  return pickFirst([...rankProblems(view, rowFor(view)?.id), ...notes]);
}

/** Uses the entry's cause, or else the checks of its alerts. A resolved problem can no longer be diagnosed. */
export function diagnosticForHappening(entry: Happening, view: ClusterView): FittingDiagnostic | undefined {
  if (entry.endedAt !== undefined || entry.severity === 'info') return undefined;
  const alerts = view.alerts.filter(({ key, clearedAt }) => clearedAt === undefined && entry.alertKeys?.includes(key));
  const causes = [
    ...alerts.flatMap((alert) => causeOf(alert, view.causes) ?? []),
    // A cause based only on readings has no alert, so the entry names it directly.
    ...view.causes.filter(({ cause }) => cause === entry.cause),
  ];
  return pickFirst([
    ...causes.map(withDiagnostic),
    ...alerts.map(({ check, subject }) => ({ diagnostic: checkById(check)?.diagnostic, subject })),
  ]);
}

const withDiagnostic = (cause: Cause) => ({ diagnostic: findCauseRow(cause)?.diagnostic, subject: cause.subject });

function pickFirst(problems: readonly Pick<Problem, 'diagnostic' | 'subject'>[]): FittingDiagnostic | undefined {
  for (const { diagnostic: id, subject } of problems) if (id) return { id, subject, isCostly: isCostlyDiagnostic(id) };
  return undefined;
}
