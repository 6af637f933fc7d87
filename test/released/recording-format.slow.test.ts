import { globSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { listFields, parseJsonOutput } from '../../lab/contract/json-fields.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { toRecordedSample } from '../../src/collector/recording/recording-format.ts';

/** Format 2 has these under other names. test/collector/recording/migrate-v1.test.ts follows each. */
const movedFields = /^localNode\.memberId|[fF]aults\[]\.(?:text|remedy|doubt)|\.(?:volatileData|diskStalls|unread)\b/;

test.each(globSync('test/released/*/recordings/*.gz'))('%s loads with every sample and every field', async (file) => {
  const stored = parseJsonOutput(gunzipSync(readFileSync(file)).toString()).flatMap(
    (line) => (line as { sample?: object }).sample ?? [],
  );
  const loaded = await Array.fromAsync(readSamples(file), (sample) => toRecordedSample(sample, () => 0));

  expect(loaded).toHaveLength(stored.length);
  const kept = listFields(stored).filter((field) => !movedFields.test(field));
  expect(listFields(loaded)).toEqual(expect.arrayContaining(kept));
});
