import { sumBy } from '../../util/math.ts';
import type { Message } from '../core/message.ts';
import { mapStep } from '../core/step.ts';
import type { Cause } from './cause.ts';
import type { Alert, EventEntry, Finding } from './finding.ts';
import type { TimelineEntry } from './timeline-entry.ts';
import type { ClusterView } from './view.ts';

/** The columns available for a name on an 80-column screen. */
const maxWidth = 10;

/** A shorter name is not clear in a sentence: "1 is down". */
const minWidth = 4;

/** Applied in order until all names fit. A step that would make two names equal is skipped. */
const shorteningSteps: readonly ((names: readonly string[]) => readonly string[])[] = [
  // K3s and RKE2 append eight random hex digits to the node name.
  (names) => names.map((name) => name.replace(/(?<=.)-[0-9a-f]{8}$/, '')),
  // Strip the domain.
  (names) => names.map((name) => name.split('.')[0] || name),
  stripSharedWords,
];

/**
 * Maps member names to unique short names. Unless all names fit, the parts that they share are removed:
 * `ip-10-0-11-23.eu-west-1.compute.internal` becomes `11-23`, and `k8s-control-plane-1` becomes `plane-1`.
 */
export function shortenNames(names: readonly string[]): ReadonlyMap<string, string> {
  const fullNames = [...new Set(names)];
  let short: readonly string[] = fullNames;
  for (const step of shorteningSteps) {
    if (allFit(short)) break;
    const next = step(short);
    if (areUnique(next)) short = next;
  }
  const truncated = allFit(short) ? short : truncateToFit(short);
  return new Map(fullNames.map((name, index) => [name, truncated[index] ?? name]));
}

/** Counts characters from U+1100 as two columns, which is accurate enough for names. */
const measureWidth = (text: string): number => sumBy([...text], (char) => (char < '\u1100' ? 1 : 2));
const allFit = (names: readonly string[]): boolean => names.every((name) => measureWidth(name) <= maxWidth);
const areUnique = (names: readonly string[]): boolean => new Set(names).size === names.length;

/** Removes the common leading and trailing words, then restores leading words while any name is too short. */
function stripSharedWords(names: readonly string[]): readonly string[] {
  // Words have even indexes, the separators between them odd ones.
  const split = names.map((name) => name.split(/([-._])/));
  const words = split.map((parts) => parts.filter((_, index) => index % 2 === 0));
  const soleName = names.length === 1 ? words[0] : undefined;
  const prefixCount = soleName ? soleName.length - 1 : countSharedWords(words);
  const suffixCount = soleName ? 0 : countSharedWords(words.map((nameWords) => nameWords.toReversed()));
  const sliceFrom = (first: number) =>
    split.map((parts, index) => {
      const count = words[index]?.length ?? 0;
      const start = Math.min(first, count - 1);
      return parts.slice(2 * start, 2 * Math.max(start + 1, count - suffixCount) - 1).join('');
    });
  let short = sliceFrom(prefixCount);
  for (let first = prefixCount - 1; first >= 0 && short.some((name) => measureWidth(name) < minWidth); first -= 1) {
    const longer = sliceFrom(first);
    if (!allFit(longer)) break;
    short = longer;
  }
  return short;
}

/** Counts the leading words that all names share. A name that runs out of words is ignored. */
function countSharedWords(names: readonly (readonly string[])[]): number {
  for (let count = 0; ; count += 1) {
    const next = names.flatMap((words) => words[count] ?? []);
    if (next.length < 2 || new Set(next).size > 1) return count;
  }
}

/** Cuts the end, the start or the middle of long names, whichever first keeps them unique. */
function truncateToFit(names: readonly string[]): readonly string[] {
  const width = maxWidth - 1;
  for (const tail of [0, width, ...Array.from({ length: width - 1 }, (_, index) => index + 1)]) {
    const truncated = names.map((name) => elideMiddle(name, width - tail, tail));
    if (areUnique(truncated)) return truncated;
  }
  return names.map((name, index) => {
    const suffix = `~${index + 1}`;
    return takeColumns([...name], maxWidth - suffix.length) + suffix;
  });
}

function elideMiddle(name: string, head: number, tail: number): string {
  if (measureWidth(name) <= maxWidth) return name;
  const characters = [...name];
  const end = [...takeColumns(characters.toReversed(), tail)].toReversed().join('');
  return `${takeColumns(characters, head)}~${end}`;
}

function takeColumns(characters: readonly string[], columns: number): string {
  let result = '';
  for (const character of characters) {
    if (measureWidth(result + character) > columns) break;
    result += character;
  }
  return result;
}

/** Shortens the member names in all tables, charts and messages. Commands and samples keep the full names. */
export function shortenViewNames(view: ClusterView): ClusterView {
  return shortViews.getOrInsertComputed(view, () => {
    const rename = createRenamer(view);
    return rename ? renameMembers(view, rename) : view;
  });
}

