import { noticeOver } from '../alerts/event-log.ts';
import type { CheckId } from '../basics/check-id.ts';
import type { EventEntry } from '../view/finding.ts';
import type { Happening } from '../view/happening.ts';
import { createLoads } from './loads.ts';
import { createMaintenances } from './maintenances.ts';
import { addEvents, createThreads, type Now, type Thread, type Threads, type Words } from './thread.ts';
import { checkTitle } from './trouble-words.ts';
import { createTroubles } from './troubles.ts';
import { fewNames, wordsOf } from './words.ts';

/** Returns a function that takes each sample and returns the timeline, newest first. An unchanged list is reused. */
export function createHappenings(): (tick: Now) => readonly Happening[] {
  const entries = createThreads();
  const maintenances = createMaintenances(entries);
  const loads = createLoads(entries);
  const incidents = createTroubles(entries, maintenances);
  const snapshots = new WeakMap<Thread, Happening>();
  let list: readonly Happening[] = [];

  function buildList(): readonly Happening[] {
    let hasChanged = list.length !== entries.all.size;
    const current = Array.from(entries.all, (entry): Happening => {
      const alertKeys = incidents.alertsOf(entry).map(({ key }) => key);
      const before = snapshots.get(entry);
      if (before && isSame(before, entry, alertKeys)) return before;
      const { topic: _, words, ...rest } = entry;
      const snapshot = { ...rest, ...words, alertKeys };
      snapshots.set(entry, snapshot);
      hasChanged = true;
      return snapshot;
    });
    return hasChanged ? current.reverse().sort((a, b) => b.at - a.at) : list;
  }

  return (tick) => {
    maintenances.update(tick);
    incidents.place(tick, loads.update(tick));
    for (const event of tick.events) {
      const entry =
        maintenances.threadOf(event, tick) ??
        incidents.threadOf(event, tick) ??
        loads.threadOf(event, tick) ??
        noteOf(event, entries, tick);
      addEvents(entry, [event]);
    }
    incidents.tell(tick);
    const hasIncident = [...entries.all].some(({ kind, endedAt }) => kind === 'trouble' && endedAt === undefined);
    loads.tell(tick, hasIncident);
    list = buildList();
    return list;
  };
}

const comparedFields = ['kind', 'at', 'wasFound', 'endedAt', 'severity', 'events'] as const;

const isSame = (snapshot: Happening, entry: Thread, alertKeys: readonly string[]): boolean =>
  comparedFields.every((field) => snapshot[field] === entry[field]) &&
  snapshot.text === entry.words.text &&
  snapshot.alertKeys?.join() === alertKeys.join();

/** Findings that normally accompany a membership change. */
const membershipChecks: ReadonlySet<CheckId> = new Set(['learner', 'even-members', 'member-unstarted'] as const);

/** Returns the entry for an event that belongs to no other. Similar events in quick succession share an entry. */
export function noteOf(event: EventEntry, entries: Threads, { view }: Now): Thread {
  const { at, about, kind, text, shorter = [], subjectName } = event;
  if (about === 'notice') return upsertNotice(event, entries);
  const check = view.alerts.find(({ key }) => key === event.alertKey)?.check;
  const membership = check && membershipChecks.has(check) ? entries.recent('membership', at) : undefined;
  if (membership) return membership;
  // If the leader changes become an incident, it continues this entry.
  const topic = about === 'leader' ? 'leader-flapping' : check && `note ${check}`;
  const entry =
    (topic && entries.recent(topic, at)) ||
    entries.open(topic ?? about ?? 'note', kind === 'MARK' ? 'mark' : 'note', at);
  if (entry.kind === 'trouble') return entry;
  const events = [...entry.events, event];
  const names = events.flatMap((other) => other.subjectName ?? []);
  const prefix = subjectName === undefined ? '' : `${fewNames(names, 'members')}${check ? ':' : ''} `;
  if (about === 'leader') {
    entry.endedAt = at;
    entry.words = describeLeaderChanges(events.length, event, view.leader.name);
  } else {
    const short = check ? checkTitle(check) : (shorter.at(-1) ?? text);
    entry.words = { text: prefix + text, shorter: shorter.map((form) => prefix + form), short: prefix + short };
  }
  return entry;
}

function describeLeaderChanges(changes: number, { text, shorter = [] }: EventEntry, leader = 'another member'): Words {
  if (changes > 1) return wordsOf(`leader changed ${changes} times`, [`last to ${leader}`]);
  return { short: `${leader} became leader`, text: shorter[0] ?? text };
}

/** A problem in etcdoc itself stays open until its "resolved" event. */
function upsertNotice({ at, kind, text }: EventEntry, entries: Threads): Thread {
  const isResolved = kind === 'OK';
  const topic = isResolved ? text : noticeOver(text);
  const entry = entries.recent(topic, at) ?? entries.open(topic, 'note', at);
  entry.severity = 'warning';
  entry.endedAt = isResolved ? at : undefined;
  if (!isResolved) entry.words = { text, short: text };
  return entry;
}
