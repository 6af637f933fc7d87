import { dirname, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { extract, type Header } from 'tar-stream';
import {
  createCorruptError,
  createFailingStream,
  createTruncatedError,
  InputError,
  missingTarget,
} from './input-error.ts';
import { type ArchiveEntry, isZeroed, type OpenOptions } from './open-file.ts';

const blockBytes = 512;

/** Throws after the last entry if the archive can lack some. */
export async function* readTarEntries(
  bytes: AsyncIterable<Buffer>,
  { reportsLinks }: OpenOptions,
): AsyncGenerator<ArchiveEntry, void> {
  const blocks = createBlockTracker();
  const [source, archive] = [Readable.from(blocks.track(bytes), { objectMode: false }), extract()];
  let sourceError: unknown;
  source.on('error', (error) => {
    sourceError = error;
    archive.destroy(error);
  });
  source.pipe(archive as unknown as NodeJS.WritableStream);
  let hasUnsupportedEntry = false;
  const toInputError = (error: unknown) => {
    if (sourceError !== undefined) return sourceError;
    // The headers of an unsupported entry can span several blocks, which tar-stream then misreads.
    return hasUnsupportedEntry ? createUnsupportedError() : classifyTarError(error as Error);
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
      const { type, name, mtime, linkname, size = 0 } = entry.header;
      const mtimeMs = mtime?.getTime();
      blocks.addEntry(entry.offset, type === 'directory' ? 0 : size);
      if (reportsLinks) paths.add(resolve('/', name));
      if (reportsLinks && linkname) links.set(name, resolveLink(name, type, linkname));
      if (isUnsupported(entry.header)) {
        hasUnsupportedEntry = true;
        yield { name, mtimeMs, bytes: createFailingStream(createUnsupportedError()) };
      } else if (type === 'file') {
        // The iterator has no `return`, so that a reader that stops early does not close the archive.
        yield { name, mtimeMs, bytes: { [Symbol.asyncIterator]: () => ({ next }) } };
      }
      while ((await chunks.next()).done !== true);
    }
    const missing = createFailingStream(new InputError('refused', missingTarget));
    for (const [name, target] of links) if (!paths.has(target)) yield { name, mtimeMs: undefined, bytes: missing };
  } catch (error) {
    throw toInputError(archiveError ?? error);
  } finally {
    source.destroy();
    archive.destroy();
  }
  blocks.checkEnd();
}

/** Whether the entry has content that is not stored as plain bytes, as with `tar --sparse`. */
function isUnsupported({ type, name, size, pax }: Header): boolean {
  if (type === 'file') return Object.keys(pax ?? {}).some((key) => key.startsWith('GNU.sparse.'));
  return Boolean(size) && type !== 'directory' && !name.endsWith('/');
}

const createUnsupportedError = (): InputError =>
  new InputError('refused', 'it uses a feature of tar that etcdoc lacks, such as sparse files: unpack it first');

function classifyTarError({ message }: Error): InputError {
  if (/unexpected end/i.test(message)) return createTruncatedError('tar');
  if (/unknown format|exceeds max size/.test(message)) return createUnsupportedError();
  return createCorruptError('tar', 'a header cannot be read');
}

/** tar-stream skips empty blocks anywhere and does not require them at the end, although they mark the end. */
type BlockTracker = {
  readonly track: (bytes: AsyncIterable<Buffer>) => AsyncGenerator<Buffer, void>;
  /** `offset` is that of the entry's last header. */
  readonly addEntry: (offset: number, size: number) => void;
  /** Throws unless the entries are adjacent, and are followed by an empty block. */
  readonly checkEnd: () => void;
};

function createBlockTracker(): BlockTracker {
  let readBytes = 0;
  let nextHeader = 0;
  let hasHole = false;
  /** The runs of blocks that start with a zero, which no header does. The input is read ahead of the entries. */
  let emptyRuns: { readonly from: number; to: number }[] = [];
  const roundUp = (bytes: number) => Math.ceil(bytes / blockBytes) * blockBytes;

  function findEmptyRuns(chunk: Buffer): void {
    for (let at = Math.max(nextHeader, roundUp(readBytes)); at < readBytes + chunk.length; at += blockBytes) {
      if (chunk[at - readBytes] !== 0) continue;
      const last = emptyRuns.at(-1);
      if (last?.to === at) last.to += blockBytes;
      else emptyRuns.push({ from: at, to: at + blockBytes });
    }
  }

  return {
    async *track(bytes) {
      let last: Buffer = Buffer.alloc(0);
      for await (last of bytes) {
        findEmptyRuns(last);
        readBytes += last.length;
        yield last;
      }
      // Padding can have any length, but tar-stream accepts only whole blocks.
      const partialBytes = readBytes % blockBytes;
      if (partialBytes > 0 && isZeroed(last.subarray(-partialBytes))) yield Buffer.alloc(blockBytes - partialBytes);
    },
    addEntry(offset, size) {
      hasHole ||= offset > nextHeader && emptyRuns.some(({ from }) => from <= nextHeader);
      nextHeader = offset + blockBytes + roundUp(size);
      emptyRuns = emptyRuns.filter(({ to }) => to > nextHeader);
    },
    checkEnd() {
      if (readBytes < nextHeader + blockBytes) throw createTruncatedError('tar');
      if (hasHole)
        throw new InputError('refused', 'it has zeros between its files, so files are lost or archives were joined');
    },
  };
}

const resolveLink = (name: string, type: unknown, target: string): string =>
  resolve('/', type === 'symlink' ? dirname(name) : '', target);
