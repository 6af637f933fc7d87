import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { incidents } from '../../../../lab/faults/catalogue.ts';
import { recoveryEndMark } from '../../../../lab/faults/cause-tracker.ts';
import { defaultSettleSeconds } from '../../../../lab/faults/fault.ts';
import { listAboveInfo, type WatchResult, watchSamples } from '../../../../lab/samples/watch-recording.ts';
import { readSamples } from '../../../../src/collector/recording/read-samples.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import { assessDrains } from '../../../../src/model/maintenance/can-drain.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { formatCause } from '../../../../src/model/view/cause.ts';
import { findUnknownNamesInText } from '../../../unknown-names.ts';

/** The recording must continue this long after recovery, or the test would pass on one that ends too soon. */
const minQuietSeconds = 15;

describe.each(incidents)('the recorded incident $name', ({ name, expected }) => {
  let samples: readonly ClusterSample[] = [];
  let onScreen: WatchResult | undefined;
  beforeAll(async () => {
    const file = join(import.meta.dirname, `../../../fixtures/recordings/faults/${name}.ndjson.gz`);
    samples = await Array.fromAsync(readSamples(file));
    onScreen = await watchSamples(samples, 'screen', expected.thresholds);
  });
  afterAll(() => {
    [samples, onScreen] = [[], undefined];
  });

  test.each(['screen', 'check', 'daemon'] as const)('after recovery the %s reports nothing above info', async (who) => {
    const over =
      samples.flatMap(({ marks = [] }) => marks).find(({ text }) => text === recoveryEndMark)?.at ?? Number.NaN;
    const isQuiet = (at: number) => at >= over + (expected.settleSeconds ?? defaultSettleSeconds) * 1000;
    const quietSeconds = samples.filter(({ at }) => isQuiet(at)).length * (samples[0]?.intervalSeconds ?? 1);
    expect(quietSeconds).toBeGreaterThanOrEqual(minQuietSeconds);
    const seen = (who === 'screen' && onScreen) || (await watchSamples(samples, who, expected.thresholds));
    expect(listAboveInfo(seen, isQuiet)).toEqual([]);
  });

  test('every command, flag and metric that its messages name exists', () => {
    const { views } = onScreen ?? expect.fail();
    const texts = new Set([
      ...views.flatMap(({ findings }) => findings.flatMap(({ text, remedy }) => [text, formatStep(remedy)])),
      ...views.flatMap(({ causes }) =>
        causes.flatMap((cause) => [formatCause(cause), ...cause.evidence, ...cause.next.map(formatStep)]),
      ),
      ...assessDrains(views.at(-1) ?? expect.fail()).flatMap(({ first }) => first.map(formatStep)),
    ]);
    expect(texts.size).toBeGreaterThan(0);
    expect([...texts].flatMap((text) => findUnknownNamesInText(text))).toEqual([]);
  });
});
