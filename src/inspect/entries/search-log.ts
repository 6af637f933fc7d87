import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { firstIndexOf, logFilesIn } from '../../collector/etcd-files/log-file.ts';
import { createAuthorFinder } from '../../collector/etcd-files/who-wrote.ts';
import { createLogFollower } from '../../collector/write-log/log-follower.ts';
import type { LogReach, SingleEntry } from '../../model/files/entry.ts';
import { closing } from '../../system/closing.ts';
import { lockOf } from '../file-lock.ts';
import { readLogFiles } from '../log/read-log.ts';
import type { OnProgress } from '../progress.ts';
import { createCommittedEntries } from './committed-entries.ts';
import { createEntryClock, secondMs } from './entry-clock.ts';
import { asksForKeys, type EntryFilter, mayBeInTime, narrowed } from './entry-filter.ts';
import { createLeasedKeys } from './leased-keys.ts';
import { type LogFiles, lastWrittenTo } from './log-marks.ts';
import { singleEntry } from './single-entry.ts';

const lookAgainMs = 200;
/** So many entries wait at most for the time after them. */
const mostWaiting = 20_000;
/** What was found is given after so many bytes of the log, or so many coming entries. */
const page = { bytes: 1024 * 1024, entries: 500 };

/** Is told that coming entries were not seen. */
type OnGap = () => void;

/** Looks for single entries in a log, once: in what is there, or in what comes. They are given some at a time, and that may be none. */
export function createLogSearch(log: LogFiles, filter: EntryFilter, progress: OnProgress) {
  const { directory } = log;
  const leased = asksForKeys(filter) || filter.kinds?.includes('delete') ? createLeasedKeys(filter) : undefined;
  const clock = createEntryClock(lastWrittenTo(log));
  const wanted = (entry: SingleEntry) => narrowed(leased?.withDeletes(entry) ?? entry, filter);
  const findAuthor = createAuthorFinder();
  const waiting: SingleEntry[] = [];
  const found: SingleEntry[] = [];

  const endWaiting = (latest: number | undefined): void => {
    const timed = waiting.splice(0).map((entry) => ({ ...entry, latest }));
    for (const entry of timed) if (mayBeInTime(entry, filter)) found.push(entry);
  };

  const entries = createCommittedEntries((entry) => {
    const latest = clock.add(entry);
    if (latest !== undefined || waiting.length >= mostWaiting) endWaiting(latest);
    const one = wanted(entry);
    if (one !== undefined) waiting.push({ ...one, earliest: clock.now() });
  });

  function* past(files: readonly string[] = log.files): Generator<readonly SingleEntry[]> {
    const isWritten = lockOf(join(directory, files.at(-1) ?? '')) !== undefined;
    let given = 0;
    for (const bytes of readLogFiles(directory, files, isWritten, entries.reader)) {
      if (bytes - given < page.bytes) continue;
      given = bytes;
      progress(bytes);
      yield found.splice(0);
    }
    entries.end();
    endWaiting(Math.max(lastWrittenTo({ directory, files }), (clock.now() ?? 0) + secondMs));
    yield found.splice(0);
  }

  /** Collects the entries after index `read` from the chunk that the follower has loaded, and yields each full page. */
  function* loadedEntries(follower: ReturnType<typeof createLogFollower>, read: number, earliest: number) {
    for (let entry = follower.next(true); entry !== undefined; entry = follower.next(true)) {
      const one = entry.index > read ? wanted(singleEntry(entry, findAuthor)) : undefined;
      const timed = one && { ...one, earliest, latest: Date.now() };
      if (timed !== undefined && mayBeInTime(timed, filter)) found.push(timed);
      if (found.length >= page.entries) yield found.splice(0);
    }
  }

  /** The entries from now on, after those of the past where the filter says where to begin. It ends where the filter does. */
  async function* coming(onGap: OnGap): AsyncGenerator<readonly SingleEntry[]> {
    using follower = closing(createLogFollower(directory));
    let earliest = Date.now();
    await follower.openAtEnd();
    const withPast = filter.from !== undefined || filter.fromIndex !== undefined;
    const files = logFilesIn(directory);
    // The newest file may have no entry yet.
    const start = follower.index() || firstIndexOf(files.at(-1) ?? '') - 1;
    // The past also tells which keys hang on leases. What etcd writes while it is read is in both.
    if (withPast || leased !== undefined)
      for (const some of past(files)) yield some.filter(({ index }) => withPast || index > start);
    let read = entries.reach().last ?? 0;
    for (let gaps = follower.gaps(); ; gaps = follower.gaps()) {
      const look = Date.now();
      for await (const _ of follower.loadNew()) yield* loadedEntries(follower, read, earliest);
      if (await follower.openAtEnd()) read = 0;
      yield found.splice(0);
      if (follower.gaps() > gaps) onGap();
      if (look > (filter.to ?? look) || follower.index() >= (filter.toIndex ?? Number.POSITIVE_INFINITY)) return;
      earliest = look;
      await wait(lookAgainMs);
    }
  }

  return {
    past: () => past(),
    coming,
    /** What of the past was read so far. */
    reach: (): LogReach => ({
      olderLeases: 0,
      tooManyLeased: false,
      ...entries.reach(),
      ...clock.reach(),
      ...leased?.reach(),
    }),
  };
}
