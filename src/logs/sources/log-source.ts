import { basename } from 'node:path';
import { prefixStep, type Step } from '../../model/core/step.ts';
import { getErrnoCode } from '../../system/errno.ts';
import { createInputCollection } from '../../system/garbage-collection.ts';
import { isMonitoring } from '../../system/guarded-fs/deferred-fs.ts';
import { createFileKindError, signatureBytes } from '../../system/input/file-kinds.ts';
import { describeFileError, InputError } from '../../system/input/input-error.ts';
import { getInputName, type InputFile, openInputFiles } from '../../system/input/input-files.ts';
import { type OpenOptions, standardInput } from '../../system/input/open-file.ts';
import {
  createHoleTest,
  createLongLineError,
  decodeTextStream,
  isText,
  isTextWithZeros,
  maxLineChars,
  nulRun,
  zeroedTextReason,
} from '../../system/input/text.ts';
import { awaitWithProgress, createProgress, type Progress } from '../../system/progress.ts';
import { sumBy } from '../../util/math.ts';
import { quoteShellArg } from '../../util/strings.ts';
import { isProbeEntry, type LogEntryHandler, parseLogTime, type ServerLogEntry } from '../parse/log-entry.ts';
import { isNamedAfterEtcd } from '../parse/programs.ts';
import { readLogEntries } from '../parse/read-entries.ts';
import type { LogOrigin } from '../parse/resolve-time.ts';
import { bundleReports } from './bundle-layout.ts';

/** A file, pipe or journal. */
export type LogSource = {
  readonly name: string;
  /** Known only for regular files. */
  readonly bytes?: number | undefined;
  readonly isLocal: boolean;
  /** Set for the journal of a systemd unit. */
  readonly unit?: string | undefined;
  /** Set if the user has not said that this is etcd's log. */
  readonly needsProof?: boolean | undefined;
  readonly open: (options: OpenOptions) => AsyncIterable<LogContent> | Iterable<LogContent>;
};

export type FoundLogs = {
  readonly sources: readonly LogSource[];
  /** Messages about logs that are known to be missing. */
  readonly gaps?: readonly string[] | undefined;
  /** Set if the size limit cut off the oldest part. */
  readonly limitNote?: string | undefined;
};

/** A decompressed file. A journal has only a name and bytes. */
type LogContent = Pick<InputFile, 'name' | 'bytes'> & Partial<InputFile>;

export const createFileSource = (
  path: string,
  bytes: number | undefined,
  { isLocal }: { readonly isLocal: boolean },
): LogSource => ({
  name: getInputName(path),
  bytes,
  isLocal,
  open: (options) => openInputFiles(path, { ...options, reportsLinks: true }),
});

export type SourcesRead = {
  /** The sources that were read as text. */
  readonly names: readonly string[];
  /** The sources that were not read completely, as `NAME: reason`. */
  readonly failures: readonly Step[];
  /** The files that are not logs, and what they are instead. */
  readonly nonLogs: readonly { readonly name: string; readonly reason: string }[];
  /** Notes on assumed years and time zones, without duplicates. */
  readonly assumptions: readonly string[];
};

/** Lets a second reader see the decoded text of each file, because a pipe can be read only once. */
export type TextWatcher = (content: LogContent) => ((chunk: string) => void) | undefined;

type SourceOptions = {
  readonly signal: AbortSignal;
  readonly watchText?: TextWatcher | undefined;
  /** The start of the period that the caller judges, in epoch ms. A hole in a local log counts only after it. */
  readonly since?: number | undefined;
};

const mebibyte = 1 << 20;

