import { readBoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import type { Database, Outline } from '../../model/files/database.ts';
import type { Packed } from '../../model/files/packed.ts';
import { standardInput } from '../../system/input/open-file.ts';
import { openRegular } from '../../system/regular-file.ts';
import { readBolt, readDatabase } from '../database/read-database.ts';
import { type NoSnapshot, otherProgramOf } from './no-snapshot.ts';
import { type UnpackOptions, unpackSnapshot } from './unpack-snapshot.ts';

/** What a file gives that should be a snapshot, or have one in it. */
export type Snapshot = { readonly packed?: Packed | undefined } & (
  | { readonly kind: 'database'; readonly database: Database }
  | { readonly kind: 'outline'; readonly outline: Outline }
  | { readonly kind: 'none'; readonly why: NoSnapshot }
);

/** Reads a snapshot or a database, packed or not, as far as that goes without writing. Throws when the file cannot be read, and with the signal. */
export async function readSnapshot(path: string, options: UnpackOptions): Promise<Snapshot> {
  const progress = (bytes: number): void => {
    options.signal?.throwIfAborted();
    options.progress?.(bytes);
  };
  if (path !== standardInput) {
    const why = await otherProgramAt(path);
    if (why !== undefined) return { kind: 'none', why };
    const database = await readDatabase(path, progress);
    if (database !== undefined) return { kind: 'database', database };
  }
  const { found, packed } = await unpackSnapshot(path, options);
  if ('state' in found) return { kind: 'none', why: found, packed };
  if (!found.isHeld) return { kind: 'outline', outline: found.outline, packed };
  const database = await readBolt(found.bolt, found.outline, () => options.signal?.throwIfAborted());
  return { kind: 'database', database, packed };
}

/** What a plain file is, where it is a database of bolt and not etcd's. */
export async function otherProgramAt(path: string): Promise<NoSnapshot | undefined> {
  using file = openRegular(path);
  const bolt = readBoltFile(file.handle, file.bytes);
  const other = bolt && (await otherProgramOf(bolt));
  // A running etcd uses pages again.
  return bolt?.hasChanged() ? undefined : other;
}
