import { closeSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readBoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import { databaseBytes } from '../../collector/etcd-files/snapshot-checksum.ts';
import { openRegular } from '../../system/regular-file.ts';
import { UsageError } from '../../text/errors.ts';
import { otherFile } from '../other-file.ts';

/** The database that a path means: the file itself, or the one in a data directory. Undefined for a directory without one. */
export function databaseIn(path: string): string | undefined {
  if (!statSync(path).isDirectory()) return path;
  const places = ['member/snap/db', 'snap/db', 'db'].map((inside) => join(path, inside));
  return places.find((place) => statSync(place, { throwIfNoEntry: false })?.isFile());
}

/** Opens a database or a snapshot, to be read once. */
export function openDatabase(path: string) {
  const { handle, bytes } = openRegular(path);
  const close = () => closeSync(handle);
  const bolt = readBoltFile(handle, databaseBytes(bytes));
  if (bolt === undefined) {
    close();
    throw new UsageError(path, otherFile(path) ?? 'it is no database of etcd, or its beginning is broken');
  }
  return {
    bolt,
    /** Why something may be missing in what was read. */
    problem: (): string | undefined => {
      if (bolt.hasChanged())
        return `a running etcd wrote to ${path} meanwhile: take a snapshot (etcdoc snapshot FILE) and read that`;
      return bolt.faults().count === 0 ? undefined : `${path} is damaged: etcdoc inspect tells where`;
    },
    [Symbol.dispose]: close,
  };
}
