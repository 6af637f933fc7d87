import { formatClock } from '../../util/time.ts';
import type { Message } from '../core/message.ts';
import { walClockErrorMs } from '../history/past/wal-clock.ts';
import { lookBackSeconds } from '../sample/past-sample.ts';
import type { TimelineEntry } from '../view/timeline-entry.ts';
import type { ClusterView } from '../view/view.ts';

/** The entries that have ended within the window, newest first, whether they were watched or read. */
export const listRecentEntries = ({ timeline = [], at }: ClusterView): readonly TimelineEntry[] =>
  timeline.filter(({ endedAt }) => endedAt !== undefined && at - endedAt < lookBackSeconds * 1000);

/** A crash loop looks healthy between its first exits, so a failure this recent comes before an older outage. */
const freshMs = 60_000;
/** What ends this soon after an incident can be part of it. */
const afterEffectMs = 60_000;

const maxIncidents = 3;

/** The last failure that has ended, the window's last outage and each member's last absence, the main one first. */
function listLastIncidents({ timeline = [], at }: ClusterView): readonly TimelineEntry[] {
  const ended = timeline.filter(({ recap }) => recap !== undefined).sort((a, b) => (b.endedAt ?? 0) - (a.endedAt ?? 0));
  const isOwn = (entry: TimelineEntry) => !ended.some((other) => isAfterEffect(entry, other));
  const last = ended.find(isOwn);
  if (last === undefined) return [];
  const recent = ended.filter(({ endedAt = 0 }) => at - endedAt < lookBackSeconds * 1000);
  const outage = recent.find(({ recap }) => recap?.isOutage) ?? last;
  const byMember = Map.groupBy(
    recent.filter(({ subject }) => subject === 'member'),
    ({ absences }) => absences?.[0]?.memberId,
  );
  const members = [...byMember.values()].flatMap((own) => own.slice(0, 1).filter(isOwn));
  const main = at - (last.endedAt ?? 0) < freshMs ? [last, outage] : [outage, last];
  return [...new Set([...main, ...members])].slice(0, maxIncidents);
}

/** An outage includes the absences around it, and any incident includes shorter alerts at its end. */
function isAfterEffect(entry: TimelineEntry, other: TimelineEntry): boolean {
  const [{ at, endedAt = at }, { at: from, endedAt: to = from }] = [entry, other];
  if (entry.recap?.isOutage || at > to + walClockErrorMs || endedAt < from || endedAt > to + afterEffectMs)
    return false;
  return other.recap?.isOutage === true || (entry.subject === undefined && endedAt - at < to - from);
}

/** A sentence about the main incident among those that ended within `maxSeconds`. */
export function recapRecentPast(view: ClusterView, maxSeconds: number): string | undefined {
  const entry = listLastIncidents(view).find(({ endedAt = 0 }) => view.at - endedAt < maxSeconds * 1000);
  return entry && toSentence(entry, view);
}

/** The row that every state has. It starts with the time at which the first of its incidents began. */
export function describeLastIncident(view: ClusterView): Message | undefined {
  const incidents = listLastIncidents(view);
  const [first] = incidents;
  if (first === undefined) return undefined;
  const { details = [], isBound } = first.recap ?? {};
  const [main = '', ...others] = incidents.map((entry) => toSentence(entry, view));
  const dated = isBound ? main : `${formatClock(first.at)} ${main}`;
  const own = [...details.flatMap((members) => [`${dated}: ${members}`, `${main}: ${members}`]), dated, main];
  const briefs = incidents.map(
    (entry) => `${entry.short}, ${entry.recap?.isBound ? 'within' : 'until'} ${formatAge(entry, view)} ago`,
  );
  // An outage must not be dropped for the details of something else.
  const hasLaterOutage = incidents[1]?.recap?.isOutage === true;
  const counts = others.map((_, index) => others.length - index);
  const [text = main, ...shorter] = [
    ...counts.flatMap((count) => own.slice(0, 2).map((form) => [form, ...others.slice(0, count)].join('. '))),
    ...(hasLaterOutage ? [briefs.slice(0, 2).join('; ')] : []),
    ...own,
    ...briefs.slice(0, 1),
    `see Events, ${formatAge(first, view)} ago`,
  ];
  return { text, shorter };
}

const toSentence = (entry: TimelineEntry, view: ClusterView): string =>
  `${entry.recap?.text} ${formatAge(entry, view)} ago`;

/** Rounding to whole minutes keeps the row from changing on every refresh. A bound is rounded up. */
function formatAge({ endedAt = 0, recap }: TimelineEntry, { at }: ClusterView): string {
  const round = recap?.isBound ? Math.ceil : Math.floor;
  const seconds = Math.max(1, round((at - endedAt) / 1000));
  if (seconds < 60) return `${seconds}s`;
  return seconds < 2 * 3600 ? `${round(seconds / 60)}m` : `${round(seconds / 3600)}h`;
}
