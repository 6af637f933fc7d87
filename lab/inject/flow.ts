import type { Socket } from 'node:net';

/** Injects faults into one direction of a network link. */
export type Flow = {
  /** Stops delivery but keeps connections open, like dropped packets. */
  readonly cut: () => void;
  readonly delay: (milliseconds: number) => void;
  /** Drops larger chunks, like a tunnel whose MTU is too small. The affected connection then stays silent. */
  readonly dropAbove: (bytes: number) => void;
  /** Clears all faults and delivers buffered data. A connection that lost data is closed at its next chunk. */
  readonly heal: () => void;
  readonly isCut: () => boolean;
  /** Pipes `source` to `sink`, subject to this flow's faults. */
  readonly pipe: (source: Socket, sink: Socket) => void;
};

type QueuedItem = { readonly due: number; readonly payload: Buffer | 'end' | 'close' };

const highWaterBytes = 1 << 20;

export function openFlow(): Flow {
  let cut = false;
  let delayMs = 0;
  let maxChunkBytes = Number.POSITIVE_INFINITY;
  const flushers = new Set<() => void>();
  const setFaults = (nextCut: boolean, nextDelayMs: number) => {
    cut = nextCut;
    delayMs = nextDelayMs;
    for (const flush of flushers) flush();
  };
  return {
    cut: () => setFaults(true, delayMs),
    delay: (milliseconds) => setFaults(cut, milliseconds),
    dropAbove: (bytes) => {
      maxChunkBytes = bytes;
    },
    heal: () => {
      maxChunkBytes = Number.POSITIVE_INFINITY;
      setFaults(false, 0);
    },
    isCut: () => cut,
    pipe: (source, sink) => {
      const queue: QueuedItem[] = [];
      let queuedBytes = 0;
      let timer: NodeJS.Timeout | undefined;
      let hasLost = false;
      const deliver = (payload: QueuedItem['payload']) => {
        if (payload === 'close') {
          flushers.delete(flush);
          sink.destroy();
        } else if (payload === 'end') sink.end();
        else {
          queuedBytes -= payload.length;
          if (!sink.destroyed) sink.write(payload);
        }
      };
      const flush = () => {
        clearTimeout(timer);
        while (!cut) {
          const item = queue[0];
          if (item === undefined) break;
          const waitMs = item.due - performance.now();
          if (waitMs > 0.5) {
            timer = setTimeout(flush, waitMs);
            break;
          }
          queue.shift();
          deliver(item.payload);
        }
        if (queuedBytes < highWaterBytes) source.resume();
      };
      // A FIN or reset is queued like data, so a cut hides it too.
      const enqueue = (payload: QueuedItem['payload']) => {
        queue.push({ due: performance.now() + delayMs, payload });
        flush();
      };
      flushers.add(flush);
      source.on('data', (chunk: Buffer) => {
        hasLost ||= chunk.length > maxChunkBytes;
        if (hasLost && maxChunkBytes === Number.POSITIVE_INFINITY) source.destroy();
        if (hasLost) return;
        queuedBytes += chunk.length;
        if (queuedBytes >= highWaterBytes) source.pause();
        enqueue(chunk);
      });
      source.on('end', () => enqueue('end'));
      source.on('error', () => undefined);
      source.on('close', () => enqueue('close'));
    },
  };
}
