import { statSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Entry,
  type LogFile,
  type LogOwner,
  logFilesIn,
  openLogFile,
  readEntry,
  readLogOwner,
} from '../etcd-files/log-file.ts';

type OpenFile = { readonly name: string; readonly log: LogFile };

/** A place that holds no whole record for more looks in a row is broken: etcd writes one in less time. */
const mostLooks = 5;

/** Follows the log of a member from file to file. Nothing is locked, and nothing written. */
export function createLogFollower(directory: string) {
  let open: OpenFile | undefined;
  /**
   * A new leader may write entries again that were not committed. Each index is counted once: as it was written first, which for those few may
   * be another write than the one that holds.
   */
  let highest = 0;
  let gaps = 0;
  let stuck = { at: -1, looks: 0 };
  let owner: LogOwner | undefined;

  const close = () => {
    open?.log.close();
    open = undefined;
  };
  const move = (name: string) => {
    close();
    open = { name, log: openLogFile(join(directory, name)) };
  };

  /** Whether the open file is no longer the one of its name: the data directory was emptied, or replaced. */
  const isReplaced = ({ name, log }: OpenFile, names: readonly string[]): boolean => {
    if (names.some((one) => one > name)) return false;
    return statSync(join(directory, name), { throwIfNoEntry: false })?.ino !== log.file.inode;
  };

  const openAtEnd = (): boolean => {
    const names = logFilesIn(directory);
    const newest = names.at(-1);
    if (newest === undefined) throw new Error(`there is no WAL in ${directory}`);
    if (open !== undefined && !isReplaced(open, names)) return false;
    move(newest);
    highest = 0;
    while (nextEntry(false)) {
      // Only the place and the index matter here.
    }
    return true;
  };

  const nextEntry = (verify: boolean): Entry | undefined => {
    for (let record = open?.log.next(verify); record !== undefined; record = open?.log.next(verify)) {
      if (record.type === 'metadata') owner = readLogOwner(record.data);
      if (record.type !== 'entry') continue;
      const entry = readEntry(record.data);
      if (highest > 0 && entry.index !== highest + 1) gaps += 1;
      if (entry.index <= highest) continue;
      highest = entry.index;
      return entry;
    }
    return undefined;
  };

  /** Throws when the same place still holds no whole record after several looks. */
  const refuseBroken = ({ log, name }: OpenFile) => {
    if (!log.isPartial()) return;
    stuck = { at: log.at(), looks: stuck.at === log.at() ? stuck.looks + 1 : 1 };
    if (stuck.looks > mostLooks) throw new Error(`${name} is damaged at byte ${log.at()}`);
  };

  return {
    /** Opens the log at its end when it is not open, or was replaced; true when it did. */
    openAtEnd,
    /**
     * The next entry that was not seen before, valid until the one after it; undefined at the end of what is written. Throws when it cannot be
     * read. Without `verify`, checksums are not computed.
     */
    next: (verify: boolean) => {
      for (;;) {
        const found = nextEntry(verify);
        if (found !== undefined || open === undefined) return found;
        const { name } = open;
        const following = logFilesIn(directory).find((one) => one > name);
        if (following === undefined) {
          refuseBroken(open);
          return undefined;
        }
        // The last records of a file may have been written since it was read.
        const last = nextEntry(verify);
        if (last !== undefined) return last;
        move(following);
      }
    },
    /** The highest raft index seen. */
    index: () => highest,
    /** How often entries were not given: a snapshot came in their place, or a new leader wrote them again. */
    gaps: () => gaps,
    owner: () => owner,
    /** Overwrites the values of the cluster that are in memory. */
    forget: () => open?.log.forget(),
    close,
  };
}
