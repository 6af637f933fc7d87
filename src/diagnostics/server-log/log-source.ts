import { type Step, saidBefore } from '../../model/basics/step.ts';
import { type Content, contentsOf } from '../../system/input/contents.ts';
import { beginningBytes, rejectKind, shellWord } from '../../system/input/file-kinds.ts';
import { InputError, whyUnread } from '../../system/input/input-error.ts';
import type { OpenOptions } from '../../system/input/open-file.ts';
import { isText, textOf } from '../../system/input/text.ts';
import { type Progress, progress, whileRunning } from '../diagnostic.ts';
import type { LogEntry } from './parse/log-entry.ts';
import { readEntries } from './parse/read-entries.ts';

/** A file, a pipe or a journal from which logs come. */
export type LogSource = {
  readonly name: string;
  /** How much there is to read; only a regular file tells. */
  readonly bytes?: number | undefined;
  readonly isOfHost: boolean;
  readonly open: (options: OpenOptions) => AsyncIterable<LogContent> | Iterable<LogContent>;
};

export type FoundLogs = {
  readonly sources: readonly LogSource[];
  /** What is known to be missing among them, in sentences. */
  readonly gaps?: readonly string[] | undefined;
  /** That their oldest part is left out, as a sentence. */
  readonly limit?: string | undefined;
};

/** A file as it is unpacked. Of a journal nothing is known but its bytes. */
type LogContent = Pick<Content, 'name' | 'bytes'> & Partial<Content>;

export const fileSource = (path: string, bytes: number | undefined, isOfHost: boolean): LogSource => ({
  name: path === '-' ? 'standard input' : path,
  bytes,
  isOfHost,
  open: (options) => contentsOf(path, options),
});

/** What became of the sources, beside their lines. */
export type SourcesRead = {
  /** Those that were read as text. */
  readonly names: readonly string[];
  /** What was not read to its end: `NAME: why`. */
  readonly failures: readonly Step[];
  /** What is no log, and what it is instead. */
  readonly noLogs: readonly { readonly name: string; readonly why: string }[];
  /** What had to be filled in, each sentence once. */
  readonly filledIn: readonly string[];
};

/** Gives what takes the entries of one log. */
export type TakeLog = (content: LogContent) => (entry: LogEntry) => void;

const mebibyte = 1 << 20;

/** Reads one source after the other, until it is cancelled, and tells once a second how far it is. */
export async function* readSources(
  sources: readonly LogSource[],
  signal: AbortSignal,
  takeLog: TakeLog,
): AsyncGenerator<Progress, SourcesRead> {
  const [names, failures, filledIn] = [[] as string[], [] as Step[], new Set<string>()];
  let lastError: unknown;
  const noLogs: SourcesRead['noLogs'][number][] = [];
  let [before, read] = [0, 0];
  const onRead = (bytes: number) => {
    read = bytes;
  };
  const readContent = async (content: LogContent, isOfHost: boolean) => {
    const why = whyNoLog(content);
    if (why !== undefined) return void noLogs.push({ name: content.name, why });
    const { sentences, failure } = await readLog(content, isOfHost, signal, takeLog(content));
    if (content.beginning?.length === 0 && failure === undefined && !isOfHost)
      return void noLogs.push({ name: content.name, why: 'it is empty' });
    names.push(content.name);
    for (const one of sentences) filledIn.add(one);
    if (failure !== undefined) failures.push(describeFailure(content.name, failure));
    lastError = failure;
  };
  const readAll = async () => {
    for (const { name, bytes, isOfHost, open } of sources) {
      try {
        for await (const content of open({ signal, onRead })) {
          await readContent(content, isOfHost);
          if (signal.aborted) return;
        }
      } catch (error) {
        // An archive that is cut off fails in its last file, and then by itself.
        const isRepeat =
          error === lastError ||
          (error instanceof InputError &&
            lastError instanceof InputError &&
            error.fault === 'cut' &&
            lastError.fault === 'cut');
        if (!isRepeat) failures.push(describeFailure(name, error));
      }
      if (signal.aborted) return;
      [before, read] = [before + (bytes ?? read), 0];
    }
  };
  const total = Math.ceil(sources.reduce((sum, { bytes }) => sum + (bytes ?? Number.NaN), 0) / mebibyte);
  const what = sources.length === 1 ? sources[0]?.name : `${sources.length} files`;
  const tell = (second: number): Progress => {
    const done = Math.floor((before + read) / mebibyte);
    if (second > 0 && total > 0) return progress(Math.min(done, total), total, `MiB read of ${what}`);
    return progress(0, 1, `reading ${what}${done > 0 ? `: ${done} MiB so far` : ''}`);
  };
  if (sources.length > 0) yield* whileRunning(readAll(), tell);
  return { names, failures, noLogs, filledIn: [...filledIn] };
}

