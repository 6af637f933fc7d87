import type { EtcdLocation } from '../etcd/discovery/etcd-location.ts';
import { formatStep } from '../model/core/step.ts';
import { runDeferredReads } from '../system/guarded-fs/deferred-fs.ts';
import type { Progress } from '../system/progress.ts';
import { dayMs } from '../util/time.ts';
import { type ClockReading, createClockCorrector, type TimeJump } from './clock-steps.ts';
import { type OtherLine, parseServiceEvent, type ServiceEvent } from './exits.ts';
import { toLogLine } from './line-stats.ts';
import { createMemberTracker, getFileOrigin, type LogMember, type LogWriter, toLogMember } from './members.ts';
import { createClientLineReader, isRelatedLine } from './parse/client-lines.ts';
import { type ClientProgram, findClientProgram, isKnownClient } from './parse/client-programs.ts';
import { createHostLineReader } from './parse/host-lines.ts';
import {
  type HostLine,
  isProbeEntry,
  type LogLine,
  type OtherEntry,
  type ServerLogEntry,
  type UnparsedReason,
} from './parse/log-entry.ts';
import { canBeApiTrace } from './parse/programs.ts';
import {
  describeMissingLog,
  expandLogPaths,
  explainInvisibleLog,
  findServerLog,
  getLogLocations,
} from './sources/find-logs.ts';
import type { LogSelection } from './sources/log-selection.ts';
import {
  type FoundLogs,
  type LogSource,
  readLogSources,
  type SourcesRead,
  type TextWatcher,
} from './sources/log-source.ts';
import { parseSupervisorEvent, withSupervisorTime } from './supervisors.ts';
import { createTailWindow } from './tail-window.ts';
import { createTemporaryEtcdFilter, type TemporaryEtcdFilter } from './temporary-etcd.ts';

/** Lines that look like etcd's but failed to parse for one reason, with the position of the first. */
type UnparsedLines = {
  readonly reason: UnparsedReason;
  readonly count: number;
  readonly log: string;
  readonly line: number;
};

export type LogReadResult = SourcesRead & {
  /** The logs that contain lines from or about etcd. */
  readonly etcdLogs: readonly string[];
  /** The files with a failure that was ignored, because it could be any program's. */
  readonly unconfirmed: readonly string[];
  /** The files with any line from or about etcd, or about the unit that runs it. */
  readonly related: readonly string[];
  /** The origins that are files, and not hosts or pods. Empty for local logs. */
  readonly fileOrigins: ReadonlySet<string>;
  /** Whether the journal of a systemd unit was read. */
  readonly hasJournal: boolean;
  /** The hosts and clients of etcd whose lines were seen. */
  readonly programs: readonly ClientProgram[];
  /** The number of etcd lines, and how many of them are truncated. */
  readonly lines: number;
  readonly truncated: number;
  readonly unparsed: readonly UnparsedLines[];
  /** The number of lines that journald dropped. */
  readonly dropped: number;
  /** The times of the first and last etcd line, in epoch ms. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  /** The time of the last line from or about etcd. */
  readonly lastAt: number;
  readonly jumps: readonly TimeJump[];
  /** `older` counts the lines before `since`. `end` is set if `since` was counted back from the end of the log. */
  readonly window: { readonly since: number; readonly older: number; readonly end?: number | undefined };
  readonly members: readonly LogMember[];
  /** Whether the lines of several members are interleaved and cannot be attributed. */
  readonly isInterleaved: boolean;
  readonly notes: readonly string[];
  /** Set if no log was read because it is not visible from here. */
  readonly invisible?: string | undefined;
};

export type LogReadOptions = {
  readonly location: EtcdLocation;
  readonly log: LogSelection;
  readonly signal: AbortSignal;
  readonly watchText?: TextWatcher | undefined;
  /** Replaces the paths that the user passed, if the caller opens them. */
  readonly found?: FoundLogs | undefined;
};

