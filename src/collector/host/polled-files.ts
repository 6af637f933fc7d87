import { closeSync, constants, openSync, readSync } from 'node:fs';

type OpenFile = { readonly handle: number; isUsed: boolean };

const openFiles = new Map<string, OpenFile>();
const maxOpenFiles = 256;
/** A file that nobody has read for this long is closed. */
const sweepMs = 60_000;
setInterval(closeUnused, sweepMs).unref();

/** Reads a file of `/proc` or `/sys` that every poll needs. The file stays open, so that the next read takes one system call instead of four. */
export function readPolledFile(path: string): string | undefined {
  const known = openFiles.get(path);
  const text = known && readText(known.handle);
  if (known !== undefined && text !== undefined) {
    known.isUsed = true;
    return text;
  }
  // Reading fails once the process or control group is gone. The path can belong to a new one.
  if (known !== undefined) close(path, known);
  return readKernelFile(path, (handle) => {
    if (openFiles.size >= maxOpenFiles) return false;
    openFiles.set(path, { handle, isUsed: true });
    return true;
  });
}

/** Reads a file of `/proc` or `/sys`; undefined if it cannot be read. `keep` returns whether it takes over the open file. */
export function readKernelFile(path: string, keep?: (handle: number) => boolean): string | undefined {
  let handle: number;
  try {
    handle = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  } catch {
    return undefined;
  }
  const text = readText(handle, keep !== undefined);
  if (text === undefined || !keep?.(handle)) closeSync(handle);
  return text;
}

const buffer = Buffer.allocUnsafe(16 * 1024);
const longestText = 4 << 20;
/** The kernel fills a page with whole lines for each read. If the lines are short, a read of less than half a page is the last one. */
const halfPage = 2048;

function readText(handle: number, hasShortLines = true): string | undefined {
  try {
    let text = '';
    for (let position = 0; position <= longestText; ) {
      const count = readSync(handle, buffer, 0, buffer.length, position);
      text += buffer.toString('utf8', 0, count);
      if (count === 0 || (hasShortLines && count < halfPage)) return text;
      position += count;
    }
  } catch {
    // The caller treats the file as unreadable.
  }
  return undefined;
}

function closeUnused(): void {
  for (const [path, file] of openFiles) {
    if (!file.isUsed) close(path, file);
    file.isUsed = false;
  }
}

function close(path: string, { handle }: OpenFile): void {
  openFiles.delete(path);
  closeSync(handle);
}
