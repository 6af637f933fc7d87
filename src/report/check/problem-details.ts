import { getAlertDelay } from '../../model/alerts/alert-delay.ts';
import { findCheck } from '../../model/checks/custom-thresholds.ts';
import { trimPeriod } from '../../model/core/message.ts';
import { type Severity, severityLabels, sortBySeverity } from '../../model/core/severity.ts';
import { formatStep, isPresent, type Optional, type Step } from '../../model/core/step.ts';
import { describeAlertDelay, describeCheckHelp, type Problem, toProblem } from '../../model/summary/problems.ts';
import { findClusterState } from '../../model/summary/states.ts';
import type { Finding } from '../../model/view/finding.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { wrapLabeled, wrapParagraph, wrapSteps } from '../text-layout.ts';
import { type Brief, isInfoAdvisory } from './brief.ts';

type ProblemDetails = Readonly<Record<'causes' | 'findings' | 'help' | 'advisories', string>>;

type DetailsContext = {
  readonly view: ClusterView;
  readonly brief: Brief;
  readonly verbose: boolean;
  /** The sentences that the report has printed so far, as `toKey` returns them. */
  readonly printed: string[];
  /** The lists of steps that it has printed so far. */
  readonly printedSteps: Set<string>;
};

const indent = ' '.repeat('  CRIT '.length);
const toLabel = (name: string): string => indent + name.padEnd(6);

/** Lists every cause and finding with its id, and with the evidence and steps that the report has not printed yet. */
export function formatProblemDetails(view: ClusterView, brief: Brief, verbose: boolean): ProblemDetails {
  const { source, next = [] } = brief.diagnosis;
  const printedSteps = new Set([next.map(formatStep).join('\n')]);
  const context = { view, brief, verbose, printed: brief.sentences.map(toKey), printedSteps };
  const causes = view.causes
    .toSorted((a, b) => Number(b === source) - Number(a === source))
    .map((one) => toProblem(one, view));
  // The brief report has a note about the usual latency.
  const isNew = (finding: Finding) => !finding.isUsual && !causes.some(({ restates }) => restates.includes(finding));
  const findings = view.findings.filter((finding) => verbose || isNew(finding));
  const [worst] = sortBySeverity(view.findings).filter(
    ({ severity, isUsual }) => severity !== 'info' && (verbose || !isUsual),
  );
  return {
    causes: causes.map((cause) => formatCause(cause, context)).join(''),
    findings: formatFindings(
      findings.filter((finding) => !isInfoAdvisory(finding)),
      context,
    ),
    help: worst ? `\n${wrapParagraph(describeCheckHelp(worst, view))}` : '',
    advisories: formatFindings(findings.filter(isInfoAdvisory), context),
  };
}

/** The impact line of the brief report already says that one more failure stops writes. */
const isStatedAsImpact = ({ check }: Finding, view: ClusterView): boolean =>
  check === 'quorum-margin' && findClusterState(view)?.id === 'no-tolerance';

/** Ignores the capital letter and the period that a text gets as a sentence. The blanks mark its word boundaries. */
const toKey = (text: string): string => ` ${trimPeriod(text).toLowerCase()} `;

/** Returns the texts that the report does not contain yet, and notes them as printed. */
function takeNew(texts: readonly Optional<string>[], { printed }: Pick<DetailsContext, 'printed'>): string[] {
  return texts.filter(isPresent).filter((text) => {
    const key = toKey(text);
    if (text === '' || printed.some((other) => other.includes(key))) return false;
    printed.push(key);
    return true;
  });
}

/** Omits a list of steps only as a whole, because a step can depend on those before it. */
function formatNewSteps(steps: readonly Step[], { printedSteps }: DetailsContext): string {
  const key = steps.map(formatStep).join('\n');
  if (printedSteps.has(key)) return '';
  printedSteps.add(key);
  return wrapSteps(steps, toLabel('do'));
}

