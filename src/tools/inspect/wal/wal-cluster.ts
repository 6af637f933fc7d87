import { join } from 'node:path';
import { readBoltFile } from '../../../etcd/files/bolt/bolt-file.ts';
import { readMember } from '../../../etcd/files/database-entries.ts';
import { type IsServerName, matchServerNames } from '../../../etcd/files/server-names.ts';
import { openRegularFile } from '../../../system/guarded-fs/direct-calls.ts';
import { tryOr } from '../../../system/try-or.ts';
import { shorten } from '../../../util/shorten.ts';
import { findFileLock } from '../file-lock.ts';

/** What a WAL does not record about its cluster. */
export type WalCluster = { readonly memberNames: ReadonlyMap<string, string>; readonly isServerName: IsServerName };

/** Sends no request. Searches the host for the server certificate only if a running etcd has the WAL open. */
export async function findWalCluster(directory: string, files: readonly string[]): Promise<WalCluster> {
  const memberNames = readMemberNames(directory);
  const isLive = findFileLock(join(directory, files.at(-1) ?? '')) !== undefined;
  const name = isLive ? await (await import('./server-certificate.ts')).findServerCommonName(directory) : undefined;
  return { memberNames, isServerName: matchServerNames(name === undefined ? [] : [name], [...memberNames.values()]) };
}

/** Returns the names by member ID from the database next to a WAL directory, if there is one. */
function readMemberNames(walDirectory: string): Map<string, string> {
  const names = new Map<string, string>();
  const add = (key: Buffer, value: Buffer) => {
    const { id, name } = readMember(key, value);
    if (name !== '') names.set(id, shorten(name));
  };
  tryOr(() => {
    using file = openRegularFile(join(walDirectory, '../snap/db'));
    Array.from(readBoltFile(file.fd, file.bytes)?.readBucket('members', add) ?? []);
  }, undefined);
  return names;
}
