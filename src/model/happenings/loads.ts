import { activityAt } from '../causes/activity.ts';
import { type Burst, burstOf } from '../causes/burst.ts';
import { isUnusedCluster } from '../causes/unusual-load.ts';
import type { CauseId } from '../view/cause.ts';
import type { EventEntry } from '../view/finding.ts';
import { mainWriter } from '../view/main-writer.ts';
import { type Load, loadWords } from './load-words.ts';
import { isRecent, type Now, type Thread, type Threads, worsen } from './thread.ts';
import { wordsOf } from './words.ts';

/** The threads of what clients do: drains, rollouts, bursts, and their silence. */
export type Loads = {
  /** Returns the thread of more writes than usual, while there are. */
  update(now: Now): Thread | undefined;
  /** The drain that the cordon or uncordon of a node without a member is a part of. */
  threadOf(event: EventEntry, now: Now): Thread | undefined;
  /** Gives them their words, once it is known whether something is wrong in this sample. */
  tell(now: Now, hasTrouble: boolean): void;
};

/** An uncordon so soon after the drain is its last step. */
const uncordonMs = 120_000;
/** What a burst is may show only this much after its begin. */
const unclearMs = 45_000;
const togetherMs = 10_000;

export function createLoads(threads: Threads): Loads {
  let writes: Load | undefined;
  let reads: Load | undefined;
  let drain: Load | undefined;
  let silence: Thread | undefined;

  function begin(kind: Load['kind'], at: number, before: Load | undefined): Load {
    if (before) end(before);
    const thread = threads.open('load', 'load', at);
    return { thread, kind, names: new Set(), lastAt: at, hadTrouble: false };
  }

  function followCordons({ events, moment, view }: Now): void {
    if (!events.some(({ nodeChange }) => nodeChange === 'cordoned')) return;
    if (writes?.kind === 'writes' && view.at - writes.thread.at <= view.intervalSeconds * 2000) writes.kind = 'drain';
    if (writes?.kind !== 'drain' || !isRecent(writes.thread, view.at)) writes = begin('drain', view.at, writes);
    drain = writes;
    drain.lastAt = view.at;
    const [now, before] = [-1, -2].map((at) => moment.changes('cordoned').at(at)?.value ?? []);
    for (const { name, since } of now ?? [])
      if (since !== undefined && !before?.some((one) => one.name === name)) drain.names.add(name);
  }

  function followWrites(burst: Burst, now: Now): void {
    const runaway = causeIn(now, 'runaway-writer');
    const activity = runaway ? undefined : activityAt(now.moment);
    const kind = runaway ? 'runaway' : (activity?.kind ?? 'writes');
    const isGoingOn = writes !== undefined && writes.thread.endedAt === undefined;
    if (writes && isGoingOn && turnsOutAs(writes, kind, now.view.at)) {
      writes.kind = kind;
      writes.names.clear();
    }
    // A new drain begins with its cordon.
    const goesOn = isGoingOn && kind !== 'rollout' && kind !== 'runaway';
    if (!writes || !(goesOn || (writes.kind === kind && isRecent(writes.thread, burst.since))))
      writes = begin(kind, Math.max(burst.since, Math.min(writes?.lastAt ?? 0, now.view.at)), writes);
    else if (!writes.peak && writes.thread.at - burst.since < 10_000)
      writes.thread.at = Math.min(writes.thread.at, burst.since);
    if (writes.kind === kind) {
      if (writes !== drain) for (const name of activity?.names ?? []) writes.names.add(name);
      writes.writer = activity?.writer ?? mainWriter(now.moment) ?? writes.writer;
    }
    if (runaway) worsen(writes.thread, runaway.severity);
    measure(writes, burst);
  }

  function followReads(now: Now): void {
    const burst = causeIn(now, 'read-burst') && burstOf(now.moment, 'reads');
    if (reads && !burst) end(reads);
    if (!burst) return;
    if (!reads || !isRecent(reads.thread, burst.since)) {
      if (writes && explainsReads(writes, burst)) return;
      reads = begin('reads', burst.since, reads);
    }
    measure(reads, burst);
  }

  function followSilence(now: Now): void {
    const { at } = now.view;
    const cause = causeIn(now, 'clients-gone');
    if (silence && !cause) silence.endedAt ??= at;
    if (!cause) return;
    if (!silence || !isRecent(silence, Math.max(cause.since ?? at, silence.endedAt ?? at))) {
      silence = threads.open('silence', 'load', cause.since ?? at);
      silence.words = wordsOf('clients gone', ['almost no writes']);
    }
    silence.endedAt = undefined;
    if (isUnusedCluster(cause)) silence.words = wordsOf('clients gone', ['no watchers', 'no writes']);
  }

  return {
    update(now) {
      followCordons(now);
      const burst = (causeIn(now, 'write-burst') ?? causeIn(now, 'runaway-writer')) && burstOf(now.moment, 'writes');
      if (burst) followWrites(burst, now);
      else if (writes) end(writes);
      followReads(now);
      followSilence(now);
      return burst && writes?.thread;
    },
    threadOf(event, { view, moment }) {
      if (event.nodeChange === 'cordoned') return drain?.thread;
      if (event.nodeChange !== 'uncordoned') return undefined;
      const [now = [], before = []] = [-1, -2].map((at) => moment.changes('cordoned').at(at)?.value);
      const names = before.map(({ name }) => name).filter((name) => !now.some((one) => one.name === name));
      const isLastStep = drain && isRecent(drain.thread, view.at, uncordonMs);
      if (isLastStep && names.some((name) => drain?.names.has(name))) return drain?.thread;
      if (writes?.kind !== 'uncordon' || !isRecent(writes.thread, view.at)) {
        if (writes && writes.thread.endedAt === undefined) return undefined;
        writes = begin('uncordon', view.at, writes);
      }
      for (const name of names) writes.names.add(name);
      return writes.thread;
    },
    tell({ view }, hasTrouble) {
      for (const load of [writes, reads]) {
        if (!load) continue;
        load.hadTrouble ||= hasTrouble && load.thread.endedAt === undefined && load.lastAt === view.at;
        load.thread.words = loadWords(load);
      }
    },
  };
}

const causeIn = ({ view }: Now, id: CauseId) => view.causes.find(({ cause }) => cause === id);

/** Kubernetes reads what it moves. Where the log does not tell what is written, both have to begin together. */
const explainsReads = ({ names, thread }: Load, { since, lastAt }: Burst): boolean =>
  (names.size > 0 || Math.abs(since - thread.at) <= togetherMs) && isRecent(thread, lastAt, togetherMs);

/** Whether a burst that goes on has been of this kind from its begin. */
function turnsOutAs({ kind: soFar, thread }: Load, kind: Load['kind'], at: number): boolean {
  if (soFar === 'writes' && kind === 'runaway') return true;
  const isUnclear = soFar === 'writes' || (soFar === 'uncordon' && thread.events.length === 0);
  return isUnclear && kind !== 'writes' && kind !== soFar && at - thread.at <= unclearMs;
}

function measure(load: Load, { rate, times, lastAt }: Burst): void {
  if (rate.now > (load.peak?.rate ?? 0)) load.peak = { rate: rate.now, times };
  load.lastAt = Math.max(load.thread.at, lastAt);
  load.thread.endedAt = undefined;
}

function end(load: Load): void {
  load.thread.endedAt = load.lastAt;
  load.thread.words = loadWords(load);
}
