import { databaseIn } from '../../inspect/keys/open-database.ts';
import { whatLiesIn } from '../../inspect/nearby.ts';
import { UsageError } from '../../text/errors.ts';
import { checkReadable, readAdvice } from './readable-files.ts';

/** Resolves `--file`, which names a snapshot, a database or a data directory. */
export function databaseOf(path: string): string {
  let file: string | undefined;
  try {
    file = databaseIn(path);
  } catch (error) {
    throw new UsageError('--file', `cannot read ${path}`, readAdvice((error as NodeJS.ErrnoException).code));
  }
  if (file === undefined)
    throw new UsageError(
      '--file',
      `there is no database in ${path}`,
      whatLiesIn(path, '--file') ?? 'pass a snapshot, a database or a data directory',
    );
  checkReadable({ value: file, from: '--file' });
  return file;
}
