import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { openRecorder, type RecorderOptions } from '../../../src/collector/recording/recorder.ts';
import { parseMetrics } from '../../../src/etcd/metrics/parse-metrics.ts';
import { collectedFamilies } from '../../../src/model/metrics/registry.ts';
import { createShape } from '../../../src/model/sample/metric-set.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { fixturePages } from '../../etcd/metrics/fixture-pages.ts';
import { skipUnless } from '../../skips.ts';

let directory = '';
let path = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'etcdoc-recording-'));
  path = join(directory, 'one.ndjson');
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const set = parseMetrics(Buffer.from(fixturePages.get('3.5.30-leader') ?? ''), collectedFamilies);

function buildSample(second: number): ClusterSample {
  return {
    at: 1_700_000_000_000 + second * 1000,
    mono: 5000 + second * 1000,
    intervalSeconds: 1,
    clusterId: 'c1',
    endpoints: [{ endpoint: 'http://x:1', error: { kind: 'dns', text: 'x does not resolve' } }],
    members: [
      {
        id: 'ffffffffffffffff',
        name: 'a\u001b[2J',
        endpoint: 'https://a:2379',
        peerUrls: ['https://a:2380'],
        clientUrls: [],
        learner: false,
        status: {
          version: '3.5.30',
          leaderId: 'ffffffffffffffff',
          term: 18446744073709551615n,
          raftIndex: 9007199254740993n,
          appliedIndex: 2n,
          revision: 3n,
          dbSizeBytes: 4,
          downgradeTo: '3.4.0',
          learner: false,
          errors: ['memberID:1 alarm:NOSPACE '],
          rttSeconds: 0.001,
          connectedMono: 4000,
        },
        metrics: {
          from: 'http://a:8080/member',
          seconds: 0.01,
          bytes: 190_000,
          mono: 5000 + second * 1000,
          set,
          relay: { from: 'http://127.0.0.1:2381/metrics', everySeconds: 15 },
        },
        linearizable: { at: 1, error: { kind: 'timeout', text: 'late' } },
      },
      {
        id: '1',
        name: '',
        endpoint: '',
        peerUrls: [],
        clientUrls: [],
        learner: true,
        statusError: { kind: 'unstarted', text: 'x' },
      },
    ],
  };
}

async function collectSamples(source: AsyncIterable<ClusterSample>): Promise<ClusterSample[]> {
  const samples: ClusterSample[] = [];
  for await (const sample of source) samples.push(sample);
  return samples;
}

async function record(...samples: ClusterSample[]) {
  const recorder = await openRecorder(path);
  for (const sample of samples) recorder.write(sample);
  await recorder.close();
}

