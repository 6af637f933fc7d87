import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { encodeProtobufObject } from '../../../../lab/clients/kubernetes-object.ts';
import { encodeMessage } from '../../../../lab/clients/protobuf.ts';
import {
  applyEntryFilter,
  canBeInTimeRange,
  type EntryFilter,
} from '../../../../src/tools/inspect/entries/entry-filter.ts';
import { createWalSearch } from '../../../../src/tools/inspect/entries/search-wal.ts';
import { findWalCluster } from '../../../../src/tools/inspect/wal/wal-cluster.ts';
import { makeDataDirectory } from '../data-directory.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdoc-ranges-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const [perFile, fileCount, startSeconds] = [2000, 6, 1_700_000_000];

/** Twenty writes per second. Each file starts with objects that were last changed a day ago. */
function makeWrite(index: number) {
  const seconds = startSeconds + Math.floor(index / 20) - (index % perFile < 100 ? 86_400 : 0);
  const pod = encodeProtobufObject({ kind: 'Pod', name: 'web', managers: [{ name: 'kubelet', seconds }] });
  const put = encodeMessage([
    [1, `/registry/pods/shop/web-${index}`],
    [2, pod],
    [9, 'x'.repeat(200)],
  ]);
  return [{ entry: index, data: Buffer.from(encodeMessage([[4, put]])) }, { committed: index }];
}

const records = Array.from({ length: fileCount }, (_, file) =>
  Array.from({ length: perFile }, (_, at) => makeWrite(file * perFile + at + 1)).flat(),
);
const directory = join(makeDataDirectory(folder, { files: records }), 'member/wal');
const files = readdirSync(directory);

async function search(filter: EntryFilter) {
  const found = createWalSearch({ directory, files }, filter, await findWalCluster(directory, files), () => {});
  return { entries: (await Array.fromAsync(found.readPast())).flat(), coverage: found.getCoverage() };
}

const toTime = (index: number) => (startSeconds + index / 20) * 1000;

test('a range has the same entries, times and writers as the whole WAL', async () => {
  const { entries } = await search({});
  const start = fc.oneof(
    fc.nat(perFile * fileCount + 100),
    fc.tuple(fc.nat(fileCount), fc.nat(120)).map(([file, at]) => file * perFile + at),
  );
  await fc.assert(
    fc.asyncProperty(start, fc.nat(60), fc.boolean(), async (from, count, isByTime) => {
      const filter = isByTime
        ? { from: toTime(from), to: toTime(from + count) }
        : { fromIndex: from, toIndex: from + count };
      const expected = entries.filter((entry) => applyEntryFilter(entry, filter) && canBeInTimeRange(entry, filter));
      expect((await search(filter)).entries).toEqual(expected);
    }),
    { numRuns: 10, seed: 145 },
  );
});

test.each([
  [{ fromIndex: 11_500 }, 6001],
  [{ from: toTime(11_500) }, 8001],
  [{ fromIndex: 11_500, key: Buffer.from('/registry/events/shop/web') }, 1],
])('%o is read from index %d, because only a key needs the earlier leases', async (filter, first) => {
  expect((await search(filter)).coverage).toMatchObject({ first, isPartial: first > 1, broken: 0 });
});

test('the search ends after its range', async () => {
  expect((await search({ toIndex: 200 })).coverage.last).toBeLessThan(2 * perFile);
});
