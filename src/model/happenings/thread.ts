import { type Severity, worseSeverity } from '../basics/severity.ts';
import type { Moment } from '../history/moment.ts';
import type { EventEntry } from '../view/finding.ts';
import type { Happening } from '../view/happening.ts';
import type { ClusterView } from '../view/view.ts';

/** One sample with its view and its new events. */
export type Now = { readonly moment: Moment; readonly view: ClusterView; readonly events: readonly EventEntry[] };

export type Words = Pick<Happening, 'text' | 'shorter' | 'short' | 'cause'>;

/** A timeline entry that later samples can still change. Concurrent events with the same `topic` share one. */
export type Thread = {
  readonly id: string;
  readonly topic: string;
  kind: Happening['kind'];
  at: number;
  wasFound?: boolean | undefined;
  endedAt: number | undefined;
  severity: Severity;
  words: Words;
  events: readonly EventEntry[];
};

export type Threads = {
  /** In order of creation. */
  readonly all: ReadonlySet<Thread>;
  /** Creates an entry with zero duration. */
  open(topic: string, kind: Thread['kind'], at: number): Thread;
  /** The topic's last entry, if it is ongoing or ended at most `ms` before `at`. */
  recent(topic: string, at: number, ms?: number): Thread | undefined;
  merge(source: Thread, target: Thread): void;
};

const maxEntries = 500;
/** A recurrence within this time continues the same entry. */
const mergeWindowMs = 30_000;

export function createThreads(): Threads {
  const all = new Set<Thread>();
  let count = 0;
  return {
    all,
    open(topic, kind, at) {
      const oldest = all.size < maxEntries ? undefined : [...all].find(({ endedAt }) => endedAt !== undefined);
      if (oldest) all.delete(oldest);
      count += 1;
      const label = { text: '', short: '' };
      const id = String(count);
      const entry: Thread = { id, topic, kind, at, endedAt: at, severity: 'info', words: label, events: [] };
      all.add(entry);
      return entry;
    },
    recent(topic, at, ms = mergeWindowMs) {
      const last = [...all].findLast((entry) => entry.topic === topic);
      return last && isRecent(last, at, ms) ? last : undefined;
    },
    merge(source, target) {
      all.delete(source);
      addEvents(target, source.events);
    },
  };
}

/** Whether the entry is ongoing or ended within `ms` of `at`, in either direction because clocks can be set back. */
export const isRecent = ({ endedAt }: Thread, at: number, ms = mergeWindowMs): boolean =>
  endedAt === undefined || Math.abs(at - endedAt) <= ms;

/** Beyond this count, an entry drops events from the middle. */
const maxEvents = 100;

export function addEvents(entry: Thread, events: readonly EventEntry[]): void {
  const sorted = [...entry.events, ...events].sort((a, b) => a.at - b.at);
  entry.events = sorted.toSpliced(maxEvents / 2, Math.max(0, sorted.length - maxEvents));
}

export function worsen(entry: Thread, severity: Severity): void {
  entry.severity = worseSeverity(entry.severity, severity);
}
