import { dirname, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { extract } from 'tar-stream';
import {
  createCorruptError,
  createFailingStream,
  createTruncatedError,
  InputError,
  missingTarget,
} from './input-error.ts';
import type { ArchiveEntry, OpenOptions } from './open-file.ts';

const blockBytes = 512;

export async function* readTarEntries(
  bytes: AsyncIterable<Buffer>,
  { reportsLinks }: OpenOptions,
): AsyncGenerator<ArchiveEntry, void> {
  const [source, archive] = [Readable.from(bytes, { objectMode: false }), extract()];
  let sourceError: unknown;
  let [readBytes, entriesEnd] = [0, 0];
  source.on('error', (error) => {
    sourceError = error;
    archive.destroy(error);
  });
  source.pipe(archive as unknown as NodeJS.WritableStream);
  source.on('data', (chunk: Buffer) => {
    readBytes += chunk.length;
  });
  const toInputError = (error: unknown) => {
    if (sourceError !== undefined) return sourceError;
    const isTruncated = /unexpected end/i.test((error as Error).message);
    return isTruncated ? createTruncatedError('tar') : createCorruptError('tar', 'a header cannot be read');
  };
  // Only the archive emits the real error. Its entry just reports that it was closed.
  let archiveError: unknown;
  archive.on('error', (error) => {
    archiveError = error;
  });
  const [paths, links] = [new Set<string>(), new Map<string, string>()];
  try {
    for await (const entry of archive) {
      const chunks = entry[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
      const next = () => chunks.next().catch((error: unknown) => Promise.reject(toInputError(archiveError ?? error)));
      const { type, name, mtime, linkname } = entry.header;
      entriesEnd = entry.offset + blockBytes + (entry.header.size ?? 0);
      if (reportsLinks) paths.add(resolve('/', name));
      if (reportsLinks && linkname) links.set(name, resolveLink(name, type, linkname));
      // The iterator has no `return`, so that a reader that stops early does not close the archive.
      if (type === 'file')
        yield { name, mtimeMs: mtime?.getTime(), bytes: { [Symbol.asyncIterator]: () => ({ next }) } };
      while ((await chunks.next()).done !== true);
    }
    // An archive ends with empty blocks, which tar-stream does not require.
    if (readBytes < entriesEnd + blockBytes) throw new Error('unexpected end of data');
    const missing = createFailingStream(new InputError('refused', missingTarget));
    for (const [name, target] of links) if (!paths.has(target)) yield { name, mtimeMs: undefined, bytes: missing };
  } catch (error) {
    throw toInputError(archiveError ?? error);
  } finally {
    source.destroy();
    archive.destroy();
  }
}

const resolveLink = (name: string, type: unknown, target: string): string =>
  resolve('/', type === 'symlink' ? dirname(name) : '', target);