/** Cached, because the same view is rendered several times. */
const shortViews = new WeakMap<ClusterView, ClusterView>();

export function shortenNamesInText(text: string, view: Pick<ClusterView, 'members'>): string {
  return createRenamer(view)?.(text) ?? text;
}

/** Commands, documents and the word that confirms an action need the full names. */
const verbatimKeys: ReadonlySet<string> = new Set(['command', 'short', 'document', 'data', 'confirm']);

/** Shortens the member names in all prose of a result that is about to be printed as text. */
export function shortenNamesInResult<T>(result: T, view: Pick<ClusterView, 'members'> | undefined): T {
  const rename = view && createRenamer(view);
  if (rename === undefined) return result;
  const visit = (value: unknown): unknown => {
    if (typeof value === 'string') return rename(value);
    if (Array.isArray(value)) return value.map(visit);
    if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [key, verbatimKeys.has(key) ? item : visit(item)]),
    );
  };
  return visit(result) as T;
}

type Renamer = (text: string) => string;

/** Returns undefined if all names are already short. A name inside an address, a setting or a longer word stays. */
function createRenamer({ members }: Pick<ClusterView, 'members'>): Renamer | undefined {
  const names = shortenNames(members.flatMap(({ sample: { name } }) => (name === '' ? [] : [name])));
  const long = [...names.keys()].filter((name) => names.get(name) !== name).toSorted((a, b) => b.length - a.length);
  if (long.length === 0) return undefined;
  const alternatives = long.map((name) => RegExp.escape(name)).join('|');
  const pattern = new RegExp(`(?<![\\w./@=-])(?:${alternatives})(?![\\w=-]|[.:]\\w)`, 'g');
  return (text) => text.replace(pattern, (name) => names.get(name) ?? name);
}

function renameMembers(view: ClusterView, rename: Renamer): ClusterView {
  const renameOptional = (text: string | undefined) => (text === undefined ? undefined : rename(text));
  const mapMessage = <T extends Message & { readonly subjectName: string }>(item: T): T => ({
    ...item,
    subjectName: rename(item.subjectName),
    text: rename(item.text),
    shorter: item.shorter?.map(rename),
  });
  // A cause refers to the findings that it explains by identity.
  const findings = new Map<Finding, Finding>(
    view.findings.map((finding) => [
      finding,
      { ...mapMessage(finding), remedy: mapStep(finding.remedy, rename), evidence: finding.evidence?.map(rename) },
    ]),
  );
  const mapCause = (item: Cause): Cause => ({
    ...item,
    subjectName: rename(item.subjectName),
    headline: rename(item.headline),
    brief: renameOptional(item.brief),
    effect: renameOptional(item.effect),
    why: item.why.map(rename),
    do: item.do.map((step) => mapStep(step, rename)),
    dont: renameOptional(item.dont),
    evidence: item.evidence.map(rename),
    against: renameOptional(item.against),
    next: item.next.map((step) => mapStep(step, rename)),
    explains: item.explains.map((finding) => findings.get(finding) ?? finding),
  });
  const mapAlert = (item: Alert): Alert => ({
    ...item,
    subjectName: rename(item.subjectName),
    finding: mapMessage(item.finding),
  });
  const mapEvent = (item: EventEntry): EventEntry => ({
    ...item,
    subjectName: renameOptional(item.subjectName),
    text: rename(item.text),
    shorter: item.shorter?.map(rename),
    cause: renameOptional(item.cause),
  });
  const mapEntry = (item: TimelineEntry): TimelineEntry => ({
    ...item,
    text: rename(item.text),
    shorter: item.shorter?.map(rename),
    short: rename(item.short),
    recap: item.recap && { ...item.recap, text: rename(item.recap.text), details: item.recap.details?.map(rename) },
    // Lazy, because few entries are ever expanded.
    get events() {
      return item.events.map(mapEvent);
    },
  });
  const { leader } = view;
  const { last } = leader;
  return {
    ...view,
    leader: {
      ...leader,
      name: renameOptional(leader.name),
      last: last && { ...last, from: renameOptional(last.from), to: renameOptional(last.to) },
      spans: leader.spans.map((span) => ({ ...span, name: renameOptional(span.name) })),
    },
    alarms: view.alarms.map((alarm) => ({ ...alarm, memberName: rename(alarm.memberName) })),
    members: view.members.map((member) => ({ ...member, label: rename(member.label) })),
    findings: [...findings.values()],
    causes: view.causes.map(mapCause),
    unmeasured: view.unmeasured?.map(mapMessage),
    alerts: view.alerts.map(mapAlert),
    events: view.events.map(mapEvent),
    timeline: view.timeline?.map(mapEntry),
  };
}
