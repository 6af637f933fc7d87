import { lookBackSeconds } from '../sample/past-sample.ts';
import type { TimelineEntry } from '../view/timeline-entry.ts';
import type { ClusterView } from '../view/view.ts';

/** The entries that have ended within the window, newest first, whether they were watched or read. */
export const listRecentEntries = ({ timeline = [], at }: ClusterView): readonly TimelineEntry[] =>
  timeline.filter(({ endedAt }) => endedAt !== undefined && at - endedAt < lookBackSeconds * 1000);

/** A crash loop looks healthy between its first exits, so a failure this recent comes before an older outage. */
const freshMs = 60_000;

/** Sentences about the last outage and the last failure, the more important first. */
export function recapRecentPast(view: ClusterView, maxSeconds: number): readonly string[] {
  const entries = listRecentEntries(view)
    .filter(({ recap, endedAt = 0 }) => recap !== undefined && view.at - endedAt < maxSeconds * 1000)
    .sort((a, b) => (b.endedAt ?? 0) - (a.endedAt ?? 0));
  const [last] = entries;
  if (last === undefined) return [];
  const outage = entries.find(({ recap }) => recap?.isOutage) ?? last;
  const getAgeMs = ({ endedAt = 0 }: TimelineEntry) => view.at - endedAt;
  const named = new Set(getAgeMs(last) < freshMs ? [last, outage] : [outage, last]);
  return [...named].map((entry) => `${entry.recap?.text} ${formatAge(getAgeMs(entry))} ago`);
}

/** Rounding to whole minutes keeps line 1 from changing on every refresh. */
const formatAge = (ms: number): string =>
  ms < 60_000 ? `${Math.max(1, Math.floor(ms / 1000))}s` : `${Math.floor(ms / 60_000)}m`;
