import { compareSeverity, type Severity, worseSeverity } from '../basics/severity.ts';
import { isGiven, withWaysByHand } from '../basics/step.ts';
import { toList } from '../basics/to-list.ts';
import type { Cause, Confidence } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import type { CauseContext, CauseRow, Detailed, PossibleCause } from './cause-row.ts';
import { causes } from './causes.ts';
import { findingsOf } from './evidence.ts';
import { addGeneralEvidence } from './general-evidence.ts';

const certainty: Readonly<Record<Confidence, number>> = { high: 0, medium: 1, low: 2 };

/**
 * The causes that hold now, worst first. A cause is left out when others already explain all findings that support
 * it.
 */
export function evaluateCauses(context: CauseContext): Cause[] {
  const possible = causes.flatMap((row, rank) =>
    toList(row.find(context)).map((cause) => {
      const consequences = consequencesOf(context, cause);
      return { row, rank, cause, consequences, severity: severityOf(cause, consequences) };
    }),
  );
  possible.sort(
    (a, b) =>
      compareSeverity(a.severity, b.severity) ||
      a.rank - b.rank ||
      certainty[a.cause.confidence] - certainty[b.cause.confidence],
  );
  const explained = new Set<Finding>();
  const isOpen = (finding: Finding) => !explained.has(finding);
  const found = possible.flatMap(({ row, cause, consequences }) => {
    if (cause.support.length > 0 && !cause.support.some(isOpen)) return [];
    // Findings that a worse cause explains do not raise the severity of this one.
    const severity = severityOf(cause, consequences.filter(isOpen));
    const explains = [...new Set([...cause.support, ...consequences])].filter(isOpen);
    for (const finding of explains) explained.add(finding);
    return [causeOf(context, row, addGeneralEvidence(context, cause), severity, explains)];
  });
  return found.sort((a, b) => compareSeverity(a.severity, b.severity) || Number(isGuess(a)) - Number(isGuess(b)));
}

/** Of causes with equal severity, those with low confidence come last. */
const isGuess = ({ confidence }: Cause): boolean => confidence === 'low';

function causeOf(
  context: CauseContext,
  { id, chart }: CauseRow,
  cause: PossibleCause,
  severity: Severity,
  explains: readonly Finding[],
): Cause {
  const { about, confidence, headline, brief, effect, dont, support, against } = cause;
  const reasons = cause.evidence.filter(isGiven);
  const evidence = reasons.length > 0 ? [...ownLimitsOf(support), ...reasons] : support.map((finding) => finding.text);
  const { placed, exports } = context.commands;
  const steps = cause.steps.filter(isGiven);
  const short = steps.flatMap((step) => (isDetail(step) ? [] : placed(step)));
  const since = context.alerts.flatMap(({ check, subject: of, clearedAt, raisedAt }) =>
    clearedAt === undefined && support.some((finding) => finding.check === check && finding.subject === of)
      ? [raisedAt]
      : [],
  );
  return {
    cause: id,
    severity,
    subject: about?.id ?? 'cluster',
    subjectName: about?.label ?? 'cluster',
    confidence,
    headline,
    brief,
    // While an alarm is on the state of the cluster says it all: what works at other times may be refused.
    effect: context.view.alarms.length === 0 ? effect : undefined,
    why: [...evidence.flatMap((reason) => (isDetail(reason) ? [] : reason)), against].filter(isGiven),
    do: short,
    exports: short.some((step) => typeof step === 'object' && step.needsExports) ? exports : undefined,
    dont,
    chart: cause.chart ?? chart ?? 'load',
    because: [...new Set(support.map(({ check }) => check))],
    explains,
    evidence: evidence.map((reason) => (isDetail(reason) ? reason.detail : reason)),
    against,
    next: withWaysByHand(steps.map((step) => placed(isDetail(step) ? step.detail : step))),
    since: since.length === 0 ? cause.since : Math.min(...since),
  };
}

/** Where a cause stands on limits of the configuration alone, that comes first: by the usual ones all may be well. */
const ownLimitsOf = (support: readonly Finding[]): readonly string[] =>
  support.every(({ isOwnLimit }) => isOwnLimit) ? support.slice(0, 1).map(({ text }) => text) : [];

const isDetail = <T>(one: Detailed<T>): one is { readonly detail: T } =>
  typeof one === 'object' && one !== null && 'detail' in one;

function consequencesOf(
  context: CauseContext,
  { about, ownConsequences = [], consequences = [] }: PossibleCause,
): readonly Finding[] {
  const ofAll = context.findings.filter((finding) =>
    [finding, finding.check].some((one) => consequences.includes(one)),
  );
  return about === undefined ? ofAll : [...findingsOf(context, ownConsequences, about.id), ...ofAll];
}

const severityOf = ({ severity, support }: PossibleCause, consequences: readonly Finding[]): Severity =>
  severity ?? [...support, ...consequences].map((one) => one.severity).reduce(worseSeverity, 'info');
