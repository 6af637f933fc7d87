import { spawn } from 'node:child_process';
import { constants, setPriority } from 'node:os';
import { createInterface } from 'node:readline';
import type { BackupSample } from '../../../model/sample/backup-sample.ts';
import { getHelperArgs } from '../../../system/guarded-fs/helper-process.ts';
import { loadProgram } from '../../../system/guarded-fs/load-program.ts';
import { tryOr } from '../../../system/try-or.ts';
import type { SnapshotCheckEvent, SnapshotCheckRequest } from './check-snapshots.ts';
import type { FileVerdicts, ScanEvent, ScanRequest } from './scan-backups.ts';

// A scan runs in a short-lived child process. A hung mount then blocks only that process, the daemon's latency
// measurements stay undisturbed, and all memory is returned. The two processes exchange lines of JSON.

const defaultDeadlines = { searchMs: 60_000, verifyMs: 600_000 };
const hungProblem = 'the file system is not responding';

export type BackupScanner = (request: Omit<ScanRequest, 'verdicts' | 'verifyMs'>) => Promise<BackupSample>;

/** The scanner remembers which files it has verified. Calls must not overlap. */
export function createBackupScanner(
  closing: AbortSignal,
  args = getHelperArgs('backup'),
  { searchMs, verifyMs } = defaultDeadlines,
): BackupScanner {
  let verdicts: FileVerdicts = {};
  /** The result of a killed scan whose process has not exited. A process that waits for FUSE can survive SIGKILL. */
  let stuck: BackupSample | undefined;

  return async (request) => {
    await loadProgram(process.execPath);
    closing.throwIfAborted();
    if (stuck !== undefined) return stuck;
    const { promise, resolve, reject } = Promise.withResolvers<BackupSample>();
    const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'ignore'] });
    child.on('error', reject);
    if (child.pid === undefined) return promise;
    let last: ScanEvent | undefined;
    const kill = () => {
      stuck = { ...last?.backups, problem: hungProblem };
      child.kill('SIGKILL');
      resolve(stuck);
    };
    let timer = setTimeout(kill, searchMs);
    closing.addEventListener('abort', kill);
    createInterface({ input: child.stdout }).on('line', (line) => {
      last = tryOr<ScanEvent | undefined>(() => JSON.parse(line), last);
      clearTimeout(timer);
      timer = setTimeout(kill, searchMs + (last?.verifying === undefined ? 0 : verifyMs));
    });
    child.on('close', (code, signal) => {
      clearTimeout(timer);
      closing.removeEventListener('abort', kill);
      const reason = `the scan exited with ${signal ?? `code ${code}`}`;
      verdicts = last?.verdicts ?? verdicts;
      // A file that exhausts the memory limit would do so in every scan.
      if (last?.verifying && !stuck) verdicts = { ...verdicts, [last.verifying]: { state: 'unread', reason } };
      stuck = undefined;
      resolve(last?.isDone ? last.backups : { ...last?.backups, problem: reason });
    });
    child.stdin.on('error', () => {});
    child.stdin.end(`${JSON.stringify({ ...request, verdicts, verifyMs } satisfies ScanRequest)}\n`);
    return promise;
  };
}

/** Like `checkSnapshots`. Throws if the process exits or hangs. */
export async function* checkSnapshotsInChild(
  request: SnapshotCheckRequest,
  cancel: AbortSignal,
): AsyncGenerator<SnapshotCheckEvent, void> {
  const signal = AbortSignal.any([cancel, AbortSignal.timeout(2 * defaultDeadlines.searchMs)]);
  await loadProgram(process.execPath);
  const child = spawn(process.execPath, getHelperArgs('backup'), { stdio: ['pipe', 'pipe', 'ignore'] });
  child.on('error', () => child.stdout.push(null));
  child.stdin.on('error', () => {});
  child.stdin.end(`${JSON.stringify(request)}\n`);
  try {
    for await (const line of createInterface({ input: child.stdout, signal })) {
      const event: SnapshotCheckEvent = JSON.parse(line);
      yield event;
      if (event.kind === 'checked') return;
    }
    if (!cancel.aborted) throw new Error(signal.aborted ? hungProblem : 'the process that reads the snapshots exited');
  } finally {
    child.kill('SIGKILL');
  }
}

/** The main function of the child process. */
export async function runBackupHelper(): Promise<never> {
  // A sandbox can forbid this call.
  tryOr(() => setPriority(constants.priority.PRIORITY_BELOW_NORMAL), undefined);
  const { scanBackups } = await import('./scan-backups.ts');
  const { checkSnapshots } = await import('./check-snapshots.ts');
  for await (const line of createInterface({ input: process.stdin })) {
    const request: ScanRequest | SnapshotCheckRequest = JSON.parse(line);
    const events =
      'directories' in request ? checkSnapshots(request, new AbortController().signal) : scanBackups(request);
    for await (const event of events)
      await new Promise((resolve) => process.stdout.write(`${JSON.stringify(event)}\n`, resolve));
  }
  process.exit();
}
