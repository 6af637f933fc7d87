import { keyOfRevision, readRevision } from '../../collector/etcd-files/database-entries.ts';
import { eachField } from '../../collector/etcd-files/fields.ts';
import { beginsWith } from '../../collector/etcd-files/key-text.ts';
import type { KeyList } from '../../model/files/key-list.ts';
import { runInSlices } from '../../system/slices.ts';
import { createKnownKeys } from '../database/known-keys.ts';
import type { OnProgress } from '../progress.ts';
import { createKeyTable, type KeyTable } from './key-table.ts';
import { openDatabase } from './open-database.ts';
import type { WantedKeys } from './wanted-keys.ts';

const figures = ['size', 'writes', 'revision', 'versions', 'total'] as const;

/** The keys in a database or a snapshot. They lie there in the order of their revisions, so all are read before the first is given. */
export async function keysInFile(
  path: string,
  { prefixes, after, order, withDeleted }: WantedKeys & { readonly withDeleted: boolean },
  progress: OnProgress = () => undefined,
): Promise<KeyList> {
  using database = await openDatabase(path, { progress });
  const table = createKeyTable();
  const rowOf = createRows(table);
  let [revision, unread] = [0, 0];

  const add = (at: Buffer, stored: Buffer): void => {
    const stands = readRevision(at);
    revision = Math.max(revision, stands?.revision ?? 0);
    // A restore that raises the revision writes one without anything in it.
    if (stored.length === 0) return;
    const key = keyOfRevision(stored);
    if (stands === undefined || key === undefined) unread += 1;
    else if (prefixes.some((prefix) => beginsWith(key, prefix)) && (!after || Buffer.compare(key, after) > 0)) {
      const version = stands.deletes ? { size: 0, writes: 0 } : versionIn(stored);
      if (version === undefined) unread += 1;
      else note(table, rowOf(key), stands.revision, version);
    }
  };

  const steps = database.bolt.read((bucket) => (bucket === 'key' ? add : () => undefined));
  await runInSlices(steps, () => progress(database.bolt.usedBytes()));
  const problem =
    database.problem() ?? (unread > 0 ? `${path} is damaged: ${unread} revisions cannot be read` : undefined);
  return { source: path, revision, pages: table.sorted(order, figures, withDeleted), notes: [], problem };
}

/** Gives the row of a key, a new one when it is met for the first time. */
function createRows(table: KeyTable): (key: Uint8Array) => number {
  const known = createKnownKeys(Number.POSITIVE_INFINITY);
  return (key) => {
    const slot = known.add(key) ?? 0;
    const { revisions, place } = known.columns();
    if (revisions[slot] === 1) place[slot] = table.add(key);
    return place[slot] ?? 0;
  };
}

type Version = { readonly size: number; readonly writes: number };

/** A KeyValue: version=4, value=5. Undefined when it is none. */
function versionIn(stored: Uint8Array): Version | undefined {
  let [size, writes] = [0, 1];
  try {
    eachField(stored, (number, value) => {
      if (typeof value !== 'number') size = number === 5 ? value.length : size;
      else if (number === 4) writes = value;
    });
  } catch {
    return undefined;
  }
  return { size, writes };
}

function note(table: KeyTable, row: number, revision: number, { size, writes }: Version): void {
  table.set(row, 'size', size);
  table.set(row, 'writes', writes);
  table.set(row, 'revision', revision);
  table.raise(row, 'versions', Math.sign(writes));
  table.raise(row, 'total', size);
}
