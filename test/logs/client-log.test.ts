import { expect, test } from 'vitest';
import { diagnoseLogs, makeRoutineLine } from '../tools/diagnostics/log-files.ts';

test('says how many more messages of unknown programs were not counted', async () => {
  const line = '2025-03-04T10:00:01Z ERROR failed to save: etcdserver: request timed out\n';
  const others = Object.fromEntries(['a', 'b', 'c', 'd', 'e'].map((name) => [`${name}.log`, line]));
  const { notes } = await diagnoseLogs({ 'etcd.log': makeRoutineLine(0), ...others });
  expect(notes).toContain('Not counted for the same reason: 2 more messages.');
});
