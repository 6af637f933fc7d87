import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { maxTextLength } from '../../../src/util/shorten.ts';

const error = { kind: 'other', text: 'x' };
/** A sample with every numeric field that a recording can contain. */
const fullSample = {
  at: 1,
  mono: 1,
  intervalSeconds: 1,
  members: [
    {
      ...{ id: '1', name: 'a', endpoint: 'http://a', peerUrls: ['http://a'], clientUrls: [], learner: false },
      status: {
        ...{ version: '3.5.30', term: '1', raftIndex: '1', appliedIndex: '1', revision: '1', learner: false },
        ...{ dbSizeBytes: 1, dbInUseBytes: 1, quotaBytes: 1, errors: ['x'], rttSeconds: 1, connectedMono: 1 },
      },
      metrics: {
        ...{ from: 'x', seconds: 1, bytes: 1, mono: 1, shape: 0, values: [1] },
        clock: { offsetSeconds: 1, errorSeconds: 1 },
        relay: { from: 'x', everySeconds: 1 },
      },
      linearizable: { at: 1, seconds: 1, error },
      servingCertNotAfter: 1,
    },
  ],
  endpoints: [{ endpoint: 'http://b', error }],
  notices: ['x'],
  certificates: [{ what: 'x', notAfter: 1 }],
  marks: [{ at: 1, text: 'x' }],
};

async function read(sample: unknown): Promise<ClusterSample[]> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-bounds-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const path = join(directory, 'x.ndjson');
  const lines = [{ etcdoc: 'etcdoc/recording/v1', startedAt: 1 }, { shape: 0, keys: ['a'] }, { sample }];
  writeFileSync(path, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  const samples: ClusterSample[] = [];
  for await (const one of readSamples(path)) samples.push(one);
  return samples;
}

/** Lists the paths of all values of a type, such as `members.0.status.rttSeconds`. */
const listPaths = (value: unknown, kind: 'number' | 'string', at = ''): string[] => {
  if (typeof value === kind) return [at];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => listPaths(inner, kind, at === '' ? key : `${at}.${key}`));
};

/** Returns a copy of the sample with the value at `path` replaced. */
function replaceValue(path: string, value: unknown): unknown {
  const copy = JSON.parse(JSON.stringify(fullSample));
  const keys = path.split('.');
  const last = keys.pop() ?? '';
  const holder = keys.reduce<Record<string, unknown>>((one, key) => one[key] as typeof one, copy);
  holder[last] = value;
  return copy;
}

test('reads a fully populated sample', async () => {
  expect(await read(fullSample)).toHaveLength(1);
});

test.each(listPaths(fullSample, 'number'))('out-of-range %s is an error with file and line', async (path) => {
  for (const value of [1e300, -1e300])
    await expect(read(replaceValue(path, value))).rejects.toThrow(
      new RegExp(`x\\.ndjson line 3: sample\\.${path.replaceAll('.', '\\.')}: `),
    );
});

test('truncates long strings in a recording', async () => {
  const paths = listPaths(fullSample, 'string').filter((path) => !/kind|term|Index|revision/.test(path));
  expect(paths.length).toBeGreaterThan(10);
  for (const path of paths) {
    const [sample] = await read(replaceValue(path, 'x'.repeat(60_000)));
    const serialized = JSON.stringify(sample, (_, value) => (typeof value === 'bigint' ? `${value}` : value));
    expect(serialized, path).toContain('... (60000 characters)');
    expect(serialized.length, path).toBeLessThan(maxTextLength + 2000);
  }
});
