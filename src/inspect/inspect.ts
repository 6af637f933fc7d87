import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { crc32c } from '../collector/etcd-files/crc32c.ts';
import { isLogFile, logFilesIn } from '../collector/etcd-files/log-file.ts';
import { bytes, readMessage, unsigned32 } from '../collector/wire/grpc/answers.ts';
import { capitalised } from '../model/basics/capitalised.ts';
import type { Database } from '../model/files/database.ts';
import type { Inspected } from '../model/files/inspected.ts';
import type { Log } from '../model/files/log.ts';
import type { RaftSnapshot, StoredMember, Unread } from '../model/files/member.ts';
import { standardInput } from '../system/input/open-file.ts';
import { fileWords, readRegular } from '../system/regular-file.ts';
import { errorMessage } from '../text/errors.ts';
import { readDatabase } from './database/read-database.ts';
import { readLog } from './log/read-log.ts';
import type { OnProgress } from './progress.ts';
import { otherProgramAt, readSnapshot } from './snapshot/read-snapshot.ts';

export type InspectOptions = {
  /** Where the log of a data directory is, when it is elsewhere. */
  readonly walDir?: string | undefined;
  readonly progress?: OnProgress | undefined;
};

/** Reads what lies under a path. What cannot be read is a result as well; undefined for a directory without files of etcd. */
export async function inspect(path: string, options: InspectOptions = {}): Promise<Inspected | undefined> {
  const { progress } = options;
  try {
    if (path === standardInput || !statSync(path).isDirectory()) return await inspectFile(path, progress);
    const directory = [join(path, 'member'), path].find(isMember);
    if (directory !== undefined) return { path, kind: 'member', member: await readMember(directory, options) };
    const files = logFilesIn(path);
    return files.length === 0 ? undefined : { path, kind: 'log', log: await readLog(path, files, progress) };
  } catch (error) {
    return { path, kind: 'unread', why: unreadBy(error, 'It') };
  }
}

/** Throws for a directory that may not be read. */
function isMember(directory: string): boolean {
  try {
    return readdirSync(directory).some((name) => name === 'snap' || name === 'wal');
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}

async function inspectFile(path: string, progress: OnProgress | undefined): Promise<Inspected> {
  const name = basename(path);
  if (isLogFile(name)) return { path, kind: 'log', log: await readLog(dirname(path), [name], progress) };
  if (isRaftSnapshot(name))
    return {
      path,
      kind: 'unread',
      why: { broken: false, text: 'This is a raft snapshot, which has no keys. Pass its data directory instead.' },
    };
  const found = await readSnapshot(path, { progress });
  if (found.kind !== 'none') return { path, ...found };
  const { state, text, steps } = found.why;
  const why = { broken: state === 'damaged', text: `${capitalised(text)}.`, steps };
  return { path, kind: 'unread', why, packed: found.packed };
}

/** Reads `<data directory>/member`: each part by itself, so that one that is broken hides no other. */
async function readMember(directory: string, { walDir, progress }: InspectOptions): Promise<StoredMember> {
  const [snap, wal] = [join(directory, 'snap'), walDir ?? join(directory, 'wal')];
  const data = resolve(directory, basename(resolve(directory)) === 'member' ? '..' : '.');
  return {
    paths: { data, snap: resolve(snap), wal: resolve(wal) },
    database: await orUnread<Database>(join(snap, 'db'), 'The database', async (path) => {
      // etcd unpacks nothing: here all but a plain database keeps it from starting.
      const other = await otherProgramAt(path);
      if (other !== undefined) return { broken: true, text: `snap/db is not an etcd database: ${other.text}.` };
      return (await readDatabase(path, progress)) ?? noDatabase(path);
    }),
    log: await orUnread<Log>(wal, 'The WAL', async (path) => {
      const files = logFilesIn(path);
      return files.length === 0 ? undefined : readLog(path, files, progress);
    }),
    snapshots: existsSync(snap) ? readRaftSnapshots(snap) : [],
    received: existsSync(snap) ? receivedDatabases(snap) : [],
  };
}

async function orUnread<Found>(
  path: string,
  what: string,
  read: (path: string) => Promise<Found | Unread | undefined>,
): Promise<Found | Unread | undefined> {
  try {
    return await read(path);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? undefined : unreadBy(error, what);
  }
}

function noDatabase(path: string): Unread {
  const name = join(basename(dirname(path)), basename(path));
  return statSync(path).size === 0
    ? { broken: true, text: `The file is empty: ${name}.` }
    : { broken: true, text: `This is not an etcd database, or its header is corrupt: ${name}.` };
}

function unreadBy(error: unknown, what: string): Unread {
  const { code = '' } = error as NodeJS.ErrnoException;
  const advice = code === 'EACCES' ? ' Run as a user with read access (root on most hosts).' : '';
  return { broken: false, text: `${what} cannot be read: ${fileWords[code] ?? errorMessage(error)}.${advice}` };
}

/** `<term>-<index>.snap`, 16 hex digits each. */
const snapshotName = /^([0-9a-f]{16})-([0-9a-f]{16})\.snap$/;

const isRaftSnapshot = (name: string): boolean => snapshotName.test(name);

/** The snapshots of raft in a directory. */
function readRaftSnapshots(directory: string): RaftSnapshot[] {
  return readdirSync(directory).flatMap((name) => {
    const [, term = '', index = ''] = snapshotName.exec(name) ?? [];
    if (index === '') return [];
    return {
      name,
      term: Number.parseInt(term, 16),
      index: Number.parseInt(index, 16),
      whole: isWhole(join(directory, name)),
    };
  });
}

/** Databases that a leader has sent: `<index>.snap.db`. */
function receivedDatabases(directory: string): number[] {
  return readdirSync(directory).flatMap((name) => {
    const [, index] = /^([0-9a-f]{16})\.snap\.db$/.exec(name) ?? [];
    return index === undefined ? [] : Number.parseInt(index, 16);
  });
}

/** A snapshot: crc=1, data=2. The members and, up to 3.5, the data of the second API are in it. */
function isWhole(path: string): boolean {
  try {
    const { crc, data } = readMessage({ crc: unsigned32(1), data: bytes(2) }, readRegular(path));
    return data.length > 0 && crc32c(data) === crc;
  } catch {
    return false;
  }
}
