import { crc32 } from 'node:zlib';
import yauzl, { type Entry, type ZipFile } from 'yauzl';
import type { ArchiveEntry } from './archive-entry.ts';
import { broken, cutOff, InputError } from './input-error.ts';
import type { OpenOptions } from './open-file.ts';

/** The files in a zip. Its list of them stands at its end, so it has to be a file, and no stream. */
export async function* zipEntries(path: string, options: OpenOptions): AsyncGenerator<ArchiveEntry, void> {
  const zip = await yauzl.openPromise(path, { autoClose: false }).catch(refuse);
  try {
    for await (const entry of zip.eachEntry()) {
      options.signal?.throwIfAborted();
      if (entry.fileName.endsWith('/')) continue;
      yield { name: entry.fileName, changedAt: entry.getLastModDate().getTime(), bytes: bytesIn(zip, entry, options) };
    }
  } catch (error) {
    options.signal?.throwIfAborted();
    refuse(error);
  } finally {
    zip.close();
  }
}

async function* bytesIn(zip: ZipFile, entry: Entry, { signal, onRead }: OpenOptions): AsyncGenerator<Buffer, void> {
  if (entry.isEncrypted()) throw new InputError('refused', 'it is password-protected: unpack it first with unzip');
  if (!entry.canDecodeFileData())
    throw new InputError('refused', 'it uses an unsupported compression method: unpack it first with 7z');
  let [sum, read] = [0, 0];
  try {
    for await (const piece of await zip.openReadStreamPromise(entry)) {
      signal?.throwIfAborted();
      sum = crc32(piece, sum);
      read += piece.length;
      onRead?.(entry.relativeOffsetOfLocalHeader + Math.floor((entry.compressedSize * read) / entry.uncompressedSize));
      yield piece;
    }
  } catch (error) {
    signal?.throwIfAborted();
    refuse(error);
  }
  if (sum !== entry.crc32) throw broken('zip', 'its checksum is wrong');
}

/** Errors of the file system stay as they are. */
function refuse(error: unknown): never {
  const { syscall, message } = error as NodeJS.ErrnoException;
  if (syscall !== undefined) throw error;
  if (/absolute path|invalid relative path|invalid characters/.test(message))
    throw new InputError('refused', 'it contains a path outside the archive: unpack it first with unzip');
  throw /end of central directory/i.test(message) ? cutOff('zip') : broken('zip', message);
}