describe('a recording', () => {
  test('round-trips samples, including 64-bit numbers and gaps', async () => {
    const gappy = { ...set, values: set.values.map((value, index) => (index === 3 ? Number.NaN : value)) };
    const [first, second] = [buildSample(0), buildSample(1)];
    const odd = {
      ...second,
      members: second.members.map((one) => (one.metrics ? { ...one, metrics: { ...one.metrics, set: gappy } } : one)),
    };
    await record(first, odd);
    expect(await collectSamples(readSamples(path))).toEqual([first, odd]);
  });

  test('stores keys once, not in every sample', async () => {
    await record(buildSample(0), buildSample(1), buildSample(2));
    const lines = readFileSync(path, 'utf8').trim().split('\n');
    expect(lines.map((line) => Object.keys(JSON.parse(line))[0])).toEqual([
      'etcdoc',
      'shape',
      'sample',
      'sample',
      'sample',
    ]);
    expect(lines[2]?.length).toBeLessThan(4000);
  });

  test('carries marks in the next sample', async () => {
    const recorder = await openRecorder(path);
    recorder.mark({ at: 7, text: 'deploy' });
    recorder.write(buildSample(0));
    recorder.write(buildSample(1));
    await recorder.close();
    expect((await collectSamples(readSamples(path))).map(({ marks }) => marks)).toEqual([
      [{ at: 7, text: 'deploy' }],
      undefined,
    ]);
  });

  test('is readable by its owner only, overwrites nothing and follows no link', async () => {
    await record();
    expect(statSync(path).mode & 0o777).toBe(0o600);
    await expect(openRecorder(path)).rejects.toThrow(`cannot record to ${path}: the file already`);
    const link = join(directory, 'link');
    symlinkSync(join(directory, 'target'), link);
    await expect(openRecorder(link)).rejects.toThrow('cannot record to');
    expect(existsSync(join(directory, 'target'))).toBe(false);
    await expect(openRecorder(join(directory, 'none', 'x'))).rejects.toThrow('its directory does not exist');
  });

  const small = { maxBytes: 12_000 };
  const recorded = async (from: number, to: number, options: RecorderOptions = small) => {
    const recorder = await openRecorder(path, options);
    for (let second = from; second < to; second += 1) recorder.write(buildSample(second));
    await recorder.close();
    return recorder;
  };
  const readSeconds = async (file: string) =>
    (await collectSamples(readSamples(file))).map(({ mono }) => (mono - 5000) / 1000);
  const range = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index);

  test('split across files replays together or separately, compressed or not', async () => {
    const messages: string[] = [];
    const recorder = await recorded(0, 10, { ...small, notify: (text) => messages.push(text) });
    const names = readdirSync(directory).sort();
    expect(names.length).toBeGreaterThan(3);
    expect(names).toEqual(['one.ndjson', ...range(1, names.length).map((number) => `one.ndjson.${number}`)]);
    expect(messages[0]).toBe(`${path} was full and was rotated to ${path}.1`);
    expect(messages).toHaveLength(names.length - 1);
    const sizes = names.map((name) => statSync(join(directory, name)).size);
    expect(Math.max(...sizes)).toBeLessThan(16_000);
    expect([recorder.files(), recorder.bytes()]).toEqual([names.length, sizes.reduce((sum, size) => sum + size)]);

    expect(await readSeconds(path)).toEqual(range(0, 10));
    const first = await readSeconds(`${path}.1`);
    expect(first).toEqual(range(0, first.length));
    for (const name of names) execFileSync('gzip', [join(directory, name)]);
    expect(await readSeconds(`${path}.gz`)).toEqual(range(0, 10));
  });

  test('can be symlinked or concatenated, and reports missing files', async () => {
    await recorded(0, 10);
    const parts = readdirSync(directory).length - 1;
    const link = join(mkdtempSync(join(directory, 'elsewhere-')), 'link.ndjson');
    symlinkSync(path, link);
    expect(await readSeconds(link)).toEqual(range(0, 10));

    const names = [...range(1, parts + 1).map((number) => `${path}.${number}`), path];
    const joined = join(directory, 'joined.ndjson');
    writeFileSync(joined, names.map((name) => readFileSync(name, 'utf8')).join(''));
    expect(await readSeconds(joined)).toEqual(range(0, 10));

    rmSync(`${path}.2`);
    const sampleNotices = (await collectSamples(readSamples(path))).map(({ notices = [] }) => notices.join());
    expect([sampleNotices[0], sampleNotices.at(-1)]).toEqual(['', '1 file of the recording is missing']);
    writeFileSync(joined, [path, `${path}.1`].map((name) => readFileSync(name, 'utf8')).join(''));
    await expect(collectSamples(readSamples(joined))).rejects.toThrow(
      'an older part of the recording follows a newer one',
    );
  });

  test('keeps the newest files when there are too many', async () => {
    const messages: string[] = [];
    await recorded(0, 30, { ...small, maxFiles: 3, notify: (text) => messages.push(text) });
    expect(readdirSync(directory)).toHaveLength(3);
    const kept = await readSeconds(path);
    expect(kept).toEqual(range(30 - kept.length, 30));
    expect(messages).toContain(`${path}.1 was deleted: a recording keeps its newest 3 files`);
  });

  test('neither changes nor replays the files of an earlier recording', async () => {
    await recorded(0, 30);
    const earlier = readdirSync(directory).filter((name) => name !== 'one.ndjson');
    const contents = () => earlier.map((name) => readFileSync(join(directory, name), 'utf8'));
    const before = contents();
    rmSync(path);
    await recorded(100, 130, { ...small, maxFiles: 2 });
    expect(contents()).toEqual(before);
    const kept = await readSeconds(path);
    expect(kept).toEqual(range(130 - kept.length, 130));
  });

  test('drops samples while its queue is full, and marks the gap', async () => {
    const recorder = await openRecorder(path, { maxQueuedBytes: 1 });
    await recorder.flush();
    // The disk gets no turn between these calls, so only the first sample fits.
    recorder.write(buildSample(0));
    recorder.write({ ...buildSample(1), marks: [{ at: 7, text: 'deploy' }] });
    recorder.write(buildSample(2));
    expect(recorder.isDropping()).toBe(true);
    await recorder.flush();
    recorder.write(buildSample(3));
    expect(recorder.isDropping()).toBe(false);
    await recorder.close();
    const samples = await Array.fromAsync(readSamples(path));
    expect(samples.map(({ at }) => at)).toEqual([buildSample(0).at, buildSample(3).at]);
    expect(samples[1]?.marks).toEqual([
      { at: buildSample(1).at, text: 'the recording lacks 2 samples, because its disk was not responding' },
      { at: 7, text: 'deploy' },
    ]);
  });

  test(
    'stops with a message on a full disk while sampling continues',
    skipUnless(existsSync('/dev/full'), 'it needs /dev/full'),
    async () => {
      const recorder = await openRecorder(path, { maxBytes: 1 });
      recorder.write(buildSample(0));
      await recorder.flush();
      rmSync(directory, { recursive: true });
      recorder.write(buildSample(1));
      await recorder.flush();
      expect(recorder.problem()).toMatch(/^recording to .* stopped: its directory does not exist/);
      expect(() => recorder.write(buildSample(2))).not.toThrow();
    },
  );
});

