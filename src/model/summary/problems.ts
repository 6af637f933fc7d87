import { formatDuration } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { findCause, findCauseDefinition, formatCauseTitle, isRestatedBy } from '../causes/causes.ts';
import { compareRanks, type Rank, rankCause } from '../causes/ranking.ts';
import { findCheck } from '../checks/custom-thresholds.ts';
import { type CheckId, getThresholdMetric, isThresholdId } from '../core/check-id.ts';
import type { DiagnosticId } from '../core/diagnostic.ts';
import { trimPeriod } from '../core/message.ts';
import { isPresent } from '../core/step.ts';
import type { ClusterStateId, ProblemTraits } from '../core/traits.ts';
import { listPlannedAbsences } from '../maintenance/cordons.ts';
import type { AnyMetricId } from '../metrics/custom-metrics.ts';
import { isSymptom } from '../view/after-effects.ts';
import {
  type AnyChart,
  type Cause,
  type CauseId,
  type Confidence,
  getShownSeverity,
  listUnexplained,
} from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import { countsTowardsQuorum, isVoter } from '../view/quorum.ts';
import type { TimelineEntry } from '../view/timeline-entry.ts';
import type { ClusterView } from '../view/view.ts';
import { isStanding } from './standing.ts';
import { findClusterState } from './states.ts';

/** A cause or a finding, prepared for display. It is all that an output needs to explain either. */
export type Problem = Pick<
  Cause,
  'headline' | 'brief' | 'effect' | 'why' | 'do' | 'exports' | 'dont' | 'subject' | 'subjectName' | 'next' | 'displaced'
> &
  Rank & {
    readonly id: CauseId | CheckId;
    readonly source: Cause | Finding;
    /** The full form of `why`, as `next` is that of `do`. */
    readonly evidence: readonly string[];
    /** How certain a cause is. A finding is measured, and has a `basis` instead. */
    readonly certainty?: Confidence | undefined;
    /** What the threshold or the rule of a finding rests on. */
    readonly basis?: string | undefined;
    /** The findings that a cause restates. */
    readonly restates: readonly Finding[];
    readonly chart: AnyChart;
    readonly diagnostic: DiagnosticId | undefined;
    readonly isAbsence: boolean | undefined;
    /** The subject and the name of the problem: "cp-3: slow disk". */
    readonly short: string;
  };

export const toProblem = (source: Cause | Finding, view: ClusterView): Problem =>
  'cause' in source ? fromCause(source) : fromFinding(source, view);

/** Leads from a finding to its help. A critical problem is no time to silence a check. */
export function describeCheckHelp({ check }: Finding, { findings }: ClusterView): string {
  const canSilence = !isThresholdId(check) && findings.every(({ severity }) => severity !== 'critical');
  return `Run etcdoc help ${check} for the runbook${canSilence ? ', and for how to silence the check' : ''}.`;
}

/** Returns the causes and the unexplained findings in the order of `compareRanks`. Pending ones are left out. */
export function rankProblems(view: ClusterView, state: ClusterStateId | undefined): readonly Problem[] {
  const unexplained = listUnexplained(view.findings, view.causes);
  // Beside a known reason in the log, every cause that is not certain ranks as a guess.
  const hasLoggedReason = unexplained.some(({ isDirectEvidence }) => isDirectEvidence);
  const problems = [...view.causes, ...unexplained]
    .map((source) => toProblem(source, view))
    .map((problem) => ({
      ...problem,
      ...(hasLoggedReason && problem.certainty === 'medium' && { confidence: 'low' as const }),
      isStanding: isStanding(problem.source),
      explainsState: state !== undefined && explainsState(problem.source, state, view),
    }))
    .filter(({ source, severity, explainsState }) => !source.isPending && (severity !== 'info' || explainsState));
  const isReboot = ({ id, subject, isAbsence }: Problem) =>
    id === 'planned-reboot' || (isAbsence && listPlannedAbsences(view).some((member) => member.id === subject));
  const isOutranked = problems.some(
    (problem) => problem.id === 'planned-reboot' || (!isReboot(problem) && isSecondFault(problem, view)),
  );
  return problems.map((problem) => ({ ...problem, isPlanned: isOutranked && isReboot(problem) })).sort(compareRanks);
}

