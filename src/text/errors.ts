import { clean, cleanLines, type PrintableText } from './clean.ts';
import { redactSecrets } from './secrets.ts';

/** Invalid usage or configuration, which exits with code 2. The parts (what, where, what to do) form one line. */
export class UsageError extends Error {
  constructor(...parts: readonly (string | undefined)[]) {
    super(parts.filter((part) => part !== undefined && part !== '').join(': '));
    this.name = 'UsageError';
  }
}

/** Keeps the original error as the cause. `source` is the flag or file that the error is about. */
export const toUsageError = (cause: unknown, source?: string): UsageError =>
  Object.assign(new UsageError(source, errorMessage(cause)), { cause });

/** Calls `open` and rethrows any error as a UsageError. */
export function withUsageErrors<T>(open: () => T): T {
  try {
    return open();
  } catch (error) {
    throw toUsageError(error);
  }
}

/** An error can end in a command and name it in its `command` field, or in that of its cause. It gets its own line. */
export function formatErrorLine(error: unknown): PrintableText {
  const text = error instanceof Error ? error.message || error.name : String(error);
  const command = findCommand(error);
  const hasCommand = command !== undefined && text.endsWith(command);
  const lines = hasCommand ? [text.slice(0, -command.length), command] : [text];
  const toLine = (line: string) =>
    clean(
      redactSecrets(line)
        .trim()
        .replace(/\s*\n\s*/g, ' '),
    );
  return cleanLines(`etcdoc: ${lines.map(toLine).join('\n  ')}\n`);
}

function findCommand(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  return 'command' in error && typeof error.command === 'string' ? error.command : findCommand(error.cause);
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
