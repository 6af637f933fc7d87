import { readBoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import { keyOfRevision, readRevision } from '../../collector/etcd-files/database-entries.ts';
import { databaseBytes } from '../../collector/etcd-files/snapshot-checksum.ts';
import { openRegular } from '../../system/regular-file.ts';
import { runInSlices } from '../../system/slices.ts';

/**
 * The newest revision of a key in a database or a snapshot, as etcd stores it (a KeyValue). Undefined when there is no such key, or it was deleted.
 * Throws when the file is no database.
 */
export async function findKey(path: string, wanted: string, signal: AbortSignal): Promise<Uint8Array | undefined> {
  using file = openRegular(path);
  const { handle, bytes } = file;
  const bolt = readBoltFile(handle, databaseBytes(bytes));
  if (bolt === undefined) throw new Error(`${path} is no database of etcd`);
  const key = Buffer.from(wanted);
  let found: Uint8Array | undefined;
  const steps = bolt.read((bucket) => (at, value) => {
    if (bucket !== 'key' || !key.equals(keyOfRevision(value) ?? Buffer.alloc(0))) return;
    found = readRevision(at)?.deletes === false ? Uint8Array.from(value) : undefined;
  });
  await runInSlices(steps, () => signal.throwIfAborted());
  return found;
}