/** `log` is the name of the file. */
export type ServerLogListener = {
  readonly onLine: (line: LogLine, writer: LogWriter, log: string) => void;
  readonly onEvent?: (event: ServiceEvent, at: number | undefined, writer: LogWriter, log: string) => void;
  /** Receives lines that might be API server traces. */
  readonly onTrace: (line: OtherLine) => void;
  /** Receives what other programs say about etcd. `origin` is their pod, host or file. */
  readonly onClientLine?: (line: LogLine, origin: string, log: string) => void;
  /** Only named files have these lines. For a local log, the running etcd is better evidence. */
  readonly onHostLine?: (line: HostLine, origin: string, log: string) => void;
};

/** The start of the window for local logs, in epoch ms. */
export function resolveLocalSince({ since }: LogSelection): number {
  if (since === undefined) return Date.now() - dayMs;
  return 'at' in since ? since.at : Date.now() - since.seconds * 1000;
}

/** An entry without a timestamp inherits that of the previous entry. */
type LocatedEntry = {
  readonly entry:
    | ServerLogEntry
    | { readonly kind: 'client'; readonly line: LogLine }
    | { readonly kind: 'host'; readonly line: HostLine };
  readonly log: string;
  readonly origin: string;
  readonly at?: number | undefined;
};

/** Reads the specified files, or else the local log (by default the last day). Returns undefined if canceled. */
export async function* readServerLog(
  options: LogReadOptions,
  listener: ServerLogListener,
): AsyncGenerator<Progress, LogReadResult | undefined> {
  const { location, log, signal } = options;
  const { files, since: requested } = log;
  const locations = files === undefined ? getLogLocations(location) : [];
  const units = locations.flatMap((source) => ('unit' in source ? source.unit : []));
  let since =
    files === undefined || (requested && 'at' in requested) ? resolveLocalSince(log) : Number.NEGATIVE_INFINITY;
  const { sources, gaps = [], limitNote } = await findSources(options, since);
  const tally = createTally(listener, units);
  const [withLines, related, unconfirmed] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const programs = new Set<ClientProgram>();
  const fileOrigins = new Set<string>();
  let [older, lastAt] = [0, 0];
  const drop = () => {
    older += 1;
  };
  const addIfInWindow = (located: LocatedEntry) => ((located.at ?? since) < since ? drop() : tally.add(located));
  let jumps: TimeJump[] = [];
  let corrector: ReturnType<typeof createClockCorrector<LocatedEntry>> | undefined;
  const finishFile = () => {
    jumps.push(...(corrector?.finish() ?? []));
    corrector = undefined;
  };
  async function* readAll(emit: (located: LocatedEntry) => void): AsyncGenerator<Progress, SourcesRead> {
    jumps = [];
    const result = yield* readFiles(emit);
    finishFile();
    return result;
  }
  const readFiles = (emit: (located: LocatedEntry) => void) =>
    readLogSources(sources, { ...options, since }, ({ name, entry: archivePath, archive }) => {
      finishFile();
      corrector = createClockCorrector((located, at) => {
        if (!isInconclusive(located.entry)) lastAt = Math.max(lastAt, at ?? 0);
        emit(at === located.at ? located : { ...located, at });
      });
      const fileOrigin = getFileOrigin(archivePath === undefined ? name : `${archive}/${archivePath}`);
      const getOrigin = ({ source }: ServerLogEntry) => (files === undefined ? '' : (source ?? fileOrigin));
      if (files !== undefined) fileOrigins.add(fileOrigin);
      const readHostLine = files && listener.onHostLine && createHostLineReader(archivePath ?? name);
      let previousAt: number | undefined;
      const readClientLine = createClientLineReader(archivePath ?? name, (program) => programs.add(program));
      const select = (entry: ServerLogEntry): LocatedEntry['entry'] | undefined => {
        if (entry.kind !== 'other' || isProbeEntry(entry) || canBeApiTrace(entry.text) || parseEvent(entry, units))
          return entry;
        const hostLine = readHostLine?.(entry);
        if (hostLine !== undefined) return { kind: 'host', line: hostLine };
        const line = listener.onClientLine && readClientLine(entry);
        if (entry.isUnconfirmed && line === undefined) unconfirmed.add(name);
        return line && { kind: 'client', line };
      };
      return (input) => {
        const entry = select(withSupervisorTime(input));
        if (!related.has(name) && isRelatedLine(input, entry !== undefined)) related.add(name);
        corrector?.count(input);
        if (entry === undefined) return;
        previousAt = getEntryTime(entry) ?? previousAt;
        if (isAlwaysUsed(entry)) withLines.add(name);
        const located = { entry, log: name, origin: getOrigin(input), at: previousAt };
        corrector?.add(located, previousAt, toClockReading(entry, input.source, files === undefined));
      };
    });
  let read: SourcesRead;
  let end: number | undefined;
  if (files !== undefined && requested !== undefined && 'seconds' in requested) {
    const canReadAgain = sources.every(({ bytes }) => bytes !== undefined);
    const tailWindow = createTailWindow(requested.seconds * 1000, canReadAgain, tally.add, drop);
    read = yield* readAll((located) => tailWindow.add(located, located.at, !isInconclusive(located.entry)));
    const tail = tailWindow.finish();
    [since, end] = [tail.since, keepFinite(tail.end)];
    if (tail.needsReread && !signal.aborted) {
      older = 0;
      read = yield* readAll(addIfInWindow);
    }
  } else read = yield* readAll(addIfInWindow);
  if (signal.aborted) return undefined;
  const counts = tally.finish();
  const isMissing = files === undefined && sources.length === 0;
  const invisible = isMissing ? explainInvisibleLog(locations, location) : undefined;
  return {
    ...read,
    ...counts,
    lastAt,
    jumps,
    fileOrigins,
    related: [...related],
    hasJournal: sources.some(({ name, unit }) => unit !== undefined && read.names.includes(name)),
    programs: [...programs],
    etcdLogs: [...withLines],
    unconfirmed: [...unconfirmed],
    ...(files === undefined && { members: [toLogMember(counts.members.flatMap(({ writers }) => writers))] }),
    // If older lines were seen, the size limit skipped only lines outside the window.
    failures: [...gaps, ...read.failures, ...(limitNote === undefined || older > 0 ? [] : [limitNote])],
    window: { since, older, end },
    notes: isMissing && invisible === undefined ? [describeMissingLog(locations)] : counts.notes,
    invisible,
  };
}

