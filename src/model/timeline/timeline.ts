import { formatResolvedNotice } from '../alerts/event-log.ts';
import type { CheckId } from '../core/check-id.ts';
import type { EventEntry } from '../view/finding.ts';
import type { TimelineEntry } from '../view/timeline-entry.ts';
import { downtimeTopic } from './downtime.ts';
import { createIncidentTracker } from './incidents.ts';
import { describeLeaderChanges, getCheckTitle, listOrCount } from './labels.ts';
import { createLoadTracker } from './load.ts';
import { createMaintenanceTimeline } from './maintenance.ts';
import {
  addEvents,
  createEntryStore,
  type EntryStore,
  type OpenEntry,
  shiftEntryClock,
  type TimelineTick,
} from './open-entry.ts';
import { outageTopic } from './outages.ts';
import { addPastEntries } from './past.ts';

/** Returns a function that takes each sample and returns the timeline, newest first. An unchanged list is reused. */
export function createTimelineBuilder(): (tick: TimelineTick) => readonly TimelineEntry[] {
  const entries = createEntryStore();
  const maintenances = createMaintenanceTimeline(entries);
  const loads = createLoadTracker(entries);
  const incidents = createIncidentTracker(entries, maintenances);
  const snapshots = new WeakMap<OpenEntry, TimelineEntry>();
  let list: readonly TimelineEntry[] = [];

  function buildList(): readonly TimelineEntry[] {
    let hasChanged = list.length !== entries.all.size;
    const current = Array.from(entries.all, (entry): TimelineEntry => {
      const alertKeys = incidents.getActiveAlerts(entry).map(({ key }) => key);
      const before = snapshots.get(entry);
      if (before && isSame(before, entry, alertKeys)) return before;
      const { topic, label, ...rest } = entry;
      const { span, ...texts } = label;
      const isDowntime = topic === downtimeTopic || topic === outageTopic;
      const snapshot = { ...rest, ...texts, ...span, alertKeys, isDowntime };
      snapshots.set(entry, snapshot);
      hasChanged = true;
      return snapshot;
    });
    return hasChanged ? current.reverse().sort((a, b) => b.at - a.at) : list;
  }

  return (tick) => {
    if (tick.stepMs !== 0) for (const entry of entries.all) shiftEntryClock(entry, tick.stepMs);
    const past = tick.moment.changes('past').at(-1);
    if (past?.sampleNumber === tick.moment.sampleNumber) addPastEntries(past.value, entries, tick);
    maintenances.update(tick);
    incidents.assignAlerts(tick, loads.update(tick));
    for (const event of tick.events) {
      const entry =
        maintenances.findEntry(event, tick) ??
        incidents.findEntry(event, tick) ??
        loads.findEntry(event, tick) ??
        upsertNote(event, entries, tick);
      addEvents(entry, [event]);
    }
    incidents.updateLabels(tick);
    const hasIncident = [...entries.all].some(({ kind, endedAt }) => kind === 'incident' && endedAt === undefined);
    loads.updateLabels(tick, hasIncident);
    list = buildList();
    return list;
  };
}

const comparedFields = ['kind', 'severity', 'events'] as const;
const spanFields = ['at', 'preexisting', 'endedAt'] as const;

const isSame = (snapshot: TimelineEntry, entry: OpenEntry, alertKeys: readonly string[]): boolean =>
  comparedFields.every((field) => snapshot[field] === entry[field]) &&
  spanFields.every((field) => snapshot[field] === (entry.label.span ?? entry)[field]) &&
  snapshot.text === entry.label.text &&
  snapshot.alertKeys?.join() === alertKeys.join();

/** Findings that normally accompany a membership change. */
const membershipChecks: ReadonlySet<CheckId> = new Set(['learner', 'even-members', 'member-unstarted'] as const);

/** Returns the entry for an event that belongs to no other. Similar events in quick succession share an entry. */
function upsertNote(event: EventEntry, entries: EntryStore, { view }: TimelineTick): OpenEntry {
  const { at, category, kind, text, shorter = [], subjectName } = event;
  if (category === 'notice') return upsertNotice(event, entries);
  const check = view.alerts.find(({ key }) => key === event.alertKey)?.check;
  const membership = check && membershipChecks.has(check) ? entries.findRecent('membership', at) : undefined;
  if (membership) return membership;
  // If the leader changes become an incident, it continues this entry.
  const topic = category === 'leader' ? 'leader-flapping' : check && `note ${check}`;
  const entry =
    (topic && entries.findRecent(topic, at)) ||
    entries.open(topic ?? category ?? 'note', kind === 'MARK' ? 'mark' : 'note', at);
  if (entry.kind === 'incident') return entry;
  const events = [...entry.events, event];
  const names = events.flatMap((other) => other.subjectName ?? []);
  const prefix = subjectName === undefined ? '' : `${listOrCount(names, 'members')}${check ? ':' : ''} `;
  if (category === 'leader') {
    entry.endedAt = at;
    entry.label = describeLeaderChanges(events.length + (entry.omittedEvents ?? 0), event, view.leader.name);
  } else {
    const short = check ? getCheckTitle(check) : (shorter.at(-1) ?? text);
    entry.label = { text: prefix + text, shorter: shorter.map((variant) => prefix + variant), short: prefix + short };
  }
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
