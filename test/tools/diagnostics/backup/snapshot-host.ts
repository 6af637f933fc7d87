import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeEach } from 'vitest';
import { makeHealthyView } from '../../../../lab/samples/views.ts';
import type { EtcdLocation } from '../../../../src/etcd/discovery/etcd-location.ts';
import { backupDiagnostic } from '../../../../src/tools/diagnostics/backup/backup.ts';
import { type BoltBuckets, encodeBolt } from '../../../etcd/files/write-bolt.ts';
import { defaultBuckets, makeKeyBucket } from '../../inspect/buckets.ts';
import { makeFakeContext, runToCompletion } from '../fake-context.ts';
import { type StoredRecord, serveRecords } from './stored-records.ts';

const view = makeHealthyView();
const makeMemberBucket = (ids: readonly string[]): BoltBuckets[string] =>
  ids.toSorted().map((id) => [Buffer.from(id), Buffer.from(`{"name":"of-${id}"}`)]);
/** Builds a snapshot as etcdctl writes it. By default it has the members of `view`. */
export function makeSnapshot(ids = view.members.map(({ id }) => id)): Buffer {
  const writes = Array.from({ length: 40 }, (_, at) => ({
    key: `/registry/pods/shop/web-${at}`,
    value: 'v'.repeat(99),
  }));
  const bytes = encodeBolt({ ...defaultBuckets, members: makeMemberBucket(ids), key: makeKeyBucket(writes) });
  return Buffer.concat([bytes, createHash('sha256').update(bytes).digest()]);
}
export const intact = makeSnapshot();

/** Returns a copy with one bit flipped inside a value. */
export function flipBit(bytes: Buffer): Buffer {
  const copy = Buffer.from(bytes);
  const at = copy.indexOf('vvvv');
  copy.writeUInt8(copy.readUInt8(at) ^ 1, at);
  return copy;
}

/** A host's root directory, which is empty before each test. */
export function createSnapshotHost() {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-backup-'));
  const root = join(directory, 'host');
  afterAll(() => rmSync(directory, { recursive: true, force: true }));
  beforeEach(() => rmSync(root, { recursive: true, force: true }));

  const hour = 3_600_000;
  function write(path: string, content: string | Buffer, ageHours = 1): void {
    const file = join(root, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
    const at = (Date.now() - ageHours * hour) / 1000;
    utimesSync(file, at, at);
  }

  const run = async (place: Partial<EtcdLocation> = {}, backups?: string, stored?: readonly StoredRecord[]) => {
    const base = makeFakeContext(view);
    const client = stored ? (id: string) => ({ ...base.client(id), ...serveRecords(stored) }) : base.client;
    const context = { ...base, client, location: { root, clientPorts: [], ...place }, backups };
    const { result } = await runToCompletion(backupDiagnostic, context);
    if (result === undefined) throw new Error('it gives a result');
    return { ...result, states: result.table?.rows.map(([, , state]) => state) };
  };

  return { directory, root, write, run };
}
