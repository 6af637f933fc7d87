import { execFileSync } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { closeSync, constants, mkdtempDisposableSync, openSync, readSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { isTerminalStalled, unblockTerminal } from '../../../src/cli/process/terminal-output.ts';
import { tryOr } from '../../../src/system/try-or.ts';

test('drain comes when all output is written, also what was added during the stall', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'etcdoc-terminal-'));
  const pipe = join(directory.path, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const fd = openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK);
  onTestFinished(() => closeSync(fd));
  const stream = Object.assign(new EventEmitter(), { isTTY: true, fd }) as NodeJS.WriteStream & { fd: number };
  unblockTerminal(stream);
  const stalledAtDrain: boolean[] = [];
  stream.on('drain', () => stalledAtDrain.push(isTerminalStalled()));

  // Each frame is larger than the pipe, so the second still waits when the first is written.
  const frame = 'x'.repeat(100_000);
  expect([stream.write(frame), stream.write(frame)]).toEqual([false, false]);
  let readBytes = 0;
  await vi.waitFor(
    () => {
      readBytes += tryOr(() => readSync(fd, Buffer.alloc(65_536)), 0);
      expect(readBytes).toBe(2 * frame.length);
    },
    { interval: 5, timeout: 30_000 },
  );
  expect(stalledAtDrain).toEqual([false]);
});
