import { join } from 'node:path';
import { readBoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import { readMember } from '../../collector/etcd-files/database-entries.ts';
import { openRegularFile } from '../../system/regular-file.ts';
import { tryOr } from '../../system/try-or.ts';
import { shorten } from '../../text/shorten.ts';

/** Returns the names by member ID from the database next to a WAL directory, if there is one. */
export function readMemberNames(walDirectory: string): Map<string, string> {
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
