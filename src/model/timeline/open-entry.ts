import { maxSeverity, type Severity } from '../core/severity.ts';
import type { Moment } from '../history/moment.ts';
import { shiftTimes } from '../history/store/elapsed-time.ts';
import type { EventEntry } from '../view/finding.ts';
import { maxTimelineEntries, type TimelineEntry } from '../view/timeline-entry.ts';
import type { ClusterView } from '../view/view.ts';

/** One sample with its view and its new events. */
export type TimelineTick = {
  readonly moment: Moment;
  readonly view: ClusterView;
  readonly events: readonly EventEntry[];
  /** How far the wall clock was set with this sample. Each remembered time moves by as much. */
  readonly stepMs: number;
};

export type EntrySpan = Required<Pick<TimelineEntry, 'at' | 'endedAt' | 'preexisting'>>;

export type EntryLabel = Pick<TimelineEntry, 'text' | 'shorter' | 'short' | 'cause' | 'recap'> & {
  /** The time of the thing that the label names, if the entry groups more than that. The timeline shows this time. */
  readonly span?: EntrySpan | undefined;
  /** The parts of the recap of an incident that has ended. */
  readonly problem?: { readonly subject: string; readonly title: string } | undefined;
};

/** A timeline entry that later samples can still change. Concurrent events with the same `topic` share one. */
export type OpenEntry = {
  readonly id: string;
  readonly topic: string;
  kind: TimelineEntry['kind'];
  at: number;
  preexisting?: boolean | undefined;
  endedAt: number | undefined;
  severity: Severity;
  label: EntryLabel;
  events: readonly EventEntry[];
  omittedEvents?: number | undefined;
  memberId?: string | undefined;
};

export type EntryStore = {
  /** In order of creation. */
  readonly all: ReadonlySet<OpenEntry>;
  /** Creates an entry with zero duration. */
  open(topic: string, kind: OpenEntry['kind'], at: number): OpenEntry;
  /** The topic's last entry, if it is ongoing or ended at most `ms` before `at`. */
  findRecent(topic: string, at: number, ms?: number): OpenEntry | undefined;
  merge(source: OpenEntry, target: OpenEntry): void;
};

/** A recurrence within this time continues the same entry. */
const mergeWindowMs = 30_000;

export function createEntryStore(): EntryStore {
  const all = new Set<OpenEntry>();
  let count = 0;
  return {
    all,
    open(topic, kind, at) {
      const oldest = all.size < maxTimelineEntries ? undefined : [...all].find(({ endedAt }) => endedAt !== undefined);
      if (oldest) all.delete(oldest);
      count += 1;
      const label = { text: '', short: '' };
      const id = String(count);
      const entry: OpenEntry = { id, topic, kind, at, endedAt: at, severity: 'info', label, events: [] };
      all.add(entry);
      return entry;
    },
    findRecent(topic, at, ms = mergeWindowMs) {
      const last = [...all].findLast((entry) => entry.topic === topic);
      return last && isRecentEntry(last, at, ms) ? last : undefined;
    },
    merge(source, target) {
      all.delete(source);
      addEvents(target, source.events, source.omittedEvents);
    },
  };
}

/** Whether the entry is ongoing or ended within `ms` of `at`. */
export const isRecentEntry = ({ endedAt }: OpenEntry, at: number, ms = mergeWindowMs): boolean =>
  endedAt === undefined || Math.abs(at - endedAt) <= ms;

/** Beyond this count, an entry drops events from the middle. */
const maxEvents = 100;

export function addEvents(entry: OpenEntry, events: readonly EventEntry[], alreadyOmitted = 0): void {
  const sorted = [...entry.events, ...events].sort((a, b) => a.at - b.at);
  const excess = Math.max(0, sorted.length - maxEvents);
  entry.events = sorted.toSpliced(maxEvents / 2, excess);
  entry.omittedEvents = (entry.omittedEvents ?? 0) + alreadyOmitted + excess;
}

export function shiftEntryClock(entry: OpenEntry, ms: number): void {
  const { label, events } = entry;
  Object.assign(entry, shiftTimes(entry, ms));
  entry.label = { ...label, span: label.span && shiftTimes(label.span, ms) };
  entry.events = events.map((event) => shiftTimes(event, ms));
}

export function raiseSeverity(entry: OpenEntry, severity: Severity): void {
  entry.severity = maxSeverity(entry.severity, severity);
}
