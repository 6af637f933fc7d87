import { serverMessage } from '../patterns/about-etcd.ts';
import { isStackOrUsage, loggedCrashRank, standaloneCrashRank } from './crash.ts';
import type { ParsedLogLine } from './formats.ts';
import { copyString, type LineMeta } from './line-meta.ts';
import type { LogEntryHandler } from './log-entry.ts';
import { isEtcdStackOrUsage, isFromEtcdTool, isSharedLogger, type LogProgram } from './programs.ts';
import type { LineTimestamps, TimeResolver } from './resolve-time.ts';
import { parseKlogTimestamp } from './timestamp.ts';

/** A line is buffered because later lines can reveal its year, time zone or program, or more about its crash. */
type PendingLine = LineTimestamps & {
  readonly text: string;
  readonly lineNumber: number;
  readonly program: LogProgram | undefined;
  readonly pid: string | undefined;
  readonly source: string | undefined;
  /** Identifies the process, as far as the log allows. */
  readonly writer: string;
  parsed: ParsedLogLine | undefined;
  /** Set if another line says more about the same crash. */
  isRepeated?: true;
};

/** `best` is the most informative line so far. `isInterrupted` is set once a normal line follows. */
type Crash = { best: PendingLine; readonly ranks: Set<number>; isInterrupted: boolean };

const maxPending = 2000;
const maxPendingChars = 8 * 1024 * 1024;
const maxWriters = 10_000;
const sameCrashMs = 5000;

