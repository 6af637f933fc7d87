import { join } from 'node:path';
import {
  type LogFile,
  type LogOwner,
  openLogFile,
  readEntry,
  readLogOwner,
  readSnapshotIndex,
  readState,
} from '../../collector/etcd-files/log-file.ts';
import type { LogRecord } from '../../collector/etcd-files/record-parser.ts';
import { cutOffAt } from '../../collector/etcd-files/torn-record.ts';
import { createAuthorFinder } from '../../collector/etcd-files/who-wrote.ts';
import type { BrokenRecord, Log } from '../../model/files/log.ts';
import { closing } from '../../system/closing.ts';
import { runInSlices } from '../../system/slices.ts';
import { lockOf } from '../file-lock.ts';
import type { OnProgress } from '../progress.ts';
import { describeEntry } from './described-entry.ts';
import { createLogTotals } from './log-totals.ts';

const mostBroken = 20;

/** Reads these files of the log in a directory. What is broken is noted, and left out. Throws when a file cannot be opened. */
export async function readLog(
  directory: string,
  files: readonly string[],
  progress: OnProgress = () => undefined,
): Promise<Log> {
  const newest = files.at(-1);
  const lock = newest === undefined ? undefined : lockOf(join(directory, newest));
  const content = createContent();
  const bytes = await runInSlices(readLogFiles(directory, files, lock !== undefined, content), progress);
  return { files, bytes, lock, ...content.result() };
}

/** Takes in the records of a log. `add` gives false for one that holds something else than its type says. */
export type RecordReader = {
  readonly add: (record: LogRecord) => boolean;
  readonly broken: (file: string, at: number, kind: BrokenRecord['kind']) => void;
};

/** Reads files of a log, a record a step, and gives the bytes that were read. `isWritten`: an etcd may be writing the last one. */
export function* readLogFiles(
  directory: string,
  files: readonly string[],
  isWritten: boolean,
  reader: RecordReader,
): Generator<number, number> {
  let bytes = 0;
  for (const name of files) {
    using file = closing(openLogFile(join(directory, name)));
    const broken: OnBroken = (at, kind) => {
      // Half a record at the end is one that is being written.
      if (!isWritten || kind !== 'torn') reader.broken(name, at, kind);
    };
    const cutOff = (at: number) => {
      if (name !== files.at(-1)) return undefined;
      return isWritten ? 'torn' : cutOffAt(join(directory, name), at);
    };
    for (const read of readRecords(file, reader.add, broken, cutOff)) yield bytes + read;
    bytes += file.at();
  }
  return bytes;
}

type OnBroken = (at: number, kind: BrokenRecord['kind']) => void;

/** Reads a file, a record a step. `cutOff` tells whether etcd would cut off the record at this place, and all behind it. */
function* readRecords(
  file: LogFile,
  add: (record: LogRecord) => boolean,
  broken: OnBroken,
  cutOff: (at: number) => 'torn' | 'length' | undefined,
): Generator<number, void> {
  for (;;) {
    const at = file.at();
    const record = file.next();
    if (record === undefined) {
      if (!file.isPartial()) return;
      const kind = cutOff(at);
      if (kind !== undefined) return broken(at, kind);
      // What follows can be read all the same: each record has the checksum from which the next one goes on.
      if (file.next(false) === undefined) return broken(at, 'end');
    }
    if (record === undefined || !add(record)) broken(at, 'checksum');
    yield file.at();
  }
}

function createContent() {
  const findAuthor = createAuthorFinder();
  const totals = createLogTotals();
  const snapshots: number[] = [];
  const broken: BrokenRecord[] = [];
  let ids: Partial<LogOwner> = {};
  let state = { term: 0, committed: 0 };
  let faults = 0;

  /** ★ What is read of a record, by its type. */
  const readers: Readonly<Record<LogRecord['type'], (data: Uint8Array) => void>> = {
    metadata: (data) => {
      ids = readLogOwner(data);
    },
    entry: (data) => totals.add(describeEntry(readEntry(data), findAuthor)),
    state: (data) => {
      state = readState(data);
    },
    snapshot: (data) => {
      const index = readSnapshotIndex(data);
      if (index > 0) snapshots.push(index);
    },
    crc: () => undefined,
    unknown: () => undefined,
  };

  return {
    add: ({ type, data }: LogRecord): boolean => {
      try {
        readers[type](data);
        return true;
      } catch {
        return false;
      }
    },
    broken: (file: string, at: number, kind: BrokenRecord['kind']): void => {
      faults += 1;
      if (broken.length < mostBroken) broken.push({ file, at, kind });
    },
    result: () => ({ ...ids, ...state, ...totals.result(), snapshots, broken: { count: faults, first: broken } }),
  };
}
