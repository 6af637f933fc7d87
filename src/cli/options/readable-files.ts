import { accessSync, constants, statSync } from 'node:fs';
import { canBlockOn } from '../../system/guarded-fs/blocking-reads.ts';
import { UsageError } from '../../text/errors.ts';
import type { Given, GivenConnection } from './read-settings.ts';

/** Refuses TLS files that are missing or unreadable, and a certificate without its key, before anything is asked of etcd. */
export function checkTls({ cacert, cert, key }: GivenConnection): void {
  for (const file of [cacert, cert, key]) if (file !== undefined) checkReadable(file);
  checkPair(cert, key, '--cert', '--key');
}

/** Refuses a certificate without its key, and a key without its certificate. */
export function checkPair(cert: Given | undefined, key: Given | undefined, certFlag: string, keyFlag: string): void {
  if (cert && !key) throw new UsageError(cert.from, 'the certificate has no key', `pass its key with ${keyFlag}`);
  if (key && !cert)
    throw new UsageError(key.from, 'the key has no certificate', `pass its certificate with ${certFlag}`);
}

/** Refuses what cannot be read as a file; a pipe only where it is read once, from its beginning. */
export function checkReadable({ value, from }: Pick<Given, 'value' | 'from'>, alsoPipes = false): void {
  if (value === '') throw new UsageError(from, 'the path is empty', 'pass a file');
  try {
    accessSync(value, constants.R_OK);
    const stat = statSync(value);
    if (!stat.isFile() && !(alsoPipes && stat.isFIFO()))
      throw Object.assign(new Error(), { code: stat.isDirectory() ? 'EISDIR' : 'EFTYPE' });
  } catch (error) {
    throw new UsageError(from, `cannot read ${value}`, readAdvice((error as NodeJS.ErrnoException).code));
  }
}

/** A directory that was named; `what` is to be named instead when it is none. */
export function checkedDirectory({ value, from }: Pick<Given, 'value' | 'from'>, what: string): string {
  // A hung file system is not a usage error. The samples report it.
  if (!canBlockOn(value)) return value;
  try {
    if (statSync(value).isDirectory()) return value;
  } catch (error) {
    throw new UsageError(from, `cannot read ${value}`, readAdvice((error as NodeJS.ErrnoException).code));
  }
  throw new UsageError(from, `${value} is not a directory`, `pass ${what}`);
}

/** What to do about a file that could not be read. */
export function readAdvice(code: string | undefined): string {
  if (code === 'ENOENT' || code === 'ENOTDIR') return 'no such file, check the path';
  if (code === 'EACCES' || code === 'EPERM')
    return 'permission denied, run as a user with read access (root on most hosts)';
  if (code === 'EISDIR') return 'it is a directory, pass a file';
  if (code === 'EFTYPE' || code === 'ENXIO') return 'it is not a regular file';
  return code ?? 'check the path';
}
