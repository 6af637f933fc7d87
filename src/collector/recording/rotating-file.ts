import { getErrnoCode } from '../../system/errno.ts';
import { openWithoutDeadline } from '../../system/guarded-fs/guarded-fs.ts';
import { createPrivateFile, type PrivateFile, writePrivateFile } from '../../system/guarded-fs/write-queue.ts';

type RotatedFile = { readonly path: string; readonly ino: number };

/** Calls must not overlap. Files that it did not create are never changed or deleted. */
export async function openRotatingFile(path: string, maxFiles: number, notify: (text: string) => void) {
  const run = await openWithoutDeadline(path);
  let file: PrivateFile = await createPrivateFile(path);
  let rotations = 0;
  /** Oldest first. */
  const rotatedFiles: RotatedFile[] = [];

  const deleteFile = async (oldest: RotatedFile) => {
    const stat = await run((calls) => calls.lstat(oldest.path)).catch(() => undefined);
    if (stat?.ino !== oldest.ino) return;
    await run((calls) => calls.remove(oldest.path));
    notify(`${oldest.path} was deleted: a recording keeps its newest ${maxFiles} files`);
  };

  return {
    write: (bytes: Buffer) => file.write(bytes),
    /** Moves the file to the next free numeric suffix, and starts a new one. */
    rotate: async () => {
      const old = file;
      rotations += 1;
      const full = { ino: (await old.stat()).ino, path: await claimName(path, rotations) };
      await run((calls) => calls.rename(path, full.path));
      try {
        file = await createPrivateFile(path);
      } catch (error) {
        await run((calls) => calls.rename(full.path, path));
        throw error;
      }
      await old.close();
      rotatedFiles.push(full);
      notify(`${path} was full and was rotated to ${full.path}`);
      for (const oldest of rotatedFiles.splice(0, rotatedFiles.length + 1 - maxFiles)) await deleteFile(oldest);
    },
    close: () => file.sync().finally(file.close),
    countFiles: () => rotatedFiles.length + 1,
  };
}

/** Creates an empty file with the first free suffix from `minNumber` on, because a rename overwrites its target. */
async function claimName(path: string, minNumber: number): Promise<string> {
  for (let number = minNumber; ; number += 1) {
    try {
      await writePrivateFile(`${path}.${number}`, '');
      return `${path}.${number}`;
    } catch (error) {
      if (getErrnoCode(error) !== 'EEXIST') throw error;
    }
  }
}
