import { join } from 'node:path';
import { closing } from '../../system/closing.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { type LogOwner, readLogOwner } from '../etcd-files/log-file.ts';
import { listSegments, openSegment } from './wal-segment.ts';

/** Where a member keeps its data, and its log when that is elsewhere. */
export type DataPlace = { readonly dataDir: string; readonly walDir?: string | undefined };

/** Where the log of a member is. Some name the directory `member` itself. */
export async function logDirectoryOf({ dataDir, walDir }: DataPlace): Promise<string> {
  if (walDir !== undefined) return walDir;
  const inside = join(dataDir, 'wal');
  return (await guardedFs.exists(inside)) ? inside : join(dataDir, 'member', 'wal');
}

/** Returns the owner of the WAL, or undefined if the WAL is missing or unreadable. */
export async function logOwnerIn(place: DataPlace | undefined): Promise<LogOwner | undefined> {
  if (place === undefined) return undefined;
  try {
    const directory = await logDirectoryOf(place);
    using log = closing(await openSegment(directory, (await listSegments(directory)).at(-1) ?? ''));
    await log.load();
    // It stands at the beginning of each file.
    for (let record = log.next(false); record !== undefined && record.type !== 'entry'; record = log.next(false))
      if (record.type === 'metadata') return readLogOwner(record.data);
    return undefined;
  } catch {
    return undefined;
  }
}
