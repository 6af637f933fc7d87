import { expect, test } from 'vitest';
import { createSeek } from '../../../src/cli/run/top/seek.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';

const recording = 'test/fixtures/kubernetes/maintenance-hour.ndjson.gz';
const createTestMonitor = () => createMonitor({ windowSeconds: 60 });

test('the preview shows the target, with the sample numbers of the full replay', async () => {
  const targetAt = Date.parse('2026-12-17T07:00:00Z');
  const times = [];
  for await (const { at } of readSamples(recording)) {
    if (at >= targetAt) break;
    times.push(at);
  }
  const seek = createSeek(createTestMonitor(), targetAt);
  await seek.loadPreview(recording, createTestMonitor());
  const { monitor } = seek;
  expect(seek.progress()).toEqual({ targetAt, fraction: 0, hasPreview: true });
  expect([monitor.newest, monitor.latest?.at]).toEqual([times.length - 1, times.at(-1)]);
  expect(monitor.oldest).toBeGreaterThan(0);
  expect(monitor.viewAt(monitor.oldest + 5)?.at).toBe(times[monitor.oldest + 5]);
  expect(monitor.numberAt(times.at(-10) ?? 0)).toBe(times.length - 10);
  seek.finish();
  expect([seek.progress(), monitor.latest]).toEqual([undefined, undefined]);
});

test.each([
  ['near the start of the recording', recording, '2026-12-17T06:25:00Z'],
  ['long after its end', recording, '2027-01-01T00:00:00Z'],
  ['in a missing file', 'missing.ndjson', '2026-12-17T07:00:00Z'],
])('there is no preview %s', async (_, path, at) => {
  const seek = createSeek(createTestMonitor(), Date.parse(at));
  await seek.loadPreview(path, createTestMonitor());
  expect([seek.progress()?.hasPreview, seek.monitor.latest]).toEqual([false, undefined]);
});