/** Whether a problem is more than an effect of a reboot: it explains the state, or why another voter is missing. */
function isSecondFault({ id, subject, explainsState, isSymptom }: Problem, { members }: ClusterView): boolean {
  if (explainsState || id === 'address-unknown') return true;
  return (
    !isSymptom && members.some((member) => member.id === subject && isVoter(member) && !countsTowardsQuorum(member))
  );
}

/** A cause explains the states that its findings do. A lack of voters is explained only by those that are missing. */
function explainsState(problem: Cause | Finding, state: ClusterStateId, view: ClusterView): boolean {
  const lacksVoters = state === 'too-few-voters' || state === 'no-tolerance';
  // A node that cannot use its etcd matters more than a lost margin, and can be why voters seem to be missing.
  if (lacksVoters && 'cause' in problem && problem.cause === 'local-node' && problem.affectsClients) return true;
  const isPresentMember = view.members.some(
    (member) => member.id === problem.subject && (!isVoter(member) || countsTowardsQuorum(member)),
  );
  if (isPresentMember && lacksVoters) return false;
  const hasState = (traits: ProblemTraits | undefined) => traits?.states?.includes(state) === true;
  // By itself, the finding about the margin only repeats the state.
  if ('check' in problem) return problem.check !== 'quorum-margin' && hasState(findCheck(problem.check));
  const findings = problem.explains.filter(({ severity }) => severity !== 'info');
  return hasState(findCauseDefinition(problem)) || findings.some(({ check }) => hasState(findCheck(check)));
}

const fromCause = (cause: Cause): Problem => ({
  ...cause,
  ...withDiagnostic(cause),
  ...rankCause(cause.cause, { ...cause, severity: getShownSeverity(cause) }),
  id: cause.cause,
  source: cause,
  evidence: [...cause.evidence, cause.against].filter(isPresent),
  certainty: cause.confidence,
  restates: cause.explains.filter(({ check }) => isRestatedBy(cause, check)),
  isAbsence: findCauseDefinition(cause)?.reportsDowntime,
  short: formatShortTitle(cause, formatCauseTitle(cause)),
});

function fromFinding(finding: Finding, view: ClusterView): Problem {
  const { check, severity, subject, subjectName, text, remedy, unexplained } = finding;
  const delay = view.alertDelays?.[check];
  const traits = findCheck(check);
  const names = view.members.map(({ label }) => label);
  const addSubject = (message: string) =>
    subject === 'cluster' ? capitalize(message, names) : `${subjectName}: ${message}`;
  const evidence = [
    ...(finding.evidence ?? []),
    ...(unexplained?.evidence ?? []),
    ...(delay ? [describeAlertDelay(delay)] : []),
  ];
  const steps = [unexplained?.step, remedy !== '' && remedy].filter(isPresent);
  return {
    diagnostic: traits?.diagnostic,
    isAbsence: traits?.reportsDowntime,
    isSymptom: isSymptom(traits ?? {}),
    confidence: finding.isDirectEvidence ? 'high' : 'low',
    depth: 0,
    severity,
    ...(traits?.reportsDowntime && rankCause('member-down', { severity, confidence: 'medium' })),
    id: check,
    source: finding,
    subject,
    subjectName,
    headline: `${trimPeriod(addSubject(text))}.`,
    brief: finding.shorter?.slice(0, 1).map(addSubject)[0],
    short: formatShortTitle(finding, traits?.title ?? check),
    effect: traits?.effect,
    why: evidence,
    evidence,
    do: steps,
    next: steps,
    basis: finding.source,
    restates: [],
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
