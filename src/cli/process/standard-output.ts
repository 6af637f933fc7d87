import { fstatSync, writeSync } from 'node:fs';
import { endsWithin } from '../../system/deadline.ts';
import type { PrintableText } from '../../text/clean.ts';
import { errorLine, writeErrorText } from '../../text/errors.ts';

/** Why text was not taken: the reader has closed its end, or what went wrong in words. */
export type WriteFailure = { readonly closed: boolean; readonly why: string };

/** Writes some bytes; gives undefined when all of them were taken. */
type WriteBytes = (bytes: Buffer) => Promise<WriteFailure | undefined>;

/** Prints texts in order and whole, as fast as the reader takes them. */
type Printer = ReturnType<typeof createPrinter>;

/** As much as a pipe holds. */
const pieceBytes = 65_536;

export function createPrinter(write: WriteBytes) {
  let last = Promise.resolve(true);
  let refusal: WriteFailure | undefined;
  let pieces = 0;

  async function put(text: string): Promise<boolean> {
    const bytes = Buffer.from(text);
    for (let at = 0; at < bytes.length && refusal === undefined; at += pieceBytes) {
      refusal = await write(bytes.subarray(at, at + pieceBytes));
      pieces += 1;
    }
    return refusal === undefined;
  }

  return {
    /** Resolves when the text was taken; false when it was not, and then nothing after it is printed. */
    print: (text: string) => {
      last = last.then(() => put(text));
      return last;
    },
    /**
     * Waits until everything was taken, at most `limitMs` for each piece, and gives what went wrong in words. That a reader closed its end
     * is no error.
     */
    finish: async (limitMs: number) => {
      for (let before = -1; before < pieces; ) {
        before = pieces;
        if (await endsWithin(last, limitMs)) return refusal?.closed === false ? refusal.why : undefined;
      }
      return `the reader has been blocked for ${limitMs / 1000} s`;
    },
  };
}

let standard: Printer | undefined;

/** Prints on standard output; resolves to false when nobody reads it. */
export function print(text: PrintableText): Promise<boolean> {
  standard ??= createPrinter(isOutputFile() ? toFile : toReader);
  return standard.print(text);
}

/** Writes what is no text, as it is; gives the reason when it was not taken. */
export async function writeData(data: Uint8Array): Promise<string | undefined> {
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  const failure = await (isOutputFile() ? toFile(bytes) : toReader(bytes));
  return failure?.closed === true ? 'the reader has exited' : failure?.why;
}

/** Prints a short text at once; false when it could not, and `print` then says why. */
export function printNow(text: string): boolean {
  try {
    return writeSync(1, text) > 0;
  } catch {
    return false;
  }
}

export function printError(problem: unknown): void {
  process.stderr.write(errorLine(problem));
}

/** Whether standard output is a file or a device, and neither a terminal nor a pipe. */
export function isOutputFile(): boolean {
  const stat = fstatSync(process.stdout.fd);
  return !(stat.isFIFO() || stat.isSocket() || process.stdout.isTTY);
}

/** Not by the stream: to a disk that is full it may write a part and report no error. */
async function toFile(bytes: Buffer): Promise<WriteFailure | undefined> {
  try {
    for (let done = 0; done < bytes.length; ) done += writeSync(process.stdout.fd, bytes, done);
    return undefined;
  } catch (error) {
    return { closed: false, why: writeErrorText(error) };
  }
}

/** Writing to a pipe, a socket or a terminal fails only when its reader has closed it. */
function toReader(bytes: Buffer): Promise<WriteFailure | undefined> {
  return new Promise((resolve) => {
    process.stdout.write(bytes, (error) => resolve(error ? { closed: true, why: writeErrorText(error) } : undefined));
  });
}

/** What failed in writing is returned to the caller; an `error` event without a listener would end the program. */
export function ignoreStreamErrors(): void {
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});
}

/** Somebody may read one page of `less` for minutes. */
const readerLimitMs = 600_000;
const stderrLimitMs = 2000;

/** Waits until what was printed has been taken. Says on stderr what could not be written, and returns whether all went well. */
export async function endOutputs(): Promise<boolean> {
  const problem = await standard?.finish(readerLimitMs);
  if (problem !== undefined) printError(`cannot write to standard output: ${problem}`);
  await endsWithin(new Promise<void>((resolve) => process.stderr.write('', () => resolve())), stderrLimitMs);
  return problem === undefined;
}
