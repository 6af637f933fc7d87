import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { crc32c } from '../../etcd/files/crc32c.ts';
import { hasMemberData } from '../../etcd/files/list-folder.ts';
import { noBytes, readBytesField, readNumberField } from '../../etcd/files/protobuf-fields.ts';
import { isWalFile, listWalFiles } from '../../etcd/files/wal-file.ts';
import type { DatabaseSummary } from '../../model/stored/database.ts';
import { getErrnoCode } from '../../system/errno.ts';
import { standardInput } from '../../system/input/open-file.ts';
import { fileErrorMessages, readRegularFile } from '../../system/regular-file.ts';
import { errorMessage } from '../../text/errors.ts';
import { capitalize } from '../../util/strings.ts';
import { readDatabase } from './database/read-database.ts';
import type { DataDirSummary, Inspection, RaftSnapshot, UnreadableFile } from './model/inspection.ts';
import type { WalSummary } from './model/wal.ts';
import type { OnProgress } from './progress.ts';
import { detectForeignFile, readSnapshot } from './snapshot/read-snapshot.ts';
import type { UnpackOptions } from './snapshot/unpack-snapshot.ts';
import { readWal } from './wal/read-wal.ts';

export type InspectOptions = {
  /** The WAL directory, if it is outside the data directory. */
  readonly walDir?: string | undefined;
  readonly onProgress?: OnProgress | undefined;
  readonly tap?: UnpackOptions['tap'];
};

/** Returns read errors as a result instead of throwing. Returns undefined for a directory without etcd files. */
export async function inspectPath(path: string, options: InspectOptions = {}): Promise<Inspection | undefined> {
  const { onProgress } = options;
  try {
    if (path === standardInput || !statSync(path).isDirectory()) return await inspectFile(path, options);
    const directory = [join(path, 'member'), path].find(isMemberDirectory);
    if (directory !== undefined) return { path, kind: 'member', member: await inspectMember(directory, options) };
    const files = listWalFiles(path);
    return files.length === 0 ? undefined : { path, kind: 'log', log: await readWal(path, files, onProgress) };
  } catch (error) {
    return { path, kind: 'unread', why: describeReadError(error, 'It') };
  }
}

/** Throws if the directory is not readable. */
function isMemberDirectory(directory: string): boolean {
  try {
    const names = readdirSync(directory);
    const parts = names.filter((name) => name === 'snap' || name === 'wal');
    if (parts.length === 0) return false;
    return (
      parts.length === 2 || names.length === 1 || basename(resolve(directory)) === 'member' || hasMemberData(directory)
    );
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(getErrnoCode(error))) return false;
    throw error;
  }
}

async function inspectFile(path: string, { onProgress, tap }: InspectOptions): Promise<Inspection> {
  const name = basename(path);
  if (isWalFile(name))
    return { path, kind: 'log', log: await readWal(dirname(path), [name], onProgress, { isExcerpt: true }) };
  if (raftSnapshotName.test(name)) {
    const text = 'This is a raft snapshot, which has no keys. Pass its data directory instead.';
    return { path, kind: 'unread', why: { broken: false, fileType: 'a raft snapshot', text } };
  }
  const snapshot = await readSnapshot(path, { onProgress, tap });
  if (snapshot.kind !== 'none') return { path, ...snapshot };
  const { state, text, steps, fileType } = snapshot.failure;
  const failure = {
    broken: state === 'damaged',
    fileType,
    text: `${capitalize(text)}.`,
    steps,
  };
  return { path, kind: 'unread', why: failure, packed: snapshot.packed };
}

/** Reads each part of `<data directory>/member` separately, so that a corrupt part does not hide the others. */
async function inspectMember(directory: string, { walDir, onProgress }: InspectOptions): Promise<DataDirSummary> {
  const [snap, wal] = [join(directory, 'snap'), walDir ?? join(directory, 'wal')];
  const data = resolve(directory, basename(resolve(directory)) === 'member' ? '..' : '.');
  const paths = { data, snap: resolve(snap), wal: resolve(wal) };
  const { findOwnerMismatch } = await import('./data-owner.ts');
  return {
    paths,
    ownerMismatch: await findOwnerMismatch(paths),
    database: await tryRead<DatabaseSummary>(join(snap, 'db'), 'The database', async (path) => {
      // etcd does not decompress this file, so anything but a plain database prevents it from starting.
      const foreign = await detectForeignFile(path);
      if (foreign !== undefined) return { broken: true, text: `snap/db is not an etcd database: ${foreign.text}.` };
      return (await readDatabase(path, onProgress)) ?? describeInvalidDatabase(path);
    }),
    log: await tryRead<WalSummary>(wal, 'The WAL', async (path) => {
      const files = listWalFiles(path);
      return files.length === 0 ? undefined : readWal(path, files, onProgress);
    }),
    snapshots: existsSync(snap) ? readRaftSnapshots(snap) : [],
    received: existsSync(snap) ? listReceivedDatabases(snap) : [],
  };
}

async function tryRead<T>(
  path: string,
  subject: string,
  read: (path: string) => Promise<T | UnreadableFile | undefined>,
): Promise<T | UnreadableFile | undefined> {
  try {
    return await read(path);
  } catch (error) {
    return getErrnoCode(error) === 'ENOENT' ? undefined : describeReadError(error, subject);
  }
}

function describeInvalidDatabase(path: string): UnreadableFile {
  const name = join(basename(dirname(path)), basename(path));
  const isEmpty = statSync(path).size === 0;
  const reason = isEmpty ? 'The file is empty' : 'This is not an etcd database, or its header is corrupt';
  return { broken: true, text: `${reason}: ${name}.` };
}

function describeReadError(error: unknown, subject: string): UnreadableFile {
  const code = getErrnoCode(error);
  const reason = fileErrorMessages[code] ?? errorMessage(error);
  const advice = code === 'EACCES' ? ' Run as a user with read access (root on most hosts).' : '';
  return { broken: false, text: `${subject} cannot be read: ${reason}.${advice}` };
}

/** `<term>-<index>.snap`, 16 hex digits each. */
const raftSnapshotName = /^([0-9a-f]{16})-([0-9a-f]{16})\.snap$/;

function readRaftSnapshots(directory: string): RaftSnapshot[] {
  return readdirSync(directory).flatMap((name) => {
    const [, term = '', index = ''] = raftSnapshotName.exec(name) ?? [];
    if (index === '') return [];
    const isIntact = isSnapshotIntact(join(directory, name));
    return { name, term: Number.parseInt(term, 16), index: Number.parseInt(index, 16), whole: isIntact };
  });
}

/** Returns the indexes of the databases received from a leader, which are named `<index>.snap.db`. */
function listReceivedDatabases(directory: string): number[] {
  return readdirSync(directory).flatMap((name) => {
    const [, index] = /^([0-9a-f]{16})\.snap\.db$/.exec(name) ?? [];
    return index === undefined ? [] : Number.parseInt(index, 16);
  });
}

/** A raft snapshot has crc=1 and data=2. It holds the members and, up to etcd 3.5, the v2 store. */
function isSnapshotIntact(path: string): boolean {
  try {
    const snapshot = readRegularFile(path);
    const data = readBytesField(snapshot, 2) ?? noBytes;
    return data.length > 0 && crc32c(data) === readNumberField(snapshot, 1);
  } catch {
    return false;
  }
}
