import { type Severity, worseSeverity } from '../basics/severity.ts';
import type { Moment } from '../history/moment.ts';
import type { EventEntry } from '../view/finding.ts';
import type { Happening } from '../view/happening.ts';
import type { ClusterView } from '../view/view.ts';

/** One sample: its view, and the events that it adds to the log. */
export type Now = { readonly moment: Moment; readonly view: ClusterView; readonly events: readonly EventEntry[] };

export type Words = Pick<Happening, 'text' | 'shorter' | 'short' | 'cause'>;

/** A happening while later samples may still change it. What has the same `topic` at the same time is one thread. */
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
  /** In the order in which they were opened. */
  readonly all: ReadonlySet<Thread>;
  /** A new thread that takes no time so far. */
  open(topic: string, kind: Thread['kind'], at: number): Thread;
  /** The last thread of a topic, if it goes on or ended at most `ms` before `at`. */
  recent(topic: string, at: number, ms?: number): Thread | undefined;
  /** Makes one thread a part of another. */
  merge(part: Thread, whole: Thread): void;
};

const keptThreads = 500;
/** What returns within this time is the same thing. */
const sameThingMs = 30_000;

export function createThreads(): Threads {
  const all = new Set<Thread>();
  let count = 0;
  return {
    all,
    open(topic, kind, at) {
      const oldest = all.size < keptThreads ? undefined : [...all].find(({ endedAt }) => endedAt !== undefined);
      if (oldest) all.delete(oldest);
      count += 1;
      const words = { text: '', short: '' };
      const thread: Thread = { id: String(count), topic, kind, at, endedAt: at, severity: 'info', words, events: [] };
      all.add(thread);
      return thread;
    },
    recent(topic, at, ms = sameThingMs) {
      const last = [...all].findLast((thread) => thread.topic === topic);
      return last && isRecent(last, at, ms) ? last : undefined;
    },
    merge(part, whole) {
      all.delete(part);
      addEvents(whole, part.events);
    },
  };
}

/** Whether it goes on, or ended at most `ms` before `at`. The wall clock may have been set back. */
export const isRecent = ({ endedAt }: Thread, at: number, ms = sameThingMs): boolean =>
  endedAt === undefined || Math.abs(at - endedAt) <= ms;

/** Of more events than this a thread keeps the first and the last ones. */
const keptEvents = 100;

export function addEvents(thread: Thread, events: readonly EventEntry[]): void {
  const all = [...thread.events, ...events].sort((a, b) => a.at - b.at);
  thread.events = all.toSpliced(keptEvents / 2, Math.max(0, all.length - keptEvents));
}

export function worsen(thread: Thread, severity: Severity): void {
  thread.severity = worseSeverity(thread.severity, severity);
}
