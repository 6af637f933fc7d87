import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { compressors, compressWith, createArchive, textEncoders } from '../../../lab/files/file-formats.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-saved-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const text = gunzipSync(
  readFileSync(new URL('../../fixtures/recordings/basics/healthy-3.ndjson.gz', import.meta.url)),
).toString();
const lines = text.trimEnd().split('\n');

function writeAndReadSamples(content: Buffer | string, name = 'night') {
  writeFileSync(join(directory, name), content);
  return Array.fromAsync(readSamples(join(directory, name)));
}

const original = await writeAndReadSamples(text);

test('the recording has samples', () => expect(original.length).toBeGreaterThan(10));

test.each<[string, (text: string) => Buffer | string]>([
  ...Object.entries(textEncoders),
  ...compressors.map((program): [string, () => Buffer] => [program, () => compressWith(program, text)]),
  ['a zip with other files', () => createArchive('zip', { 'notes.txt': 'hello', night: text })],
  ['a tar.gz', () => compressWith('gzip', createArchive('tar', { night: text }))],
  ['without the last line end', () => text.trimEnd()],
  ['with zeros at its end, as after a loss of power', () => text + '\0'.repeat(4096)],
  ['with empty lines and a comment', () => `# the night\n${lines.join('\n \n')}\n\n`],
  ['in a fence of Markdown', () => `\`\`\`json\n${text}\`\`\`\n`],
])('%s gives the same samples', async (_, save) => expect(await writeAndReadSamples(save(text))).toEqual(original));

/** Builds one part of a recording, with a single sample whose time is the part number. */
const buildPart = (number: number, run = 7) =>
  [
    { etcdoc: 'etcdoc/recording/v1', startedAt: 1, run, part: number },
    { sample: { at: number, mono: number, intervalSeconds: 1, members: [], endpoints: [] } },
  ]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('');

test.each(['tar', 'zip'] as const)('replays recording files in a %s in order', async (program) => {
  const files = {
    n: buildPart(5),
    'n.1': buildPart(1),
    'n.4.gz': compressWith('gzip', buildPart(4)),
    'n.2': buildPart(2),
  };
  const samples = await writeAndReadSamples(createArchive(program, files));
  expect(samples.map(({ at, notices = [] }) => [at, ...notices])).toEqual([
    [1],
    [2],
    [4, '1 file of the recording is missing'],
    [5, '1 file of the recording is missing'],
  ]);
});

test('earlier files are found however they were compressed', async () => {
  writeFileSync(join(directory, 'long.1.zst'), compressWith('zstd', buildPart(1)));
  writeFileSync(join(directory, 'long.2.zip'), createArchive('zip', { 'long.2': buildPart(2) }));
  expect((await writeAndReadSamples(compressWith('xz', buildPart(3)), 'long.xz')).map(({ at }) => at)).toEqual([
    1, 2, 3,
  ]);
});

test('the last sample of a truncated compressed file reports the truncation', async () => {
  const packed = compressWith('gzip', text);
  const samples = await writeAndReadSamples(packed.subarray(0, packed.length - 1000));
  expect(samples.slice(0, -1)).toEqual(original.slice(0, samples.length - 1));
  expect(samples.at(-1)?.notices).toEqual(['the compressed recording is truncated here']);
});

const values = lines.map((line) => JSON.parse(line));

test.each<[string, () => Buffer | string]>([
  [
    'contains 2 recordings, such as a, b: unpack it',
    () => createArchive('zip', { a: buildPart(1), b: buildPart(1, 8) }),
  ],
  ['none of its 2 files is an etcdoc recording', () => createArchive('tar', { a: 'x', b: 'y' })],
  ["jq -c '.[]'", () => JSON.stringify(values)],
  ["jq -c '.[]'", () => JSON.stringify(values, null, 2)],
  ['jq -c . ', () => values.map((value) => JSON.stringify(value, null, 2)).join('\n')],
  ['the start of the recording is missing', () => lines.slice(5).join('\n')],
  ['a newer etcdoc', () => text.replace(/recording\/v\d/, 'recording/v99')],
  ['line 1: startedAt: expected number', () => text.replace(/"startedAt":(\d+)/, '"startedAt":"$1"')],
  ['is in seconds', () => text.replace(/("sample":\{"at":\d+)\d{3}/, '$1')],
  ['etcdoc inspect FILE', () => '# HELP etcd_server_has_leader\netcd_server_has_leader 1\n'],
  ['etcdoc inspect FILE', () => '[{"Endpoint":"a:2379","Status":{}}]'],
  ['etcdoc inspect FILE', () => createArchive('tar', { a: 'x', b: 'memberID:1 alarm:NOSPACE\n' })],
  ['etcdoc inspect FILE', () => '{"level":"info","msg":"starting an etcd server"}\n'],
  ['it is not text', () => Buffer.alloc(4096)],
  ['decrypt it first', () => 'age-encryption.org/v1\n'],
])('rejects bad input with "%s"', (words, make) => expect(writeAndReadSamples(make())).rejects.toThrow(words));