export async function* readLogSources(
  sources: readonly LogSource[],
  { signal, watchText, since = Number.POSITIVE_INFINITY }: SourceOptions,
  createHandler: (content: LogContent) => LogEntryHandler,
): AsyncGenerator<Progress, SourcesRead> {
  const [names, failures, assumptions] = [[] as string[], [] as Step[], new Set<string>()];
  let lastError: unknown;
  const nonLogs: SourcesRead['nonLogs'][number][] = [];
  let finishedBytes = 0;
  let currentBytes = 0;
  const onRead = (bytes: number) => {
    currentBytes = bytes;
  };
  const readContent = async (content: LogContent, { isLocal, needsProof }: LogSource) => {
    const reason = explainNonLog(content);
    if (reason !== undefined) return void nonLogs.push({ name: content.name, reason });
    const { name, entry, mtimeMs: changedAt } = content;
    const canBeForeign = needsProof ?? (!isLocal && (sources.length > 1 || entry !== undefined));
    const onText = watchText?.(content);
    const origin = { changedAt, isLocal, onText, since, needsProof: canBeForeign && !isNamedAfterEtcd(entry ?? name) };
    const { timeNotes, failure } = await readLog(content, origin, signal, createHandler(content));
    if (content.head?.length === 0 && failure === undefined && !isLocal)
      return void nonLogs.push({ name: content.name, reason: 'it is empty' });
    names.push(content.name);
    for (const note of timeNotes) assumptions.add(note);
    if (failure !== undefined) failures.push(describeFailure(content.name, failure));
    lastError = failure;
  };
  const readAll = async () => {
    for (const source of sources) {
      const { name, bytes, open } = source;
      try {
        for await (const content of open({ signal, onRead })) {
          await readContent(content, source);
          if (signal.aborted) return;
        }
      } catch (error) {
        if (!isSameFailure(error, lastError)) failures.push(describeFailure(name, error));
      }
      if (signal.aborted) return;
      finishedBytes += bytes ?? currentBytes;
      currentBytes = 0;
    }
  };
  const total = Math.ceil(sumBy(sources, ({ bytes }) => bytes ?? Number.NaN) / mebibyte);
  const label = sources.length === 1 ? sources[0]?.name : `${sources.length} files`;
  const getProgress = (second: number): Progress => {
    const done = Math.floor((finishedBytes + currentBytes) / mebibyte);
    if (second > 0 && total > 0) return createProgress(Math.min(done, total), total, `MiB read of ${label}`);
    return createProgress(0, 1, `reading ${label}${done > 0 ? `: ${done} MiB so far` : ''}`);
  };
  if (sources.length > 0) yield* awaitWithProgress(readAll(), getProgress);
  return { names, failures, nonLogs, assumptions: [...assumptions] };
}

const isTruncation = (error: unknown): boolean => error instanceof InputError && error.kind === 'truncated';

/** A truncated archive fails twice: in its last file, and then as a whole. */
const isSameFailure = (a: unknown, b: unknown): boolean => a === b || (isTruncation(a) && isTruncation(b));

function describeFailure(name: string, error: unknown): Step {
  if (error instanceof InputError && error.fix) return prefixStep(`${name}: ${error.reason}`, error.fix);
  const isDenied = getErrnoCode(error) === 'EACCES';
  return `${name}: ${describeFileError(error)}${isDenied ? ', run as root' : ''}`;
}

/** A file that was modified this recently can end in a partly written line. */
const recentWriteMs = 60_000;

type WatchedOrigin = LogOrigin & { readonly onText: ReturnType<TextWatcher>; readonly since: number };

/** Enough text to contain a timestamp. */
const afterHoleChars = 4096;

