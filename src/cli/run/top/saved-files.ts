import { waitAtMost } from '../../../system/deadline.ts';
import { createWriteQueue } from '../../../system/guarded-fs/write-queue.ts';
import { errorMessage } from '../../../text/errors.ts';
import { waitForDisk } from '../../process/output-file.ts';

/** Writes the files that the user saves from the screen. */
export type SavedFiles = {
  /** Returns the status message of `write`. `bytes` is the size of the data that `write` holds. */
  readonly save: (bytes: number, write: () => Promise<string>) => Promise<string>;
  readonly close: () => Promise<unknown>;
};

/** After this time, the screen says that a file is waiting. */
const waitMs = 2000;

/** `onLate` gets the result of a delayed write. */
export function createSavedFiles(onLate: (message: string) => void): SavedFiles {
  const queue = createWriteQueue();
  return {
    save: async (bytes: number, write: () => Promise<string>): Promise<string> => {
      if (queue.isFull()) throw new Error('too many files are waiting for the disk');
      const saving = queue.add(bytes, write);
      if (await waitAtMost(saving, waitMs)) return saving;
      void saving.catch(errorMessage).then(onLate);
      throw new Error('the disk is not responding, so the file will be written later');
    },
    close: () => waitForDisk(queue.flush(), 'the saved files'),
  };
}