describe('a replay', () => {
  const write = (...lines: unknown[]) =>
    writeFileSync(path, lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line))).join('\n'));
  const header = { etcdoc: 'etcdoc/recording/v1', startedAt: 1 };
  const sample = { at: 1, mono: 1, intervalSeconds: 1, members: [], endpoints: [] };

  test('treats an incomplete last line as the end of the recording', async () => {
    write(header, { sample }, '{"sample":{"at":1,"mo');
    expect(await collectSamples(readSamples(path))).toEqual([sample]);
  });

  test('reads a compressed file directly, and a truncated one as far as possible', async () => {
    await record(...Array.from({ length: 200 }, (_, n) => buildSample(n)));
    const packed = gzipSync(readFileSync(path));
    writeFileSync(`${path}.gz`, packed);
    expect(await collectSamples(readSamples(`${path}.gz`))).toHaveLength(200);
    writeFileSync(`${path}.cut.gz`, packed.subarray(0, packed.length - 3000));
    const read = await collectSamples(readSamples(`${path}.cut.gz`));
    expect(read.length).toBeGreaterThan(0);
    expect(read.length).toBeLessThan(200);
  });

  const values = { from: 'x', seconds: 1, bytes: 1, mono: 1 };
  const member = { id: '1', name: '', endpoint: '', peerUrls: [], clientUrls: [], learner: false };
  test.each([
    ['an empty file', [], /is empty/],
    ['has the wrong page type', ['hello', ''], /line 1: not JSON/],
    ['other JSON', [{ a: 1 }, ''], /line 1: not an etcdoc recording/],
    ['a bad line', [header, { sample }, 'x', ''], /line 3: not JSON/],
    ['a wrong field', [header, { sample: { ...sample, at: 'now' } }, ''], /line 2: sample.at: /],
    [
      'an unknown shape',
      [header, { sample: { ...sample, members: [{ ...member, metrics: { ...values, shape: 4, values: [] } }] } }, ''],
      /line 2: refers to shape 4/,
    ],
    [
      'too few values',
      [
        header,
        { shape: 0, keys: ['a'] },
        { sample: { ...sample, members: [{ ...member, metrics: { ...values, shape: 0, values: [] } }] } },
        '',
      ],
      /line 3: has 0 values for 1 series/,
    ],
    ['keys that are none', [header, { shape: 0, keys: ['a{'] }, ''], /line 2: not a metrics line/],
  ])('reports a clear error for %s', async (_, lines, words) => {
    write(...lines);
    await expect(collectSamples(readSamples(path))).rejects.toThrow(words);
  });

  test('reports a clear error for a missing file', async () => {
    await expect(collectSamples(readSamples(join(directory, 'none')))).rejects.toThrow(
      /cannot read the recording .*: no such file/,
    );
  });
});

test('shapes are shared between the samples of a replay', async () => {
  await record(buildSample(0), buildSample(1));
  const [first, second] = await collectSamples(readSamples(path));
  expect(first?.members[0]?.metrics?.set.shape).toBe(second?.members[0]?.metrics?.set.shape);
  expect(first?.members[0]?.metrics?.set.shape).toEqual(createShape(set.shape.keys));
});
