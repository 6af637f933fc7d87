import { join } from 'node:path';
import { test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { expectConsistentDurations } from './durations.ts';

test.each([
  'recordings/quorum-lost-and-regained',
  'recordings/member-killed',
  'recordings/nospace',
  'incidents/lost-quorum',
  'incidents/lost-for-good',
  'incidents/older-snapshot',
  'incidents/load-balancer',
  'incidents/nospace',
  'incidents/disk-full',
  'gallery/two-of-five',
  'kubernetes/long-reboot',
  'kubernetes/node-maintenance',
  'troubles/one-down-then-two',
])('in every view of %s, an entry lasts as long as the thing it names', async (name) => {
  const monitor = createMonitor({ windowSeconds: 60 });
  for await (const sample of readSamples(join(import.meta.dirname, `../../fixtures/${name}.ndjson.gz`)))
    expectConsistentDurations(monitor.push(sample));
});
