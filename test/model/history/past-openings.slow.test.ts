import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { derivePast } from '../../../src/model/history/past/past.ts';
import { formatPast } from './past-facts.ts';

// The oracle compares these openings with the injected faults, within ten seconds. This file shows any smaller change.

test('the past of real openings, from the log, the WAL and both', async () => {
  const fixtures = join(import.meta.dirname, '../../fixtures/recordings');
  // Each opening reaches back 15 minutes, so two rounds cover every fault of the run.
  const openings = readdirSync(join(fixtures, 'ended-faults'))
    .filter((file) => file.includes('-cp-'))
    .sort();
  const files = [
    ...[...openings.slice(15, 18), ...openings.slice(-3)].map((file) => `ended-faults/${file}`),
    'after-outage/kubelets-rebooted.ndjson.gz',
    'after-outage/kubelets-survivor.ndjson.gz',
  ];
  const lines: string[] = [];
  for (const file of files) {
    const samples = await Array.fromAsync(readSamples(join(fixtures, file)));
    const [first = expect.fail()] = samples;
    const sample = samples.find(({ diagnostics }) => diagnostics?.past) ?? expect.fail();
    const { log, wal, ...rest } = sample.diagnostics?.past ?? {};
    for (const sources of [{ log, wal }, { log }, { wal }]) {
      const past = derivePast({ ...rest, ...sources }, sample, { sampleNumber: 0, at: first.at, mono: first.mono });
      lines.push(`${file}: ${Object.keys(sources).join(', ')}`, ...formatPast(past, sample));
    }
  }
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('../../goldens/past-openings.txt');
});
