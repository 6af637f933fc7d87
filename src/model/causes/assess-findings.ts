import { toList } from '../../util/collections.ts';
import { findCheck, labelCustomThreshold } from '../checks/custom-thresholds.ts';
import { compareSeverity, getWorstSeverity, maxSeverity, type Severity, sortBySeverity } from '../core/severity.ts';
import { addManualSteps, isPresent } from '../core/step.ts';
import { timings } from '../core/timings.ts';
import type { CheckTag } from '../core/traits.ts';
import type { Thresholds } from '../metrics/thresholds.ts';
import type { Cause, Confidence } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import { getCurrentState } from '../view/member-state.ts';
import { describeEndedOutage, hasRecentPlannedElection, isRejectingAsLearner } from '../view/outage.ts';
import { findPlannedReboot, isRebooting, measureRebootSeconds, wasReadDuringElection } from '../view/reboots.ts';
import { assessService } from '../view/service.ts';
import type { ClusterView } from '../view/view.ts';
import type { CauseContext, CauseDefinition, Detailed, PossibleCause } from './cause-definition.ts';
import { causeDefinitions } from './causes.ts';
import { getFindings } from './evidence.ts';
import { addGeneralEvidence, describeUnexplained } from './general-evidence.ts';
import { isCausedByDefrag } from './storage/defragmentation.ts';
import { diskChecks } from './storage/slow-disk.ts';

type AssessOptions = { readonly thresholds: Thresholds | undefined; readonly hasRuleSet: boolean };

/**
 * Applies the inhibit rules, finds the causes and sets the final severities, which every output shows as they are.
 * Findings from a rule set (--rules) are never inhibited, and they cap each cause's severity.
 */
export function assessFindings(
  context: CauseContext,
  { thresholds, hasRuleSet }: AssessOptions,
): Pick<ClusterView, 'findings' | 'causes'> {
  const assess = (finding: Finding) => labelCustomThreshold(inhibit(finding, context), thresholds);
  const findings = hasRuleSet
    ? context.findings
    : sortBySeverity([...context.findings.map(assess), ...retainFindings(context)]);
  const { healthy, needed } = context.view.quorum;
  const causes = evaluateCauses({ ...context, findings }).map((cause): Cause => {
    const severity = hasRuleSet ? getWorstSeverity(cause.explains) : cause.severity;
    const effectiveSeverity = maxSeverity(severity, cause.explains[0]?.severity ?? 'info');
    return { ...cause, severity, effectiveSeverity, isInGracePeriod: severity === 'info' && healthy >= needed };
  });
  const isUnexplained = (finding: Finding) =>
    finding.severity !== 'info' && !causes.some(({ explains }) => explains.includes(finding));
  return {
    findings: findings.map((finding) => (isUnexplained(finding) ? describeUnexplained(context, finding) : finding)),
    causes: sortBySeverity(causes),
  };
}

/** Returns whether the rule applies, or a reason to append to the finding. */
type InhibitRule = (finding: Finding, tags: readonly CheckTag[], context: CauseContext) => boolean | string | undefined;

const explainByPastOutage: InhibitRule = ({ severity, subject }, tags, { moment }) =>
  severity !== 'info' && describeEndedOutage(moment, tags, subject);

const explainByLearner: InhibitRule = ({ subject }, tags, { moment }) =>
  isRejectingAsLearner(moment.member(subject), tags) && 'a learner rejects requests until it is promoted';

/** The first matching rule lowers a finding to info. */
const inhibitRules: readonly (readonly [Finding['inhibitedBy'], InhibitRule])[] = [
  ['planned-reboot', (_, tags, { moment }) => hasRecentPlannedElection(moment, tags)],
  ['planned-reboot', isCausedByReboot],
  ['defragmentation', isCausedByDefrag],
  ['learner', explainByLearner],
  ['outage-over', explainByPastOutage],
];

function inhibit(finding: Finding, context: CauseContext): Finding {
  const tags = findCheck(finding.check)?.tags ?? [];
  for (const [inhibitedBy, rule] of inhibitRules) {
    const reason = rule(finding, tags, context);
    if (!reason) continue;
    const text = reason === true ? finding.text : `${finding.text}; ${reason}`;
    // The learner's own finding has the advice.
    return { ...finding, severity: 'info', inhibitedBy, text, ...(inhibitedBy === 'learner' && { remedy: '' }) };
  }
  return finding;
}

function isCausedByReboot({ check, subject, severity }: Finding, tags: readonly CheckTag[], context: CauseContext) {
  const { view } = context;
  return view.members.some((member) => {
    if (check === 'linearizable-read' && subject === member.id && wasReadDuringElection(view, member)) return true;
    const steps = isRebooting(context, member) ? findPlannedReboot(view, member) : undefined;
    if (steps === undefined || check === 'planned-reboot') return false;
    if (subject === member.id || (check === 'quorum-margin' && severity !== 'critical')) return true;
    return steps.wasLeader && tags.includes('election') && measureRebootSeconds(view, steps) <= timings.failoverSeconds;
  });
}

/** A slow metrics page can be missing from a sample or two. */
const retainSeconds = 10;

