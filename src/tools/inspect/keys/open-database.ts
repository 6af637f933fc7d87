import { closeSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type BoltFile, readBoltFile } from '../../../etcd/files/bolt/bolt-file.ts';
import { readRevision, readStoredKey } from '../../../etcd/files/database-entries.ts';
import { getDatabaseBytes } from '../../../etcd/files/snapshot-checksum.ts';
import type { DatabaseOutline } from '../../../model/stored/database.ts';
import { openRegularFile } from '../../../system/guarded-fs/direct-calls.ts';
import { InputError } from '../../../system/input/input-error.ts';
import { runInSlices } from '../../../system/slices.ts';
import { toUsageError, UsageError } from '../../../text/errors.ts';
import { formatBytes } from '../../../util/format.ts';
import { verifyChecksum } from '../database/read-database.ts';
import { type ArchiveInfo, listArchiveNotes, summarizeNames } from '../model/archive.ts';
import { assessOutline, lostChecksumText } from '../model/assess-database.ts';
import { detectForeignFile } from '../snapshot/read-snapshot.ts';
import { formatSnapshotFailure } from '../snapshot/snapshot-failure.ts';
import { type UnpackOptions, unpackSnapshot } from '../snapshot/unpack-snapshot.ts';

/** Accepts a file or a data directory. Returns undefined for a directory without a database. */
export function findDatabaseFile(path: string): string | undefined {
  if (!statSync(path).isDirectory()) return path;
  const candidates = ['member/snap/db', 'snap/db', 'db'].map((subpath) => join(path, subpath));
  return candidates.find((candidate) => statSync(candidate, { throwIfNoEntry: false })?.isFile());
}

export type OpenedDatabase = Disposable & {
  readonly bolt: BoltFile;
  /** Returns a message if the data read so far can be incomplete. */
  readonly getProblem: () => string | undefined;
};

/** `allowForeign` also accepts an uncompressed bbolt database of another program. */
type OpenOptions = UnpackOptions & { readonly allowForeign?: boolean | undefined };

/**
 * Opens a database or snapshot for a single read. A compressed one is loaded into memory or, if it is too large,
 * rejected with a command that unpacks it.
 */
export async function openDatabase(path: string, options: OpenOptions): Promise<OpenedDatabase> {
  const foreign = options.allowForeign ? undefined : await detectForeignFile(path);
  if (foreign !== undefined) throw new UsageError(path, formatSnapshotFailure(foreign));
  const { fd, bytes } = openRegularFile(path);
  const close = () => closeSync(fd);
  const bolt = readBoltFile(fd, getDatabaseBytes(bytes));
  if (bolt === undefined) {
    close();
    return await openCompressed(path, options);
  }
  const checksum = await runInSlices(verifyChecksum(fd, bytes), (readBytes) => {
    options.signal?.throwIfAborted();
    options.onProgress?.(readBytes);
  }).catch((error: unknown) => {
    close();
    throw error;
  });
  const { pageBytes, pageCount } = bolt.meta;
  const outline = { fileBytes: bytes, neededBytes: pageCount * pageBytes, pageBytes, checksum, metas: bolt.metas };
  return { bolt, getProblem: () => describeReadProblem(bolt, path, outline), [Symbol.dispose]: close };
}

async function openCompressed(path: string, options: UnpackOptions): Promise<OpenedDatabase> {
  const onTooLarge = (bytes: number, command: string): never => {
    const reason = `the snapshot in it is ${formatBytes(bytes)}, too large to hold in memory`;
    throw new InputError('refused', `${path}: ${reason}`, { where: 'unpack it first', command });
  };
  const { snapshot, packed } = await unpackSnapshot(path, { ...options, onTooLarge });
  if (packed !== undefined && packed.others.length > 0) {
    const reason = `it contains several snapshots (${summarizeNames([packed.entry ?? '', ...packed.others])})`;
    const where = 'unpack the one that you need first';
    throw packed.unpack === undefined
      ? new UsageError(path, reason, where)
      : toUsageError(new InputError('refused', `${path}: ${reason}`, { where, command: packed.unpack }));
  }
  if ('state' in snapshot) {
    const [step] = snapshot.steps;
    const fix = typeof step === 'object' && step.where !== undefined ? { ...step, where: step.where } : undefined;
    const reason = `${path}: ${fix ? snapshot.text : formatSnapshotFailure(snapshot)}`;
    const error = new InputError(snapshot.state === 'damaged' ? 'corrupt' : 'refused', reason, fix);
    throw snapshot.state === 'other' ? toUsageError(error) : error;
  }
  const { bolt, outline } = snapshot;
  return { bolt, getProblem: () => describeReadProblem(bolt, path, outline, packed), [Symbol.dispose]: () => {} };
}

function describeReadProblem(
  bolt: BoltFile,
  path: string,
  outline: DatabaseOutline,
  packed?: ArchiveInfo,
): string | undefined {
  if (bolt.hasChanged())
    return `a running etcd wrote to ${path} meanwhile: take a snapshot (etcdoc snapshot FILE) and read that`;
  const isDamaged = assessOutline(outline, listArchiveNotes(packed, outline), undefined).level === 'critical';
  if (isDamaged || bolt.faults().count > 0) return `${path} is damaged: run etcdoc inspect for details`;
  if (outline.checksum === 'none' && bolt.lacksChecksum()) return `${path} ${lostChecksumText}`;
  const unread = packed?.fault ?? packed?.unverified;
  return unread && `${path} was not fully verified: ${unread}`;
}

/**
 * Returns the newest revision of a key as an encoded KeyValue, or undefined if the key is missing or deleted. Throws if
 * the file is not a database, or if the key could be in an unreadable part. Calls `onProblem` if the result can be
 * outdated or corrupt.
 */
export async function findKeyInFile(
  path: string,
  name: string,
  signal: AbortSignal,
  onProblem?: (problem: string) => void,
): Promise<Uint8Array | undefined> {
  using database = await openDatabase(path, { signal });
  const key = Buffer.from(name);
  let found: Uint8Array | undefined;
  const steps = database.bolt.read((bucket) => (revisionKey, value) => {
    if (bucket !== 'key' || !key.equals(readStoredKey(value) ?? Buffer.alloc(0))) return;
    found = readRevision(revisionKey)?.isTombstone === false ? Uint8Array.from(value) : undefined;
  });
  await runInSlices(steps, () => signal.throwIfAborted());
  const problem = database.getProblem();
  if (found === undefined && problem !== undefined) throw new Error(`the key was not found, but ${problem}`);
  if (problem !== undefined) onProblem?.(problem);
  return found;
}
