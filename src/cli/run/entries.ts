import { basename, dirname, join } from 'node:path';
import { keyBytes, prefixesOf } from '../../collector/etcd-files/key-place.ts';
import { isLogFile, logFilesIn } from '../../collector/etcd-files/log-file.ts';
import { entryKinds } from '../../collector/etcd-files/requests.ts';
import type { EntryFilter } from '../../inspect/entries/entry-filter.ts';
import { type LogFiles, lastSnapshotIn, lastTimeIn } from '../../inspect/entries/log-marks.ts';
import { createLogSearch } from '../../inspect/entries/search-log.ts';
import { whatLiesIn } from '../../inspect/nearby.ts';
import { dayMs, lastShown } from '../../model/basics/clock.ts';
import { formatBytes } from '../../model/basics/format.ts';
import type { SingleEntry } from '../../model/files/log.ts';
import {
  createEntryNotes,
  entryHeader,
  entryJson,
  entryLine,
  timedHeader,
  timedLines,
} from '../../report/files/entry-line.ts';
import { clean, joined, type PrintableText } from '../../text/clean.ts';
import { UsageError } from '../../text/errors.ts';
import { commaList, type MomentOrClock, oneOf } from '../options/parsers.ts';
import { checkReadable, readAdvice } from '../options/readable-files.ts';
import { print, printError } from '../process/standard-output.ts';
import { openProgress } from './progress.ts';

export type EntriesFlags = FilterFlags & { readonly output: 'text' | 'json'; readonly limit?: number | undefined };

type EntryFormat = { readonly header: PrintableText; readonly lines: (entry: SingleEntry) => PrintableText };

const jsonFormat: EntryFormat = { header: clean(''), lines: entryJson };

export const listEntries = (path: string, flags: EntriesFlags): Promise<number> =>
  printEntries(path, flags, { header: timedHeader, lines: timedLines });

/** `etcdoc inspect --follow`, whose lines have no time. */
export const followEntries = (path: string, flags: EntriesFlags): Promise<number> =>
  printEntries(path, flags, { header: entryHeader, lines: entryLine });

/** Prints the matching entries until stdout closes, and returns the exit code. Notes go to stderr. */
async function printEntries(path: string, flags: EntriesFlags, textFormat: EntryFormat): Promise<number> {
  const { follow = false, output, limit = Number.POSITIVE_INFINITY } = flags;
  const wal = findWal(path, follow);
  const filter = await filterOf(flags, wal);
  const { header, lines } = output === 'json' ? jsonFormat : textFormat;
  const { show, clear } = openProgress();
  const search = createLogSearch(wal, filter, (bytes) => show(`reading ${path}: ${formatBytes(bytes)} ...`));
  const notes = createEntryNotes();
  const onGap = () =>
    printError('entries were replaced or skipped here, for example by a new leader: run again without --follow');
  let count = 0;
  if (follow && !(await print(header))) return 0;
  for await (const found of follow ? search.coming(onGap) : search.past()) {
    const batch = found.slice(0, limit - count);
    clear();
    if (batch.length === 0) continue;
    const heading = count === 0 && !follow ? [header] : [];
    if (!(await print(joined([...heading, ...batch.map(lines)])))) return 0;
    for (const entry of batch) notes.add(entry);
    count += batch.length;
    if (count >= limit) break;
  }
  const coverage = search.reach();
  if (!follow) process.stderr.write(notes.text(coverage, { ...filter, isCut: count >= limit }, output === 'text'));
  if (coverage.broken === 0) return 0;
  printError(`entries can be missing, because ${path} is damaged: run etcdoc inspect for details`);
  return 3;
}

/** Accepts a data directory, a WAL directory or one segment. With `follow`, a segment stands for its whole WAL. */
function findWal(path: string, follow: boolean): LogFiles {
  const from = follow ? '--follow' : 'entries';
  const name = basename(path);
  const candidates = isLogFile(name) ? [dirname(path)] : [join(path, 'member/wal'), join(path, 'wal'), path];
  for (const directory of candidates) {
    const files = listWalFiles(directory, from).filter((file) => follow || !isLogFile(name) || file === name);
    for (const file of files) checkReadable({ value: join(directory, file), from });
    if (files.length > 0) return { directory, files };
  }
  const hint = whatLiesIn(path, `etcdoc entries${follow ? ' --follow' : ''}`, { snapshots: false });
  throw new UsageError(from, `there is no WAL in ${path}`, hint ?? 'pass a data directory or a WAL directory');
}

function listWalFiles(directory: string, from: string): string[] {
  try {
    return logFilesIn(directory);
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (['ENOENT', 'ENOTDIR'].includes(code)) return [];
    throw new UsageError(from, `cannot read ${directory}`, readAdvice(code));
  }
}

export type FilterFlags = {
  readonly follow?: boolean | undefined;
  readonly key?: string | undefined;
  readonly prefix?: string | undefined;
  readonly kind?: string | undefined;
  readonly writer?: string | undefined;
  readonly from?: MomentOrClock | undefined;
  readonly to?: MomentOrClock | undefined;
  readonly fromIndex?: number | undefined;
  readonly toIndex?: number | undefined;
  readonly fromSnapshot?: boolean | undefined;
};

export async function filterOf(flags: FilterFlags, wal: LogFiles): Promise<EntryFilter> {
  const { key, prefix, kind, writer, toIndex } = flags;
  if (toIndex !== undefined && (flags.fromIndex ?? 0) > toIndex)
    throw new UsageError('--to-index', 'it is before --from-index', 'swap the two');
  const kinds = commaList(oneOf(entryKinds.map((name) => name.replaceAll(' ', '-'))))('--kind');
  return {
    key: key === undefined ? undefined : keyBytes(key),
    prefixes: prefix === undefined ? undefined : prefixesOf(prefix).map(keyBytes),
    kinds: kind === undefined ? undefined : kinds(kind.replaceAll(' ', '-')).map((name) => name.replaceAll('-', ' ')),
    writer,
    fromIndex: flags.fromSnapshot ? ((await lastSnapshotIn(wal)) ?? 0) + 1 : flags.fromIndex,
    toIndex,
    ...(await resolvePeriod(flags, wal)),
  };
}

/** A time of day up to this long after the end of the WAL refers to the same day, not the day before. */
const slackMs = 3_600_000;

async function resolvePeriod(
  { from, to, follow }: FilterFlags,
  wal: LogFiles,
): Promise<Pick<EntryFilter, 'from' | 'to'>> {
  if (from === undefined && to === undefined) return {};
  const end = from === undefined && follow ? Date.now() : await lastTimeIn(wal);
  if (end === undefined)
    throw new UsageError(
      from === undefined ? '--to' : '--from',
      'this WAL has no times, because it contains no Kubernetes objects',
      'use --from-index and --to-index',
    );
  const fromAt = typeof from === 'object' ? lastShown(from.msOfDay, end + slackMs) : from;
  const start = fromAt ?? (follow ? end : undefined);
  const toAt =
    typeof to === 'object' ? lastShown(to.msOfDay, start === undefined ? end + slackMs : start + dayMs - 1) : to;
  if (fromAt !== undefined && toAt !== undefined && toAt < fromAt)
    throw new UsageError('--to', 'it is before --from', 'swap the two');
  return { from: fromAt, to: toAt };
}
