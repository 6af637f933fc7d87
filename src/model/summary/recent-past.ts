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

/** The last failure that has ended, and the last outage of the window if that is another. The first matters more. */
function listLastIncidents({ timeline = [], at }: ClusterView): readonly TimelineEntry[] {
  const ended = timeline.filter(({ recap }) => recap !== undefined).sort((a, b) => (b.endedAt ?? 0) - (a.endedAt ?? 0));
  const outage = ended.find(({ recap }) => recap?.isOutage);
  const last = ended.find((entry) => !ended.some((other) => isAfterEffect(entry, other)));
  if (last === undefined) return [];
  if (outage === undefined || at - (outage.endedAt ?? 0) >= lookBackSeconds * 1000) return [last];
  return [...new Set(at - (last.endedAt ?? 0) < freshMs ? [last, outage] : [outage, last])];
}

/** An outage includes the absences around it, and any incident includes shorter alerts at its end. */
function isAfterEffect(entry: TimelineEntry, other: TimelineEntry): boolean {
  const [{ at, endedAt = at }, { at: from, endedAt: to = from }] = [entry, other];
  if (entry.recap?.isOutage || at > to + walClockErrorMs || endedAt < to || endedAt > to + afterEffectMs) return false;
  return other.recap?.isOutage === true || (entry.subject === undefined && endedAt - at < to - from);
}

/** Sentences about the last incidents that ended within `maxSeconds`. */
export const recapRecentPast = (view: ClusterView, maxSeconds: number): readonly string[] =>
  listLastIncidents(view)
    .filter(({ endedAt = 0 }) => view.at - endedAt < maxSeconds * 1000)
    .map((entry) => toSentence(entry, view));

/** The row that every state has. It starts with the time at which the first of its incidents began. */
export function describeLastIncident(view: ClusterView): Message | undefined {
  const [first, second] = listLastIncidents(view);
  if (first === undefined) return undefined;
  const main = toSentence(first, view);
  const { details, isBound } = first.recap ?? {};
  const long = `${isBound ? '' : `${formatClock(first.at)} `}${main}`;
  const own = [...(details ? [`${long}: ${details}`] : []), long, main];
  const toBrief = (entry: TimelineEntry) =>
    `${entry.short}, ${entry.recap?.isBound ? 'within' : 'until'} ${formatAge(entry, view)} ago`;
  const both = second
    ? [...own.map((form) => `${form}. ${toSentence(second, view)}`), `${toBrief(first)}; ${toBrief(second)}`]
    : [];
  const [text = main, ...shorter] = [...both, ...own, toBrief(first)];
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
