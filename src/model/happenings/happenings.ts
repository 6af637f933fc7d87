import type { Happening } from '../view/happening.ts';
import { createLoads } from './loads.ts';
import { createMaintenances } from './maintenances.ts';
import { noteOf } from './notes.ts';
import { addEvents, createThreads, type Now, type Thread } from './thread.ts';
import { createTroubles } from './troubles.ts';

/** Takes the samples one after the other, and tells what has happened so far, newest first; the same list when nothing changed. */
export function createHappenings(): (now: Now) => readonly Happening[] {
  const threads = createThreads();
  const maintenances = createMaintenances(threads);
  const loads = createLoads(threads);
  const troubles = createTroubles(threads, maintenances);
  const told = new WeakMap<Thread, Happening>();
  let list: readonly Happening[] = [];

  function currentList(): readonly Happening[] {
    let hasChanged = list.length !== threads.all.size;
    const all = Array.from(threads.all, (thread): Happening => {
      const alertKeys = troubles.alertsOf(thread).map(({ key }) => key);
      const before = told.get(thread);
      if (before && isSame(before, thread, alertKeys)) return before;
      const { topic: _, words, ...rest } = thread;
      const happening = { ...rest, ...words, alertKeys };
      told.set(thread, happening);
      hasChanged = true;
      return happening;
    });
    return hasChanged ? all.reverse().sort((a, b) => b.at - a.at) : list;
  }

  return (now) => {
    maintenances.update(now);
    troubles.place(now, loads.update(now));
    for (const event of now.events) {
      const thread =
        maintenances.threadOf(event, now) ??
        troubles.threadOf(event, now) ??
        loads.threadOf(event, now) ??
        noteOf(event, threads, now);
      addEvents(thread, [event]);
    }
    troubles.tell(now);
    const hasTrouble = [...threads.all].some(({ kind, endedAt }) => kind === 'trouble' && endedAt === undefined);
    loads.tell(now, hasTrouble);
    list = currentList();
    return list;
  };
}

const compared = ['kind', 'at', 'wasFound', 'endedAt', 'severity', 'events'] as const;

const isSame = (happening: Happening, thread: Thread, alertKeys: readonly string[]): boolean =>
  compared.every((field) => happening[field] === thread[field]) &&
  happening.text === thread.words.text &&
  happening.alertKeys?.join() === alertKeys.join();
