import type { EtcdLocation } from '../../etcd/discovery/etcd-location.ts';
import { readJournalPart } from '../../etcd/host/read-journal.ts';
import type { LogPast } from '../../model/sample/past-sample.ts';
import { toDisposable } from '../../system/disposable.ts';
import { getErrnoCode } from '../../system/errno.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { guardedFs, guardRead } from '../../system/guarded-fs/guarded-fs.ts';
import { InputError } from '../../system/input/input-error.ts';
import { readInputBytes } from '../../system/input/input-files.ts';
import { nulRun } from '../../system/input/text.ts';
import type { LogLine } from '../parse/log-entry.ts';
import { createEntryReader } from '../parse/read-entries.ts';
import { findServerLog, getLogLocations, getLogSeries } from './find-logs.ts';

export type LogMatches = Pick<LogPast, 'from' | 'infoAt'> & {
  /** The lines with one of the phrases, oldest first. */
  readonly lines: readonly string[];
};

/** `budgetMs` limits the CPU time that is spent on matching lines. */
export type SearchLimits = { readonly budgetMs: number; readonly signal: AbortSignal };

type Search = SearchLimits & { readonly phrases: readonly string[]; readonly since: number };

/** These bound the CPU time and the disk reads. */
const maxSearched = { bytes: 128 * 2 ** 20, matches: 10_000, journalLines: 10_000, unpackedMiB: 32 };
const chunkBytes = 512 * 1024;
/** A longer line has a request or a stack trace in it. */
const maxLineBytes = 4096;

/**
 * Searches a local log backward from its end, without parsing the other lines. Returns undefined if no log with
 * timestamps is found.
 */
export async function searchLog(location: EtcdLocation, search: Search): Promise<LogMatches | undefined> {
  // An old file is listed too, because a log without new lines still shows that nothing happened.
  const tail = { bytes: maxSearched.bytes, lines: maxSearched.journalLines };
  const { sources } = await runDeferredReads(() => findServerLog(getLogLocations(location), location, 0, tail));
  const unit = sources[0]?.unit;
  if (unit !== undefined) return searchJournal(unit, location.root, search);
  const budget = { ...maxSearched, ms: search.budgetMs };
  const lines: string[] = [];
  let from: number | undefined;
  let infoAt: number | undefined;
  for await (const chunk of readNewestFirst(sources.map(({ name }) => name))) {
    search.signal.throwIfAborted();
    const cpu = process.cpuUsage();
    const matches = findLines(chunk, search.phrases);
    lines.unshift(...matches);
    infoAt ??= findInfoTime(chunk);
    from = readTimes(chunk.toString('utf8', 0, 4 * maxLineBytes).split('\n', 5))[0] ?? from;
    budget.bytes -= chunk.length;
    budget.matches -= matches.length;
    budget.ms -= process.cpuUsage(cpu).user / 1000;
    if (Math.min(budget.bytes, budget.matches, budget.ms) <= 0 || (from ?? Infinity) <= search.since) break;
  }
  return from === undefined ? undefined : { lines, from: Math.max(from, search.since), infoAt: infoAt ?? 0 };
}

async function searchJournal(unit: string, root: string, search: Search): Promise<LogMatches | undefined> {
  const { phrases, since, signal } = search;
  const part = { since, until: Date.now() + 1000, maxLines: maxSearched.journalLines };
  const { lines, isComplete } = await readJournalPart(unit, root, part, signal);
  // A journal can be volatile, or have no line of this unit at all, so only its lines show how far it reaches.
  const older = isComplete
    ? await readJournalPart(unit, root, { since: 0, until: since, maxLines: 100 }, signal)
    : undefined;
  const from = older?.lines.length ? since : Number.parseFloat(lines[0] ?? '') * 1000;
  if (Number.isNaN(from)) return undefined;
  return {
    lines: lines.filter((line) => phrases.some((phrase) => line.includes(phrase))),
    from: Math.max(from, since),
    infoAt: findInfoTime(Buffer.from([...(older?.lines ?? []), ...lines, ''].join('\n'))) ?? 0,
  };
}

