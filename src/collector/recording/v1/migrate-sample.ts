import type { PageShape } from '../../../model/sample/metric-set.ts';
import { createLeaderContactMigration, createWitnessMigration } from './member-evidence.ts';
import { getObject, listObjects, type StoredObject } from './stored-json.ts';
import { migrateWording } from './wording.ts';

/**
 * Returns a function that rewrites the samples of format 1 as format 2, in place and in order. Every release up to 0.19
 * wrote format 1, so each step recognizes its input by a field. No other code knows that format.
 */
export function createV1Migration(getShape: (id: unknown) => PageShape | undefined): (sample: unknown) => void {
  const steps: readonly ((sample: StoredObject) => void)[] = [
    migrateWording,
    migrateLocalId,
    migrateVolatileData,
    migrateUnreadWrites,
    migrateDiskStalls,
    createWitnessMigration(getShape),
    createLeaderContactMigration(getShape),
  ];
  return (value) => {
    const sample = getObject(value);
    if (sample !== undefined) for (const migrate of steps) migrate(sample);
  };
}

/** The ID of the local member was in `localNode`. */
function migrateLocalId(sample: StoredObject): void {
  const memberId = getObject(sample.localNode)?.memberId;
  if (memberId !== undefined) sample.localEtcd ??= { memberId, restarts: {} };
}

/** A member had at most one volatile path. */
function migrateVolatileData({ members }: StoredObject): void {
  for (const member of listObjects(members)) {
    const files = getObject(member, 'host', 'startFiles');
    if (files?.volatileData !== undefined) files.volatileFiles = [files.volatileData];
  }
}

/** Up to 0.16, entries that arrived too fast were only counted. Each is at least one write. */
function migrateUnreadWrites({ writes }: StoredObject): void {
  const [unread, others] = [getObject(writes, 'unread'), getObject(writes, 'others')];
  if (unread === undefined || others === undefined) return;
  others.puts = Number(others.puts) + Number(unread.entries);
  others.bytes = Number(others.bytes) + Number(unread.bytes);
}

/** Up to 0.18, the log was searched only for slow fsyncs. `from` therefore claims that no earlier line was read. */
function migrateDiskStalls(sample: StoredObject): void {
  const diagnostics = getObject(sample.diagnostics);
  const stalls = listObjects(diagnostics?.diskStalls);
  if (diagnostics === undefined || stalls.length === 0) return;
  const memberId = stalls[0]?.memberId;
  const events = stalls.flatMap((stall) =>
    stall.memberId === memberId ? { kind: 'slow-fsync', at: stall.at, seconds: stall.seconds } : [],
  );
  diagnostics.past ??= { memberId, log: { from: sample.at, events } };
}
