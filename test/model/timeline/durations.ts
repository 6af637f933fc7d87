import { expect } from 'vitest';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import type { TimelineEntry } from '../../../src/model/view/timeline-entry.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { formatDuration } from '../../../src/util/format.ts';
import { formatClock } from '../../../src/util/time.ts';

const formatSpan = ({ at, endedAt }: TimelineEntry, now: number): string =>
  formatDuration(Math.max(1, Math.round(((endedAt ?? now) - at) / 1000)));

/** Asserts that each timeline entry has the start and the duration of the event that its short text names. */
export function expectConsistentDurations(view: ClusterView): void {
  for (const entry of view.timeline ?? []) {
    if (entry.endedAt === undefined) expectOngoing(entry, view);
    else expectEnded(entry, view);
  }
}

function expectOngoing({ short, text, at }: TimelineEntry, view: ClusterView): void {
  const since = /^No writes[\w ]* since ([\d:]+)/.exec(getDiagnosis(view).effect)?.[1];
  const outage = view.quorum.state === 'lost' ? 'quorum lost' : 'database full';
  if (since && short === outage) expect(formatClock(at), text).toBe(since);
  if (!/ (down|not responding|rebooting as planned)$/.test(short)) return;
  // None of the named members has responded since the entry began.
  for (const { label, ageSeconds, access } of view.members)
    if (access === 'down' && ageSeconds !== undefined && short.split(' ').includes(label))
      expect((view.at - at) / 1000, text).toBeLessThanOrEqual(ageSeconds + 5);
}

function expectEnded(entry: TimelineEntry, view: ClusterView): void {
  const { short, text, at } = entry;
  const stated = /^(?:quorum lost for|cluster unreachable for|[^:]*re(?:start|boot)ed[^:]*: down) (\d\w+)/.exec(text);
  if (stated) expect(formatSpan(entry, view.at), text).toBe(stated[1]);
  const losses = view.alerts.filter(({ check }) => check === 'quorum-lost');
  if (short === 'quorum was lost' && losses.every(({ flaps }) => flaps === 0))
    expect(
      losses.map(({ raisedAt, clearedAt }) => [raisedAt, clearedAt]),
      text,
    ).toContainEqual([at, entry.endedAt]);
}
