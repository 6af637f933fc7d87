import { getOrCreate } from '../basics/get-or-create.ts';
import type { Message } from '../basics/message.ts';
import { changedStep } from '../basics/step.ts';
import type { Cause } from './cause.ts';
import type { Alert, EventEntry, Finding } from './finding.ts';
import type { Happening } from './happening.ts';
import { shortNames } from './short-names.ts';
import type { ClusterView } from './view.ts';

/** The view with short names of the members in all tables, charts and sentences. Commands and samples keep the whole names. */
export function withShortNames(view: ClusterView): ClusterView {
  return getOrCreate(shortViews, view, () => {
    const renamed = renamerOf(view);
    return renamed ? shortened(view, renamed) : view;
  });
}

/** The same view is drawn several times. */
const shortViews = new WeakMap<ClusterView, ClusterView>();

/** A text with the short names of the members in place of the whole ones. */
export function inShortNames(text: string, view: Pick<ClusterView, 'members'>): string {
  return renamerOf(view)?.(text) ?? text;
}

type Renamer = (text: string) => string;

/** Undefined when all names are short already. A name inside an address or a longer word is not replaced. */
function renamerOf({ members }: Pick<ClusterView, 'members'>): Renamer | undefined {
  const names = shortNames(members.flatMap(({ sample: { name } }) => (name === '' ? [] : [name])));
  const long = [...names.keys()].filter((name) => names.get(name) !== name).toSorted((a, b) => b.length - a.length);
  if (long.length === 0) return undefined;
  const either = long.map((name) => name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('|');
  const pattern = new RegExp(`(?<![\\w./@-])(?:${either})(?![\\w-]|[.:]\\w)`, 'g');
  return (text) => text.replace(pattern, (name) => names.get(name) ?? name);
}

function shortened(view: ClusterView, renamed: Renamer): ClusterView {
  const maybe = (text: string | undefined) => (text === undefined ? undefined : renamed(text));
  const shortenedText = <T extends Message & { readonly subjectName: string }>(one: T): T => ({
    ...one,
    subjectName: renamed(one.subjectName),
    text: renamed(one.text),
    shorter: one.shorter?.map(renamed),
  });
  // A cause refers to the findings that it explains by identity.
  const findings = new Map<Finding, Finding>(view.findings.map((finding) => [finding, shortenedText(finding)]));
  const cause = (one: Cause): Cause => ({
    ...one,
    subjectName: renamed(one.subjectName),
    headline: renamed(one.headline),
    brief: maybe(one.brief),
    effect: maybe(one.effect),
    why: one.why.map(renamed),
    do: one.do.map((step) => changedStep(step, renamed)),
    dont: maybe(one.dont),
    evidence: one.evidence.map(renamed),
    against: maybe(one.against),
    next: one.next.map((step) => changedStep(step, renamed)),
    explains: one.explains.map((finding) => findings.get(finding) ?? finding),
  });
  const alert = (one: Alert): Alert => ({
    ...one,
    subjectName: renamed(one.subjectName),
    finding: shortenedText(one.finding),
  });
  const event = (one: EventEntry): EventEntry => ({
    ...one,
    subjectName: maybe(one.subjectName),
    text: renamed(one.text),
    shorter: one.shorter?.map(renamed),
    cause: maybe(one.cause),
  });
  const happening = (one: Happening): Happening => ({
    ...one,
    text: renamed(one.text),
    shorter: one.shorter?.map(renamed),
    short: renamed(one.short),
    // Few are ever opened.
    get events() {
      return one.events.map(event);
    },
  });
  const { leader } = view;
  const { last } = leader;
  return {
    ...view,
    leader: {
      ...leader,
      name: maybe(leader.name),
      last: last && { ...last, from: maybe(last.from), to: maybe(last.to) },
      spans: leader.spans.map((span) => ({ ...span, name: maybe(span.name) })),
    },
    alarms: view.alarms.map((alarm) => ({ ...alarm, memberName: renamed(alarm.memberName) })),
    members: view.members.map((member) => ({ ...member, label: renamed(member.label) })),
    findings: [...findings.values()],
    causes: view.causes.map(cause),
    unmeasured: view.unmeasured?.map(shortenedText),
    alerts: view.alerts.map(alert),
    events: view.events.map(event),
    happenings: view.happenings?.map(happening),
  };
}
