import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { expected } from '../../../scripts/incidents/expected.ts';
import { healed } from '../../../scripts/incidents/play.ts';
import { troubles } from '../../../scripts/troubles/troubles.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { saidAboveInfo, watch } from '../watch-recording.ts';

/** So long after an incident is over something may still be said of it. */
const settleSeconds = 20;

/** ★ Where it takes longer, and why. */
const longer: Readonly<Record<string, readonly [seconds: number, why: string]>> = {
  'expiring-certificate': [
    65,
    'an open connection does not show a renewed certificate: that is looked at once a minute',
  ],
  'slow-network': [55, 'etcd smooths round trips and writes them down every 30 seconds'],
  'flapping-leader': [65, 'leadership has settled when it has stayed for a minute'],
};

/** Samples that must be judged, or the test would hold for a recording that ends too soon. */
const leastSamples = 15;

describe.each(expected)('when $name is over', (incident) => {
  test.each(['screen', 'check', 'daemon'] as const)('nothing above info is said by the %s', async (who) => {
    const samples: ClusterSample[] = [];
    const file = join(import.meta.dirname, `../../fixtures/incidents/${incident.name}.ndjson.gz`);
    for await (const sample of readSamples(file)) samples.push(sample);
    const over = samples.flatMap(({ marks = [] }) => marks).find(({ text }) => text === healed)?.at ?? Number.NaN;
    const [seconds = settleSeconds] = longer[incident.name] ?? troubles[incident.name]?.lingers ?? [];
    const isQuiet = (at: number) => at >= over + seconds * 1000;
    expect(samples.filter(({ at }) => isQuiet(at)).length).toBeGreaterThanOrEqual(
      leastSamples / (samples[0]?.intervalSeconds ?? 1),
    );
    expect(saidAboveInfo(await watch(samples, who, incident.thresholds), isQuiet)).toEqual([]);
  });
});