/** Determines the program and time of each line, and emits the entries in input order. */
export function createLineClassifier(
  times: TimeResolver,
  names: { readonly getProgram: (name: string) => LogProgram; readonly internSource: (name: string) => string },
  emit: LogEntryHandler,
  needsProof = false,
) {
  let pending: PendingLine[] = [];
  let size = 0;
  /** Writers with an unknown program name that have logged a line unique to etcd. */
  const etcdWriters = new Set<string>();
  const crashes = new Map<string, Crash>();
  /** Whether etcd has written to this log. */
  let hasProof = !needsProof;

  function isFromEtcd({ program, writer }: PendingLine, { author, crashRank }: ParsedLogLine): boolean {
    if (program === undefined || program.kind === 'embedding') return hasProof && author !== 'other';
    if (program.kind !== 'unknown') return program.kind === 'etcd';
    return (
      author === 'etcd' ||
      (etcdWriters.has(writer) && (!isSharedLogger(program.name) || (crashRank ?? loggedCrashRank) !== loggedCrashRank))
    );
  }

  /** Keeps only the most informative line of a crash. */
  function trackCrash(line: PendingLine, rank: number | undefined): void {
    const crash = crashes.get(line.writer);
    if (rank === undefined) {
      if (crash !== undefined) crash.isInterrupted = true;
    } else if (crash === undefined || !isSameCrash(crash, line, rank)) {
      if (crashes.size >= maxWriters) crashes.clear();
      crashes.set(line.writer, { best: line, ranks: new Set([rank]), isInterrupted: false });
    } else {
      const isBetter = rank < Math.min(...crash.ranks);
      (isBetter ? crash.best : line).isRepeated = true;
      if (isBetter) crash.best = line;
      crash.ranks.add(rank);
    }
  }

  function emitLine(line: PendingLine): void {
    const { parsed, source, pid, text, lineNumber } = line;
    if (crashes.size > 0 && crashes.get(line.writer)?.best === line) crashes.delete(line.writer);
    if (line.isRepeated) return;
    if (parsed === undefined || !isFromEtcd(line, parsed)) {
      const program = line.program?.name;
      const isRelevant = program === 'systemd' || program === 'kernel' || text.includes('(total time: ');
      const at = times.resolve(line, { isRelevant });
      const isUnconfirmed = canBeEtcdFailure(line) || undefined;
      const isZoneAssumed = (program === 'kernel' && at !== undefined && !times.hasZone()) || undefined;
      emit({ kind: 'other', text, program, pid, source, at, isZoneAssumed, isUnconfirmed });
    } else if (parsed.line === undefined)
      emit({
        kind: 'unparsed',
        reason: parsed.reason ?? 'form',
        lineNumber,
        source,
        at: times.resolve(line, { isRelevant: true }),
      });
    else {
      const { level, message, fields, program } = parsed.line;
      const isTruncated = parsed.reason === undefined ? undefined : true;
      emit({
        kind: 'etcd',
        line: { at: times.resolve(line, { isRelevant: true }), level, message, fields, program },
        source,
        isTruncated,
      });
    }
  }

  function detectEtcd({ program, writer, text, parsed }: PendingLine): void {
    if (hasProof && program?.kind !== 'unknown') return;
    const isEtcd = parsed === undefined ? isEtcdStackOrUsage(text) : parsed.author === 'etcd';
    hasProof ||= isEtcd || program?.kind === 'etcd' || serverMessage.test(parsed?.line?.message ?? '');
    if (!isEtcd || program?.kind !== 'unknown' || etcdWriters.has(writer)) return;
    if (etcdWriters.size >= maxWriters) etcdWriters.clear();
    etcdWriters.add(copyString(writer));
  }

  function enqueue(line: PendingLine): void {
    const { parsed, text } = line;
    detectEtcd(line);
    if (parsed === undefined && /^-- (?:Logs|Journal) begins? at /.test(text))
      times.readJournalHeader(text.slice(0, 200));
    if (parsed?.line !== undefined && (parsed.crashRank !== undefined || crashes.size > 0))
      trackCrash(line, parsed.crashRank);
    const crash = crashes.size > 0 ? crashes.get(line.writer) : undefined;
    // The fatal line or its stack trace can reveal that etcdctl crashed.
    if (crash?.isInterrupted === false && isFromEtcdTool(text) && (crash.best === line || isStackOrUsage(text)))
      crash.best.parsed = undefined;
    times.lookAhead(line);
    pending.push(line);
    size += text.length;
    if (pending.length >= maxPending || size > maxPendingChars) flush(Math.ceil(pending.length / 4));
  }

  function flush(count: number): void {
    const batch = pending.slice(0, count);
    pending = pending.slice(count);
    for (const line of batch) {
      size -= line.text.length;
      emitLine(line);
    }
  }

  return {
    add(text: string, meta: LineMeta, input: ParsedLogLine | undefined): void {
      const program = meta.program === undefined ? undefined : names.getProgram(meta.program);
      const source = meta.source === undefined ? undefined : names.internSource(meta.source);
      const writer = (program ?? source) === undefined ? '' : `${source} ${program?.name} ${meta.pid}`;
      const reason = meta.truncation;
      const parsed = reason === 'too-long' ? { ...input, line: undefined, reason, crashRank: undefined } : input;
      const inner = parsed === undefined ? parseKlogTimestamp(text) : parsed.time;
      enqueue({
        text,
        lineNumber: meta.lineNumber,
        program,
        pid: meta.pid,
        source,
        writer,
        parsed,
        inner,
        outer: meta.time,
      });
    },
    end: () => flush(pending.length),
  };
}

function canBeEtcdFailure({ parsed, program, text, inner, outer }: PendingLine): boolean {
  if (program !== undefined) return false;
  if (parsed !== undefined) return parsed.author !== 'other' && parsed.line?.level !== 'info';
  return (
    (inner ?? outer) === undefined &&
    /x509: certificate has expired|: no space left on device|: too many open files/.test(text)
  );
}

function isSameCrash({ best, ranks, isInterrupted }: Crash, line: PendingLine, rank: number): boolean {
  if (ranks.has(rank) || rank === standaloneCrashRank || ranks.has(standaloneCrashRank)) return false;
  if (best.outer && line.outer && Math.abs(best.outer.clockMs - line.outer.clockMs) > sameCrashMs) return false;
  if (rank !== loggedCrashRank && (ranks.size > 1 || !ranks.has(loggedCrashRank))) return !isInterrupted;
  // Go prints the panic that etcd has logged a second time, possibly after other lines.
  const [original, printed] = rank === loggedCrashRank ? [line, best] : [best, line];
  const repeated = printed.parsed?.line?.message.replace(/^panic: | \[recovered.*$/g, '') ?? '';
  return original.parsed?.line?.message.includes(repeated.slice(0, 60)) === true;
}
