import { toList } from '../../util/collections.ts';
import { formatDuration } from '../../util/format.ts';
import type { Check } from '../checks/check.ts';
import { findCheck, labelCustomThreshold } from '../checks/custom-thresholds.ts';
import { getWorstSeverity, type Severity, sortBySeverity } from '../core/severity.ts';
import { addManualSteps, isPresent } from '../core/step.ts';
import { timings } from '../core/timings.ts';
import type { CheckTag } from '../core/traits.ts';
import { describeHeldVoters } from '../maintenance/can-drain.ts';
import type { Thresholds } from '../metrics/thresholds.ts';
import { type Disturbance, findDisturbance, isRejectingAsLearner } from '../view/after-effects.ts';
import { type Cause, type CauseId, listUnexplained } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import { getCurrentState } from '../view/members/member-state.ts';
import { compareNames } from '../view/members/members.ts';
import { findPlannedStop, isRebooting, measureRebootSeconds } from '../view/nodes/reboots.ts';
import { assessService } from '../view/service.ts';
import type { ClusterView } from '../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  isDetail,
  listAllowedSteps,
  type PossibleCause,
} from './cause-definition.ts';
import { causeDefinitions } from './causes.ts';
import { listEndedCauses, retainCause, toDisturbance } from './ended-causes.ts';
import { getFindings } from './evidence.ts';
import { addGeneralEvidence, describeUnexplained } from './general-evidence.ts';
import { applyLocalEvidence, listLocalEvidence } from './local/apply-evidence.ts';
import { addSeriesClause } from './members/flapping.ts';
import { compareRanks, rankCause } from './ranking.ts';
import { isCausedByDefrag } from './storage/defragmentation.ts';
import { diskChecks } from './storage/slow-disk.ts';

type AssessOptions = {
  readonly thresholds: Thresholds | undefined;
  readonly hasRuleSet: boolean;
  /** The causes of earlier samples, the oldest first. */
  readonly earlierCauses: readonly Cause[];
};

/**
 * Applies the inhibit rules, finds the causes and sets the final severities, which every output shows as they are.
 * Findings from a rule set (--rules) are never inhibited, and they cap each cause's severity.
 */
export function assessFindings(
  context: CauseContext,
  { thresholds, hasRuleSet, earlierCauses }: AssessOptions,
): Pick<ClusterView, 'findings' | 'causes'> {
  const { at } = context.view;
  const assessAll = (disturbances: readonly Disturbance[]): readonly Finding[] => {
    const assess = (finding: Finding) => labelCustomThreshold(inhibit(finding, context, disturbances), thresholds);
    return hasRuleSet
      ? context.findings
      : sortBySeverity([...context.findings.map(assess), ...retainFindings(context)]);
  };
  const explain = (findings: readonly Finding[]) => {
    const unexpected = findings.filter((one) => !one.afterEffectOf && !one.isUsual);
    return { findings, found: evaluateCauses({ ...context, earlierCauses, findings: unexpected }) };
  };
  // Only the first pass shows which causes have ended. Their after-effects must not suggest new ones.
  const current = explain(assessAll([]));
  const ended = listEndedCauses(earlierCauses, at, current.found);
  const disturbances = ended.flatMap((cause) => toDisturbance(cause, current.findings));
  const reassessed = disturbances.length === 0 ? current.findings : assessAll(disturbances);
  const hasChanged = reassessed.some(
    ({ afterEffectOf }, index) => afterEffectOf !== current.findings[index]?.afterEffectOf,
  );
  const { findings, found } = hasChanged ? explain(reassessed) : current;
  for (const cause of ended) found.push(...toList(retainCause(cause, listUnexplained(findings, found), at)));
  const causes = hasRuleSet ? found.map((cause) => ({ ...cause, severity: getWorstSeverity(cause.explains) })) : found;
  const unexplained = listUnexplained(findings, causes);
  return {
    findings: findings.map((finding) =>
      unexplained.includes(finding) ? describeUnexplained(context, finding) : finding,
    ),
    causes: sortBySeverity(causes),
  };
}

/** Lowers a finding to info if something harmless, or something that is over, accounts for it. */
function inhibit(finding: Finding, context: CauseContext, disturbances: readonly Disturbance[]): Finding {
  if (finding.isUsual) return finding;
  const { moment } = context;
  const { subject, severity, text } = finding;
  const check: Partial<Check> = findCheck(finding.check) ?? {};
  const lower = (inhibitedBy: Finding['inhibitedBy']): Finding => ({ ...finding, severity: 'info', inhibitedBy });
  if (isCausedByReboot(finding, check.tags ?? [], context)) return lower('planned-reboot');
  if (isCausedByDefrag(finding, context)) return lower('defragmentation');
  // The learner's own finding has the advice.
  if (isRejectingAsLearner(moment, subject, check))
    return { ...lower('learner'), text: `${text}; a learner rejects requests until it is promoted`, remedy: '' };
  const disturbance = severity === 'info' ? undefined : findDisturbance(moment, subject, check, disturbances);
  if (disturbance === undefined) return finding;
  const afterEffectOf = `${disturbance.text} until ${formatDuration(Math.max(1, (moment.at - disturbance.endedAt) / 1000))} ago`;
  return { ...lower('outage-over'), text: `${text}; ${afterEffectOf}`, afterEffectOf };
}

