import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { formatRecording } from '../../../src/collector/recording/recorder.ts';
import { shiftSampleClock } from '../../../src/model/history/store/elapsed-time.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { hourMs } from '../../../src/util/time.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

const fixture = fileURLToPath(new URL('../../fixtures/recordings/basics/healthy-3.ndjson.gz', import.meta.url));
const samples = (await Array.fromAsync(readSamples(fixture))).slice(0, 12);

/** The monotonic clock starts again in each run. */
const formatRun = (run: readonly ClusterSample[]): string =>
  formatRecording(run.map((sample, index) => ({ ...sample, mono: 1000 * (index + 1) })));

async function readJoined(...runs: (readonly ClusterSample[])[]) {
  const path = join(makeTempDirectory({ joined: runs.map(formatRun).join('') }), 'joined');
  const gaps: string[] = [];
  const { length } = await Array.fromAsync(readSamples(path, undefined, (text) => gaps.push(text)));
  return { length, gaps };
}

test('a second run is read only if it is later than the first, whatever its clock says', async () => {
  const index = fc.nat(samples.length - 3);
  await fc.assert(
    fc.property(index, index, fc.boolean(), async (firstAt, secondAt, isSetBack) => {
      fc.pre(secondAt !== firstAt + 2);
      const first = samples.slice(firstAt, firstAt + 3);
      const second = samples.slice(secondAt, secondAt + 3).map((one) => shiftSampleClock(one, isSetBack ? -hourMs : 0));
      expect(await readJoined(first, second)).toEqual(
        secondAt > firstAt + 2
          ? { length: 6, gaps: [] }
          : { length: 3, gaps: [expect.stringContaining('out of order')] },
      );
    }),
    { numRuns: 30 },
  );
});

test('a clock step within a run needs no evidence', async () => {
  const run = samples.slice(0, 4).map((sample, index) => ({ ...sample, at: sample.at - index * hourMs, members: [] }));
  expect(await readJoined(run)).toEqual({ length: 4, gaps: [] });
});

test('an oldest rotated file that cannot be read is a gap', async () => {
  const newest = formatRun(samples).replace('"part":1', '"part":2');
  const path = join(makeTempDirectory({ night: newest, 'night.1': 'damaged' }), 'night');
  const gaps: string[] = [];
  const read = await Array.fromAsync(readSamples(path, undefined, (text) => gaps.push(text)));
  expect([read.length, gaps]).toEqual([samples.length, [expect.stringContaining('night.1: it cannot be read')]]);
});
