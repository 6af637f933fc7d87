import { joinNames } from '../../util/format.ts';
import { findCauseDefinition, formatCauseTitle } from '../causes/causes.ts';
import { findCheck } from '../checks/custom-thresholds.ts';
import type { CheckId } from '../core/check-id.ts';
import { listForms, type Message, trimPeriod, withDetails } from '../core/message.ts';
import { compareSeverity, sortBySeverity } from '../core/severity.ts';
import type { Optional } from '../core/step.ts';
import type { Moment } from '../history/moment.ts';
import { formatSpanSeconds } from '../history/streak.ts';
import { measureWriteOutage } from '../history/write-availability.ts';
import type { Cause, CauseId } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import type { EntryLabel } from './open-entry.ts';

/** Joins a title and its details: "cp-2 restarted: down 50s, writes continued". */
export function buildLabel(short: string, details: readonly Optional<string>[], title = short): EntryLabel {
  return { short, ...withDetails(title, details) };
}

/** "cp-1 and cp-2", or a count such as "3 members" if there are more than `max`. */
export function listOrCount(names: Iterable<string>, noun: string, max = 2): string {
  const sorted = [...new Set(names)].sort();
  return sorted.length > max ? `${sorted.length} ${noun}` : joinNames(sorted);
}

/** The seconds of failed writes between two wall-clock times. Undefined if part of that time was not observed. */
export function measurePause(from: number, to: number, moment: Moment): number | undefined {
  const { failedSeconds, unknownSeconds } = measureWriteOutage(moment, from, to);
  // The sample before a pause is often inconclusive, because followers still report the exited leader.
  const toleranceSeconds = failedSeconds > 0 ? 2 * moment.sample.intervalSeconds : 0;
  return unknownSeconds > toleranceSeconds ? undefined : failedSeconds;
}

export function describeWritePause(pauseSeconds: number | undefined): string | undefined {
  if (pauseSeconds === undefined) return undefined;
  return pauseSeconds === 0 ? 'writes continued' : `no writes for ${formatSpanSeconds(pauseSeconds)}`;
}

/** Covers the latest sample while the incident is ongoing, and all its samples afterwards. */
export type IncidentSummary = {
  readonly cause: Cause | undefined;
  readonly names: readonly string[];
  /** The worst finding of each check. */
  readonly findings: readonly Finding[];
};

/** Summarizes the causes and findings of one sample, merged with `before`. */
export function summarizeIncident(
  causes: readonly Cause[],
  findings: readonly Finding[],
  before?: IncidentSummary,
): IncidentSummary {
  const worst = new Map<CheckId, Finding>();
  for (const finding of [...(before?.findings ?? []), ...findings]) {
    const other = worst.get(finding.check);
    if (!other || !isMilder(finding, other)) worst.set(finding.check, finding);
  }
  const memberCauses = causes.filter(({ subject }) => subject !== 'cluster');
  const relevant = findings.filter(({ check }) => causes[0]?.because.includes(check) ?? !before?.cause);
  const subjects =
    memberCauses.length > 0 ? memberCauses : relevant.filter(({ subjectType }) => subjectType === 'member');
  const isGuess = before?.cause !== undefined && causes[0]?.confidence === 'low';
  return {
    cause: isGuess ? before.cause : (causes[0] ?? before?.cause),
    names: [...new Set([...(before?.names ?? []), ...subjects.map(({ subjectName }) => subjectName)])],
    findings: [...worst.values()],
  };
}

function isMilder(finding: Finding, other: Finding): boolean {
  const getExcess = ({ value = 0, threshold = value }: Finding) => Math.abs(value - threshold);
  return (compareSeverity(finding.severity, other.severity) || getExcess(other) - getExcess(finding)) > 0;
}

/** Fixed labels that are clearer than the title plus the findings. */
const fixedLabels: Readonly<Partial<Record<CauseId, EntryLabel>>> = {
  'quota-exhausted': {
    short: 'database full',
    text: 'database full: no writes (alarm NOSPACE)',
    shorter: ['database full: no writes'],
  },
};

