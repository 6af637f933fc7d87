import { formatResolvedNotice } from '../alerts/event-log.ts';
import type { CheckId } from '../core/check-id.ts';
import type { Moment } from '../history/moment.ts';
import { formatSpanSeconds } from '../history/streak.ts';
import { measureWriteOutage } from '../history/write-availability.ts';
import type { EventEntry } from '../view/finding.ts';
import { maxTimelineEntries, type TimelineEntry } from '../view/timeline-entry.ts';
import { addDowntime, listDowntimeInputs, type TrackedEntry } from './add-downtime.ts';
import { createIncidentTracker } from './incidents.ts';
import { getCheckTitle, listOrCount } from './labels.ts';
import { createLoadTracker } from './load.ts';
import { createMaintenanceTimeline } from './maintenance.ts';
import { addObservations, noObservations } from './observations.ts';
import {
  addEvents,
  createEntryStore,
  type EntryLabel,
  type EntryStore,
  type OpenEntry,
  shiftEntryClock,
  type TimelineTick,
} from './open-entry.ts';

/** Returns a function that takes each sample and returns the timeline, newest first. An unchanged list is reused. */
export function createTimelineBuilder(): (tick: TimelineTick) => readonly TimelineEntry[] {
  const entries = createEntryStore();
  const maintenances = createMaintenanceTimeline(entries);
  const loads = createLoadTracker(entries);
  const incidents = createIncidentTracker(entries, maintenances);
  const snapshots = new WeakMap<OpenEntry, TrackedEntry>();
  let observations = noObservations;
  let inputs: readonly unknown[] = [];
  let list: readonly TimelineEntry[] = [];

  function takeSnapshot(entry: OpenEntry, moment: Moment): TrackedEntry {
    const alertKeys = incidents.getActiveAlerts(entry).map(({ key }) => key);
    const before = snapshots.get(entry);
    if (before && isSame(before, entry, alertKeys)) return before;
    const {
      label: { span, problem, ...texts },
      ...rest
    } = entry;
    const snapshot = { ...rest, ...texts, ...span, alertKeys };
    snapshots.set(entry, { ...snapshot, recap: recapCritical(snapshot, problem, moment) });
    return snapshots.get(entry) ?? snapshot;
  }

  function buildList({ moment }: TimelineTick): readonly TimelineEntry[] {
    const tracked = Array.from(entries.all, (entry) => takeSnapshot(entry, moment));
    const current = [...tracked, ...listDowntimeInputs(moment, observations)];
    if (current.length === inputs.length && current.every((input, index) => input === inputs[index])) return list;
    inputs = current;
    // Successive timelines share their unchanged entries.
    const earlier = new Map(list.map((entry) => [entry.id, entry]));
    const all = addDowntime(tracked, moment, observations).map((entry) => pickUnchanged(earlier.get(entry.id), entry));
    return all
      .reverse()
      .sort((a, b) => b.at - a.at)
      .slice(0, maxTimelineEntries);
  }

  return (tick) => {
    if (tick.stepMs !== 0) for (const entry of entries.all) shiftEntryClock(entry, tick.stepMs);
    observations = addObservations(observations, tick);
    maintenances.update(tick);
    incidents.assignAlerts(tick, loads.update(tick));
    for (const event of tick.events) {
      const entry =
        maintenances.findEntry(event, tick) ?? incidents.findEntry(event, tick) ?? loads.findEntry(event, tick);
      // `addDowntime` has the restarts and the elections from the history.
      if (entry || (event.category !== 'restart' && event.category !== 'leader'))
        addEvents(entry ?? upsertNote(event, entries, tick), [event]);
    }
    incidents.updateLabels(tick);
    const hasIncident = [...entries.all].some(({ kind, endedAt }) => kind === 'incident' && endedAt === undefined);
    loads.updateLabels(tick, hasIncident);
    list = buildList(tick);
    return list;
  };
}

const comparedFields = ['kind', 'severity', 'events', 'memberId'] as const;
const spanFields = ['at', 'preexisting', 'endedAt'] as const;

