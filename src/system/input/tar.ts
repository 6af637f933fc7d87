import { Readable } from 'node:stream';
import { extract } from 'tar-stream';
import type { ArchiveEntry } from './archive-entry.ts';
import { broken, cutOff } from './input-error.ts';

/** The files in a tar, as they come. */
export async function* tarEntries(bytes: AsyncIterable<Buffer>): AsyncGenerator<ArchiveEntry, void> {
  const [source, archive] = [Readable.from(bytes, { objectMode: false }), extract()];
  let failure: unknown;
  source.on('error', (error) => {
    failure = error;
    archive.destroy(error);
  });
  source.pipe(archive as unknown as NodeJS.WritableStream);
  const errorOf = (error: unknown) => {
    const { message } = error as Error;
    return failure ?? (/unexpected end/i.test(message) ? cutOff('tar') : broken('tar', 'a header cannot be read'));
  };
  // The archive has the reason; its entry only learns that it is over.
  let reason: unknown;
  archive.on('error', (error) => {
    reason = error;
  });
  try {
    for await (const entry of archive) {
      const pieces = entry[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
      const next = () => pieces.next().catch((error: unknown) => Promise.reject(errorOf(reason ?? error)));
      const { type, name, mtime } = entry.header;
      // Without `return` the entry stays open when its reader stops early, and so does the archive.
      if (type === 'file')
        yield { name, changedAt: mtime?.getTime(), bytes: { [Symbol.asyncIterator]: () => ({ next }) } };
      while ((await pieces.next()).done !== true);
    }
  } catch (error) {
    throw errorOf(reason ?? error);
  } finally {
    source.destroy();
    archive.destroy();
  }
}
