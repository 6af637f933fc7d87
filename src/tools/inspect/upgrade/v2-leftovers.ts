import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readBoltFile } from '../../../etcd/files/bolt/bolt-file.ts';
import { crc32c } from '../../../etcd/files/crc32c.ts';
import { type MemberEntry, readMember } from '../../../etcd/files/database-entries.ts';
import { readBytesField, readNumberField, readStringField } from '../../../etcd/files/protobuf-fields.ts';
import type { WalRecord } from '../../../etcd/files/record-parser.ts';
import { listWalFiles, readHardState, readRaftEntry, readSnapshotIndex } from '../../../etcd/files/wal-file.ts';
import { type DataLocation, resolveWalDirectory } from '../../../etcd/wal/wal-files.ts';
import type { V2Leftovers } from '../../../model/maintenance/upgrade/context.ts';
import { openRegularFile } from '../../../system/guarded-fs/direct-calls.ts';
import { findHungPath } from '../../../system/guarded-fs/guarded-fs.ts';
import { readRegularFile } from '../../../system/regular-file.ts';
import { runInSlices } from '../../../system/slices.ts';
import { getNested, isRecord, tryParseJson } from '../../../util/json.ts';
import { readWalFiles } from '../wal/read-records.ts';

/** Reads the files of a running member. Throws if they are unreadable or damaged, or end before `appliedIndex`. */
export async function readV2Leftovers(location: DataLocation, appliedIndex: number): Promise<V2Leftovers> {
  const { dataDir } = location;
  const walDir = await resolveWalDirectory(location);
  if ((await findHungPath([dataDir, walDir])) !== undefined)
    throw new Error(`the file system of ${dataDir} is not responding`);
  const snapDir = join(dataDir, existsSync(join(dataDir, 'snap')) ? 'snap' : 'member/snap');
  const { lastIndex, ...wal } = await scanWal(walDir);
  if (Math.max(lastIndex, wal.snapshotIndex) < appliedIndex)
    throw new Error(`the WAL in ${walDir} is damaged or an old copy`);
  return { ...wal, ...readV2Store(snapDir, wal.snapshotIndex), members: await readMemberList(join(snapDir, 'db')) };
}

/** Returns undefined for a v3 request. Throws if the data is malformed. */
export function classifyV2Request(data: Uint8Array): 'client' | 'internal' | undefined {
  // A bare v2 request always has the number `dir` in field 5. A v3 request can wrap one in field 2.
  const request = readNumberField(data, 5) === undefined ? readBytesField(data, 2) : data;
  if (request === undefined) return undefined;
  const [method, path] = [readStringField(request, 2), readStringField(request, 3)];
  return method === 'PUT' && /^\/0\/(version|members\/[0-9a-f]+\/attributes)$/.test(path) ? 'internal' : 'client';
}

/**
 * Parses a `.snap` file: crc=1 and data=2, which has the v2 store as JSON in field 1. In the store, /0 holds the
 * members and /2 the users and roles. Throws if the file is malformed.
 */
export function parseV2Store(file: Uint8Array): Pick<V2Leftovers, 'hasKeys' | 'hasAuthDirectories'> {
  const snapshot = readBytesField(file, 2);
  const isIntact = snapshot !== undefined && crc32c(snapshot) === readNumberField(file, 1);
  const root = isIntact ? getNested(tryParseJson(readStringField(snapshot, 1)), 'Root', 'Children') : undefined;
  if (!isRecord(root)) throw new Error('the raft snapshot is damaged');
  const { 0: _members, 2: auth, ...others } = root;
  return {
    hasKeys: [...Object.values(others), ...listChildren(auth)].some((node) => listChildren(node).length > 0),
    hasAuthDirectories: listChildren(auth).length > 0,
  };
}

/** A name that starts with an underscore is hidden, even from etcd's own check. */
function listChildren(node: unknown): readonly unknown[] {
  const children = getNested(node, 'Children');
  return Object.entries(isRecord(children) ? children : {}).flatMap(([name, child]) =>
    name.startsWith('_') ? [] : [child],
  );
}

function readV2Store(snapDir: string, index: number) {
  if (index === 0) return { hasKeys: false, hasAuthDirectories: false };
  const suffix = `-${index.toString(16).padStart(16, '0')}.snap`;
  const name = readdirSync(snapDir).find((file) => file.endsWith(suffix));
  if (name === undefined) throw new Error(`the raft snapshot at index ${index} is missing`);
  return parseV2Store(readRegularFile(join(snapDir, name)));
}

async function scanWal(directory: string) {
  const found = { lastIndex: 0, purgedIndex: 0, lastRequestIndex: 0, lastClientRequestIndex: 0 };
  const snapshots: number[] = [];
  let committed = 0;
  const addEntry = (record: Uint8Array) => {
    const { type, index, data } = readRaftEntry(record);
    if (index > found.lastIndex + 1) found.purgedIndex = index - 1;
    found.lastIndex = index;
    const request = type === 0 ? classifyV2Request(data) : undefined;
    if (request !== undefined) found.lastRequestIndex = index;
    if (request === 'client') found.lastClientRequestIndex = index;
  };
  const add = ({ type, data }: WalRecord) => {
    if (type === 'entry') addEntry(data);
    else if (type === 'state') committed = readHardState(data).committed;
    else if (type === 'snapshot') snapshots.push(readSnapshotIndex(data));
    return true;
  };
  const onCorrupt = (file: string) => {
    throw new Error(`${join(directory, file)} is damaged`);
  };
  await runInSlices(readWalFiles(directory, listWalFiles(directory), { add, onCorrupt }, { isLive: true }));
  // etcd starts from the newest snapshot that the WAL records as committed.
  const snapshotIndex = snapshots.findLast((index) => index <= committed) ?? 0;
  if (snapshotIndex < found.purgedIndex) throw new Error(`the WAL in ${directory} is incomplete`);
  return { ...found, snapshotIndex, ...(snapshotIndex > found.lastIndex && { purgedIndex: snapshotIndex }) };
}

const maxDatabaseReads = 20;

/** Reads only a few pages, and repeats that if etcd has committed a transaction meanwhile. */
async function readMemberList(path: string): Promise<readonly MemberEntry[]> {
  for (let attempt = 0; attempt < maxDatabaseReads; attempt += 1) {
    using file = openRegularFile(path);
    const bolt = readBoltFile(file.fd, file.bytes);
    if (bolt === undefined) break;
    const members: MemberEntry[] = [];
    await runInSlices(bolt.readBucket('members', (key, value) => members.push(readMember(key, value))));
    if (!bolt.hasChanged()) return members;
  }
  throw new Error(`the member list in ${path} cannot be read`);
}