const isSame = (snapshot: TimelineEntry, entry: OpenEntry, alertKeys: readonly string[]): boolean =>
  comparedFields.every((field) => snapshot[field] === entry[field]) &&
  spanFields.every((field) => snapshot[field] === (entry.label.span ?? entry)[field]) &&
  snapshot.text === entry.label.text &&
  snapshot.alertKeys?.join() === alertKeys.join();

const toSignature = ({
  kind,
  severity,
  at,
  endedAt,
  text,
  events,
  omittedEvents,
  alertKeys,
  absences,
}: TimelineEntry) =>
  [
    kind,
    severity,
    at,
    endedAt,
    text,
    events.length,
    omittedEvents,
    alertKeys,
    absences?.length,
    absences?.at(-1)?.endedAt,
    absences?.at(-1)?.restarts.length,
  ].join();

const pickUnchanged = (before: TimelineEntry | undefined, entry: TimelineEntry): TimelineEntry =>
  before !== undefined && before !== entry && toSignature(before) === toSignature(entry) ? before : entry;

/** Any critical problem that has ended is an incident to report. */
function recapCritical(entry: TimelineEntry, problem: EntryLabel['problem'], moment: Moment): TimelineEntry['recap'] {
  const { severity, short, at, endedAt, preexisting, cause } = entry;
  if (severity !== 'critical' || endedAt === undefined) return undefined;
  if (problem === undefined) return { text: short };
  const seconds = (endedAt - at) / 1000;
  const { failedSeconds } = measureWriteOutage(moment, at, endedAt);
  if (failedSeconds <= seconds / 2)
    return {
      text: `${problem.subject} had a critical problem (${problem.title}) for ${formatSpanSeconds(seconds, preexisting)}, until`,
    };
  const length = formatSpanSeconds(failedSeconds, preexisting);
  const text =
    cause === 'quota-exhausted'
      ? `The database was full for ${length}`
      : `Writes failed for ${length} (${problem.title})`;
  return { text: `${text}, until`, isOutage: true };
}

/** Findings that normally accompany a membership change. */
const membershipChecks: ReadonlySet<CheckId> = new Set(['learner', 'even-members', 'member-unstarted'] as const);

/** Returns the entry for an event that belongs to no other. Similar events in quick succession share an entry. */
function upsertNote(event: EventEntry, entries: EntryStore, { view }: TimelineTick): OpenEntry {
  const { at, category, kind, text, shorter = [], subjectName } = event;
  if (category === 'notice') return upsertNotice(event, entries);
  const check = view.alerts.find(({ key }) => key === event.alertKey)?.check;
  const membership = check && membershipChecks.has(check) ? entries.findRecent('membership', at) : undefined;
  if (membership) return membership;
  const topic = check && `note ${check}`;
  const entry =
    (topic && entries.findRecent(topic, at)) ||
    entries.open(topic ?? category ?? 'note', kind === 'MARK' ? 'mark' : 'note', at);
  const events = [...entry.events, event];
  const names = events.flatMap((other) => other.subjectName ?? []);
  const prefix = subjectName === undefined ? '' : `${listOrCount(names, 'members')}${check ? ':' : ''} `;
  const short = check ? getCheckTitle(check) : (shorter.at(-1) ?? text);
  entry.label = { text: prefix + text, shorter: shorter.map((variant) => prefix + variant), short: prefix + short };
  return entry;
}

/** A problem in etcdoc itself stays open until its "resolved" event. */
function upsertNotice({ at, kind, text }: EventEntry, entries: EntryStore): OpenEntry {
  const isResolved = kind === 'OK';
  const topic = isResolved ? text : formatResolvedNotice(text);
  const entry = entries.findRecent(topic, at) ?? entries.open(topic, 'note', at);
  entry.severity = 'warning';
  entry.endedAt = isResolved ? at : undefined;
  if (!isResolved) entry.label = { text, short: text };
  return entry;
}
