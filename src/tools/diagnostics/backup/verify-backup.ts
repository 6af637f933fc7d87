import { readMetas } from '../../../etcd/files/bolt/meta.ts';
import { readFirstPages } from '../../../etcd/files/walk.ts';
import { type CommandStep, prefixStep } from '../../../model/core/step.ts';
import { type Checksum, type DatabaseSummary, describeSizeFault } from '../../../model/stored/database.ts';
import { getErrnoCode } from '../../../system/errno.ts';
import { describeFileError } from '../../../system/input/input-error.ts';
import { capitalize } from '../../../util/strings.ts';
import { hourMs } from '../../../util/time.ts';
import { listArchiveNotes, listUnverifiedData, summarizeNames } from '../../inspect/model/archive.ts';
import { assessInspection } from '../../inspect/model/assess.ts';
import { readSnapshot, type SnapshotResult } from '../../inspect/snapshot/read-snapshot.ts';
import { formatSnapshotFailure } from '../../inspect/snapshot/snapshot-failure.ts';
import type { SnapshotCandidate } from './find-snapshots.ts';

/** The states appear in JSON output: `whole` means intact, and `unread` means not verified. */
type SnapshotStatus = {
  readonly state: 'whole' | 'damaged' | 'unread';
  /** Why the snapshot is damaged or unverified, or which entries of its archive were skipped. */
  readonly reason?: string | undefined;
  /** The reason as a step, with the command that opens the file. */
  readonly fix?: CommandStep | undefined;
  /** The code of the I/O error that ended the read. Another attempt can succeed. */
  readonly readError?: string | undefined;
  readonly checksum?: Checksum | undefined;
  /** Undefined if the snapshot was only streamed, or not read at all. */
  readonly database?: DatabaseSummary | undefined;
};

type Verification = SnapshotStatus | { readonly state: 'other'; readonly reason: string };

export type CheckedSnapshot = SnapshotCandidate & SnapshotStatus;

export type NonSnapshot = SnapshotCandidate & { readonly reason: string };

/** Reads the whole snapshot. Checks only its size if time runs out. */
export async function verifyBackup(
  snapshot: SnapshotCandidate,
  timeoutMs: number,
  cancel: AbortSignal,
  maxMemoryBytes?: number,
): Promise<Verification> {
  if (timeoutMs <= 0) return checkSize(snapshot);
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), timeoutMs);
  const signal = AbortSignal.any([cancel, timeout.signal]);
  try {
    return assessFile(snapshot.path, await readSnapshot(snapshot.path, { signal, maxMemoryBytes }));
  } catch (error) {
    if (signal.aborted) return checkSize(snapshot);
    return { state: 'unread', reason: `not verified: ${describeFileError(error)}`, readError: getErrnoCode(error) };
  } finally {
    clearTimeout(timer);
  }
}

/** Why an intact snapshot does not count as a backup of the cluster with these members, if it does not. */
export function findRejection(ageMs: number, savedIds: readonly string[], memberIds: readonly string[] | undefined) {
  // Such a file would look fresh for as long as its date lies ahead.
  if (ageMs < -hourMs) return 'is dated in the future';
  // A snapshot stores no cluster ID, so its members identify the cluster.
  const isForeign = memberIds !== undefined && savedIds.length > 0 && !savedIds.some((id) => memberIds.includes(id));
  return isForeign ? 'is from another cluster' : undefined;
}

function checkSize({ path, bytes }: SnapshotCandidate): SnapshotStatus {
  const [meta] = readMetas(readFirstPages(path) ?? Buffer.alloc(0));
  const fault = meta && describeSizeFault({ ...meta, fileBytes: bytes, neededBytes: meta.pageCount * meta.pageBytes });
  return fault === undefined
    ? { state: 'unread', reason: 'skipped to save time' }
    : { state: 'damaged', reason: `it ${fault}` };
}

function assessFile(path: string, snapshot: SnapshotResult): Verification {
  const result = assessSnapshot(path, snapshot);
  const { entry, others = [], closed = [] } = snapshot.packed ?? {};
  const rest = [...others, ...closed];
  if (result.state !== 'damaged' || rest.length === 0) return result;
  return { state: 'unread', reason: `${entry} in it is damaged; not verified: ${summarizeNames(rest)}` };
}

function assessSnapshot(path: string, snapshot: SnapshotResult): Verification {
  if (snapshot.kind === 'none') {
    const { state, text } = snapshot.failure;
    if (state !== 'unopenable') return { state, reason: text };
    const [step] = snapshot.failure.steps;
    const fix = typeof step === 'object' ? prefixStep(text, step) : undefined;
    return { state: 'unread', reason: formatSnapshotFailure(snapshot.failure), fix };
  }
  const { level, headline, notes } = assessInspection({ path, ...snapshot });
  const [outline, database] =
    snapshot.kind === 'database' ? [snapshot.database, snapshot.database] : [snapshot.outline];
  const { checksum } = outline;
  if (level === 'critical') return { state: 'damaged', reason: notes[0]?.text, checksum, database };
  if (level === 'unknown') {
    const reason = database?.changed ? 'it changed while it was read' : `${headline} ${notes.at(-1)?.text}`;
    return { state: 'unread', reason, checksum };
  }
  const { packed } = snapshot;
  const remarks = [
    ...listArchiveNotes(packed, outline).map(({ text }) => text),
    ...(packed ? listUnverifiedData(packed) : []).map((text) => `${capitalize(text)}.`),
  ];
  return { state: 'whole', reason: remarks.join(' ') || undefined, checksum, database };
}
