import { savedOutputHeadLength } from '../../collector/etcd-files/saved-output.ts';
import type { InputFile } from '../../system/input/input-files.ts';
import { decodeText, isText, isTextWithZeros } from '../../system/input/text.ts';
import { clamp } from '../../util/math.ts';
import { hasAlarmListName, isLikelySavedOutput, type SavedFile, type SavedText } from './detect.ts';

/** The saved output among the files that were read. */
export type BundleScan = {
  readonly texts: SavedText[];
  /** The files of which only the start was kept. */
  readonly truncated: Set<string>;
  /** The first file that was dropped, because the others had used up the memory. */
  dropped?: string | undefined;
  bytesLeft: number;
  /** How much more can be searched beyond the heads of the files. */
  searchBytesLeft: number;
};

const maxFileBytes = 16 * 2 ** 20;
/** A ticket can have a long log before its output. The search takes about 25 ms per MiB. */
const maxSearchBytes = 2 ** 20;

/** Backups and must-gathers have thousands of these. */
export const isConfigFile = (path: string): boolean => /\.(?:ya?ml|pem|crt|key|conf)$/.test(path);

/** Without `searchesFurther`, output must start within the head of a file. */
export function createBundleScan({ searchesFurther = false } = {}): BundleScan {
  const searchBytesLeft = searchesFurther ? 32 * maxSearchBytes : 0;
  return { texts: [], truncated: new Set(), bytesLeft: 4 * maxFileBytes, searchBytesLeft };
}

/** Collects saved output while passing every file on unchanged, because a pipe can be read only once. */
export async function* tapSavedOutput(
  files: AsyncIterable<InputFile>,
  scan: BundleScan,
): AsyncGenerator<InputFile, void> {
  for await (const file of files) yield isConfigFile(file.entry ?? '') ? file : await collectSavedOutput(file, scan);
}

/** Returns the file with its whole content still to be read. */
export async function collectSavedOutput(file: InputFile, scan: BundleScan): Promise<InputFile> {
  const isCandidate = file.kind === undefined && (isText(file.head) || isTextWithZeros(file.head.subarray(0, 4096)));
  return isCandidate ? { ...file, bytes: await scanText(file, scan) } : file;
}

/** Reads the head of a text, and all of it if it is saved output. Returns the whole stream again, with its error. */
async function scanText({ name, entry, bytes }: InputFile, scan: BundleScan): Promise<AsyncIterable<Buffer>> {
  const source = bytes[Symbol.asyncIterator]();
  const chunks: Buffer[] = [];
  let length = 0;
  let end: { readonly error?: unknown } | undefined;
  async function readUpTo(limit: number): Promise<string> {
    try {
      while (end === undefined && length <= limit) {
        const next = await source.next();
        if (next.done === true) end = {};
        else {
          chunks.push(next.value);
          length += next.value.length;
        }
      }
    } catch (error) {
      end = { error };
    }
    return decodeText(Buffer.concat(chunks, Math.min(length, limit))).replaceAll('\0', '');
  }
  const searched = clamp(scan.searchBytesLeft, savedOutputHeadLength, maxSearchBytes);
  const head = await readUpTo(searched);
  scan.searchBytesLeft -= head.length;
  if (length === 0 && end?.error === undefined) addEmptyFile({ name, entry }, scan);
  else if (length > 0 && isLikelySavedOutput(head, entry ?? name)) {
    const limit = Math.min(maxFileBytes, scan.bytesLeft);
    const text = length <= Math.min(searched, limit) ? head : await readUpTo(limit);
    scan.bytesLeft -= text.length;
    if (limit > 0) scan.texts.push({ name, entry, text });
    if (length > limit && limit < maxFileBytes) scan.dropped ??= name;
    else if (length > limit) scan.truncated.add(name);
  }
  return (async function* replay() {
    yield* chunks;
    if (end?.error !== undefined) throw end.error;
    yield* { [Symbol.asyncIterator]: () => source };
  })();
}

/** Only its name can say that an empty file is an empty list or a failed command. */
export function addEmptyFile({ name, entry }: SavedFile, scan: BundleScan): void {
  const path = entry ?? name;
  if (hasAlarmListName(path) || isLikelySavedOutput('', path)) scan.texts.push({ name, entry, text: '' });
}

/** `files` turned out to have saved output. A large log that only resembles it is not a gap. */
export const listScanGaps = ({ truncated, dropped }: BundleScan, files: readonly string[]): string[] => [
  ...files.filter((name) => truncated.has(name)).map((name) => `${name}: it is too large to read in full`),
  ...(dropped === undefined ? [] : [`${dropped}: there is too much saved output to read it all: pass fewer files`]),
];