function describeFailure(name: string, error: unknown): Step {
  if (error instanceof InputError && error.fix) return saidBefore(`${name}: ${error.reason}`, error.fix);
  const isDenied = (error as NodeJS.ErrnoException).code === 'EACCES';
  return `${name}: ${whyUnread(error)}${isDenied ? ', run as root' : ''}`;
}

/** A file that was changed so lately may be in the middle of a line. */
const writingMs = 60_000;

/** All that comes before a failure counts. */
async function readLog(content: LogContent, isOfHost: boolean, signal: AbortSignal, take: (entry: LogEntry) => void) {
  const { changedAt, packing = [] } = content;
  let failure: unknown;
  let isEnded = true;
  async function* bytes(): AsyncGenerator<Buffer, void> {
    try {
      for await (const piece of content.bytes) {
        if (signal.aborted) return;
        yield piece;
      }
    } catch (error) {
      failure = error;
    }
  }
  async function* text(): AsyncGenerator<string, void> {
    for await (const piece of textOf(bytes())) {
      if (piece !== '') isEnded = piece.endsWith('\n');
      yield piece;
    }
  }
  // Only the next entry shows that a line which is cut off was not the last one.
  let cut: LogEntry | undefined;
  const sentences = await readEntries(text(), { changedAt, isOfHost }, (entry) => {
    if (cut !== undefined) take(cut);
    cut = entry.kind === 'unread' && entry.why === 'cut' ? entry : undefined;
    if (cut === undefined) take(entry);
  });
  const isBeingWritten = !isEnded && packing.length === 0 && Date.now() - (changedAt ?? 0) < writingMs;
  if (cut !== undefined && !isBeingWritten) take(cut);
  return { sentences, failure };
}

/** Undefined for text, and for what may have a log in it: reading that fails, with what to do. */
function whyNoLog({ name, entry, kind, beginning }: LogContent): string | undefined {
  if (kind !== undefined)
    return kind.hasInside || ['journal', 'utf-32'].includes(kind.id) ? undefined : rejectKind(kind).message;
  if (beginning === undefined) return undefined;
  const first = beginning.subarray(0, beginningBytes);
  const path = entry === undefined && name !== 'standard input' ? shellWord(name) : 'FILE';
  if (first.toString('hex', 16, 20) === 'edda0ced') return `it is a database or a snapshot: etcdoc inspect ${path}`;
  if (first.includes('"etcdoc/recording/')) return `it is a recording: etcdoc top --replay ${path}`;
  // After logrotate's copytruncate a log may begin with zeros.
  if (isText(first) || isTextWithZeros(first) || (first.every((byte) => byte === 0) && /\.log\b/.test(entry ?? name)))
    return undefined;
  return name.endsWith('.wal') ? `it is an etcd WAL file: etcdoc inspect ${path}` : 'it is not a text file';
}

/** A loss of power leaves zeros in a log, and so do some exports. */
function isTextWithZeros(first: Buffer): boolean {
  const rest = first.toString().replaceAll('\0', '');
  return rest.length >= 64 && !/[^\P{Cc}\t\r\n]/u.test(rest);
}
