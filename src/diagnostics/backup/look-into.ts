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

/** The states appear in JSON output: `whole` means intact, and `unread` means not verified. */
type SnapshotStatus = {
  readonly state: 'whole' | 'damaged' | 'unread';
  /** Why the snapshot is damaged or unverified, or which entries of its archive were skipped. */
  readonly why?: string | undefined;
  /** The reason as a step, with the command that opens the file. */
  readonly fix?: CommandStep | undefined;
  readonly checksum?: Checksum | undefined;
  /** Undefined if the snapshot was only streamed, or not read at all. */
  readonly database?: Database | undefined;
};

type Verification = SnapshotStatus | { readonly state: 'other'; readonly why: string };

export type LookedAt = FoundSnapshot & SnapshotStatus;

export type Mistaken = FoundSnapshot & { readonly why: string };

/** Reads the whole snapshot. Checks only for truncation if time runs out. */
export async function lookInto(snapshot: FoundSnapshot, timeoutMs: number, cancel: AbortSignal): Promise<Verification> {
  if (timeoutMs <= 0) return checkTruncation(snapshot);
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), timeoutMs);
  const signal = AbortSignal.any([cancel, timeout.signal]);
  try {
    return assessFile(snapshot.path, await readSnapshot(snapshot.path, { signal }));
  } catch (error) {
    return signal.aborted ? checkTruncation(snapshot) : { state: 'unread', why: `not verified: ${whyUnread(error)}` };
  } finally {
    clearTimeout(timer);
  }
}

function checkTruncation({ path, bytes }: FoundSnapshot): SnapshotStatus {
  const [meta] = readMetas(firstBytesOf(path) ?? Buffer.alloc(0));
  const needed = meta === undefined ? 0 : meta.pages * meta.pageBytes;
  return bytes < needed
    ? { state: 'damaged', why: `it is truncated: it has ${formatBytes(bytes)} of ${formatBytes(needed)}` }
    : { state: 'unread', why: 'skipped to save time' };
}

function assessFile(path: string, snapshot: Snapshot): Verification {
  const result = assessSnapshot(path, snapshot);
  const { entry, others = [], closed = [] } = snapshot.packed ?? {};
  const rest = [...others, ...closed];
  if (result.state !== 'damaged' || rest.length === 0) return result;
  return { state: 'unread', why: `${entry} in it is damaged; not verified: ${someOf(rest)}` };
}

function assessSnapshot(path: string, snapshot: Snapshot): Verification {
  if (snapshot.kind === 'none') {
    const { state, text } = snapshot.why;
    if (state !== 'closed') return { state, why: text };
    const [step] = snapshot.why.steps;
    const fix = typeof step === 'object' ? saidBefore(text, step) : undefined;
    return { state: 'unread', why: noSnapshotLine(snapshot.why), fix };
  }
  const { level, headline, notes } = judgeInspected({ path, ...snapshot });
  const [outline, database] =
    snapshot.kind === 'database' ? [snapshot.database, snapshot.database] : [snapshot.outline];
  const { checksum } = outline;
  if (level === 'critical') return { state: 'damaged', why: notes[0]?.text, checksum, database };
  if (level === 'unknown')
    return {
      state: 'unread',
      why: database?.changed ? 'it changed while it was read' : `${headline} ${notes.at(-1)?.text}`,
      checksum,
    };
  const remarks = packedNotes(snapshot.packed, outline).map(({ text }) => text);
  return { state: 'whole', why: remarks.join(' ') || undefined, checksum, database };
}
