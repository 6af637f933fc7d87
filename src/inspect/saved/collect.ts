import { savedOutputHeadLength } from '../../collector/etcd-files/saved-output.ts';
import { describeFileError } from '../../system/input/input-error.ts';
import type { InputFile } from '../../system/input/input-files.ts';
import { decodeText, isText } from '../../system/input/text.ts';
import { hasAlarmListName, isLikelySavedOutput, type SavedText } from './detect.ts';

/** The saved output among the files that were read. */
export type BundleScan = {
  readonly texts: SavedText[];
  /** The parts that could not be read, each with its name and the reason. */
  readonly gaps: string[];
  bytesLeft: number;
};

const maxFileBytes = 16 * 2 ** 20;

/** Backups and must-gathers have thousands of these. */
export const isConfigFile = (path: string): boolean => /\.(?:ya?ml|pem|crt|key|conf)$/.test(path);

export function createBundleScan(): BundleScan {
  return { texts: [], gaps: [], bytesLeft: 4 * maxFileBytes };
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
  return file.kind === undefined && isText(file.head) ? { ...file, bytes: await scanText(file, scan) } : file;
}

/** Reads the head of a text, and all of it if it is saved output. Returns the whole stream again. */
async function scanText({ name, bytes }: InputFile, scan: BundleScan): Promise<AsyncIterable<Buffer>> {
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
      scan.gaps.push(`${name}: ${describeFileError(error)}`);
    }
    return decodeText(Buffer.concat(chunks, Math.min(length, limit)));
  }
  let text = await readUpTo(savedOutputHeadLength);
  if (end === undefined && isLikelySavedOutput(text, name)) {
    const limit = Math.min(maxFileBytes, scan.bytesLeft);
    text = await readUpTo(limit);
    if (length > limit) scan.gaps.push(`${name}: it is too large to read in full`);
  }
  if (length > 0 || end?.error === undefined) addSavedText({ name, text }, scan);
  return (async function* replay() {
    yield* chunks;
    if (end?.error !== undefined) throw end.error;
    yield* { [Symbol.asyncIterator]: () => source };
  })();
}

export function addSavedText({ name, text }: SavedText, scan: BundleScan): void {
  if (!isLikelySavedOutput(text, name) && !(text === '' && hasAlarmListName(name))) return;
  scan.texts.push({ name, text });
  scan.bytesLeft = Math.max(savedOutputHeadLength, scan.bytesLeft - text.length);
}
