import { readMetas } from '../../collector/etcd-files/bolt/meta.ts';
import { noSnapshotLine } from '../../inspect/snapshot/no-snapshot.ts';
import { readSnapshot, type Snapshot } from '../../inspect/snapshot/read-snapshot.ts';
import { firstBytesOf } from '../../inspect/walk.ts';
import { formatBytes } from '../../model/basics/format.ts';
import { type CommandStep, saidBefore } from '../../model/basics/step.ts';
import type { Checksum, Database } from '../../model/files/database.ts';
import { judgeInspected } from '../../model/files/judge.ts';
import { packedNotes, someOf } from '../../model/files/packed.ts';
import { whyUnread } from '../../system/input/input-error.ts';
import type { FoundSnapshot } from './find-snapshots.ts';

/** How a snapshot is. `unread`: that is not known. */
type SnapshotLook = {
  readonly state: 'whole' | 'damaged' | 'unread';
  /** Why it is not whole or not known to be, or what in its archive was not looked at. */
  readonly why?: string | undefined;
  /** `why` as a step with the command that opens the file. */
  readonly fix?: CommandStep | undefined;
  readonly checksum?: Checksum | undefined;
  /** What is in it; undefined for one that was only streamed, or was not read. */
  readonly database?: Database | undefined;
};

type Look = SnapshotLook | { readonly state: 'other'; readonly why: string };

export type LookedAt = FoundSnapshot & SnapshotLook;

/** A file that has turned out to be something else. */
export type Mistaken = FoundSnapshot & { readonly why: string };

/** Reads a snapshot to its end, or glances at it when there is no time for that. */
export async function lookInto(snapshot: FoundSnapshot, leftMs: number, cancelled: AbortSignal): Promise<Look> {
  if (leftMs <= 0) return glanceAt(snapshot);
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), leftMs);
  const signal = AbortSignal.any([cancelled, late.signal]);
  try {
    return lookOf(snapshot.path, await readSnapshot(snapshot.path, { signal }));
  } catch (error) {
    return signal.aborted ? glanceAt(snapshot) : { state: 'unread', why: `not verified: ${whyUnread(error)}` };
  } finally {
    clearTimeout(timer);
  }
}

/** Looks only at its beginning and its length. */
function glanceAt({ path, bytes }: FoundSnapshot): SnapshotLook {
  const [meta] = readMetas(firstBytesOf(path) ?? Buffer.alloc(0));
  const needed = meta === undefined ? 0 : meta.pages * meta.pageBytes;
  return bytes < needed
    ? { state: 'damaged', why: `it is truncated: it has ${formatBytes(bytes)} of ${formatBytes(needed)}` }
    : { state: 'unread', why: 'skipped to save time' };
}

function lookOf(path: string, found: Snapshot): Look {
  const look = lookOfOne(path, found);
  const { entry, others = [], closed = [] } = found.packed ?? {};
  const rest = [...others, ...closed];
  if (look.state !== 'damaged' || rest.length === 0) return look;
  return { state: 'unread', why: `${entry} in it is damaged; not verified: ${someOf(rest)}` };
}

function lookOfOne(path: string, found: Snapshot): Look {
  if (found.kind === 'none') {
    const { state, text } = found.why;
    if (state !== 'closed') return { state, why: text };
    const [step] = found.why.steps;
    return {
      state: 'unread',
      why: noSnapshotLine(found.why),
      fix: typeof step === 'object' ? saidBefore(text, step) : undefined,
    };
  }
  const { level, headline, notes } = judgeInspected({ path, ...found });
  const [outline, database] = found.kind === 'database' ? [found.database, found.database] : [found.outline];
  const { checksum } = outline;
  if (level === 'critical') return { state: 'damaged', why: notes[0]?.text, checksum, database };
  if (level === 'unknown')
    return {
      state: 'unread',
      why: database?.changed ? 'it changed while it was read' : `${headline} ${notes.at(-1)?.text}`,
      checksum,
    };
  const why = packedNotes(found.packed, outline).map(({ text }) => text);
  return { state: 'whole', why: why.join(' ') || undefined, checksum, database };
}
