import { constants } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { HungError } from './call-queue.ts';
import { isMonitoring } from './deferred-fs.ts';
import { callWithDeadline, openWithoutDeadline } from './guarded-fs.ts';

/**
 * Starting a program blocks until the kernel has found it and read its header. This does both off the main thread, so
 * that they are cached. Rejects only if a file system hangs.
 */
export async function loadProgram(name: string, searchPath = process.env.PATH ?? '/usr/bin:/bin'): Promise<void> {
  if (!isMonitoring()) return;
  for (const directory of searchPath.split(delimiter)) {
    const path = resolve(directory, name);
    try {
      await callWithDeadline(path, async (calls) => {
        await calls.access(path, constants.X_OK);
        const fd = await calls.open(path);
        await calls.read(fd, Buffer.alloc(4096), 0).finally(() => calls.close(fd));
      });
      return;
    } catch (error) {
      if (error instanceof HungError) throw error;
    }
  }
}

/** 5 MiB per second, because the disk can be etcd's. */
const preload = { chunkBytes: 2 ** 20, pauseMs: 200 };

/**
 * Reads etcdoc's own executable into the page cache. Otherwise the code that shows a hung disk would have to be loaded
 * from that disk. Locking the pages would be safer, but takes 100 MB of memory.
 */
export async function preloadExecutable(): Promise<void> {
  const run = await openWithoutDeadline(process.execPath);
  const fd = await run((calls) => calls.open(process.execPath));
  const buffer = Buffer.allocUnsafe(preload.chunkBytes);
  try {
    for (let position = 0; (await run((calls) => calls.read(fd, buffer, position))) > 0; position += buffer.length)
      await sleep(preload.pauseMs, undefined, { ref: false });
  } finally {
    await run((calls) => calls.close(fd));
  }
}