/** For example, "cp-2, cp-3: slow disk, WAL fsync p99 24 ms > 10 ms". */
export function describeIncident({ cause, names, findings }: IncidentSummary): EntryLabel {
  const sorted = [...new Set(names)].sort();
  const memberPrefix =
    sorted.length === 0 ? '' : `${sorted.length > 2 ? `${sorted.length} members` : sorted.join(', ')}: `;
  if (cause === undefined) {
    const [first] = findings;
    const prefix =
      first?.subjectType === 'endpoint' || first?.subjectType === 'file' ? `${first.subjectName}: ` : memberPrefix;
    return {
      // A title such as "linearizable read" does not say what is wrong.
      short: `${memberPrefix}${first?.shorter?.at(-1) ?? getCheckTitle(first?.check)}`,
      text: `${prefix}${first?.text}`,
      shorter: first?.shorter?.map((variant) => prefix + variant),
    };
  }
  const rank = ({ check }: Finding) => Number(!cause.because.includes(check));
  const [first, second] = findings.toSorted((a, b) => rank(a) - rank(b));
  const short = `${memberPrefix}${formatCauseTitle(cause)}`;
  const label = { short, cause: cause.cause, ...fixedLabels[cause.cause] };
  if (first === undefined) return { text: trimPeriod(cause.headline), ...label };
  const lead = findCauseDefinition(cause)?.isTitleRedundant
    ? memberPrefix
    : `${short}${cause.confidence === 'low' ? '' : ','} `;
  const both = second && [`${first.text}; ${second.text}`, `${abbreviate(first)}; ${abbreviate(second)}`];
  const [text = short, ...shorter] = [...(both ?? []), ...listForms(first)].map((variant) => lead + variant);
  return { text, shorter, ...label };
}

/** Names the symptom, unless the cause was proven. */
export function nameEndedProblem({ cause, names, findings }: IncidentSummary): Required<EntryLabel>['problem'] {
  const [worst] = sortBySeverity(findings);
  const isProven = cause !== undefined && (cause.confidence === 'high' || worst === undefined);
  const past = worst && findPastForm(worst);
  const symptom = past ? (listForms(past).at(-1) ?? past.text) : `alert ${worst?.check}`;
  return {
    subject: names.length === 0 ? 'The cluster' : listOrCount(names, 'members'),
    title: isProven ? formatCauseTitle(cause) : symptom,
  };
}

/** Findings and headlines are in the present tense, so an incident that is over keeps only titles and past forms. */
export function describeEndedIncident({ cause, names, findings }: IncidentSummary): EntryLabel {
  const toPast = (finding: Finding): Finding => {
    const { text, shorter = [text] } = findPastForm(finding) ?? { text: getCheckTitle(finding.check) };
    return { ...finding, text, shorter };
  };
  if (cause === undefined) return describeIncident({ cause, names, findings: findings.map(toPast) });
  const past = findings.filter(findPastForm).map(toPast);
  const label = describeIncident({ cause, names, findings: past });
  return past.length > 0 || fixedLabels[cause.cause] ? label : { ...label, text: label.short };
}

const findPastForm = (finding: Finding): Message | undefined =>
  finding.past ?? (findCheck(finding.check)?.isTextTenseNeutral && finding);

/** The duration of a problem that came and went includes the pauses, so every form of its label says so. */
export function markIntermittent(label: EntryLabel): EntryLabel {
  const mark = (text: string): string => `${text} (on and off)`;
  const problem = label.problem && { ...label.problem, title: `${label.problem.title}, on and off` };
  return { ...label, problem, text: mark(label.text), shorter: label.shorter?.map(mark), short: mark(label.short) };
}

const abbreviate = ({ text, shorter }: Finding): string => shorter?.[0] ?? text;

export const getCheckTitle = (check: CheckId | undefined): string => (check && findCheck(check)?.title) ?? '';
