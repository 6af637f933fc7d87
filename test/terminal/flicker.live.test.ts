import { expect, test } from 'vitest';
import { isReplayEndShown, isSampleShown } from '../../lab/terminal/screen-queries.ts';
import { openTop, resolveRecording } from './top.ts';

const eraseSequences = ['\u001b[J', '\u001b[0J', '\u001b[2J', '\u001b[3J'];
const countFrames = (output: string) => output.split('\u001b[?2026l').length - 1;

test.each([
  [80, 24],
  [200, 50],
] as const)('refreshes at %dx%d overwrite changes without clearing the screen', async (columns, rows) => {
  const recording = resolveRecording('slow-disk');
  const terminal = await openTop(['--replay', recording, '--speed', '10'], { columns, rows });
  await terminal.until(isSampleShown, 'the first sample');
  const first = terminal.takeOutput();
  expect(countFrames(first)).toBeGreaterThan(0);
  await terminal.until(isReplayEndShown, 'the end of the recording');
  const output = terminal.takeOutput();
  expect(countFrames(output)).toBeGreaterThanOrEqual(10);
  expect(eraseSequences.filter((sequence) => output.includes(sequence))).toEqual([]);
  expect(terminal.scrolls).toBe(0);
});