/** Entries before a read error are still emitted. */
async function readLog(content: LogContent, origin: WatchedOrigin, signal: AbortSignal, emit: LogEntryHandler) {
  const { mtimeMs, formats = [] } = content;
  let failure: unknown;
  let endsWithNewline = true;
  /** The text after the last hole. */
  let afterHole: string | undefined;
  /** The length of the current line since its last entry. One line of JSON can hold millions of entries. */
  let openChars = 0;
  const testHole = createHoleTest();
  const collectGarbage = createInputCollection('full');
  async function* readChunks(): AsyncGenerator<Buffer, void> {
    try {
      for await (const chunk of content.bytes) {
        if (signal.aborted) return;
        yield chunk;
        // A one-shot command has no history, so it skips these collections to run faster.
        if (isMonitoring()) collectGarbage(chunk.length);
      }
    } catch (error) {
      failure = error;
    }
  }
  function scanChunk(chunk: string): void {
    if (testHole(chunk)) afterHole = chunk.slice(chunk.lastIndexOf('\0') + 1);
    else if (afterHole !== undefined && afterHole.length < afterHoleChars) afterHole += chunk;
    if (chunk.includes('\n')) openChars = 0;
    // The zeros that copytruncate leaves at the start can have any length.
    else openChars += (afterHole === undefined ? chunk.replaceAll(nulRun, '') : chunk).length;
  }
  async function* decodeChunks(): AsyncGenerator<string, void> {
    for await (const chunk of decodeTextStream(readChunks())) {
      if (chunk !== '') endsWithNewline = chunk.endsWith('\n');
      scanChunk(chunk);
      if (openChars > maxLineChars) {
        failure = createLongLineError();
        return;
      }
      origin.onText?.(chunk);
      yield chunk;
    }
  }
  // Hold back a truncated line until the next entry shows that it was not the last one.
  let truncated: ServerLogEntry | undefined;
  let hasEtcdLine = false;
  let isLastLineCut = false;
  const timeNotes = await readLogEntries(decodeChunks(), origin, (entry) => {
    openChars = 0;
    hasEtcdLine ||= entry.kind === 'etcd' || isProbeEntry(entry);
    isLastLineCut = entry.kind === 'etcd' && entry.isTruncated === true;
    if (truncated !== undefined) emit(truncated);
    truncated = entry.kind === 'unparsed' && entry.reason === 'cut' ? entry : undefined;
    if (truncated === undefined) emit(entry);
  });
  const isBeingWritten = !endsWithNewline && formats.length === 0 && Date.now() - (mtimeMs ?? 0) < recentWriteMs;
  if (truncated !== undefined && !isBeingWritten) emit(truncated);
  if (isLastLineCut && !endsWithNewline && !isBeingWritten)
    failure ??= new InputError('truncated', 'its last line is truncated');
  if (afterHole !== undefined && hasEtcdLine && isHoleInPeriod(afterHole, origin))
    failure ??= new InputError('corrupt', zeroedTextReason);
  return { timeNotes, failure };
}

/** In a local log, the zeros can be from a power loss long before the period that is read. */
const isHoleInPeriod = (afterHole: string, { isLocal, changedAt = Date.now(), since }: WatchedOrigin): boolean =>
  !isLocal || (parseLogTime(afterHole.slice(0, afterHoleChars)) ?? changedAt) >= since;

/** Returns undefined for text, and for formats that can contain a log, whose read then fails with advice. */
function explainNonLog(content: LogContent): string | undefined {
  const { name, entry, kind } = content;
  if (kind !== undefined)
    return kind.isContainer || ['journal', 'utf-32'].includes(kind.id) ? undefined : createFileKindError(kind).message;
  // These quote errors and log lines.
  if (bundleReports.has(basename(entry ?? name))) return 'it is a report in a bundle';
  const head = content.head?.subarray(0, signatureBytes);
  if (head === undefined) return undefined;
  const path = entry === undefined && name !== getInputName(standardInput) ? quoteShellArg(name) : 'FILE';
  if (head.toString('hex', 16, 20) === 'edda0ced') return `it is a database or a snapshot: etcdoc inspect ${path}`;
  if (head.includes('"etcdoc/recording/')) return `it is a recording: etcdoc top --replay ${path}`;
  // After logrotate's copytruncate, a log can start with NUL bytes.
  if (isText(head) || isTextWithZeros(head) || (head.every((byte) => byte === 0) && /\.log\b/.test(entry ?? name)))
    return undefined;
  return name.endsWith('.wal') ? `it is an etcd WAL file: etcdoc inspect ${path}` : 'it is not a text file';
}
