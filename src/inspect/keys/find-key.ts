import { keyOfRevision, readRevision } from '../../collector/etcd-files/database-entries.ts';
import { runInSlices } from '../../system/slices.ts';
import { openDatabase } from './open-database.ts';

/**
 * The newest revision of a key in a database or a snapshot, as etcd stores it (a KeyValue). Undefined when there is no such key, or it was deleted.
 * Throws when the file is no database, and when the key may be in a part that could not be read.
 */
export async function findKey(path: string, wanted: string, signal: AbortSignal): Promise<Uint8Array | undefined> {
  using database = await openDatabase(path, { signal });
  const key = Buffer.from(wanted);
  let found: Uint8Array | undefined;
  const steps = database.bolt.read((bucket) => (at, value) => {
    if (bucket !== 'key' || !key.equals(keyOfRevision(value) ?? Buffer.alloc(0))) return;
    found = readRevision(at)?.deletes === false ? Uint8Array.from(value) : undefined;
  });
  await runInSlices(steps, () => signal.throwIfAborted());
  const problem = database.problem();
  if (found === undefined && problem !== undefined) throw new Error(`the key was not found, but ${problem}`);
  return found;
}