/** Yields the chunks of the files, which are sorted oldest first, for as long as no line is missing between them. */
async function* readNewestFirst(paths: readonly string[]): AsyncGenerator<Buffer, void> {
  let newer: { readonly path: string; readonly hasStart: boolean } | undefined;
  for (const path of paths.toReversed()) {
    // The kubelet deletes the oldest files of a container, although it keeps those of the container before.
    const isMissing = newer !== undefined && !newer.hasStart && getLogSeries(newer.path) !== getLogSeries(path);
    if (isMissing || /\.(?:zst|xz|bz2|lz4)$/.test(path)) return;
    let hasStart = false;
    for await (const chunk of path.endsWith('.gz') ? await readCompressed(path) : readBackward(path)) {
      if (chunk === undefined) return;
      const holeAt = chunk.includes(0) ? chunk.lastIndexOf(nulRun) : -1;
      if (holeAt >= 0) return yield chunk.subarray(holeAt + nulRun.length);
      hasStart ||= startPhrases.some((phrase) => chunk.includes(phrase));
      yield chunk;
    }
    newer = { path, hasStart };
  }
}

const startPhrases = ['starting an etcd server', 'etcd Version:'];

/** The only chunk is undefined if the file is damaged or too large. */
async function readCompressed(path: string): Promise<readonly (Buffer | undefined)[]> {
  try {
    return [await readInputBytes(path, maxSearched.unpackedMiB, undefined, (read) => guardRead(path, read))];
  } catch (error) {
    if (error instanceof InputError || getErrnoCode(error) === 'EFBIG') return [undefined];
    throw error;
  }
}

/** Yields whole lines, newest chunk first. A chunk is valid until the next one is read. */
async function* readBackward(path: string): AsyncGenerator<Buffer, void> {
  using file = toDisposable(await guardedFs.open(path));
  const { size } = await file.stat();
  const buffer = Buffer.allocUnsafe(Math.min(size, chunkBytes));
  for (let end = size; end > 0;) {
    const start = Math.max(0, end - buffer.length);
    const bytes = buffer.subarray(0, await file.read(buffer.subarray(0, end - start), start));
    const skipped = start === 0 ? 0 : bytes.indexOf('\n') + 1;
    yield bytes.subarray(skipped);
    end = skipped < end - start ? start + skipped : start;
  }
}

function findLines(chunk: Buffer, phrases: readonly string[]): readonly string[] {
  const lines = new Map<number, string>();
  for (const phrase of phrases) {
    for (let index = chunk.indexOf(phrase); index >= 0;) {
      const start = chunk.lastIndexOf('\n', index) + 1;
      const end = chunk.indexOf('\n', index);
      if (end < 0) break;
      if (end - start <= maxLineBytes) lines.set(start, chunk.toString('utf8', start, end));
      index = chunk.indexOf(phrase, end);
    }
  }
  return [...lines].sort(([a], [b]) => a - b).map(([, line]) => line);
}

/** The level `info` in each log format. */
const infoPhrases = ['"info', ' I | ', '\tinfo\t'];

/** A phrase can also be in a key, in another program's line, or in a line that is still being written. */
const maxInfoCandidates = 20;

/** Returns the time of the last line that etcd logged at the level `info`. */
function findInfoTime(chunk: Buffer): number | undefined {
  const lines: string[] = [];
  for (const phrase of infoPhrases) {
    let index = chunk.lastIndexOf(phrase);
    for (let count = 0; index >= 0 && count < maxInfoCandidates; count += 1) {
      const start = chunk.lastIndexOf('\n', index) + 1;
      lines.push(...chunk.toString('utf8', start, start + maxLineBytes).split('\n', 1));
      index = chunk.subarray(0, start).lastIndexOf(phrase);
    }
  }
  return readTimes(lines.reverse(), 'info')
    .sort((a, b) => a - b)
    .at(-1);
}

function readTimes(lines: readonly string[], level?: LogLine['level']): number[] {
  const times: number[] = [];
  const add = (at: number | undefined, lineLevel: LogLine['level'] | undefined) => {
    if (at !== undefined && (level ?? lineLevel) === lineLevel) times.push(Math.round(at));
  };
  const reader = createEntryReader({ isLocal: true }, (entry) => {
    if (entry.kind === 'etcd') add(entry.line.at, entry.line.level);
    else add(entry.at, entry.kind === 'other' ? entry.probeLevel : undefined);
  });
  reader.write(`${lines.join('\n')}\n`);
  reader.end();
  return times;
}
