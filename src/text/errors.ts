import { clean, cleanLines, type PrintableText } from './clean.ts';
import { redactSecrets } from './secrets.ts';

/** Invalid usage or configuration, which exits with code 2. The parts (what, where, what to do) form one line. */
export class UsageError extends Error {
  constructor(...parts: readonly (string | undefined)[]) {
    super(parts.filter((part) => part !== undefined && part !== '').join(': '));
    this.name = 'UsageError';
  }
}

/** Calls `open` and rethrows any error as a UsageError. */
export function withUsageErrors<T>(open: () => T): T {
  try {
    return open();
  } catch (error) {
    throw new UsageError(errorMessage(error));
  }
}

export function formatErrorLine(error: unknown): PrintableText {
  const text = error instanceof Error ? error.message || error.name : String(error);
  return cleanLines(
    `etcdoc: ${clean(
      redactSecrets(text)
        .trim()
        .replace(/\s*\n\s*/g, ' '),
    )}\n`,
  );
}

export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

const writeErrorMessages: Readonly<Record<string, string>> = {
  EEXIST: 'the file already exists and will not be overwritten',
  ENOENT: 'its directory does not exist',
  EACCES: 'permission denied',
  EROFS: 'the file system is read-only',
  ENOSPC: 'no space left on device',
  EDQUOT: 'disk quota exceeded',
  EFBIG: 'the file would become too large',
  ENAMETOOLONG: 'the name is too long',
  EISDIR: 'it is a directory',
  EFTYPE: 'it is not a regular file',
};

export function describeWriteError(error: unknown): string {
  const { code = '', message } = error as NodeJS.ErrnoException;
  return writeErrorMessages[code] ?? message;
}
