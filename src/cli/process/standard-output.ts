import { fstatSync, writeSync } from 'node:fs';
import { waitAtMost } from '../../system/deadline.ts';
import type { PrintableText } from '../../text/clean.ts';
import { describeWriteError, formatErrorLine } from '../../text/errors.ts';
import { unblockTerminal } from './terminal-output.ts';

/** `closed` means that the reader closed the pipe. */
export type WriteFailure = { readonly closed: boolean; readonly reason: string };

/** Resolves to undefined if all bytes were written. */
type WriteBytes = (bytes: Buffer) => Promise<WriteFailure | undefined>;

/** The capacity of a pipe. */
const chunkBytes = 65_536;

/** Prints texts completely and in order, with backpressure. */
export function createPrinter(write: WriteBytes) {
  let lastWrite = Promise.resolve(true);
  let failure: WriteFailure | undefined;
  let chunks = 0;

  async function writeText(text: string): Promise<boolean> {
    const bytes = Buffer.from(text);
    for (let offset = 0; offset < bytes.length && failure === undefined; offset += chunkBytes) {
      failure = await write(bytes.subarray(offset, offset + chunkBytes));
      chunks += 1;
    }
    return failure === undefined;
  }

  return {
    /** Resolves once the text is written. After a failure, resolves to false and prints nothing more. */
    print: (text: string) => {
      lastWrite = lastWrite.then(() => writeText(text));
      return lastWrite;
    },
    /** Waits up to `timeoutMs` per chunk. Returns the error message, if any. A closed pipe is not an error. */
    finish: async (timeoutMs: number) => {
      for (let before = -1; before < chunks;) {
        before = chunks;
        if (await waitAtMost(lastWrite, timeoutMs)) return failure?.closed === false ? failure.reason : undefined;
      }
      return `the reader has been blocked for ${timeoutMs / 1000} s`;
    },
  };
}

let stdoutPrinter: ReturnType<typeof createPrinter> | undefined;

/** Resolves to false if stdout is closed or the write failed. */
export function print(text: PrintableText): Promise<boolean> {
  stdoutPrinter ??= createPrinter(isOutputFile() ? writeToFile : writeToStream);
  return stdoutPrinter.print(text);
}

/** Writes binary data. Returns an error message on failure. */
export async function writeData(data: Uint8Array): Promise<string | undefined> {
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  const failure = await (isOutputFile() ? writeToFile(bytes) : writeToStream(bytes));
  return failure?.closed === true ? 'the reader has exited' : failure?.reason;
}

/** Prints a short text synchronously. If it returns false, fall back to `print`, which reports the error. */
export function printSync(text: string): boolean {
  try {
    return writeSync(1, text) > 0;
  } catch {
    return false;
  }
}

export function printError(problem: unknown): void {
  process.stderr.write(formatErrorLine(problem));
}

/** Whether standard output is a file or a device, and neither a terminal nor a pipe. */
export function isOutputFile(): boolean {
  const stat = fstatSync(process.stdout.fd);
  return !(stat.isFIFO() || stat.isSocket() || process.stdout.isTTY);
}

/** Bypasses the stream, which can silently write only a part when the disk is full. */
async function writeToFile(bytes: Buffer): Promise<WriteFailure | undefined> {
  try {
    for (let written = 0; written < bytes.length;) written += writeSync(process.stdout.fd, bytes, written);
    return undefined;
  } catch (error) {
    return { closed: false, reason: describeWriteError(error) };
  }
}

/** Writing to a pipe, a socket or a terminal fails only when its reader has closed it. */
function writeToStream(bytes: Buffer): Promise<WriteFailure | undefined> {
  return new Promise((resolve) => {
    process.stdout.write(bytes, (error) =>
      resolve(error ? { closed: true, reason: describeWriteError(error) } : undefined),
    );
  });
}

export function prepareStreams(): void {
  for (const stream of [process.stdout, process.stderr]) {
    // Write errors are returned to the caller. An `error` event without a listener would crash the process.
    stream.on('error', () => {});
    unblockTerminal(stream);
  }
}

/** A user can stay on one page of `less` for minutes. */
const stdoutTimeoutMs = 600_000;
const stderrTimeoutMs = 2000;

/** Waits for pending output. If it could not be written, reports that on stderr and returns false. */
export async function flushOutput(): Promise<boolean> {
  const problem = await stdoutPrinter?.finish(stdoutTimeoutMs);
  if (problem !== undefined) printError(`cannot write to standard output: ${problem}`);
  await waitAtMost(new Promise<void>((resolve) => process.stderr.write('', () => resolve())), stderrTimeoutMs);
  return problem === undefined;
}
