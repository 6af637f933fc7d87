import { globSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { listFields, parseJsonOutput } from '../../lab/contract/json-fields.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { toRecordedSample } from '../../src/collector/recording/recording-format.ts';

test.each(globSync('test/released/*/recordings/*.gz'))('%s loads with every sample and every field', async (file) => {
  const stored = parseJsonOutput(gunzipSync(readFileSync(file)).toString()).flatMap(
    (line) => (line as { sample?: object }).sample ?? [],
  );
  const loaded = await Array.fromAsync(readSamples(file), (sample) => toRecordedSample(sample, () => 0));

  expect(loaded).toHaveLength(stored.length);
  expect(listFields(loaded)).toEqual(expect.arrayContaining([...listFields(stored)]));
});
