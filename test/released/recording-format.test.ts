import { globSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { toRecordedSample } from '../../src/collector/recording/recording-format.ts';
import { fieldsOf, parseJsonOutput } from './offer/json-fields.ts';

test.each(globSync('test/released/*/recordings/*.gz'))('%s loads with every sample and every field', async (file) => {
  const stored = parseJsonOutput(gunzipSync(readFileSync(file)).toString()).flatMap(
    (line) => (line as { sample?: object }).sample ?? [],
  );
  const loaded = await Array.fromAsync(readSamples(file), (sample) => toRecordedSample(sample, () => 0));

  expect(loaded).toHaveLength(stored.length);
  expect(fieldsOf(loaded)).toEqual(expect.arrayContaining([...fieldsOf(stored)]));
});
