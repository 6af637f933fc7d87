import { capitalised } from '../basics/capitalised.ts';
import { type CheckId, isLimitId, limitedMetric } from '../basics/check-id.ts';
import { formatDuration, formatValue } from '../basics/format.ts';
import { trimPeriod } from '../basics/message.ts';
import { type Severity, worseSeverity, worstFirst } from '../basics/severity.ts';
import { slowRequests } from '../causes/cause-row.ts';
import { causeTitle } from '../causes/cause-words.ts';
import { checkById } from '../checks/own-limits.ts';
import type { AnyMetricId } from '../metrics/own-metrics.ts';
import { type AnyChart, type Cause, type CauseId, type ChartId, isExplained } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import type { ClusterView } from '../view/view.ts';

/** One thing that is wrong, ready to be told: a cause, or a finding that no cause explains. */
export type Problem = Pick<
  Cause,
  'headline' | 'brief' | 'effect' | 'why' | 'do' | 'exports' | 'dont' | 'severity' | 'subject'
> & {
  readonly id: CauseId | CheckId;
  readonly chart: AnyChart;
  /** The subject and the name of the problem: "cp-3: slow disk". */
  readonly short: string;
};

/** What is wrong, worst first; `orInfo` names causes that count even as information. */
export function problemsOf(view: ClusterView, orInfo: readonly string[] = []): Problem[] {
  const open = view.findings.filter((finding) => !isExplained(finding, view.causes));
  const causes = view.causes.map((cause) => ({ ...cause, severity: severityOf(cause, open) }));
  const tells = ({ severity, cause }: Cause) => severity !== 'info' || orInfo.includes(cause);
  const isTold = (finding: Finding) => causes.some((cause) => tells(cause) && cause.explains.includes(finding));
  return worstFirst([
    ...causes
      .filter(tells)
      .map((cause): Problem => ({ ...cause, id: cause.cause, short: nameProblem(cause, causeTitle(cause)) })),
    ...open
      .filter((finding) => finding.severity !== 'info' && !isTold(finding))
      .map((finding) => problemOf(finding, view)),
  ]);
}

/** Requests are slow or fail for a while whatever else is wrong. */
const symptoms: ReadonlySet<string> = new Set([...slowRequests, 'linearizable-read', 'heartbeat-failures']);

/** Where more is known, a warning of such a symptom is left out, and a critical one stands last. */
export function withoutTrifles(problems: readonly Problem[]): readonly Problem[] {
  const telling = problems.filter(({ id }) => !symptoms.has(id));
  if (telling.every(({ severity }) => severity === 'info')) return problems;
  return [...telling, ...problems.filter(({ id, severity }) => symptoms.has(id) && severity === 'critical')];
}

/** A cause that is not sure yet is as severe as the finding that it is named for, where nothing else accounts for that. */
function severityOf({ severity, explains: [first] }: Cause, open: readonly Finding[]): Severity {
  return first !== undefined && open.includes(first) ? worseSeverity(severity, first.severity) : severity;
}

function problemOf(finding: Finding, { members, waits }: ClusterView): Problem {
  const { check, severity, subject, subjectName, text, remedy, value, threshold, unit } = finding;
  const wait = waits?.[check];
  const names = members.map(({ label }) => label);
  const say = (form: string) => (subject === 'cluster' ? capitalised(form, names) : `${subjectName}: ${form}`);
  return {
    id: check,
    severity,
    subject,
    headline: `${trimPeriod(say(text))}.`,
    brief: finding.shorter?.slice(0, 1).map(say)[0],
    short: nameProblem(finding, checkById(check)?.title ?? check),
    effect: effects[check],
    why: [
      ...(value === undefined || threshold === undefined || unit === undefined
        ? []
        : [`measured ${formatValue(value, unit)}, threshold ${formatValue(threshold, unit)}`]),
      ...(wait ? [waitText(wait)] : []),
    ],
    do: remedy === '' ? [] : [remedy],
    chart: isLimitId(check) ? (limitedMetric(check) as AnyMetricId) : (charts[check] ?? 'load'),
  };
}

const nameProblem = ({ subject, subjectName }: Pick<Finding, 'subject' | 'subjectName'>, title: string): string =>
  subject === 'cluster' ? capitalised(title) : `${subjectName}: ${title}`;

/** Said of a finding whose alert the configuration holds back. */
export const waitText = (seconds: number): string => `alerts after ${formatDuration(seconds)}`;

/** ★ What clients notice, of the findings that tell of failed requests. */
const effects: Readonly<Partial<Record<CheckId, string>>> = {
  'linearizable-read': 'Linearizable reads through it fail or are slow.',
  'grpc-failed': 'Some requests fail.',
  'proposals-failed': 'Some writes fail.',
};

/** ★ The chart that shows a finding over time, where it is not the load. */
const charts: Readonly<Partial<Record<CheckId, ChartId>>> = {
  'wal-fsync-p99': 'fsync',
  'backend-commit-p99': 'commit',
  'db-size': 'database',
  'quota-used': 'database',
  'growth-forecast': 'database',
  'compaction-stalled': 'database',
  fragmentation: 'database',
  'peer-rtt-p99': 'round-trip',
  'peer-disconnected': 'round-trip',
  'heartbeat-failures': 'round-trip',
  'no-new-entry': 'behind',
  'follower-lag': 'behind',
  'revision-lag': 'behind',
  'learner-stuck': 'behind',
  'apply-backlog': 'backlog',
  'slow-apply': 'slow-requests',
  'slow-read-index': 'slow-requests',
  'grpc-slow': 'slow-requests',
  'linearizable-read': 'answer-time',
};
