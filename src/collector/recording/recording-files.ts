import { readdir, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { getErrnoCode } from '../../system/errno.ts';
import { createFileKindError } from '../../system/input/file-kinds.ts';
import { describeFileError, InputError } from '../../system/input/input-error.ts';
import { type InputFile, openInputFiles } from '../../system/input/input-files.ts';
import { standardInput } from '../../system/input/open-file.ts';
import { decodeTextStream, isText, splitLineBatches } from '../../system/input/text.ts';
import { errorMessage } from '../../text/errors.ts';
import { tryParseJson } from '../../util/json.ts';
import { quoteShellArg } from '../../util/strings.ts';
import { headerLineSchema, type RecordingHeader } from './recording-format.ts';

/** `missingBefore` counts the files that are missing between this one and the previous one. */
type RecordingFile = { readonly content: InputFile; readonly missingBefore: number };

/** Called if samples can be lost, with the name of the file and the reason. */
export type OnRecordingGap = (text: string) => void;

/** `index` is the file's position in an archive. */
type PartLocation = {
  readonly path: string;
  readonly index: number;
  readonly header: RecordingHeader | undefined;
  readonly entry?: string | undefined;
};

/**
 * Yields the rotated files of a recording, oldest first, and then `path` itself. They can be compressed, or all in one
 * archive. Files of other runs are skipped. A pipe can be read only once, so it is used alone.
 */
export async function* openRecordingFiles(path: string, onGap?: OnRecordingGap): AsyncGenerator<RecordingFile, void> {
  if (path === standardInput && process.stdin.isTTY)
    throw new Error('standard input is a terminal: pass the recording file');
  const parts = (await isRegularFile(path)) ? await findParts(path, onGap) : undefined;
  if (parts !== undefined) return yield* openInOrder(path, parts);
  for await (const content of openContents(path)) yield { content, missingBefore: 0 };
}

async function* openInOrder(path: string, parts: readonly PartLocation[]): AsyncGenerator<RecordingFile, void> {
  // An archive is reopened only if its files are out of order.
  for (let next = 0; next < parts.length;) {
    const [from, before] = [parts[next]?.path ?? path, next];
    let index = 0;
    for await (const content of openContents(from)) {
      if (parts[next]?.index !== index++) continue;
      // The recorder deletes the oldest files itself, so only a file missing between two others is a gap.
      const gap = getPartNumber(parts[next]) - getPartNumber(parts[next - 1]) - 1;
      yield { content, missingBefore: next === 0 ? 0 : Math.max(0, gap) };
      next += 1;
      if (parts[next]?.path !== from) break;
    }
    if (next === before) throw new Error(`cannot read the recording ${from}: it changed while it was read`);
  }
}

const getPartNumber = (location: PartLocation | undefined): number => location?.header?.part ?? 0;
const sortParts = (parts: readonly PartLocation[]) =>
  [...new Map(parts.map((location) => [getPartNumber(location), location])).values()].sort(
    (a, b) => getPartNumber(a) - getPartNumber(b),
  );

async function* openContents(path: string): AsyncGenerator<InputFile, void> {
  try {
    yield* openInputFiles(path);
  } catch (error) {
    throw toRecordingReadError(path, error);
  }
}

/** Returns undefined for a single file that is not a recording. Reading it produces the specific error. */
async function findParts(path: string, onGap?: OnRecordingGap): Promise<readonly PartLocation[] | undefined> {
  const entries = await listEntries(path, onGap);
  const [current] = entries;
  if (current === undefined || current.entry !== undefined) return selectArchiveParts(path, entries);
  const { run, part } = current.header ?? {};
  if (run === undefined || part === undefined) return undefined;
  const earlier: PartLocation[] = [];
  for (const file of await listRotatedFiles(await realpath(path))) {
    const found = await listEntries(file).catch(() => []);
    if (part > 1 && found.every(({ header }) => header === undefined))
      onGap?.(`${file}: it cannot be read, so a part of the recording can be missing`);
    earlier.push(...found.filter(({ header }) => header?.run === run && (header.part ?? part) < part));
  }
  return sortParts([...earlier, current]);
}

function selectArchiveParts(path: string, entries: readonly PartLocation[]): readonly PartLocation[] | undefined {
  const recorded = entries.filter(({ header }) => header !== undefined);
  if (entries.length === 1 && recorded.length === 0) return undefined;
  const [first, ...others] = Map.groupBy(recorded, ({ header, index }) => header?.run ?? `file ${index}`).values();
  if (first === undefined)
    throw new NotRecordingError(
      `${path}: none of its ${entries.length} files is an etcdoc recording: ${otherFileAdvice}`,
    );
  if (others.length === 0) return sortParts(first);
  const names = [first, ...others.slice(0, 2)].map((files) => sortParts(files).at(-1)?.entry);
  throw new Error(
    `${path} contains ${others.length + 1} recordings, such as ${names.join(', ')}: unpack it and pass one`,
  );
}

async function listEntries(path: string, onGap?: OnRecordingGap): Promise<readonly PartLocation[]> {
  const parts: PartLocation[] = [];
  try {
    for await (const content of openContents(path)) {
      const header = await readHeader(content);
      parts.push({ path, index: parts.length, entry: content.entry, header });
    }
  } catch (error) {
    if (onGap === undefined || parts.every(({ header }) => header === undefined)) throw error;
    onGap(errorMessage(error));
  }
  return parts;
}

/** Returns undefined if the file is unreadable or not a recording. */
async function readHeader(content: InputFile): Promise<RecordingHeader | undefined> {
  try {
    for await (const { value } of readRecordedLines(content)) return headerLineSchema.parse(value);
  } catch {
    // Reading the samples will report what is wrong with the file.
  }
  return undefined;
}

const compressedSuffix = /\.(?:gz|zst|xz|bz2|lz4|zip)$/i;

async function listRotatedFiles(path: string): Promise<readonly string[]> {
  const name = basename(path).replace(compressedSuffix, '');
  const names = await readdir(dirname(path)).catch(() => []);
  const isNumbered = (other: string) =>
    other.startsWith(name) && /^\.\d+$/.test(other.slice(name.length).replace(compressedSuffix, ''));
  const files = names.filter(isNumbered).map((other) => join(dirname(path), other));
  const areFiles = await Promise.all(files.map(isRegularFile));
  return files.filter((_, index) => areFiles[index]);
}

const isRegularFile = async (path: string): Promise<boolean> =>
  (await stat(path).catch(() => undefined))?.isFile() === true;

/** A parsed line and its number, counted from 1. */
export type RecordedLine = { readonly number: number; readonly value: unknown };

export class NotRecordingError extends Error {}

/** Matches lines that users add by hand: blank lines, comments and Markdown fences. */
const ignoredLine = /^\s*(?:$|#|\/\/|```)/;

/**
 * Yields the lines of one file. A file with an incomplete last line, or with truncated compressed data, ends with
 * `onTruncated`. Lines for which `skip` returns true are not parsed.
 */
export async function* readRecordedLines(
  { name, head, kind, bytes }: InputFile,
  onTruncated?: () => void,
  skip?: (text: string) => boolean,
): AsyncGenerator<RecordedLine, void> {
  // Only the start is checked, because a file can end in zeros after a power loss.
  if (kind === undefined && !isText(head.subarray(0, 16)))
    throw new NotRecordingError(`${name}: not an etcdoc recording: it is not text`);
  if (kind !== undefined && !kind.isContainer)
    throw new NotRecordingError(`cannot read the recording ${name}: ${createFileKindError(kind).message}`);
  let number = 0;
  let parsedCount = 0;
  const parseLine = (text: string, isIncomplete: boolean | undefined): unknown => {
    number += 1;
    if (ignoredLine.test(text) || (parsedCount > 0 && skip?.(text))) return undefined;
    const value = tryParseJson(text);
    if (value !== undefined) parsedCount += 1;
    else if (parsedCount === 0)
      throw new NotRecordingError(`${name} line ${number}: ${explainMissingHeader(text, head)}`);
    else if (!isIncomplete) throw new Error(`${name} line ${number}: not JSON: ${damagedLineAdvice}`);
    else onTruncated?.();
    return value;
  };
  try {
    for await (const { lines, isUnterminated } of splitLineBatches(decodeTextStream(bytes)))
      for (const text of lines) {
        const value = parseLine(text, isUnterminated);
        if (value !== undefined) yield { number, value };
      }
  } catch (error) {
    if (error instanceof InputError && error.kind === 'truncated' && parsedCount > 0) return onTruncated?.();
    if (!(error instanceof InputError || 'code' in (error as Error))) throw error;
    throw toRecordingReadError(name, error);
  }
}

function toRecordingReadError(name: string, cause: unknown): Error {
  if (cause instanceof InputError)
    return new InputError(cause.kind, `cannot read the recording ${name}: ${cause.reason}`, cause.fix);
  const reason = `cannot read the recording ${name}: ${describeFileError(cause)}`;
  if (getErrnoCode(cause) !== 'EISDIR') return new Error(reason, { cause });
  const command = `etcdoc inspect ${quoteShellArg(name)}`;
  return Object.assign(new Error(`${reason}: for a support bundle, use ${command}`, { cause }), { command });
}

export const damagedLineAdvice = 'it was edited or damaged: use the unmodified recording, or delete this line';

function explainMissingHeader(line: string, head: Buffer): string {
  if (line.trim() === '[') return jsonArrayAdvice;
  if (line.trim() === '{' && head.includes('etcdoc/recording/'))
    return 'its JSON spans several lines: compact it with jq -c . FILE > NEW';
  return `not JSON, so not an etcdoc recording: ${otherFileAdvice}`;
}

export const otherFileAdvice = 'read a log, a metrics page or etcdctl output with etcdoc inspect FILE';
export const jsonArrayAdvice = "it is a JSON array, but a recording has one object per line: jq -c '.[]' FILE > NEW";
