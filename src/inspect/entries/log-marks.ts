import { statSync } from 'node:fs';
import { join } from 'node:path';
import { readEntry, readSnapshotIndex } from '../../collector/etcd-files/log-file.ts';
import type { LogRecord } from '../../collector/etcd-files/record-parser.ts';
import { runInSlices } from '../../system/slices.ts';
import { readLogFiles } from '../log/read-log.ts';
import { createEntryClock } from './entry-clock.ts';
import { singleEntry } from './single-entry.ts';

/** Files of a log, in their order. */
export type LogFiles = { readonly directory: string; readonly files: readonly string[] };

/** The index of the last snapshot that the log knows of; undefined when there is none. */
export function lastSnapshotIn(log: LogFiles): Promise<number | undefined> {
  return lastIn(log, ({ type, data }) => (type === 'snapshot' ? readSnapshotIndex(data) || undefined : undefined));
}

/** The newest time that an object in the log tells, ms since epoch; undefined when none does. */
export function lastTimeIn(log: LogFiles): Promise<number | undefined> {
  const clock = createEntryClock(lastWrittenTo(log));
  return lastIn(log, ({ type, data }) => {
    if (type === 'entry') clock.add(singleEntry(readEntry(data)));
    return clock.now();
  });
}

/** A file that is older than etcd 3 has lost its time in a copy. */
const oldestMs = Date.UTC(2016, 0);

/** No entry was written after this time, ms since epoch. Of a copy it may be when that was made. */
export function lastWrittenTo({ directory, files }: LogFiles): number {
  const { mtimeMs } = statSync(join(directory, files.at(-1) ?? ''));
  return mtimeMs < oldestMs ? Date.now() : Math.ceil(mtimeMs);
}

/** The last number that a record gives. Only as many files are read as that takes, the newest first. */
async function lastIn({ directory, files }: LogFiles, read: (record: LogRecord) => number | undefined) {
  let found: number | undefined;
  const add = (record: LogRecord): boolean => {
    try {
      found = read(record) ?? found;
      return true;
    } catch {
      return false;
    }
  };
  for (const file of files.toReversed()) {
    await runInSlices(readLogFiles(directory, [file], false, { add, broken: () => undefined }));
    if (found !== undefined) break;
  }
  return found;
}
