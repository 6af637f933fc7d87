import { readBoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import type { Database, Outline } from '../../model/files/database.ts';
import type { Packed } from '../../model/files/packed.ts';
import { standardInput } from '../../system/input/open-file.ts';
import { openRegular } from '../../system/regular-file.ts';
import { readBolt, readDatabase } from '../database/read-database.ts';
import { type NoSnapshot, otherProgramOf } from './no-snapshot.ts';
import { type UnpackOptions, unpackSnapshot } from './unpack-snapshot.ts';

export type Snapshot = { readonly packed?: Packed | undefined } & (
  | { readonly kind: 'database'; readonly database: Database }
  | { readonly kind: 'outline'; readonly outline: Outline }
  | { readonly kind: 'none'; readonly why: NoSnapshot }
);

/** Reads a plain or compressed snapshot as far as possible without writing to disk. Throws on I/O errors and abort. */
export async function readSnapshot(path: string, options: UnpackOptions): Promise<Snapshot> {
  const progress = (bytes: number): void => {
    options.signal?.throwIfAborted();
    options.progress?.(bytes);
  };
  if (path !== standardInput) {
    const foreign = await otherProgramAt(path);
    if (foreign !== undefined) return { kind: 'none', why: foreign };
    const database = await readDatabase(path, progress);
    if (database !== undefined) return { kind: 'database', database };
  }
  const { found, packed } = await unpackSnapshot(path, options);
  if ('state' in found) return { kind: 'none', why: found, packed };
  if (!found.isHeld) return { kind: 'outline', outline: found.outline, packed };
  const database = await readBolt(found.bolt, found.outline, () => options.signal?.throwIfAborted());
  return { kind: 'database', database, packed };
}

/** Recognizes an uncompressed bbolt database of another program. */
export async function otherProgramAt(path: string): Promise<NoSnapshot | undefined> {
  using file = openRegular(path);
  const bolt = readBoltFile(file.handle, file.bytes);
  const foreign = bolt && (await otherProgramOf(bolt));
  // A running etcd reuses pages, so the bucket names read meanwhile are unreliable.
  return bolt?.hasChanged() ? undefined : foreign;
}
