import type { CheckId } from '../basics/check-id.ts';
import { listForms, trimPeriod } from '../basics/message.ts';
import { compareSeverity } from '../basics/severity.ts';
import { causeTitle, findCauseRow } from '../causes/cause-words.ts';
import { checkById } from '../checks/own-limits.ts';
import type { Cause, CauseId } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import type { Words } from './thread.ts';

/** What is told of a trouble: of one sample while it goes on, of all its samples when it is over. */
export type Trouble = {
  readonly cause: Cause | undefined;
  readonly names: readonly string[];
  /** The worst one of each check. */
  readonly findings: readonly Finding[];
};

/** A trouble by its causes and findings in one sample, together with what it was `before`. */
export function troubleOf(causes: readonly Cause[], findings: readonly Finding[], before?: Trouble): Trouble {
  const worst = new Map<CheckId, Finding>();
  for (const finding of [...(before?.findings ?? []), ...findings]) {
    const other = worst.get(finding.check);
    if (!other || !isMilder(finding, other)) worst.set(finding.check, finding);
  }
  const named = causes.filter(({ subject }) => subject !== 'cluster');
  const telling = findings.filter(({ check }) => causes[0]?.because.includes(check) ?? !before?.cause);
  const about = named.length > 0 ? named : telling.filter(({ subjectType }) => subjectType === 'member');
  const isLessSure = before?.cause !== undefined && causes[0]?.confidence === 'low';
  return {
    cause: isLessSure ? before.cause : (causes[0] ?? before?.cause),
    names: [...new Set([...(before?.names ?? []), ...about.map(({ subjectName }) => subjectName)])],
    findings: [...worst.values()],
  };
}

function isMilder(one: Finding, other: Finding): boolean {
  const beyond = ({ value = 0, threshold = value }: Finding) => Math.abs(value - threshold);
  return (compareSeverity(one.severity, other.severity) || beyond(other) - beyond(one)) > 0;
}

/** Where plain words say more than the title and the findings. */
const plainWords: Readonly<Partial<Record<CauseId, Words>>> = {
  'quota-exhausted': {
    short: 'database full',
    text: 'database full: no writes (alarm NOSPACE)',
    shorter: ['database full: no writes'],
  },
};

/** "cp-2, cp-3: slow disk, WAL fsync p99 24 ms > 10 ms". It has no tense: it stays when the trouble is over. */
export function troubleWords({ cause, names, findings }: Trouble): Words {
  const sorted = [...new Set(names)].sort();
  const who = sorted.length === 0 ? '' : `${sorted.length > 2 ? `${sorted.length} members` : sorted.join(', ')}: `;
  if (cause === undefined) {
    const [first] = findings;
    const where = first?.subjectType === 'endpoint' || first?.subjectType === 'file' ? `${first.subjectName}: ` : who;
    return {
      // A title such as "linearizable read" does not say what is wrong.
      short: `${who}${first?.shorter?.at(-1) ?? checkTitle(first?.check)}`,
      text: `${where}${first?.text}`,
      shorter: first?.shorter?.map((form) => where + form),
    };
  }
  const follows = ({ check }: Finding) => Number(!cause.because.includes(check));
  const [first, second] = findings.toSorted((a, b) => follows(a) - follows(b));
  const short = `${who}${causeTitle(cause)}`;
  const words = { short, cause: cause.cause, ...plainWords[cause.cause] };
  if (first === undefined) return { text: trimPeriod(cause.headline), ...words };
  const lead = findCauseRow(cause)?.isTitleRedundant ? who : `${short}${cause.confidence === 'low' ? '' : ','} `;
  const both = second && [`${first.text}; ${second.text}`, `${abbreviate(first)}; ${abbreviate(second)}`];
  const [text = short, ...shorter] = [...(both ?? []), ...listForms(first)].map((form) => lead + form);
  return { text, shorter, ...words };
}

const abbreviate = ({ text, shorter }: Finding): string => shorter?.[0] ?? text;

export const checkTitle = (check: CheckId | undefined): string => (check && checkById(check)?.title) ?? '';