/** Keeps the recent findings of a member that has no metrics in this sample, but responds or waits for its disk. */
function retainFindings({ view, findings, alerts }: CauseContext): readonly Finding[] {
  return alerts.flatMap(({ check, subject, finding, lastMeasuredAt = 0, absentSince, clearedAt }) => {
    if (clearedAt !== undefined || absentSince !== undefined || finding.severity === 'info') return [];
    if (findings.some((other) => other.check === check && other.subject === subject)) return [];
    const member = view.members.find(({ id }) => id === subject);
    if (member === undefined || view.at - lastMeasuredAt > retainSeconds * 1000) return [];
    const isWaiting = member.access === 'down' && getCurrentState(member).kind === 'hung' && diskChecks.includes(check);
    if (member.access !== 'api-only' && !isWaiting) return [];
    return findCheck(check)?.isInconclusive?.(view, member) ? { ...finding, isCarriedOver: true } : [];
  });
}

const confidenceRank: Readonly<Record<Confidence, number>> = { high: 0, medium: 1, low: 2 };

/** Returns the current causes, worst first. Omits a cause if others already explain all its supporting findings. */
function evaluateCauses(context: CauseContext): Cause[] {
  const candidates = causeDefinitions.flatMap((definition, rank) =>
    toList(definition.find(context)).map((cause) => {
      const consequences = findConsequences(context, cause);
      return { definition, rank, cause, consequences, severity: deriveSeverity(cause, consequences) };
    }),
  );
  candidates.sort(
    (a, b) =>
      compareSeverity(a.severity, b.severity) ||
      a.rank - b.rank ||
      confidenceRank[a.cause.confidence] - confidenceRank[b.cause.confidence],
  );
  const explained = new Set<Finding>();
  const isUnexplained = (finding: Finding) => !explained.has(finding);
  const accepted = candidates.flatMap(({ definition, cause, consequences }) => {
    if (cause.support.length > 0 && !cause.support.some(isUnexplained)) return [];
    // Findings that a worse cause explains do not raise the severity of this one.
    const severity = deriveSeverity(cause, consequences.filter(isUnexplained));
    const explains = [...new Set([...cause.support, ...consequences])].filter(isUnexplained);
    for (const finding of explains) explained.add(finding);
    return [toCause(context, definition, addGeneralEvidence(context, cause), severity, explains)];
  });
  return accepted.sort((a, b) => compareSeverity(a.severity, b.severity) || Number(isGuess(a)) - Number(isGuess(b)));
}

const isGuess = ({ confidence }: Cause): boolean => confidence === 'low';

function toCause(
  context: CauseContext,
  definition: CauseDefinition,
  cause: PossibleCause,
  severity: Severity,
  explains: readonly Finding[],
): Cause {
  const { about, confidence, headline, brief, effect, dont, support, against } = cause;
  const reasons = cause.evidence.filter(isPresent);
  const evidence =
    reasons.length > 0 ? [...describeCustomThreshold(support), ...reasons] : support.map((finding) => finding.text);
  const { addShellHint, exports } = context.commands;
  const steps = cause.steps.filter(isPresent);
  const mainSteps = steps.flatMap((step) => (isDetail(step) ? [] : addShellHint(step)));
  const since = context.alerts.flatMap(({ check, subject, clearedAt, raisedAt }) =>
    clearedAt === undefined && support.some((finding) => finding.check === check && finding.subject === subject)
      ? [raisedAt]
      : [],
  );
  return {
    cause: definition.id,
    severity,
    subject: about?.id ?? 'cluster',
    subjectName: about?.label ?? 'cluster',
    confidence,
    headline,
    brief,
    effect: effect !== undefined && canStateEffect(context, definition) ? effect : undefined,
    affectsClients: cause.affectsClients,
    why: [...evidence.flatMap((reason) => (isDetail(reason) ? [] : reason)), against].filter(isPresent),
    do: mainSteps,
    exports: mainSteps.some((step) => typeof step === 'object' && step.needsExports) ? exports : undefined,
    dont,
    chart: cause.chart ?? definition.chart ?? 'load',
    because: [...new Set(support.map(({ check }) => check))],
    explains,
    evidence: evidence.map((reason) => (isDetail(reason) ? reason.detail : reason)),
    against,
    next: addManualSteps(steps.map((step) => addShellHint(isDetail(step) ? step.detail : step))),
    since: since.length === 0 ? cause.since : Math.min(...since),
  };
}

/** An effect describes an otherwise working cluster. Without evidence of one, the cluster state gives the effect. */
const canStateEffect = ({ view }: CauseContext, { hasOutageEffect }: CauseDefinition): boolean =>
  hasOutageEffect ? view.alarms.length === 0 : assessService(view) === 'works';

/** Cites the finding first if only custom thresholds were exceeded, since the cluster can still meet the defaults. */
const describeCustomThreshold = (support: readonly Finding[]): readonly string[] =>
  support.every(({ isCustomThreshold }) => isCustomThreshold) ? support.slice(0, 1).map(({ text }) => text) : [];

const isDetail = <T>(item: Detailed<T>): item is { readonly detail: T } =>
  typeof item === 'object' && item !== null && 'detail' in item;

function findConsequences(context: CauseContext, cause: PossibleCause): readonly Finding[] {
  const { about, ownConsequences = [], consequences = [] } = cause;
  const isListed = (finding: Finding) => consequences.includes(finding) || consequences.includes(finding.check);
  const shared = context.findings.filter(isListed);
  return about === undefined ? shared : [...getFindings(context, ownConsequences, about.id), ...shared];
}

const deriveSeverity = ({ severity, support }: PossibleCause, consequences: readonly Finding[]): Severity =>
  severity ?? getWorstSeverity([...support, ...consequences]);