async function findSources({ location, log, found }: LogReadOptions, since: number): Promise<FoundLogs> {
  if (log.files !== undefined) return found ?? expandLogPaths(log.files);
  return await runDeferredReads(() => findServerLog(getLogLocations(location), location, since, log.tail));
}

const parseEvent = (line: OtherLine, units: readonly string[]): ServiceEvent | undefined =>
  parseSupervisorEvent(line) ?? parseServiceEvent(line, units);

const getEntryTime = (entry: LocatedEntry['entry']) => ('line' in entry ? entry.line.at : entry.at);

/** etcd and systemd share a clock. A client has its own, because its lines can come from another log of the host. */
function toClockReading(entry: LocatedEntry['entry'], source: string | undefined, isLocal: boolean): ClockReading {
  const [clock, isOneHost] = [source ?? '', isLocal || source !== undefined];
  if (entry.kind === 'etcd') return { clock, isOneHost, line: entry.line };
  if (entry.kind === 'other' && isProbeEntry(entry)) return { clock, isOneHost, line: toLogLine('', entry.at) };
  if (entry.kind === 'client' && isOneHost && findClientProgram(entry.line.program)?.managesEtcd)
    return { clock: `${clock} client`, isOneHost, line: entry.line };
  const isService = entry.kind === 'other' && entry.program === 'systemd' && isOneHost;
  return { clock, isOneHost, line: isService ? toLogLine(entry.text, entry.at) : undefined };
}

const isInconclusive = (entry: LocatedEntry['entry']): boolean =>
  entry.kind === 'host' && (entry.line.report === 'disk' || entry.line.report === 'mention');

