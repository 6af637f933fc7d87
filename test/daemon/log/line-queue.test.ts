import { describe, expect, test } from 'vitest';
import { createLineQueue } from '../../../src/daemon/log/line-queue.ts';

/** Fakes a pipe that buffers `room` lines until it is drained. */
function createPipe(room: number) {
  const written: string[] = [];
  let drain = () => {};
  return {
    written,
    sink: {
      write: (text: string) => {
        written.push(text);
        room -= 1;
        return room > 0;
      },
      once: (_: 'drain', listener: () => void) => {
        drain = listener;
      },
    },
    read: (lines: number) => {
      room += lines;
      drain();
    },
  };
}
const formatGap = (count: number) => `${count} ignored\n`;

describe('lines', () => {
  test('are written immediately while the stream is writable', () => {
    const { sink, written } = createPipe(100);
    const lines = createLineQueue(sink, formatGap);
    for (const text of ['a\n', 'b\n', 'c\n']) lines.write(text);
    expect(written).toEqual(['a\n', 'b\n', 'c\n']);
    expect(lines.dropped()).toBe(0);
  });

  test('are queued under backpressure, dropping repeats first and logging the drop count', async () => {
    const { sink, written, read } = createPipe(1);
    const lines = createLineQueue(sink, formatGap, 3);
    lines.write('first\n');
    for (let line = 0; line < 1000; line += 1) lines.write(`again ${line}\n`, true);
    lines.write('raised\n');
    lines.write('resolved\n');
    expect(written).toEqual(['first\n']);
    expect(lines.dropped()).toBe(999);
    const flushed = lines.flush(10_000);
    read(100);
    await flushed;
    expect(written).toEqual(['first\n', '999 ignored\n', 'again 999\n', 'raised\n', 'resolved\n']);
    lines.write('later\n');
    expect(written.at(-1)).toBe('later\n');
  });

  test('are dropped oldest first if there are no repeats', () => {
    const { sink, written, read } = createPipe(1);
    const lines = createLineQueue(sink, formatGap, 2);
    for (const text of ['a\n', 'b\n', 'c\n', 'd\n']) lines.write(text);
    read(10);
    expect(written).toEqual(['a\n', '1 ignored\n', 'c\n', 'd\n']);
  });

  test('are no longer written once the stream is closed, and flush resolves at once', async () => {
    const { sink, written } = createPipe(1);
    const lines = createLineQueue(sink, formatGap);
    lines.write('a\n');
    lines.write('b\n');
    await lines.flush(1);
    const flushed = lines.flush(600_000);
    lines.end();
    await flushed;
    lines.write('c\n');
    await lines.flush(600_000);
    expect(written).toEqual(['a\n']);
  });

  test('count as stuck from the first blocked write until drain, or forever if the stream is closed', () => {
    const { sink, read } = createPipe(2);
    let now = 0;
    const lines = createLineQueue(sink, formatGap, 10, () => now);
    lines.write('a\n');
    now = 5000;
    expect(lines.stuckSeconds()).toBe(0);
    lines.write('b\n');
    lines.write('c\n');
    now = 12_000;
    expect(lines.stuckSeconds()).toBe(7);
    read(10);
    expect(lines.stuckSeconds()).toBe(0);
    lines.end();
    now = 15_000;
    expect(lines.stuckSeconds()).toBe(3);
    read(10);
    expect(lines.stuckSeconds()).toBe(3);
  });
});
