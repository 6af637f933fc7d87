import type { EtcdLocation } from '../../collector/discovery/etcd-location.ts';
import { readJournalPart } from '../../collector/host/read-journal.ts';
import { toDisposable } from '../../system/disposable.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { createEntryReader } from '../parse/read-entries.ts';
import { findServerLog, getLogLocations } from './find-logs.ts';

/** The lines with one of the phrases, oldest first. The search was complete from `from` (wall ms) on. */
export type LogMatches = { readonly lines: readonly string[]; readonly from: number };

/** `budgetMs` limits the time that is spent on matching lines. */
export type SearchLimits = { readonly budgetMs: number; readonly signal: AbortSignal };

type Search = SearchLimits & { readonly phrases: readonly string[]; readonly since: number };

/** These bound the CPU time and the disk reads. */
const maxSearched = { bytes: 128 * 2 ** 20, matches: 10_000, journalLines: 10_000 };
const chunkBytes = 512 * 1024;
/** A longer line has a request or a stack trace in it. */
const maxLineBytes = 4096;

/**
 * Searches a local log backward from its end, without parsing the other lines. Returns undefined if no log with
 * timestamps is found.
 */
export async function searchLog(location: EtcdLocation, search: Search): Promise<LogMatches | undefined> {
  // An old file is listed too, because a log without new lines still shows that nothing happened.
  const tail = { bytes: 2 ** 25, lines: maxSearched.journalLines };
  const { sources } = await runDeferredReads(() => findServerLog(getLogLocations(location), location, 0, tail));
  const unit = sources[0]?.unit;
  if (unit !== undefined) return searchJournal(unit, location.root, search);
  const budget = { ...maxSearched, ms: search.budgetMs };
  const lines: string[] = [];
  let from: number | undefined;
  for (const { name } of sources.toReversed()) {
    for await (const chunk of readBackward(name)) {
      search.signal.throwIfAborted();
      const startedAt = performance.now();
      const matches = findLines(chunk, search.phrases);
      lines.unshift(...matches);
      from = readFirstTime(chunk.toString('utf8', 0, 4 * maxLineBytes)) ?? from;
      budget.bytes -= chunk.length;
      budget.matches -= matches.length;
      budget.ms -= performance.now() - startedAt;
      const isDone = Math.min(budget.bytes, budget.matches, budget.ms) <= 0 || (from ?? Infinity) <= search.since;
      if (isDone) return toMatches(lines, from, search);
    }
  }
  return toMatches(lines, from, search);
}

const toMatches = (lines: readonly string[], from: number | undefined, { since }: Search): LogMatches | undefined =>
  from === undefined ? undefined : { lines, from: Math.max(from, since) };

async function searchJournal(unit: string, root: string, search: Search): Promise<LogMatches | undefined> {
  const { phrases, since, signal } = search;
  const part = { since, until: Date.now() + 1000, maxLines: maxSearched.journalLines };
  const { lines, isComplete } = await readJournalPart(unit, root, part, signal);
  // A journal can be volatile, or have no line of this unit at all, so only its lines show how far it reaches.
  const hasOlder = async () =>
    (await readJournalPart(unit, root, { since: 0, until: since, maxLines: 2 }, signal)).lines.length > 0;
  const from = isComplete && (await hasOlder()) ? since : Number.parseFloat(lines[0] ?? '') * 1000;
  const matches = lines.filter((line) => phrases.some((phrase) => line.includes(phrase)));
  return toMatches(matches, Number.isNaN(from) ? undefined : from, search);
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

function readFirstTime(text: string): number | undefined {
  let at: number | undefined;
  const reader = createEntryReader({ isLocal: true }, (entry) => {
    at ??= entry.kind === 'etcd' ? entry.line.at : entry.at;
  });
  reader.write(`${text.split('\n', 5).join('\n')}\n`);
  reader.end();
  return at;
}
