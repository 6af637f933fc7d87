import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { openProgress } from '../../src/cli/run/progress.ts';

let lines: string[];

beforeEach(() => {
  lines = [];
  vi.useFakeTimers();
  vi.stubEnv('TERM', 'xterm');
  const stderr = { isTTY: true, columns: 80, write: (text: string) => lines.push(text.trim()) };
  vi.spyOn(process, 'stderr', 'get').mockReturnValue(stderr as unknown as typeof process.stderr);
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

test('a step that lasts shows its running time, until it is cleared', () => {
  const { show, clear } = openProgress();
  show('backup: reading a.db');
  vi.advanceTimersByTime(1500);
  show('backup: reading b.db');
  vi.advanceTimersByTime(3000);
  clear();
  vi.advanceTimersByTime(3000);
  expect(lines).toEqual([
    'backup: reading a.db',
    'backup: reading b.db',
    'backup: reading b.db (2s)',
    'backup: reading b.db (3s)',
    '',
  ]);
});
