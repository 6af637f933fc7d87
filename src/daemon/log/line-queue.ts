import { writeSync } from 'node:fs';
import { waitAtMost } from '../../system/deadline.ts';

/** A bounded queue in front of a stream that can stall. `write` never blocks. */
export type LineQueue = ReturnType<typeof createLineQueue>;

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
) {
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
    /** `line` includes its line break. Repeats are dropped first when the queue is full. */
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
    /** How long the stream has been blocked by a stuck reader or a full disk, or 0. */
    stuckSeconds: () => (stuckSince === undefined ? 0 : (now() - stuckSince) / 1000),
    /** Call this when the stream closes. Discards all queued and future lines. */
    end() {
      ended = true;
      stuckSince ??= now();
      queue = [];
      drainQueue();
    },
    /** Resolves when every line is written, at the latest after `deadlineMs`. */
    async flush(deadlineMs: number) {
      if (ended || (!isBlocked && queue.length === 0)) return;
      await waitAtMost(new Promise<void>((resolve) => flushWaiters.push(resolve)), deadlineMs);
    },
  };
}

/** If the disk is full, retries later from the byte where the write stopped. */
export function createFileSink(fd: number, retryMs = 1000): LineSink {
  let unwritten = Buffer.alloc(0);
  const drainListeners: (() => void)[] = [];

  function tryFlush(): boolean {
    try {
      while (unwritten.length > 0) unwritten = unwritten.subarray(writeSync(fd, unwritten));
      return true;
    } catch {
      setTimeout(retry, retryMs);
      return false;
    }
  }

  function retry() {
    if (!tryFlush()) return;
    for (const listener of drainListeners.splice(0)) listener();
  }

  return {
    write: (text) => {
      unwritten = Buffer.concat([unwritten, Buffer.from(text)]);
      return tryFlush();
    },
    once: (_, listener) => void drainListeners.push(listener),
  };
}
