import { readSync } from 'node:fs';
import { type BoltFile, readBoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import { crc32c } from '../../collector/etcd-files/crc32c.ts';
import {
  type DatabaseMeta,
  readAlarm,
  readClusterVersion,
  readMember,
  readMetaEntry,
  readRevision,
  readStoredKey,
} from '../../collector/etcd-files/database-entries.ts';
import { parseKeyScope } from '../../collector/etcd-files/keys.ts';
import { decodeUtf8 } from '../../collector/etcd-files/protobuf-fields.ts';
import { createTrailingChecksum, getDatabaseBytes } from '../../collector/etcd-files/snapshot-checksum.ts';
import type { Checksum, DatabaseSummary } from '../../model/files/database.ts';
import { openRegularFile } from '../../system/regular-file.ts';
import { runInSlices } from '../../system/slices.ts';
import { shorten } from '../../text/shorten.ts';
import { findFileLock } from '../file-lock.ts';
import type { OnProgress } from '../progress.ts';
import { createKeyHashTable } from './key-hash-table.ts';

/** Reads an uncompressed database or snapshot. Returns undefined if it has no valid meta page. Throws on I/O errors. */
export async function readDatabase(
  path: string,
  progress: OnProgress = () => undefined,
): Promise<DatabaseSummary | undefined> {
  using file = openRegularFile(path);
  const { handle, bytes: fileBytes } = file;
  const contentBytes = getDatabaseBytes(fileBytes);
  const bolt = readBoltFile(handle, contentBytes);
  if (bolt === undefined) return undefined;
  const checkedBytes = contentBytes < fileBytes ? contentBytes : 0;
  const checksum = checkedBytes === 0 ? 'none' : await runInSlices(verifyChecksum(handle, fileBytes), progress);
  const database = await scanDatabase(bolt, { fileBytes, checksum }, (bytes) => progress(checkedBytes + bytes));
  return { ...database, lock: findFileLock(path) };
}

/** Reads all pages of a database whose length and checksum are known. */
export async function scanDatabase(
  bolt: BoltFile,
  { fileBytes, checksum }: Pick<DatabaseSummary, 'fileBytes' | 'checksum'>,
  progress: OnProgress,
): Promise<DatabaseSummary> {
  const collector = createContentCollector();
  await runInSlices(readPages(bolt, collector.bucket), progress);
  const { meta, metas } = bolt;
  return {
    fileBytes,
    neededBytes: meta.pages * meta.pageBytes,
    pageBytes: meta.pageBytes,
    usedBytes: bolt.usedBytes(),
    checksum,
    metas,
    faults: bolt.faults(),
    changed: bolt.hasChanged(),
    ...collector.result(),
  };
}

function* readPages(bolt: BoltFile, bucket: Parameters<BoltFile['read']>[0]): Generator<number, void> {
  for (const _ of bolt.read(bucket)) yield bolt.usedBytes();
}

type DatabaseContent = Omit<
  DatabaseSummary,
  'fileBytes' | 'neededBytes' | 'pageBytes' | 'usedBytes' | 'checksum' | 'metas' | 'faults' | 'lock' | 'changed'
>;

/** Accumulates the entries of all buckets. The hash depends on their order. */
function createContentCollector() {
  const keys = createKeyStats();
  const members: DatabaseSummary['members'][number][] = [];
  const alarms: string[] = [];
  const meta: DatabaseMeta = {};
  let clusterVersion: string | undefined;
  let [entries, hash] = [0, 0];

  /** Entries of other buckets are only counted and hashed. */
  const readers: Readonly<Record<string, (key: Buffer, value: Buffer) => void>> = {
    key: keys.add,
    meta: (key, value) => Object.assign(meta, readMetaEntry(key, value)),
    members: (key, value) => {
      const { id, name, learner } = readMember(key, value);
      members.push({ id: shorten(id), name: shorten(name), learner });
    },
    alarm: (key) => alarms.push(readAlarm(key)),
    cluster: (key, value) => {
      clusterVersion ??= readClusterVersion(key, value);
    },
  };

  return {
    bucket: (name: string) => {
      const read = Object.hasOwn(readers, name) ? readers[name] : undefined;
      hash = crc32c(Buffer.from(name, 'latin1'), hash);
      return (key: Buffer, value: Buffer): void => {
        entries += 1;
        hash = crc32c(value, crc32c(key, hash));
        read?.(key, value);
      };
    },
    result: (): DatabaseContent => ({
      ...keys.result(),
      index: meta.index,
      term: meta.term,
      compacted: meta.compacted,
      storageVersion: meta.storageVersion,
      clusterVersion,
      members,
      alarms,
      entries,
      hash,
    }),
  };
}

const chunkBytes = 1024 * 1024;

/** Yields the number of bytes read so far. */
function* verifyChecksum(handle: number, fileBytes: number): Generator<number, Checksum> {
  const checksum = createTrailingChecksum();
  const chunk = Buffer.alloc(chunkBytes);
  for (let offset = 0; offset < fileBytes; offset += chunkBytes) {
    checksum.add(chunk.subarray(0, readSync(handle, chunk, 0, chunkBytes, offset)));
    yield offset;
  }
  return checksum.verify().isValid ? 'right' : 'wrong';
}

/** The length of the lists of most revised and largest keys. */
const maxTopKeys = 10;

type KeyStats = Pick<DatabaseSummary, 'revision' | 'revisions' | 'keys' | 'places' | 'mostRevised' | 'largest'>;

/** Accumulates the `key` bucket in revision order. Only the sizes of values are read. */
function createKeyStats() {
  const table = createKeyHashTable();
  const scopes = createScopeTable();
  const mostRevised = createTopKeys(maxTopKeys);
  const largest = createTopKeys(maxTopKeys);
  let [revision, revisions, existing] = [0, 0, 0];
  /** `etcdutl snapshot restore --bump-revision` writes an empty revision, which etcd counts as a nameless key. */
  let hasNameless = false;

  return {
    add: (revisionKey: Buffer, value: Buffer): void => {
      const parsed = readRevision(revisionKey);
      if (parsed === undefined) return;
      revision = Math.max(revision, parsed.revision);
      revisions += 1;
      hasNameless ||= value.length === 0;
      const key = readStoredKey(value);
      if (key === undefined) return;
      const bytes = revisionKey.length + value.length;
      const slot = table.add(key);
      const { revisions: counts, newestBytes, tag: scopeIds } = table.columns();
      const scopeId = (slot === undefined ? undefined : scopeIds[slot]) || scopes.getId(key);
      const totals = scopes.getTotals(scopeId);
      totals.revisions += 1;
      totals.bytes += bytes;
      largest.offer(key, bytes);
      if (slot === undefined) return;
      const previousBytes = newestBytes[slot] ?? 0;
      const currentBytes = parsed.isTombstone ? 0 : bytes;
      const change = Math.sign(currentBytes) - Math.sign(previousBytes);
      scopeIds[slot] = scopeId;
      newestBytes[slot] = currentBytes;
      totals.newestBytes += currentBytes - previousBytes;
      totals.keys += change;
      existing += change;
      mostRevised.offer(key, counts[slot] ?? 0);
    },
    result: (): KeyStats => ({
      revision,
      revisions,
      keys: table.isFull() ? undefined : existing + Number(hasNameless),
      places: scopes.list(!table.isFull()),
      mostRevised: mostRevised.list().filter(({ value }) => value > 1),
      largest: largest.list(),
    }),
  };
}

/** Tracks the `length` keys with the highest values in bounded memory. */
function createTopKeys(length: number) {
  const values = new Map<string, number>();
  /** The value that a key must exceed once the list is full. */
  let threshold = 0;
  const list = () => [...values].map(([key, value]) => ({ key, value })).toSorted((a, b) => b.value - a.value);
  return {
    /** Only the highest value of each key counts. */
    offer: (key: Uint8Array, value: number) => {
      if (value <= threshold) return;
      const name = shorten(decodeUtf8(key));
      values.set(name, Math.max(value, values.get(name) ?? 0));
      if (values.size < length) return;
      const last = list()[length];
      if (last !== undefined) values.delete(last.key);
      threshold = Math.min(...values.values());
    },
    list,
  };
}

type ScopeTotals = {
  readonly resource: string;
  readonly namespace: string | undefined;
  keys: number;
  revisions: number;
  bytes: number;
  newestBytes: number;
};

/** Keys that are not paths can each have a different prefix. */
const maxScopes = 20_000;

/** Totals by resource and namespace. IDs start at 1. */
function createScopeTable() {
  const ids = new Map<string, number>();
  const others = createScopeTotals('(others)', undefined);
  const scopes = [others];

  return {
    getId: (key: Uint8Array) => {
      const { resource, namespace } = parseKeyScope(decodeUtf8(key));
      const name = `${resource}\n${namespace ?? ''}`;
      const existing = ids.get(name);
      if (existing !== undefined) return existing;
      if (scopes.length >= maxScopes) return 1;
      const scopeId = scopes.push(createScopeTotals(shorten(resource), namespace && shorten(namespace)));
      ids.set(name, scopeId);
      return scopeId;
    },
    getTotals: (scopeId: number) => scopes[scopeId - 1] ?? others,
    list: (areKeysKnown: boolean) =>
      scopes
        .filter(({ revisions }) => revisions > 0)
        .map((totals) => ({ ...totals, keys: areKeysKnown ? totals.keys : undefined }))
        .toSorted((a, b) => b.bytes - a.bytes),
  };
}

const createScopeTotals = (resource: string, namespace: string | undefined): ScopeTotals => ({
  resource,
  namespace,
  keys: 0,
  revisions: 0,
  bytes: 0,
  newestBytes: 0,
});
