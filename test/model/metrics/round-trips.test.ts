import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../src/model/monitor.ts';

test.each(['five-members', 'member-killed', 'slow-disk'])(
  'incrementally computed round trips match a full history scan: %s',
  async (name) => {
    const recording = fileURLToPath(new URL(`../../fixtures/recordings/basics/${name}.ndjson.gz`, import.meta.url));
    const monitor = createMonitor({ windowSeconds: 60 });
    const then = [];
    for await (const sample of readSamples(recording)) then.push(monitor.push(sample).rtt);
    // Goes from newest to oldest, so that nothing is cached for the preceding sample.
    const numbers = then.map((_, number) => number).reverse();
    expect(numbers.map((number) => monitor.viewAt(number)?.rtt)).toEqual(then.toReversed());
    expect(JSON.stringify(then)).toContain('"value":');
  },
);
