import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor, screenOptions } from '../../../src/model/monitor.ts';

const presentTense = /\b(is|are|has|have|does|stops|serves|wait|follow|sees|receives|loses)\b/;

test.each([
  'compound-faults/network/recording',
  'compound-faults/failpoints/recording',
  'faults/defrag-by-cron',
  'faults/cpu-limit-on-field-disks',
])('no ended incident of %s is in the present tense', async (name) => {
  const monitor = createMonitor(screenOptions);
  for await (const sample of readSamples(join(import.meta.dirname, `../../fixtures/recordings/${name}.ndjson.gz`)))
    monitor.push(sample);
  const ended = monitor.latest?.timeline?.filter(({ kind, endedAt }) => kind === 'incident' && endedAt) ?? [];
  const texts = ended.flatMap(({ text, shorter = [], short }) => [text, ...shorter, short]);
  expect(texts).not.toEqual([]);
  expect(texts.filter((text) => presentTense.test(text))).toEqual([]);
});
