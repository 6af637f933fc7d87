import { dayMs } from '../../model/basics/clock.ts';
import { stepText } from '../../model/basics/step.ts';
import { runBlockingReads } from '../../system/guarded-fs/blocking-reads.ts';
import type { HostContext, LogChoice, Progress } from '../diagnostic.ts';
import { mayBeTrace } from './api-trace.ts';
import { createLastPart } from './last-part.ts';
import type { LogLine } from './line.ts';
import { type LogSource, readSources, type SourcesRead } from './log-source.ts';
import { createMembers, type LogMember, memberOf, originOfFile, type Writer } from './members.ts';
import { namedLogs } from './named-logs.ts';
import { onlyOfEtcd } from './of-etcd.ts';
import type { LogEntry, UnreadWhy } from './parse/log-entry.ts';
import { findLog, logPlacesOf, noLogText } from './places.ts';
import { newsIn, type OtherLine, type ServiceNews } from './witness.ts';

/** Lines that look like etcd's and were not understood, for one reason; and where the first of them stands. */
type Unread = { readonly why: UnreadWhy; readonly count: number; readonly log: string; readonly line: number };

/** What was read of the log. */
export type LogRead = SourcesRead & {
  /** The logs that have something of etcd. */
  readonly withLines: readonly string[];
  /** Those among many whose lines may as well be of another program of Go, and do not count. */
  readonly doubted: readonly string[];
  /** How many lines of etcd, and how many of them lack their end. */
  readonly lines: number;
  readonly cut: number;
  readonly unread: readonly Unread[];
  /** How many lines journald has thrown away. */
  readonly dropped: number;
  /** The times of the first and the last line of etcd, wall ms. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  /** From when on lines count, how many were older, and the end of the log where that was counted back from. Wall ms. */
  readonly window: { readonly since: number; readonly older: number; readonly end?: number | undefined };
  readonly members: readonly LogMember[];
  /** Whether nothing tells which of the members wrote a line. */
  readonly isMixed: boolean;
  /** What else has to be said, in sentences. */
  readonly notes: readonly string[];
};

export type Reading = Pick<HostContext, 'place' | 'log' | 'signal'>;

/** Who is told of what a log has. `log` is the name of the file. */
export type Listener = {
  readonly line: (line: LogLine, writer: Writer, log: string) => void;
  readonly news?: (news: ServiceNews, at: number | undefined, writer: Writer, log: string) => void;
  /** A line that may be a trace of the API server. */
  readonly trace: (line: OtherLine) => void;
};

/** From when on the lines of this host count, wall ms. */
export function sinceOnHost({ since }: LogChoice): number {
  if (since === undefined) return Date.now() - dayMs;
  return 'at' in since ? since.at : Date.now() - since.seconds * 1000;
}

/** An entry with where it stands. One without a time has that of the entry before it. */
type Placed = {
  readonly entry: LogEntry;
  readonly log: string;
  readonly origin: string;
  readonly at?: number | undefined;
};

