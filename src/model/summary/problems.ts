import { capitalised } from '../basics/capitalised.ts';
import { type CheckId, isLimitId, limitedMetric } from '../basics/check-id.ts';
import type { DiagnosticId } from '../basics/diagnostic.ts';
import { formatDuration, formatValue } from '../basics/format.ts';
import { trimPeriod } from '../basics/message.ts';
import { worstFirst } from '../basics/severity.ts';
import { isGiven } from '../basics/step.ts';
import type { ClusterStateId, ProblemTraits } from '../basics/traits.ts';
import { slowRequests } from '../causes/cause-row.ts';
import { causeTitle, findCauseRow } from '../causes/cause-words.ts';
import { checkById } from '../checks/own-limits.ts';
import type { AnyMetricId } from '../metrics/own-metrics.ts';
import type { AnyChart, Cause, CauseId } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';

/** One thing that is wrong, ready to be told: a cause, or a finding that no cause explains. */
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
 * Lists the causes and the unexplained findings: first the one that explains the cluster state, then the worst. Beside a
 * more specific problem, a symptom is listed only if it is critical, and then last.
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
  const open = view.findings.filter(
    (one) => one.severity !== 'info' && !causes.some(({ explains }) => explains.includes(one)),
  );
  const problems = worstFirst([...causes, ...open.map((finding) => problemOf(finding, view, state))]);
  const specific = problems.filter(({ id }) => !symptoms.has(id));
  const critical = problems.filter(({ id, severity }) => symptoms.has(id) && severity === 'critical');
  const ranked = specific.some(({ severity }) => severity !== 'info') ? [...specific, ...critical] : problems;
  const first = ranked.find(({ explainsState }) => explainsState);
  return first ? [first, ...ranked.filter((one) => one !== first)] : ranked;
}

const pickTraits = (traits: ProblemTraits | undefined, state: ClusterStateId | undefined) => ({
  diagnostic: traits?.diagnostic,
  isAbsence: traits?.isAbsence,
  explainsState: traits?.states?.some((one) => one === state) ?? false,
});

/** Requests are slow or fail for a while whatever else is wrong. */
const symptoms: ReadonlySet<string> = new Set([...slowRequests, 'linearizable-read', 'heartbeat-failures']);

function problemOf(finding: Finding, { members, waits }: ClusterView, state: ClusterStateId | undefined): Problem {
  const { check, severity, subject, subjectName, text, remedy, value, threshold, unit } = finding;
  const wait = waits?.[check];
  const traits = checkById(check);
  const names = members.map(({ label }) => label);
  const say = (form: string) => (subject === 'cluster' ? capitalised(form, names) : `${subjectName}: ${form}`);
  return {
    ...pickTraits(traits, state),
    id: check,
    severity,
    subject,
    headline: `${trimPeriod(say(text))}.`,
    brief: finding.shorter?.slice(0, 1).map(say)[0],
    short: nameProblem(finding, traits?.title ?? check),
    effect: traits?.effect,
    why: [
      ...(value === undefined || threshold === undefined || unit === undefined
        ? []
        : [`measured ${formatValue(value, unit)}, threshold ${formatValue(threshold, unit)}`]),
      ...(finding.unexplained?.evidence ?? []),
      ...(wait ? [waitText(wait)] : []),
    ],
    do: [finding.unexplained?.step, remedy !== '' && remedy].filter(isGiven),
    chart: isLimitId(check) ? (limitedMetric(check) as AnyMetricId) : (traits?.chart ?? 'load'),
  };
}

const nameProblem = ({ subject, subjectName }: Pick<Finding, 'subject' | 'subjectName'>, title: string): string =>
  subject === 'cluster' ? capitalised(title) : `${subjectName}: ${title}`;

/** Said of a finding whose alert the configuration holds back. */
export const waitText = (seconds: number): string => `alerts after ${formatDuration(seconds)}`;
