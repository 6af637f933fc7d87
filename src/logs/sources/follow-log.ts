import type { EtcdLocation } from '../../etcd/discovery/etcd-location.ts';
import { globHostFiles, openHost } from '../../etcd/discovery/host-files.ts';
import type { ServerLogLocation } from '../../model/commands/distribution-profile.ts';
import { toDisposable } from '../../system/disposable.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';

/** Whole lines of a log. `followsGap` is set if lines before them were skipped. */
type LogChunk = { readonly text: string; readonly followsGap: boolean };

/** Reads what a log has gained, but never more than a fixed amount, however fast it grows. */
export type LogFollower = {
  /** The path of the file, or the unit. */
  readonly name: string;
  /** Returns the chunks oldest first. Throws if the log cannot be read. */
  readonly read: (signal: AbortSignal) => Promise<readonly LogChunk[]>;
  /** Each read of a journal starts a process. */
  readonly isJournal: boolean;
};

/** Limits one read of a log. */
export type FollowLimits = {
  readonly chunkBytes: number;
  /** The first read of a file takes one chunk at each of these distances from the end, in chunks. */
  readonly firstDistances: readonly number[];
  /** A journal with more new lines than this is sampled, once for each step back in time. */
  readonly journalLines: number;
};

/** The distances cover a minute of a fast log too. */
const samplingLimits: FollowLimits = {
  chunkBytes: 32 * 1024,
  firstDistances: [256, 128, 64, 32, 16, 8, 4, 3, 2, 1],
  journalLines: 300,
};
const journalStepMs = 10_000;

/** Follows the first location that has a log. `windowMs` is how far back the first read of a journal goes. */
export async function openLogFollower(
  locations: readonly ServerLogLocation[],
  etcd: EtcdLocation,
  windowMs: number,
  limits = samplingLimits,
): Promise<LogFollower | undefined> {
  for (const location of locations) {
    if ('unit' in location) return followJournal(location.unit, etcd, windowMs, limits.journalLines);
    const path = await findNewestFile(location.files, etcd.root);
    if (path !== undefined) return followFile(path, limits);
  }
  return undefined;
}

export async function findNewestFile(pattern: string, root: string): Promise<string | undefined> {
  const host = openHost(root);
  const paths = await runDeferredReads(() => globHostFiles(host, pattern).map((path) => host.path(path)));
  let newest: { readonly path: string; readonly mtimeMs: number } | undefined;
  // A rotated file has a suffix after `.log`, and can be compressed after etcd's last line.
  for (const path of paths.filter((name) => paths.length === 1 || !/\.log[.-]/.test(name))) {
    const stat = await guardedFs.stat(path).catch(() => undefined);
    if (stat?.isFile && stat.mtimeMs >= (newest?.mtimeMs ?? 0)) newest = { path, mtimeMs: stat.mtimeMs };
  }
  return newest?.path;
}

function followFile(path: string, { chunkBytes, firstDistances }: FollowLimits): LogFollower {
  let position: { readonly inode: number; readonly offset: number } | undefined;
  async function read(): Promise<readonly LogChunk[]> {
    const { ino, size } = await guardedFs.stat(path);
    const isSameFile = position?.inode === ino && position.offset <= size;
    let offset = isSameFile ? (position?.offset ?? 0) : 0;
    if (isSameFile && offset === size) return [];
    const distances = position === undefined ? firstDistances : [1];
    using file = toDisposable(await guardedFs.open(path));
    const chunks: LogChunk[] = [];
    for (const distance of distances) {
      const from = size - distance * chunkBytes;
      if (from + chunkBytes <= offset) continue;
      // A chunk that adjoins the previous one starts at that one's unfinished line.
      const followsGap = from > offset + maxLineBytes;
      const start = followsGap ? from : offset;
      const buffer = Buffer.allocUnsafe(Math.min(size, from + chunkBytes) - start);
      const bytes = buffer.subarray(0, await file.read(buffer, start));
      const end = bytes.lastIndexOf('\n') + 1;
      chunks.push({ text: bytes.toString('utf8', followsGap ? bytes.indexOf('\n') + 1 : 0, end), followsGap });
      offset = start + end;
    }
    position = { inode: ino, offset };
    return chunks;
  }
  return { name: path, isJournal: false, read };
}

const maxLineBytes = 4096;

async function followJournal(
  unit: string,
  etcd: EtcdLocation,
  windowMs: number,
  maxLines: number,
): Promise<LogFollower | undefined> {
  const { hasJournal, readJournalPart } = await import('../../etcd/host/read-journal.ts');
  if (!(await hasJournal(etcd.root, etcd.visibility))) return undefined;
  let readUntil = 0;

  async function read(signal: AbortSignal): Promise<readonly LogChunk[]> {
    // journalctl takes whole seconds. Ending at one keeps two reads from overlapping.
    const now = Math.floor(Date.now() / 1000) * 1000;
    const since = Math.max(readUntil, now - windowMs);
    const chunks: LogChunk[] = [];
    let until = now;
    while (until > since) {
      const { lines, isComplete } = await readJournalPart(unit, etcd.root, { since, until, maxLines }, signal);
      chunks.unshift({ text: `${lines.join('\n')}\n`, followsGap: !isComplete });
      if (isComplete || lines[0] === undefined) break;
      until = Math.min(until - journalStepMs, Number.parseInt(lines[0], 10) * 1000);
    }
    readUntil = now;
    return chunks;
  }

  return { name: unit, isJournal: true, read };
}
