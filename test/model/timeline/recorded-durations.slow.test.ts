import { join } from 'node:path';
import { test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { expectConsistentDurations } from './durations.ts';

test.each([
  'basics/quorum-lost-and-regained',
  'basics/member-killed',
  'basics/nospace',
  'faults/lost-quorum',
  'faults/lost-for-good',
  'faults/older-snapshot',
  'faults/load-balancer',
  'faults/nospace',
  'faults/disk-full',
  'faults/two-of-five',
  'maintenance/long-reboot',
  'maintenance/node-maintenance',
  'faults/one-down-then-two',
])('in every view of %s, an entry lasts as long as the thing it names', async (name) => {
  const monitor = createMonitor({ windowSeconds: 60 });
  for await (const sample of readSamples(join(import.meta.dirname, `../../fixtures/recordings/${name}.ndjson.gz`)))
    expectConsistentDurations(monitor.push(sample));
});
