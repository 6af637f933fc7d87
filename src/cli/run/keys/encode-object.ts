import type { ObjectEncoding } from '../../../model/core/diagnostic.ts';
import { errorMessage, UsageError } from '../../../text/errors.ts';
import { encodeDocument } from '../../../tools/diagnostics/object/encode-document.ts';
import { readObjectInput } from '../../../tools/diagnostics/object/source.ts';
import { checkReadable } from '../../options/readable-files.ts';
import { runUntilSignal } from '../../process/signals.ts';
import { printError, writeData } from '../../process/standard-output.ts';

/** Writes the storage encoding of the object in `file` (`-` for stdin) to stdout, without contacting etcd. */
export async function runEncodeCommand(file: string, encoding: ObjectEncoding | undefined): Promise<number> {
  if (process.stdout.isTTY)
    throw new UsageError('--encode', 'standard output is a terminal', 'redirect it to a file: add > value.bin');
  const path = file === '-' ? undefined : file;
  if (path !== undefined) checkReadable({ value: path, from: '--encode' }, true);
  return runUntilSignal(async (cancelled) => {
    const input = await readObjectInput(path, cancelled).catch((error: unknown) => {
      cancelled.throwIfAborted();
      throw new UsageError('--encode', errorMessage(error));
    });
    cancelled.throwIfAborted();
    const failure = await writeData(encodeInput(input, path ?? 'standard input', encoding));
    if (failure === undefined) return 0;
    printError(`cannot write to standard output: ${failure}`);
    return 3;
  });
}

function encodeInput(input: Uint8Array, name: string, encoding: ObjectEncoding | undefined): Uint8Array {
  try {
    return encodeDocument(input, encoding);
  } catch (error) {
    throw new UsageError(name, errorMessage(error));
  }
}
