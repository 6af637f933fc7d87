import { constants } from 'node:fs';
import { createErrnoError, getErrnoCode } from '../../system/errno.ts';
import { HungError } from '../../system/guarded-fs/call-queue.ts';
import { deferredFs, runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { UsageError } from '../../text/errors.ts';
import type { RawConnection, RawSetting } from './read-settings.ts';

export function checkTlsFiles({ cacert, cert, key }: RawConnection): void {
  for (const file of [cacert, cert, key]) if (file !== undefined) checkReadable(file);
  checkKeyPair(cert, key, '--cert', '--key');
}

export function checkKeyPair(
  cert: RawSetting | undefined,
  key: RawSetting | undefined,
  certFlag: string,
  keyFlag: string,
): void {
  if (cert && !key) throw new UsageError(cert.from, 'the certificate has no key', `pass its key with ${keyFlag}`);
  if (key && !cert)
    throw new UsageError(key.from, 'the key has no certificate', `pass its certificate with ${certFlag}`);
}

/** Throws a UsageError unless the path is a readable file. Allow pipes only if the file is read once, in order. */
export function checkReadable({ value, from }: Pick<RawSetting, 'value' | 'from'>, allowPipes = false): void {
  if (value === '') throw new UsageError(from, 'the path is empty', 'pass a file');
  try {
    deferredFs.access(value, constants.R_OK);
    const stat = deferredFs.stat(value);
    if (!stat?.isFile && !(allowPipes && stat?.isPipe))
      throw Object.assign(new Error(), { code: stat?.isDirectory ? 'EISDIR' : 'EFTYPE' });
  } catch (error) {
    throw unreadableError(from, value, error);
  }
}

/** Returns the path, or throws a UsageError that asks for `expected` if it is not a directory. */
export function requireDirectory({ value, from }: Pick<RawSetting, 'value' | 'from'>, expected: string): string {
  try {
    // `access` would ignore the capability that lets the daemon read etcd's directory.
    const stat = deferredFs.stat(value);
    if (stat === undefined) throw createErrnoError('ENOENT', `${value} does not exist`);
    if (stat.isDirectory) return value;
  } catch (error) {
    // A hung file system is not a usage error. The samples report it.
    if (error instanceof HungError) return value;
    throw unreadableError(from, value, error);
  }
  throw new UsageError(from, `${value} is not a directory`, `pass ${expected}`);
}

export const unreadableError = (from: string, path: string, error: unknown): UsageError =>
  new UsageError(
    from,
    `cannot read ${path}`,
    error instanceof HungError ? error.message : getReadErrorHint(getErrnoCode(error)),
  );

export function getReadErrorHint(code: string | undefined): string {
  if (code === 'ENOENT' || code === 'ENOTDIR') return 'no such file, check the path';
  if (code === 'EACCES' || code === 'EPERM')
    return 'permission denied, run as a user with read access (root on most hosts)';
  if (code === 'EISDIR') return 'it is a directory, pass a file';
  if (code === 'EFTYPE' || code === 'ENXIO') return 'it is not a regular file';
  if (code === 'ENAMETOOLONG') return 'the name is too long, pass the path of a file and not its content';
  return code ?? 'check the path';
}

export async function checkBackupsFlag(value: string | undefined): Promise<void> {
  if (value === undefined) return;
  await runDeferredReads(() =>
    requireDirectory({ value, from: '--backups' }, 'the directory that contains the snapshots'),
  );
}
