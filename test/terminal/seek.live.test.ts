import { expect, test } from 'vitest';
import { isFrameShown } from '../../lab/terminal/screen-queries.ts';
import { openTop } from './top.ts';

test('--at shows a progress line, and then only the requested time', async () => {
  const recording = 'test/fixtures/recordings/maintenance/maintenance-hour.ndjson.gz';
  const top = await openTop(['--replay', recording, '--at', '2026-12-17T06:40:00Z', '--speed', '0']);
  const screen = await top.until(isFrameShown, 'the requested time');
  expect(screen).toMatch(/^ [A-Z ]+ .* 06:39:5\d\n/);
  expect(top.takeOutput()).toContain('06:40:00, now at 06:');
});

test('--at late in a recording shows that time at once, and then loads the earlier history', async () => {
  const recording = 'test/fixtures/recordings/maintenance/maintenance-hour.ndjson.gz';
  const top = await openTop(['--replay', recording, '--at', '2026-12-17T07:40:00Z', '--speed', '0']);
  const screen = await top.until((text) => isFrameShown(text) && text.includes('replay paused'), 'the whole history');
  expect(screen).toMatch(/^ [A-Z ]+ .* 07:39:5\d\n/);
  expect(top.takeOutput()).toContain('loading history');
});
