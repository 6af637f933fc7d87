import { UsageError } from '../../text/errors.ts';
import { findDatabaseFile } from '../../tools/inspect/keys/open-database.ts';
import { suggestNearbyPaths } from '../../tools/inspect/suggest-paths.ts';
import { checkReadable, unreadableError } from './readable-files.ts';

/** Resolves `--file`, which names a snapshot, a database or a data directory. */
export function resolveDatabaseFlag(path: string): string {
  let file: string | undefined;
  try {
    file = findDatabaseFile(path);
  } catch (error) {
    throw unreadableError('--file', path, error);
  }
  if (file === undefined) {
    const hint = suggestNearbyPaths(path, '--file') ?? 'pass a snapshot, a database or a data directory';
    throw new UsageError('--file', `there is no database in ${path}`, hint);
  }
  checkReadable({ value: file, from: '--file' });
  return file;
}
