import { createProgress, type Progress } from '../../../system/progress.ts';
import type { BackupEvidence } from './assess-backups.ts';
import { findSnapshots, type SnapshotSearch } from './find-snapshots.ts';
import { type CheckedSnapshot, findRejection, type NonSnapshot, verifyBackup } from './verify-backup.ts';

export type SnapshotCheckRequest = {
  readonly directories: readonly string[];
  readonly isDedicated: boolean;
  readonly dataDir: string | undefined;
  /** Undefined without a member list. */
  readonly memberIds: readonly string[] | undefined;
  readonly verifySeconds: number;
};

export type CheckedDirectories = Omit<SnapshotSearch, 'snapshots'> &
  Pick<BackupEvidence, 'checked' | 'uncheckedCount' | 'nonSnapshots'>;

/** The result is the last event. */
export type SnapshotCheckEvent = Progress | { readonly kind: 'checked'; readonly files: CheckedDirectories };

const maxChecked = 5;
/** The time limit for finding one intact snapshot, and the extra time for verifying others after that. */
export const maxVerifySeconds = 60;
const extraVerifySeconds = 5;

/** Verifies the newest snapshots. Makes blocking calls, so `top` runs it in a child process. */
export async function* checkSnapshots(
  request: SnapshotCheckRequest,
  signal: AbortSignal,
): AsyncGenerator<SnapshotCheckEvent, void> {
  const search = findSnapshots(request.directories, { ...request, signal });
  const found = await search.catch((error: unknown) => (signal.aborted ? undefined : Promise.reject(error)));
  if (found === undefined) return;
  const { snapshots, ...searched } = found;
  const checked: CheckedSnapshot[] = [];
  const nonSnapshots: NonSnapshot[] = [];
  const isBackup = ({ state, changedAt, database }: CheckedSnapshot) => {
    const savedIds = database?.members.map(({ id }) => id) ?? [];
    return state === 'whole' && findRejection(Date.now() - changedAt, savedIds, request.memberIds) === undefined;
  };
  const total = Math.min(maxChecked, snapshots.length);
  let deadline = performance.now() + request.verifySeconds * 1000;
  for (const snapshot of snapshots) {
    if (checked.length === maxChecked) break;
    yield createProgress(checked.length, total, `reading ${snapshot.path}`);
    const result = await verifyBackup(snapshot, deadline - performance.now(), signal);
    if (signal.aborted) return;
    if (result.state === 'other') nonSnapshots.push({ ...snapshot, reason: result.reason });
    else checked.push({ ...snapshot, ...result });
    if (checked.some(isBackup)) deadline = Math.min(deadline, performance.now() + extraVerifySeconds * 1000);
  }
  const uncheckedCount = snapshots.length - checked.length - nonSnapshots.length;
  yield { kind: 'checked', files: { ...searched, checked, uncheckedCount, nonSnapshots } };
}
