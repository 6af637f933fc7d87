import { type BoltFile, readBoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import type { BoltMeta } from '../../collector/etcd-files/bolt/meta.ts';
import { createTrailingChecksum, databaseBytes, hasChecksum } from '../../collector/etcd-files/snapshot-checksum.ts';
import type { Outline } from '../../model/files/database.ts';

/** A database that has come as a stream. Of one that is not held, `bolt` can tell the names of its buckets and no more. */
export type Streamed = { readonly outline: Outline; readonly bolt: BoltFile; readonly isHeld: boolean };

/** The most bytes of a database that are held. etcdoc often runs beside an etcd that needs the memory. */
export function mostHeld(): number {
  // The limit of a container is not in what every runtime calls available. Without a limit it is 0.
  const available = Math.min(process.availableMemory(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  return Math.min(128 * 2 ** 20, Math.max(8 * 2 ** 20, available / 4));
}

/** Takes a database that begins so to its end. Its pages can only be read by position, so a small one is held; of a large one only its root is. */
export async function streamDatabase(
  beginning: Buffer,
  rest: AsyncIterable<Buffer>,
  { pages, pageBytes, root }: BoltMeta,
  isHeld: boolean,
): Promise<Streamed | undefined> {
  const neededBytes = pages * pageBytes;
  const from = isHeld ? 0 : root * pageBytes;
  const kept = Buffer.allocUnsafe(isHeld ? neededBytes : pageBytes);
  const sum = createTrailingChecksum();
  let [fileBytes, filled] = [0, 0];
  const add = (piece: Buffer): void => {
    if (filled < kept.length) filled += piece.subarray(Math.max(0, from - fileBytes)).copy(kept, filled);
    sum.add(piece);
    fileBytes += piece.length;
  };
  add(beginning);
  for await (const piece of rest) add(piece);
  const parts = [
    { at: 0, bytes: beginning },
    { at: from, bytes: kept.subarray(0, filled) },
  ];
  const bolt = readBoltFile(parts, databaseBytes(fileBytes));
  const checksum = hasChecksum(fileBytes) ? (sum.sums().isRight ? 'right' : 'wrong') : 'none';
  return bolt && { outline: { fileBytes, neededBytes, pageBytes, checksum, metas: bolt.metas }, bolt, isHeld };
}