function isCausedByReboot({ check, subject, severity }: Finding, tags: readonly CheckTag[], context: CauseContext) {
  const { view } = context;
  return view.members.some((member) => {
    const steps = isRebooting(context, member) ? findPlannedStop(view, member) : undefined;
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

/** Returns the current causes, worst first. Omits a cause if others already explain all its supporting findings. */
function evaluateCauses(base: CauseContext): Cause[] {
  const evidence = listLocalEvidence(base);
  const context = { ...base, locallyExplainedFindings: evidence.flatMap(({ symptoms = [] }) => symptoms) };
  const found: { definition: CauseDefinition; cause: PossibleCause }[] = [];
  for (const definition of causeDefinitions)
    for (const cause of toList(definition.find(context))) found.push({ definition, cause });
  const candidates = applyLocalEvidence(context, evidence, found).map(({ definition, cause: proposed }) => {
    const cause = addSeriesClause(context, proposed);
    const consequences = findConsequences(context, cause);
    const rank = rankCause(definition.id, { ...cause, severity: deriveSeverity(cause, consequences) });
    return { definition, cause, consequences, rank };
  });
  candidates.sort((a, b) => compareRanks(a.rank, b.rank) || compareNames(a.definition.id, b.definition.id));
  const accepted: (Cause & { readonly displaced: CauseId[] })[] = [];
  const findOwner = (finding: Finding) => accepted.find(({ explains }) => explains.includes(finding));
  for (const { definition, cause, consequences } of candidates) {
    const owners = cause.support.map(findOwner);
    if (owners.length > 0 && !owners.includes(undefined)) {
      owners[0]?.displaced.push(definition.id);
      continue;
    }
    const explains = [...new Set([...cause.support, ...consequences])].filter((finding) => !findOwner(finding));
    // Findings that a worse cause explains do not raise the severity of this one.
    const severity = deriveSeverity(cause, explains);
    accepted.push({
      ...toCause(context, definition, addGeneralEvidence(context, cause), severity, explains),
      displaced: [],
    });
  }
  return accepted;
}

function toCause(
  context: CauseContext,
  definition: CauseDefinition,
  cause: PossibleCause,
  severity: Severity,
  explains: readonly Finding[],
): Cause {
  const { about, confidence, headline, brief, effect, support, against } = cause;
  const reasons = cause.evidence.filter(isPresent);
  const evidence =
    reasons.length > 0 ? [...describeCustomThreshold(support), ...reasons] : support.map((finding) => finding.text);
  const why = [...evidence.flatMap((reason) => (isDetail(reason) ? [] : reason)), against].filter(isPresent);
  const { addShellHint, exports } = context.commands;
  const steps = listAllowedSteps(cause);
  const mainSteps = steps.flatMap((step) => (isDetail(step) ? [] : addShellHint(step)));
  const since = context.alerts.flatMap(({ check, subject, clearedAt, raisedAt }) =>
    clearedAt === undefined && support.some((finding) => finding.check === check && finding.subject === subject)
      ? [raisedAt]
      : [],
  );
  return {
    cause: definition.id,
    severity,
    isConclusive: cause.severity !== undefined || confidence === 'high',
    seenAt: context.view.at,
    subject: about?.id ?? 'cluster',
    subjectName: about?.label ?? 'cluster',
    confidence,
    title: cause.title,
    hasLocalReason: cause.hasLocalReason,
    publicText: cause.publicText,
    headline,
    brief,
    effect: effect !== undefined && canStateEffect(context, definition) ? effect : undefined,
    affectsClients: cause.affectsClients,
    isForecast: cause.isForecast,
    why: [...new Set(why)],
    do: mainSteps,
    exports: mainSteps.some((step) => typeof step === 'object' && step.needsExports) ? exports : undefined,
    dont:
      [cause.holdsVoters && describeHeldVoters(context.view, about?.id), cause.dont].filter(isPresent).join(', or ') ||
      undefined,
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

function findConsequences(context: CauseContext, cause: PossibleCause): readonly Finding[] {
  const { about, ownConsequences = [], consequences = [] } = cause;
  const isListed = (finding: Finding) => consequences.includes(finding) || consequences.includes(finding.check);
  const shared = context.findings.filter(isListed);
  return about === undefined ? shared : [...getFindings(context, ownConsequences, about.id), ...shared];
}

const deriveSeverity = ({ severity, support }: PossibleCause, consequences: readonly Finding[]): Severity =>
  severity ?? getWorstSeverity([...support, ...consequences]);
