import { basename, dirname, join } from 'node:path';
import { isLogFile, logFilesIn } from '../../collector/etcd-files/log-file.ts';
import type { LogFiles } from '../../inspect/entries/log-marks.ts';
import { createLogSearch } from '../../inspect/entries/search-log.ts';
import { whatLiesIn } from '../../inspect/nearby.ts';
import { formatBytes } from '../../model/basics/format.ts';
import type { SingleEntry } from '../../model/files/entry.ts';
import { entryHeader, entryJson, entryLine, timedHeader, timedLines } from '../../report/files/entry-line.ts';
import { createEntryNotes } from '../../report/files/entry-notes.ts';
import { clean, joined, type PrintableText } from '../../text/clean.ts';
import { UsageError } from '../../text/errors.ts';
import { checkReadable, readAdvice } from '../options/readable-files.ts';
import { print, printError } from '../process/standard-output.ts';
import { type FilterFlags, filterOf } from './entry-filter.ts';
import { openProgress } from './progress.ts';

export type EntriesFlags = FilterFlags & { readonly output: 'text' | 'json'; readonly limit?: number | undefined };

type Format = { readonly header: PrintableText; readonly lines: (entry: SingleEntry) => PrintableText };

const asJson: Format = { header: clean(''), lines: entryJson };

/** `etcdoc entries` */
export const listEntries = (path: string, flags: EntriesFlags): Promise<number> =>
  printEntries(path, flags, { header: timedHeader, lines: timedLines });

/** `etcdoc inspect --follow`, whose lines have no time. */
export const followEntries = (path: string, flags: EntriesFlags): Promise<number> =>
  printEntries(path, flags, { header: entryHeader, lines: entryLine });

/** Prints the wanted entries of a log until nobody reads them, and gives the exit code. What is no entry goes to stderr. */
async function printEntries(path: string, flags: EntriesFlags, asText: Format): Promise<number> {
  const { follow = false, output, limit = Number.POSITIVE_INFINITY } = flags;
  const log = logAt(path, follow);
  const filter = await filterOf(flags, log);
  const { header, lines } = output === 'json' ? asJson : asText;
  const { show, clear } = openProgress();
  const search = createLogSearch(log, filter, (bytes) => show(`reading ${path}: ${formatBytes(bytes)} ...`));
  const notes = createEntryNotes();
  const onGap = () =>
    printError('entries were replaced or skipped here, for example by a new leader: run again without --follow');
  let count = 0;
  if (follow && !(await print(header))) return 0;
  for await (const found of follow ? search.coming(onGap) : search.past()) {
    const some = found.slice(0, limit - count);
    clear();
    if (some.length === 0) continue;
    const above = count === 0 && !follow ? [header] : [];
    if (!(await print(joined([...above, ...some.map(lines)])))) return 0;
    for (const entry of some) notes.add(entry);
    count += some.length;
    if (count >= limit) break;
  }
  const reach = search.reach();
  if (!follow) process.stderr.write(notes.text(reach, { ...filter, isCut: count >= limit }, output === 'text'));
  if (reach.broken === 0) return 0;
  printError(`entries can be missing, because ${path} is damaged: run etcdoc inspect for details`);
  return 3;
}

/** The log in a data directory or in a directory of its own; one file of it, unless it is followed. */
function logAt(path: string, follow: boolean): LogFiles {
  const from = follow ? '--follow' : 'entries';
  const name = basename(path);
  const places = isLogFile(name) ? [dirname(path)] : [join(path, 'member/wal'), join(path, 'wal'), path];
  for (const directory of places) {
    const files = filesIn(directory, from).filter((file) => follow || !isLogFile(name) || file === name);
    for (const file of files) checkReadable({ value: join(directory, file), from });
    if (files.length > 0) return { directory, files };
  }
  const near = whatLiesIn(path, `etcdoc entries${follow ? ' --follow' : ''}`, { snapshots: false });
  throw new UsageError(from, `there is no WAL in ${path}`, near ?? 'pass a data directory or a WAL directory');
}

function filesIn(directory: string, from: string): string[] {
  try {
    return logFilesIn(directory);
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (['ENOENT', 'ENOTDIR'].includes(code)) return [];
    throw new UsageError(from, `cannot read ${directory}`, readAdvice(code));
  }
}
