import type { BoltFile } from '../../../etcd/files/bolt/bolt-file.ts';
import { formatBucketKey, readRevision, readStoredKey } from '../../../etcd/files/database-entries.ts';
import { escapeKey, hasBytePrefix } from '../../../etcd/files/keys.ts';
import { forEachField } from '../../../etcd/files/protobuf-fields.ts';
import { runInSlices } from '../../../system/slices.ts';
import { UsageError } from '../../../text/errors.ts';
import { suggestValue } from '../../../util/strings.ts';
import { createKeyHashTable } from '../database/key-hash-table.ts';
import type { BucketEntry, BucketSummary, KeyList } from '../model/key-list.ts';
import type { OnProgress } from '../progress.ts';
import { decodeBucketEntry } from './bucket-details.ts';
import { createKeyTable, type KeyListQuery, type KeyTable } from './key-table.ts';
import { openDatabase } from './open-database.ts';

const stats = ['size', 'writes', 'revision', 'versions', 'total'] as const;

/** Reads the whole database before returning any key, because it is stored in revision order. */
export async function listKeysInFile(
  path: string,
  { prefixes, after, order, withDeleted }: KeyListQuery & { readonly withDeleted: boolean },
  onProgress: OnProgress = () => undefined,
): Promise<KeyList> {
  using database = await openDatabase(path, { onProgress });
  const table = createKeyTable();
  const findRow = createRowLookup(table);
  let [revision, unreadable] = [0, 0];

  const add = (revisionKey: Buffer, stored: Buffer): void => {
    const parsed = readRevision(revisionKey);
    revision = Math.max(revision, parsed?.revision ?? 0);
    // A restore with `--bump-revision` writes an empty revision.
    if (stored.length === 0) return;
    const key = readStoredKey(stored);
    if (parsed === undefined || key === undefined) unreadable += 1;
    else if (prefixes.some((prefix) => hasBytePrefix(key, prefix)) && (!after || Buffer.compare(key, after) > 0)) {
      const version = parsed.isTombstone ? { size: 0, writes: 0 } : readVersion(stored);
      if (version === undefined) unreadable += 1;
      else recordVersion(table, findRow(key), parsed.revision, version);
    }
  };

  const steps = database.bolt.read((bucket) => (bucket === 'key' ? add : () => undefined));
  await runInSlices(steps, () => onProgress(database.bolt.usedBytes()));
  const problem =
    database.getProblem() ??
    (unreadable > 0 ? `${path} is damaged: ${unreadable} revisions cannot be read` : undefined);
  return { source: path, revision, pages: table.sorted(order, stats, { withDeleted }), notes: [], problem };
}

/** Returns a function that finds a key's row, and adds one for a new key. */
function createRowLookup(table: KeyTable): (key: Uint8Array) => number {
  const hashTable = createKeyHashTable(Number.POSITIVE_INFINITY);
  return (key) => {
    const slot = hashTable.add(key) ?? 0;
    const { revisions, tag: rows } = hashTable.columns();
    if (revisions[slot] === 1) rows[slot] = table.add(key);
    return rows[slot] ?? 0;
  };
}

type Version = { readonly size: number; readonly writes: number };

/** A KeyValue has version=4 and value=5. Returns undefined if it is malformed. */
function readVersion(stored: Uint8Array): Version | undefined {
  let [size, writes] = [0, 1];
  try {
    forEachField(stored, (number, value) => {
      if (typeof value !== 'number') size = number === 5 ? value.length : size;
      else if (number === 4) writes = value;
    });
  } catch {
    return undefined;
  }
  return { size, writes };
}

function recordVersion(table: KeyTable, row: number, revision: number, { size, writes }: Version): void {
  table.set(row, 'size', size);
  table.set(row, 'writes', writes);
  table.set(row, 'revision', revision);
  table.increment(row, 'versions', Math.sign(writes));
  table.increment(row, 'total', size);
}

const entriesPerPage = 1000;

/** The result is sorted by name. */
export async function listBuckets(bolt: BoltFile): Promise<readonly BucketSummary[]> {
  const buckets: BucketSummary[] = [];
  const steps = bolt.read((name) => {
    const bucket = { name, entries: 0, bytes: 0 };
    buckets.push(bucket);
    return (key, value) => {
      bucket.entries += 1;
      bucket.bytes += key.length + value.length;
    };
  });
  await runInSlices(steps);
  return buckets;
}

/** Yields a bucket's entries in pages. Never includes raw values, because some contain password hashes. */
export function* listBucketEntries(bolt: BoltFile, bucket: string): Generator<readonly BucketEntry[]> {
  const names: string[] = [];
  const page: BucketEntry[] = [];
  const add = (key: Buffer, value: Buffer): void => {
    const storedKey = bucket === 'key' ? readStoredKey(value) : undefined;
    page.push({
      name: formatBucketKey(bucket, key),
      size: value.length,
      key: storedKey && escapeKey(storedKey),
      details: decodeBucketEntry(bucket, key, value),
    });
  };
  const steps = bolt.read((name) => {
    names.push(name);
    return name === bucket ? add : () => undefined;
  });
  for (const _ of steps) if (page.length >= entriesPerPage) yield page.splice(0);
  if (!names.includes(bucket) && bolt.faults().count === 0)
    throw new UsageError('--bucket', `bucket ${bucket} does not exist`, suggestValue(bucket, names));
  yield page;
}
