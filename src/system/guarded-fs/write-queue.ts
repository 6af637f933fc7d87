import type { FileStat } from './file-calls.ts';
import { openWithoutDeadline } from './guarded-fs.ts';

/** About 15 minutes of a recording of three members. */
const defaultMaxBytes = 4 * 2 ** 20;

/** Runs writes in order, in the background. It holds about `maxBytes` while a disk is slow or hangs. */
export function createWriteQueue(maxBytes = defaultMaxBytes) {
  let queuedBytes = 0;
  let last: Promise<unknown> = Promise.resolve();
  return {
    /** Check this before `add`, and drop or refuse the data. */
    isFull: () => queuedBytes >= maxBytes,
    add: <T>(bytes: number, write: () => Promise<T>): Promise<T> => {
      queuedBytes += bytes;
      const result = last.then(write).finally(() => {
        queuedBytes -= bytes;
      });
      last = result.catch(() => {});
      return result;
    },
    /** Resolves when everything that is queued now has been written or has failed. */
    flush: () => last,
  };
}

/** A file that is open for writing. Its calls have no deadline. */
export type PrivateFile = {
  readonly write: (bytes: Buffer) => Promise<void>;
  readonly stat: () => Promise<FileStat>;
  readonly sync: () => Promise<void>;
  readonly close: () => Promise<void>;
};

/** Creates a file that only its owner can read. Rejects if the name exists, even as a symlink. */
export async function createPrivateFile(path: string): Promise<PrivateFile> {
  const run = await openWithoutDeadline(path);
  const fd = await run((calls) => calls.create(path));
  return {
    write: async (bytes: Buffer) => {
      for (let offset = 0; offset < bytes.length;)
        offset += await run((calls) => calls.write(fd, bytes.subarray(offset)));
    },
    stat: () => run((calls) => calls.fstat(fd)),
    sync: () => run((calls) => calls.fsync(fd)),
    close: () => run((calls) => calls.close(fd)),
  };
}

export async function writePrivateFile(path: string, text: string): Promise<void> {
  const file = await createPrivateFile(path);
  await file.write(Buffer.from(text)).finally(file.close);
}