const isAlwaysUsed = (entry: LocatedEntry['entry']): boolean =>
  entry.kind === 'client' ? isKnownClient(entry.line.program) : entry.kind !== 'host';

/** A quote has nothing to do with the time of the line above it. */
const withTime = <Line extends LogLine>(line: Line, at: number | undefined): Line =>
  line.quotedIn ? line : { ...line, at };

const keepFinite = (at: number) => (Number.isFinite(at) ? at : undefined);

/** Counts entries and forwards them to the listener. */
function createTally(listener: ServerLogListener, units: readonly string[]) {
  const { getWriter, members, isMixed, listLimitNotes } = createMemberTracker();
  const unread = new Map<UnparsedReason, UnparsedLines>();
  let [lines, truncated, dropped, from, to] = [0, 0, 0, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  const filters = new Map<string, TemporaryEtcdFilter>();
  const getFilter = ({ origin }: LogWriter) => filters.getOrInsertComputed(origin, createTemporaryEtcdFilter);
  const countLine = (at: number | undefined) => {
    lines += 1;
    from = Math.min(from, at ?? from);
    to = Math.max(to, at ?? to);
  };
  const addOther = (entry: OtherLine, log: string, origin: string, at: number | undefined) => {
    const event = parseEvent({ ...entry, at }, units);
    if (event?.type === 'dropped') dropped += event.count;
    if (event === undefined) listener.onTrace(entry);
    else if (listener.onEvent) {
      const writer = getWriter(origin);
      getFilter(writer).add(undefined, () => listener.onEvent?.(event, at, writer, log));
    }
  };
  return {
    add({ entry, log, origin, at }: LocatedEntry): void {
      if (entry.kind === 'etcd') {
        const line = entry.line.at === at ? entry.line : { ...entry.line, at };
        countLine(at);
        if (entry.isTruncated) truncated += 1;
        const writer = getWriter(origin, line);
        getFilter(writer).add(line, () => listener.onLine(line, writer, log));
      } else if (entry.kind === 'unparsed') {
        const first = unread.get(entry.reason) ?? { reason: entry.reason, count: 0, log, line: entry.lineNumber };
        unread.set(entry.reason, { ...first, count: first.count + 1 });
      } else if (entry.kind === 'client') listener.onClientLine?.(withTime(entry.line, at), origin, log);
      else if (entry.kind === 'host') listener.onHostLine?.(withTime(entry.line, at), origin, log);
      else if (isProbeEntry(entry)) countLine(at);
      else addOther(entry, log, origin, at);
    },
    finish() {
      for (const filter of filters.values()) filter.flush();
      return {
        ...{ lines, truncated, unparsed: [...unread.values()], dropped },
        ...{ from: keepFinite(from), to: keepFinite(to), members: members(), isInterleaved: isMixed() },
        notes: listLimitNotes(),
      };
    },
  };
}

/** Empty if the program has no log on this host. */
export type OtherLogRead = Pick<LogReadResult, 'names' | 'notes'>;

/** Reads the tail of the first pattern that matches any file, or else `fallback`. */
export async function* readOtherLog(
  patterns: readonly string[],
  { location, log, signal }: LogReadOptions,
  emit: (entry: OtherEntry) => void,
  fallback: readonly LogSource[] = [],
): AsyncGenerator<Progress, OtherLogRead> {
  const since = resolveLocalSince(log);
  const locations = patterns.map((files) => ({ files }));
  const { sources, limitNote } = await runDeferredReads(() => findServerLog(locations, location, since, log.tail));
  let hasOlder = false;
  const { names, failures } = yield* readLogSources(
    sources.length > 0 ? sources : fallback,
    { signal },
    () => (entry) => {
      if (entry.kind !== 'other') return;
      if ((entry.at ?? since) < since) hasOlder = true;
      else emit(entry);
    },
  );
  return { names, notes: [...(limitNote === undefined || hasOlder ? [] : [limitNote]), ...failures.map(formatStep)] };
}
