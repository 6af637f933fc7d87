import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { incidents } from '../../../scripts/faults/catalogue.ts';
import { defaultSettleSeconds } from '../../../scripts/faults/fault.ts';
import { healed } from '../../../scripts/incidents/watched.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { saidAboveInfo, watch } from '../watch-recording.ts';

/** Samples that must be judged, or the test would hold for a recording that ends too soon. */
const leastSamples = 15;

describe.each(incidents)('when $name is over', (incident) => {
  test.each(['screen', 'check', 'daemon'] as const)('nothing above info is said by the %s', async (who) => {
    const samples: ClusterSample[] = [];
    const file = join(import.meta.dirname, `../../fixtures/incidents/${incident.name}.ndjson.gz`);
    for await (const sample of readSamples(file)) samples.push(sample);
    const over = samples.flatMap(({ marks = [] }) => marks).find(({ text }) => text === healed)?.at ?? Number.NaN;
    const { settleSeconds = defaultSettleSeconds, thresholds } = incident.expected;
    const isQuiet = (at: number) => at >= over + settleSeconds * 1000;
    expect(samples.filter(({ at }) => isQuiet(at)).length).toBeGreaterThanOrEqual(
      leastSamples / (samples[0]?.intervalSeconds ?? 1),
    );
    expect(saidAboveInfo(await watch(samples, who, thresholds), isQuiet)).toEqual([]);
  });
});
