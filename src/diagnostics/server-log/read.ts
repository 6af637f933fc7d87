import { closeSync, constants, openSync, statSync } from 'node:fs';
import { addAbortSignal, type Readable } from 'node:stream';
import { formatBytes } from '../../model/basics/format.ts';
import type { LogPlace } from '../../model/commands/distribution.ts';
import { distributionOf } from '../../model/commands/distributions.ts';
import { errorMessage } from '../../text/errors.ts';
import {
  type Conclusion,
  type HostContext,
  type HostPlace,
  type LogChoice,
  type Progress,
  progress,
} from '../diagnostic.ts';
import { type LogLine, readLine } from './line.ts';
import { isCutOff, linesOf, openLog } from './lines.ts';
import { filesLike, readJournal } from './places.ts';

/** What was read of the log. */
export type LogRead = {
  /** The files, or the unit, by name. */
  readonly names: readonly string[];
  /** How many lines of etcd. */
  readonly lines: number;
  /** How many more lines are cut off, so that nobody knows what they say. */
  readonly cut: number;
  /** The times of the first and the last of them, wall ms. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  /** What was left out or could not be read, in sentences. */
  readonly notes: readonly string[];
};

/** Where it was read, or why nothing was, and what was left out. */
export const readingNotes = ({ names, lines, cut, notes }: LogRead): Conclusion['notes'] => [
  ...notes,
  // The last line may be one that is being written.
  cut > 1 &&
    `${cut} more lines of etcd are cut off, as a pager and a terminal do it, and were not counted: write the log into a file and name that.`,
  names.length > 0 && `Read: ${names.join(', ')}: ${lines === 1 ? '1 line' : `${lines} lines`} of etcd; times are UTC.`,
  lines === 0 && 'Another log can be given with --log-file FILE, or - for standard input.',
];

/** What is older than this before the end of the log is over, as far as the log tells. */
const recentMs = 900_000;

export const recentWords = `the last ${recentMs / 60_000} minutes of the log`;

/** Where the log ends. Without a line of etcd that is now, and for a file the last of these times, of what else it tells. */
export const endOf = (
  { to }: LogRead,
  { file }: LogChoice,
  times: readonly (number | undefined)[],
): Pick<LogRead, 'to'> => ({
  to: to ?? (file === undefined ? Date.now() : Math.max(0, ...times.map((at) => at ?? 0))),
});

/** Whether something of this time (wall ms) may still go on where the log ends. */
export const isRecent = (at: number | undefined, { to = 0 }: Pick<LogRead, 'to'>): boolean =>
  (at ?? to) >= to - recentMs;

/** A part of the log that is read as a stream. */
type Part = { readonly name: string; readonly open: () => Readable; readonly isJournal?: boolean };

type Found = { readonly parts: readonly Part[]; readonly notes: readonly string[] };

/** The newest part of the log, so that reading it takes a few seconds. */
const mostBytes = 64 * 1024 * 1024;
const usualSinceSeconds = 86_400;

export type Reading = Pick<HostContext, 'place' | 'log' | 'signal'>;

/** From when on lines count, wall ms. Of a file that was named all counts: it may be of another day. */
export function sinceOf({ sinceSeconds, file }: LogChoice): number {
  const seconds = sinceSeconds ?? (file === undefined ? usualSinceSeconds : undefined);
  return seconds === undefined ? Number.NEGATIVE_INFINITY : Date.now() - seconds * 1000;
}

/**
 * Reads etcd's own log: the file that a person names, or the newest part of the one that is found, by default of one day. Gives each line of
 * etcd to `take`, and those of other programs to `takeOther`. Returns undefined when it is cancelled.
 */
