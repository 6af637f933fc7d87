import { readEntry, readState } from '../../collector/etcd-files/log-file.ts';
import { createAuthorFinder } from '../../collector/etcd-files/who-wrote.ts';
import type { LogReach, SingleEntry } from '../../model/files/entry.ts';
import type { RecordReader } from '../log/read-log.ts';
import { singleEntry } from './single-entry.ts';

/** etcd takes no more writes when 5000 are not applied. */
const mostHeld = 20_000;

/** Takes in the records of a log, and gives each entry when it is committed: one that a new leader has replaced never happened. */
export function createCommittedEntries(give: (entry: SingleEntry) => void) {
  const findAuthor = createAuthorFinder();
  const held: SingleEntry[] = [];
  let first: number | undefined;
  let last: number | undefined;
  let [committed, missing, broken] = [0, 0, 0];

  const giveUpTo = (index: number): void => {
    const count = held.findIndex((entry) => entry.index > index);
    for (const entry of held.splice(0, count < 0 ? held.length : count))
      give(entry.index > committed ? { ...entry, pending: true } : entry);
  };

  const hold = (entry: SingleEntry): void => {
    const { index } = entry;
    while ((held.at(-1)?.index ?? 0) >= index) held.pop();
    if (last !== undefined && index > last + 1) {
      missing += index - last - 1;
      // The leader has sent its database: what was not committed before that may have been replaced.
      giveUpTo(last);
    }
    first ??= index;
    last = index;
    held.push(entry);
    if (held.length > mostHeld) giveUpTo(index - mostHeld / 2);
  };

  const reader: RecordReader = {
    add: ({ type, data }) => {
      try {
        if (type === 'entry') hold(singleEntry(readEntry(data), findAuthor));
        else if (type === 'state') committed = readState(data).committed;
      } catch {
        return false;
      }
      // A commit beyond the last entry is that of a database from the leader, and says nothing of these entries.
      if (type === 'state' && committed <= (last ?? 0)) giveUpTo(committed);
      else if (type === 'state') committed = 0;
      return true;
    },
    broken: (_file, _at, kind) => {
      // A torn record was never confirmed to anybody.
      if (kind !== 'torn') broken += 1;
    },
  };

  return {
    reader,
    /** Gives those at the end of the log, too. */
    end: (): void => giveUpTo(Number.POSITIVE_INFINITY),
    reach: (): Pick<LogReach, 'first' | 'last' | 'missing' | 'broken'> => ({ first, last, missing, broken }),
  };
}
