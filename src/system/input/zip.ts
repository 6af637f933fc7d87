import { crc32 } from 'node:zlib';
import yauzl, { type Entry, type ZipFile } from 'yauzl';
import { createCorruptError, createTruncatedError, InputError } from './input-error.ts';
import type { ArchiveEntry, OpenOptions } from './open-file.ts';

/** Needs a file rather than a stream, because the central directory is at the end. */
export async function* readZipEntries(path: string, options: OpenOptions): AsyncGenerator<ArchiveEntry, void> {
  const zip = await yauzl.openPromise(path, { autoClose: false }).catch(throwInputError);
  const directoryStart = Number(zip.readEntryCursor);
  const spans: Span[] = [];
  try {
    for await (const entry of zip.eachEntry()) {
      options.signal?.throwIfAborted();
      spans.push(await readSpan(zip, entry));
      if (entry.fileName.endsWith('/') && entry.uncompressedSize === 0) continue;
      const mtimeMs = entry.getLastModDate().getTime();
      yield { name: entry.fileName, mtimeMs, bytes: streamEntry(zip, entry, options) };
    }
  } catch (error) {
    options.signal?.throwIfAborted();
    throwInputError(error);
  } finally {
    zip.close();
  }
  spans.push({ from: directoryStart, to: Number(zip.readEntryCursor) + maxEndRecordBytes + zip.comment.length });
  if (!coversFile(spans, zip.fileSize))
    throw new InputError('refused', 'it has data that its zip directory does not list, so files can be missing');
}

/** A range of bytes in the archive. */
type Span = { readonly from: number; readonly to: number };

/** The optional descriptor after a file's data, and the records after the directory, in their zip64 forms. */
const [maxDescriptorBytes, maxEndRecordBytes] = [24, 98];

async function readSpan(zip: ZipFile, entry: Entry): Promise<Span> {
  const from = entry.relativeOffsetOfLocalHeader;
  // A damaged header fails the read of its own file, and must not hide the later ones.
  const header = await zip.readLocalFileHeaderPromise(entry, { minimal: true }).catch(() => undefined);
  return { from, to: (header?.fileDataStart ?? from) + entry.compressedSize + maxDescriptorBytes };
}

function coversFile(spans: readonly Span[], fileBytes: number): boolean {
  let end = 0;
  for (const { from, to } of spans.toSorted((a, b) => a.from - b.from)) {
    if (from > end) return false;
    end = Math.max(end, to);
  }
  return end >= fileBytes;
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

/** The messages of yauzl that no valid archive can cause. */
const corruptPattern = /invalid .*signature|overflows|size mismatch|bytes in the stream|unexpected EOF|extra field/;

/** File system errors are rethrown unchanged. */
function throwInputError(error: unknown): never {
  const { syscall, code, message } = error as NodeJS.ErrnoException;
  if (syscall !== undefined) throw error;
  if (/absolute path|invalid relative path|invalid characters/.test(message))
    throw new InputError('refused', 'it contains a path outside the archive: unpack it first with unzip');
  if (message.startsWith('Invalid comment length'))
    throw new InputError('refused', 'it does not end with its zip directory: unpack it first with unzip');
  if (message.startsWith('End of central directory')) throw createTruncatedError('zip');
  if (code === 'Z_DATA_ERROR' || code === 'Z_BUF_ERROR' || corruptPattern.test(message))
    throw createCorruptError('zip', message);
  throw new InputError('refused', `etcdoc cannot unpack it (${message}): unpack it first with 7z`);
}