/** Reads etcd's own log: all of the files that a person names, or the one that is found, by default of one day. Undefined when it is cancelled. */
export async function* readServerLog(
  { place, log, signal }: Reading,
  listener: Listener,
): AsyncGenerator<Progress, LogRead | undefined> {
  const { files, since: wanted } = log;
  const places = files === undefined ? logPlacesOf(place) : [];
  const units = places.flatMap((one) => ('unit' in one ? one.unit : []));
  let since = files === undefined || (wanted && 'at' in wanted) ? sinceOnHost(log) : Number.NEGATIVE_INFINITY;
  const {
    sources,
    gaps = [],
    limit,
  } = files === undefined ? await runBlockingReads(() => findLog(places, place, since, log.tail)) : namedLogs(files);
  const tally = createTally(listener, units);
  const [withLines, doubted] = [new Set<string>(), new Set<string>()];
  let older = 0;
  const drop = () => {
    older += 1;
  };
  const takeSince = (one: Placed) => ((one.at ?? since) < since ? drop() : tally.take(one));
  const readAll = (take: (one: Placed) => void) =>
    readSources(sources, signal, ({ name, entry: inArchive }) => {
      const ofFile = originOfFile(
        inArchive === undefined ? name : `${name.slice(`${inArchive} in `.length)}/${inArchive}`,
      );
      let before: number | undefined;
      const pass = (entry: LogEntry) => {
        const at = (entry.kind === 'etcd' ? entry.line.at : entry.at) ?? before;
        before = at;
        if (entry.kind === 'other' && !mayBeTrace(entry.text) && newsIn(entry, units) === undefined) return;
        withLines.add(name);
        take({ entry, log: name, origin: files === undefined ? '' : (entry.source ?? ofFile), at });
      };
      const isOneOfMany = files !== undefined && (sources.length > 1 || inArchive !== undefined);
      const doubts = (isHeld: boolean) => (isHeld ? doubted.add(name) : doubted.delete(name));
      return isOneOfMany ? onlyOfEtcd(inArchive ?? name, pass, doubts) : pass;
    });
  let read: SourcesRead;
  let end: number | undefined;
  if (files !== undefined && wanted !== undefined && 'seconds' in wanted) {
    const canReadAgain = sources.every(({ bytes }) => bytes !== undefined);
    const last = createLastPart(wanted.seconds * 1000, canReadAgain, tally.take, drop);
    read = yield* readAll((one) => last.add(one, one.at));
    const part = last.finish();
    [since, end] = [part.since, known(part.end)];
    if (part.readsAgain && !signal.aborted) {
      older = 0;
      read = yield* readAll(takeSince);
    }
  } else read = yield* readAll(takeSince);
  if (signal.aborted) return undefined;
  const counts = tally.finish();
  return {
    ...read,
    ...counts,
    withLines: [...withLines],
    doubted: [...doubted],
    ...(files === undefined && { members: [memberOf(counts.members.flatMap(({ writers }) => writers))] }),
    // Where older lines were met, what is left out is older still.
    failures: [...gaps, ...read.failures, ...(limit === undefined || older > 0 ? [] : [limit])],
    window: { since, older, end },
    notes: files === undefined && sources.length === 0 ? [noLogText(places)] : [],
  };
}

const known = (at: number) => (Number.isFinite(at) ? at : undefined);

/** Counts the entries, and hands them on. */
function createTally(listener: Listener, units: readonly string[]) {
  const { writerOf, members, isMixed } = createMembers();
  const unread = new Map<UnreadWhy, Unread>();
  let [lines, cut, dropped, from, to] = [0, 0, 0, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  return {
    take({ entry, log, origin, at }: Placed): void {
      if (entry.kind === 'etcd') {
        const line = entry.line.at === at ? entry.line : { ...entry.line, at };
        lines += 1;
        if (entry.isCut) cut += 1;
        from = Math.min(from, at ?? from);
        to = Math.max(to, at ?? to);
        listener.line(line, writerOf(origin, line), log);
      } else if (entry.kind === 'unread') {
        const first = unread.get(entry.why) ?? { why: entry.why, count: 0, log, line: entry.lineNumber };
        unread.set(entry.why, { ...first, count: first.count + 1 });
      } else {
        const news = newsIn({ ...entry, at }, units);
        if (news?.is === 'dropped') dropped += news.count;
        if (news === undefined) listener.trace(entry);
        else listener.news?.(news, at, writerOf(origin), log);
      }
    },
    finish: () => ({
      ...{ lines, cut, unread: [...unread.values()], dropped },
      ...{ from: known(from), to: known(to), members: members(), isMixed: isMixed() },
    }),
  };
}

/** What was read of the log of another program: nothing where it has none on this host. */
export type OtherLogRead = Pick<LogRead, 'names' | 'notes'>;

/** Reads the newest part of the first of these files that are there, or else `instead`. */
export async function* readOtherLog(
  patterns: readonly string[],
  { place, log, signal }: Reading,
  take: (line: OtherLine) => void,
  instead: readonly LogSource[] = [],
): AsyncGenerator<Progress, OtherLogRead> {
  const since = sinceOnHost(log);
  const places = patterns.map((files) => ({ files }));
  const { sources, limit } = await runBlockingReads(() => findLog(places, place, since, log.tail));
  let hasOlder = false;
  const { names, failures } = yield* readSources(sources.length > 0 ? sources : instead, signal, () => (entry) => {
    if (entry.kind !== 'other') return;
    if ((entry.at ?? since) < since) hasOlder = true;
    else take(entry);
  });
  return { names, notes: [...(limit === undefined || hasOlder ? [] : [limit]), ...failures.map(stepText)] };
}