/** The evidence, the steps and the warning of a problem, without what the report has already said about it. */
function formatBody(
  { source, evidence, next, dont }: Problem,
  context: DetailsContext,
  { hasSteps = true }: { readonly hasSteps?: boolean | undefined } = {},
): string {
  const isMain = source === context.brief.diagnosis.source;
  // Evidence often omits its subject, so the same words under another problem are another fact.
  const why = isMain
    ? takeNew([...context.brief.diagnosis.why, ...evidence], context)
    : takeNew(evidence, { printed: [] });
  return [
    wrapLabeled(why, toLabel('why')),
    hasSteps && !isMain ? formatNewSteps(next, context) : '',
    wrapLabeled(takeNew([dont], context), toLabel("don't")),
  ].join('');
}

function formatCause(problem: Problem, context: DetailsContext): string {
  const { diagnosis } = context.brief;
  const { id, source, short, severity, certainty, restates } = problem;
  const [headline] = takeNew([problem.headline], context);
  // The brief report has the impact on the whole cluster, which a lesser cause's effect could contradict.
  const effect =
    diagnosis.badge.color === 'red' && source !== diagnosis.source ? [] : takeNew([problem.effect], context);
  const heading = headline === undefined ? short : trimPeriod([headline, ...effect].join(' '));
  const checks = [...new Set(restates.map(({ check }) => check))];
  return [
    wrapParagraph(`${heading} [${id}, ${certainty} confidence]`, formatSeverity(severity)),
    context.verbose || checks.length === 0 ? '' : wrapParagraph(`[${checks.join('] [')}]`, toLabel('check')),
    formatBody(headline === undefined ? { ...problem, evidence: [...effect, ...problem.evidence] } : problem, context),
  ].join('');
}

const formatSeverity = (severity: Severity): string => `  ${severityLabels[severity].padEnd(4)} `;

/** Findings that differ only in the member share their lines. */
function formatFindings(findings: readonly Finding[], context: DetailsContext): string {
  const groups = [...Map.groupBy(findings, ({ check, severity, text }) => `${check} ${severity} ${text}`).values()];
  return groups.map((group, index) => formatFindingGroup(group, groups[index + 1]?.[0], context)).join('');
}

function formatFindingGroup(group: readonly Finding[], next: Finding | undefined, context: DetailsContext): string {
  const { view, brief, verbose, printed } = context;
  const first = group.find((finding) => finding === brief.diagnosis.source) ?? group[0];
  if (first === undefined) return '';
  const problem = toProblem(first, view);
  const { id, severity, headline, basis = '' } = problem;
  const isPrinted = isStatedAsImpact(first, view) || printed.some((other) => other.includes(toKey(headline)));
  const text = isPrinted ? (findCheck(first.check)?.title ?? id) : first.text;
  const names =
    isPrinted && first.subject === 'cluster' ? '' : `${group.map(({ subjectName }) => subjectName).join(', ')}: `;
  // Its cause has the evidence and the steps.
  const isExplained = view.causes.some(({ explains }) => explains.includes(first));
  const delay = isExplained && getAlertDelay(first, view);
  const hasBasis = verbose && basis !== '' && !(next?.check === id && next.source === basis);
  return [
    wrapParagraph(`${names}${text}${delay ? `; ${describeAlertDelay(delay)}` : ''} [${id}]`, formatSeverity(severity)),
    isExplained ? '' : formatBody(problem, context, { hasSteps: !isSetupAdvice(first, context) }),
    hasBasis ? wrapParagraph(basis, `${indent}source: `) : '',
  ].join('');
}

/** Unexposed metrics are the default on RKE2 and K3s, so a healthy report only mentions them. */
const isSetupAdvice = ({ check }: Finding, { brief, verbose }: DetailsContext): boolean =>
  check === 'metrics-unavailable' && !verbose && brief.diagnosis.badge.label === 'HEALTHY';
