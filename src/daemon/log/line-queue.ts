import { setTimeout as sleep } from 'node:timers/promises';
import { waitAtMost } from '../../system/deadline.ts';
import { kernelFs } from '../../system/guarded-fs/deferred-fs.ts';
import { threadCalls } from '../../system/guarded-fs/file-calls.ts';
import { findFileSystem } from '../../system/guarded-fs/file-systems.ts';
import { tryOr } from '../../system/try-or.ts';

/** A bounded queue in front of a stream that can stall. `write` never blocks. */
export type LineQueue = {
  /** `line` includes its line break. Repeats are dropped first when the queue is full. */
  readonly write: (line: string, isRepeat?: boolean) => void;
  readonly dropped: () => number;
  /** How long the stream has been blocked by a stuck reader or a full disk, or 0. */
  readonly stuckSeconds: () => number;
  /** Call this when the stream closes. Discards all queued and future lines. */
  readonly end: () => void;
  /** Resolves when every line is written, at the latest after `deadlineMs`. */
  readonly flush: (deadlineMs: number) => Promise<void>;
};

export type LineSink = {
  readonly write: (text: string) => boolean;
  readonly once: (event: 'drain', listener: () => void) => unknown;
};

type QueuedLine = { readonly line: string; readonly isRepeat: boolean };

/** `formatGap` builds the line that reports dropped lines. `now` returns monotonic ms. */
export function createLineQueue(
  sink: LineSink,
  formatGap: (count: number) => string,
  maxLines = 1000,
  now = () => performance.now(),
): LineQueue {
  let queue: QueuedLine[] = [];
  let isBlocked = false;
  let stuckSince: number | undefined;
  let ended = false;
  let dropped = 0;
  let reportedDropped = 0;
  const flushWaiters: (() => void)[] = [];

  function send(line: string) {
    if (sink.write(line)) return;
    isBlocked = true;
    stuckSince = now();
    sink.once('drain', () => {
      isBlocked = false;
      if (!ended) stuckSince = undefined;
      drainQueue();
    });
  }

  function drainQueue() {
    if (!isBlocked && reportedDropped < dropped && !ended) {
      const count = dropped - reportedDropped;
      reportedDropped = dropped;
      send(formatGap(count));
    }
    while (!isBlocked && !ended) {
      const next = queue.shift();
      if (!next) break;
      send(next.line);
    }
    if (isBlocked && !ended) return;
    for (const done of flushWaiters.splice(0)) done();
  }

  return {
    write(line: string, isRepeat: boolean = false) {
      if (ended) return;
      if (!isBlocked) return send(line);
      queue.push({ line, isRepeat });
      if (queue.length <= maxLines) return;
      const repeat = queue.findIndex((queued) => queued.isRepeat);
      queue.splice(Math.max(0, repeat), 1);
      dropped += 1;
    },
    dropped: () => dropped,
    stuckSeconds: () => (stuckSince === undefined ? 0 : (now() - stuckSince) / 1000),
    end() {
      ended = true;
      stuckSince ??= now();
      queue = [];
      drainQueue();
    },
    async flush(deadlineMs: number) {
      if (ended || (!isBlocked && queue.length === 0)) return;
      await waitAtMost(new Promise<void>((resolve) => flushWaiters.push(resolve)), deadlineMs);
    },
  };
}

/** Writes off the main thread. If the disk is full, retries later from the byte where the write stopped. */
export function createFileSink(fd: number, retryMs = 1000): LineSink {
  const path = tryOr(() => kernelFs.readLink(`/proc/self/fd/${fd}`), undefined) ?? '/dev';
  let writing = Promise.resolve();

  async function writeAll(bytes: Buffer): Promise<void> {
    const { queue } = await findFileSystem(path);
    for (let offset = 0; offset < bytes.length;) {
      try {
        offset += await queue.runEventually(path, () => threadCalls.write(fd, bytes.subarray(offset)));
      } catch {
        await sleep(retryMs);
      }
    }
  }

  return {
    write: (text) => {
      writing = writeAll(Buffer.from(text));
      return false;
    },
    once: (_, listener) => writing.then(listener),
  };
}