export async function* readServerLog(
  { place, log, signal }: Reading,
  take: (line: LogLine) => void,
  takeOther: (text: string) => void,
): AsyncGenerator<Progress, LogRead | undefined> {
  const since = sinceOf(log);
  const found = log.file === undefined ? findLog(logPlacesOf(place), place, since) : namedLog(log.file, signal);
  let [lines, older, cut, from, to] = [0, 0, 0, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  const problems = yield* readParts(found.parts, signal, (text) => {
    const line = readLine(text);
    if (line === undefined) {
      if (isCutOff(text)) cut += 1;
      else takeOther(text);
    } else if ((line.at ?? Number.POSITIVE_INFINITY) < since) older += 1;
    else {
      lines += 1;
      from = Math.min(from, line.at ?? from);
      to = Math.max(to, line.at ?? to);
      take(line);
    }
  });
  if (signal.aborted) return undefined;
  const notes = [...found.notes, ...problems];
  if (lines === 0 && found.parts.some(({ isJournal }) => isJournal) && process.geteuid?.() !== 0)
    notes.push('Only root and members of the group systemd-journal see what services write into the journal.');
  if (lines === 0 && older > 0) notes.push(`All ${older} lines of etcd in it are from before that time: see --since.`);
  const known = (at: number) => (Number.isFinite(at) ? at : undefined);
  return { names: found.parts.map(({ name }) => name), lines, cut, from: known(from), to: known(to), notes };
}

/** Where the etcd of this host writes its log. */
export const logPlacesOf = (place: HostPlace): readonly LogPlace[] =>
  place.logs ?? distributionOf(place.distribution).logs;

/** What was read of the log of another program: nothing where it has none on this host. */
export type OtherLogRead = Pick<LogRead, 'names' | 'notes'>;

/** Reads the newest part of the first of these files that are there. */
export async function* readOtherLog(
  patterns: readonly string[],
  { place, log, signal }: Reading,
  take: (text: string) => void,
): AsyncGenerator<Progress, OtherLogRead> {
  const places = patterns.map((files) => ({ files }));
  const { parts, notes } = findLog(places, place, sinceOf(log));
  const problems = yield* readParts(parts, signal, take);
  const limits = parts.length === 0 ? [] : notes.map((note) => `${parts.at(-1)?.name}: ${note}`);
  return { names: parts.map(({ name }) => name), notes: [...limits, ...problems] };
}

/** Gives each line to `take`, until it is cancelled. Returns what could not be read, in sentences. */
export async function* readParts(
  parts: readonly Part[],
  signal: AbortSignal,
  take: (text: string) => void,
): AsyncGenerator<Progress, readonly string[]> {
  const problems: string[] = [];
  for (const [done, part] of parts.entries()) {
    if (signal.aborted) break;
    yield progress(done, parts.length, `reading ${part.name}`);
    try {
      for await (const texts of linesOf(addAbortSignal(signal, part.open()))) {
        if (signal.aborted) break;
        for (const text of texts) take(text);
      }
    } catch (error) {
      problems.push(`${part.name}: ${errorMessage(error)}`);
    }
  }
  return problems;
}

/** The first of these places that has a log. */
function findLog(places: readonly LogPlace[], place: HostPlace, since: number): Found {
  for (const one of places) {
    const found = 'unit' in one ? journal(one.unit, place, since) : logFiles(one.files, place, since);
    if (found.parts.length > 0) return found;
  }
  const looked =
    places.length > 0
      ? `Looked for ${places.map(placeText).join(', ')}`
      : 'It is seen neither in a file that etcd writes nor in the journal of a service';
  const asRoot = process.geteuid?.() === 0 ? '' : '; most hosts let only root read it';
  return { parts: [], notes: [`No log was found. ${looked}${asRoot}.`] };
}

function journal(unit: string, { root }: HostPlace, since: number): Found {
  return {
    parts: [{ name: `the journal of ${unit}`, open: () => readJournal(unit, root, since), isJournal: true }],
    notes: [],
  };
}

const placeText = (place: LogPlace) => ('unit' in place ? `the journal of ${place.unit}` : place.files);

function logFiles(pattern: string, place: HostPlace, since: number): Found {
  const files = filesLike(pattern, place).filter(({ changedAt }) => changedAt >= since);
  let room = mostBytes;
  const parts = files.flatMap(({ path, bytes }) => {
    if (room <= 0) return [];
    const start = Math.max(0, bytes - room);
    room -= bytes;
    return [{ name: path, open: () => openLog(path, start) }];
  });
  // Oldest first, as the lines are.
  return { parts: parts.reverse(), notes: room < 0 ? [newestOnly(mostBytes - room)] : [] };
}

const newestOnly = (bytes: number) => `Only the newest ${formatBytes(mostBytes)} of ${formatBytes(bytes)} were read.`;

function namedLog(file: string, signal: AbortSignal): Found {
  if (file === '-') return { parts: [{ name: 'standard input', open: () => process.stdin }], notes: [] };
  const stat = statSync(file);
  if (stat.isFIFO()) signal.addEventListener('abort', () => freePipe(file), { once: true });
  // A pipe has no size, and no end to begin at.
  const start = stat.isFile() ? Math.max(0, stat.size - mostBytes) : 0;
  return {
    parts: [{ name: file, open: () => openLog(file, start) }],
    notes: start > 0 ? [newestOnly(stat.size)] : [],
  };
}

/** Opening a pipe waits for its writer. Nothing else ends that than a writer, which therefore we are for a moment. */
function freePipe(path: string): void {
  try {
    closeSync(openSync(path, constants.O_WRONLY | constants.O_NONBLOCK));
  } catch {
    // Nobody waits any more.
  }
}
