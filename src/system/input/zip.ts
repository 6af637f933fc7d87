import { crc32 } from 'node:zlib';
import yauzl, { type Entry, type ZipFile } from 'yauzl';
import { createCorruptError, createTruncatedError, InputError } from './input-error.ts';
import type { ArchiveEntry, OpenOptions } from './open-file.ts';

/** Needs a file rather than a stream, because the central directory is at the end. */
export async function* readZipEntries(path: string, options: OpenOptions): AsyncGenerator<ArchiveEntry, void> {
  const zip = await yauzl.openPromise(path, { autoClose: false }).catch(throwInputError);
  try {
    for await (const entry of zip.eachEntry()) {
      options.signal?.throwIfAborted();
      if (entry.fileName.endsWith('/')) continue;
      const mtimeMs = entry.getLastModDate().getTime();
      yield { name: entry.fileName, mtimeMs, bytes: streamEntry(zip, entry, options) };
    }
  } catch (error) {
    options.signal?.throwIfAborted();
    throwInputError(error);
  } finally {
    zip.close();
  }
}

async function* streamEntry(zip: ZipFile, entry: Entry, { signal, onRead }: OpenOptions): AsyncGenerator<Buffer, void> {
  if (entry.isEncrypted()) throw new InputError('refused', 'it is password-protected: unpack it first with unzip');
  if (!entry.canDecodeFileData())
    throw new InputError('refused', 'it uses an unsupported compression method: unpack it first with 7z');
  let [crc, bytesRead] = [0, 0];
  try {
    for await (const chunk of await zip.openReadStreamPromise(entry)) {
      signal?.throwIfAborted();
      crc = crc32(chunk, crc);
      bytesRead += chunk.length;
      const compressedBytes = Math.floor((entry.compressedSize * bytesRead) / entry.uncompressedSize);
      onRead?.(entry.relativeOffsetOfLocalHeader + compressedBytes);
      yield chunk;
    }
  } catch (error) {
    signal?.throwIfAborted();
    throwInputError(error);
  }
  if (crc !== entry.crc32) throw createCorruptError('zip', 'its checksum is wrong');
}

/** File system errors are rethrown unchanged. */
function throwInputError(error: unknown): never {
  const { syscall, message } = error as NodeJS.ErrnoException;
  if (syscall !== undefined) throw error;
  if (/absolute path|invalid relative path|invalid characters/.test(message))
    throw new InputError('refused', 'it contains a path outside the archive: unpack it first with unzip');
  throw /end of central directory/i.test(message) ? createTruncatedError('zip') : createCorruptError('zip', message);
}
