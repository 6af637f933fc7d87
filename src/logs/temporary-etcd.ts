import type { LogLine } from './parse/log-entry.ts';
import { forcedClusterPattern, startPattern } from './patterns/server.ts';

/** Receives everything that one pod, host or file logs, with the function that passes it on. */
export type TemporaryEtcdFilter = {
  readonly add: (line: LogLine | undefined, emit: () => void) => void;
  readonly flush: () => void;
};

/** The temporary etcd logs about 100 lines. */
const maxHeld = 2000;
const tempDirectory = /etcd-tmp\/?$/;

/**
 * At each start, K3s and RKE2 run a forced etcd on a copy of the data. This drops the lines of such a run, whether the
 * log is read forward or backward. A run that never closed is kept, because it shows why the server did not start.
 */
export function createTemporaryEtcdFilter(): TemporaryEtcdFilter {
  let held: { readonly line: LogLine | undefined; readonly emit: () => void }[] = [];

  function release(isDropped: (line: LogLine) => boolean): void {
    for (const { line, emit } of held) if (line === undefined || !isDropped(line)) emit();
    held = [];
  }

  function flush(): void {
    const isTemporary = held.some(({ line }) => line && isOnCopy(line));
    release((line) => isTemporary && isForced(line));
  }

  function addBoundary(line: LogLine, emit: () => void): void {
    const first = held[0]?.line;
    const isComplete = first !== undefined && (isRun(first, line) || isRun(line, first));
    // In a reversed log, the start follows the line about the forced restart.
    const isOwnStart = first !== undefined && isForced(first) && isStart(line) && !isBefore(first, line);
    if (!isComplete && !isOwnStart) flush();
    held.push({ line, emit });
    if (isComplete) release(() => true);
    else if (isOwnStart || !isOnCopy(line)) flush();
  }

  return {
    add(line, emit) {
      if (line?.fields['data-dir'] !== undefined && (isStart(line) || isEnd(line))) addBoundary(line, emit);
      else if (held.length === 0 && !(line && isForced(line))) emit();
      else if (held.push({ line, emit }) >= maxHeld) flush();
    },
    flush,
  };
}

const isOnCopy = ({ fields }: LogLine): boolean => tempDirectory.test(fields['data-dir'] ?? '');
const isStart = ({ message }: LogLine): boolean => startPattern.regex.test(message);
const isEnd = ({ message }: LogLine): boolean => message === 'closed etcd server';
const isForced = ({ message }: LogLine): boolean => forcedClusterPattern.regex.test(message);
const isBefore = (a: LogLine, b: LogLine): boolean => (a.at ?? 0) < (b.at ?? 0);

const isRun = (start: LogLine, end: LogLine): boolean =>
  isStart(start) && isEnd(end) && isOnCopy(start) && isOnCopy(end) && !isBefore(end, start);
