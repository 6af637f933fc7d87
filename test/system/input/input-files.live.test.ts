import { execFileSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { constants, gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { compressors, compressWith, createArchive } from '../../../lab/files/file-formats.ts';
import { decompressWith } from '../../../src/system/input/decompress.ts';
import { describeFileError, InputError } from '../../../src/system/input/input-error.ts';
import { openInputFiles } from '../../../src/system/input/input-files.ts';
import { inputChunkBytes } from '../../../src/system/input/open-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-contents-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const path = join(directory, 'a file');
const text = Array.from({ length: 100_000 }, (_, at) => `line ${at}\n`).join('');

type ReadEntry = { name: string; packing: string; text: string; fault?: string | undefined; why?: string };

const describeFault = (error: unknown) => ({
  fault: error instanceof InputError ? error.kind : undefined,
  why: describeFileError(error),
});

/** Reads every entry of a file with these bytes. An error of the archive itself comes last, without a name. */
async function read(bytes: Buffer | string): Promise<ReadEntry[]> {
  writeFileSync(path, bytes);
  const all: ReadEntry[] = [];
  try {
    for await (const content of openInputFiles(path)) {
      const one: ReadEntry = { name: content.name.replace(path, 'FILE'), packing: content.formats.join(), text: '' };
      all.push(one);
      try {
        for await (const piece of content.bytes) one.text += piece.toString('latin1');
      } catch (error) {
        Object.assign(one, describeFault(error));
      }
    }
  } catch (error) {
    all.push({ name: '', packing: '', text: '', ...describeFault(error) });
  }
  return all;
}

test.each(['', 'x', text])('reads a plain file unchanged (%#)', async (plain) =>
  expect(await read(plain)).toEqual([{ name: 'FILE', packing: '', text: plain }]),
);

test.each(compressors)('detects %s by content and reads two concatenated files', async (program) => {
  const packed = compressWith(program, text);
  expect(await read(Buffer.concat([packed, packed]))).toEqual([{ name: 'FILE', packing: program, text: text + text }]);
});

test.each(compressors)('truncated %s is not treated as complete', async (program) => {
  const packed = compressWith(program, text);
  const [one] = await read(packed.subarray(0, packed.length >> 1));
  expect(one?.fault).toBe('truncated');
  expect(text.startsWith(one?.text ?? '-')).toBe(true);
});

test.each(compressors)('%s with a changed byte is reported as corrupt', async (program) => {
  const packed = compressWith(program, text);
  packed.fill(0x55, packed.length - 1000, packed.length - 990);
  expect((await read(packed))[0]?.fault).toBe('corrupt');
});

/** Cuts the bytes at `at`, or overwrites or inserts `length` bytes there. */
const damages = fc.record({
  kind: fc.constantFrom('cut', 'overwrite', 'insert'),
  length: fc.constantFrom(1, 2, 3, 4, 9, 512, 4096, 200_000),
  byte: fc.oneof(fc.constant(0), fc.nat(255)),
});

test.each(compressors)('damaged %s yields all of its content or an error', async (program) => {
  const parts = [text.slice(0, 300_000), 'the last line\n'];
  const frames = parts.map((part) => compressWith(program, part));
  const whole = Buffer.concat(frames);
  const boundary = frames[0]?.length ?? 0;
  const places = fc.oneof(
    fc.integer({ min: 16, max: whole.length }),
    fc.integer({ min: boundary - 2, max: boundary + 4 }),
    fc.constant(boundary),
  );
  await fc.assert(
    fc.property(places, damages, async (at, { kind, length, byte }) => {
      const end = { cut: whole.length, overwrite: at + length, insert: at }[kind];
      const filler = Buffer.alloc(kind === 'cut' ? 0 : length, byte);
      const damaged = Buffer.concat([whole.subarray(0, at), filler, whole.subarray(end)]);
      // Without its last frame, the file is valid.
      fc.pre(damaged.subarray(boundary).some(Boolean) || at !== boundary);
      const [one] = await read(damaged);
      if (one?.fault === undefined) expect(one?.text === parts.join('')).toBe(true);
    }),
    { numRuns: 60 },
  );
});

test.each(compressors)('reports bytes after the end of %s data', async (program) => {
  const packed = compressWith(program, text);
  for (const rest of ['some more text', `${'\0'.repeat(300_000)}x`, packed.subarray(0, 1), packed.subarray(0, 3)])
    expect((await read(Buffer.concat([packed, Buffer.from(rest)])))[0]?.fault).toBeDefined();
});

test.each(['gzip', 'zstd'] as const)('%s data can end exactly at the end of a chunk', async (program) => {
  for (const length of [0, inputChunkBytes, 3 * inputChunkBytes])
    expect(await read(compressWith(program, 'x'.repeat(length)))).toEqual([
      { name: 'FILE', packing: program, text: 'x'.repeat(length) },
    ]);
});

test('accepts the padding that a format allows', async () => {
  const tar = createArchive('tar', { a: text });
  const skippable = Buffer.from('5e2a4d1802000000abcd', 'hex');
  const valid = [
    ...[1, 100, 10_240, 300_000].flatMap((length) =>
      [compressWith('gzip', text), tar, compressWith('gzip', tar)].map((one) => [one, Buffer.alloc(length)]),
    ),
    [skippable, compressWith('zstd', text), skippable],
    [execFileSync('pzstd', ['-qc'], { input: text })],
  ];
  for (const parts of valid)
    expect((await read(Buffer.concat(parts))).map((one) => [one.text === text, one.why])).toEqual([[true, undefined]]);
});

test.each([
  ['a long zstd window', () => execFileSync('zstd', ['--long=28'], { input: text }), /over 128 MiB.*--long=31/],
  ['a zstd dictionary', () => Buffer.from('28b52ffd210703190000616161', 'hex'), /dictionary/],
  ['a zstd dictionary without an ID', packWithRawDictionary, /dictionary/],
  ['another zip method', () => createArchive('zip', { a: text }, ['-Z', 'bzip2']), /unsupported/],
  ['a padded zip', () => Buffer.concat([createArchive('zip', { a: text }), Buffer.alloc(100)]), /unzip/],
  ['joined zip archives', () => Buffer.concat([1, 2].map(() => createArchive('zip', { a: text }))), /does not list/],
  ['a sparse file in a GNU tar', () => createSparseArchive('gnu'), /sparse/],
  ['a sparse file in a pax tar', () => createSparseArchive('pax'), /sparse/],
])('refuses %s without calling it damaged', async (_, make, why) => {
  const failures = (await read(make())).filter((one) => one.why !== undefined);
  expect(new Set(failures.map(({ fault }) => fault))).toEqual(new Set(['refused']));
  expect(failures[0]?.why).toMatch(why);
});

function packWithRawDictionary(): Buffer {
  writeFileSync(path, text);
  return execFileSync('zstd', ['-D', path], { input: text.slice(-5000) });
}

function createSparseArchive(format: string): Buffer {
  const fd = openSync(join(directory, 'sparse'), 'w');
  for (let part = 0; part < 8; part += 1) writeSync(fd, 'data', part * 2 ** 20);
  closeSync(fd);
  return execFileSync('tar', ['-cS', `--format=${format}`, 'sparse'], { cwd: directory });
}

test.each(['gnu', 'pax'])('reports a hole that erases whole entries of a %s tar', async (format) => {
  const files = { a: 'one\n', [longName]: text, zeros: Buffer.alloc(2048), last: 'four\n' };
  const pack = (count: number) =>
    createArchive('tar', Object.fromEntries(Object.entries(files).slice(0, count)), [`--format=${format}`, '-b1']);
  const findEnd = (count: number) => pack(count).length - 1024;
  expect((await read(pack(4))).flatMap(({ why }) => why ?? [])).toEqual([]);
  for (const [from, to] of [
    [1, 2],
    [2, 3],
    [1, 3],
  ] as const) {
    const all = await read(pack(4).fill(0, findEnd(from), findEnd(to)));
    expect(all.slice(-2)).toMatchObject([{ text: 'four\n' }, { why: expect.stringContaining('zeros between') }]);
  }
});

test('a zip with any damaged byte in its directory yields all of its files or an error', async () => {
  const whole = createArchive('zip', { a: 'one', b: 'two' });
  for (let at = whole.indexOf('PK\x01\x02'); at < whole.length; at += 1) {
    const all = await read(Buffer.from(whole).fill(1, at, at + 1));
    if (all.every(({ fault }) => fault === undefined)) expect(all.map((one) => one.text)).toEqual(['one', 'two']);
  }
});

test('reads all available data from a truncated gzip file', async () => {
  const cut = compressWith('gzip', text).subarray(0, 150_000);
  expect((await read(cut))[0]?.text).toBe(gunzipSync(cut, { finishFlush: constants.Z_SYNC_FLUSH }).toString());
});

test('the error says what to do if the decompressor is missing', async () => {
  const none = (async function* () {})();
  const refusal = new InputError('refused', 'it is an xz file', { where: 'unpack it first', command: 'xz -dc FILE' });
  await expect(decompressWith('no-such-xz', none, refusal).next()).rejects.toMatchObject({
    kind: 'refused',
    message:
      'it is an xz file: unpack it first: xz -dc FILE  # etcdoc does that automatically if no-such-xz is installed',
  });
});

const longName = `pods/${'kube-system_etcd'.repeat(8)}/0.log`;

test.each([
  ['tar', []],
  ['tar', ['--format=pax']],
  ['zip', []],
  ['zip', ['-0']],
  ['zip', ['-fz']],
] as const)('reads and decompresses each file in a %s %j', async (program, flags) => {
  const files = { [longName]: text, '._0.log': 'of macOS', empty: '', 'old.gz': compressWith('gzip', 'older\n') };
  expect(await read(createArchive(program, files, flags))).toEqual([
    { name: `${longName} in FILE`, packing: program, text },
    { name: 'empty in FILE', packing: program, text: '' },
    { name: 'old.gz in FILE', packing: `${program},gzip`, text: 'older\n' },
  ]);
});

test.each(['tar', 'zip'] as const)('a skipped or corrupt file in a %s does not hide the others', async (program) => {
  const files = {
    skipped: text,
    'skipped.xz': compressWith('xz', text),
    'cut.gz': compressWith('gzip', text).subarray(0, 20),
    last: text,
  };
  writeFileSync(path, createArchive(program, files));
  const lengths: number[] = [];
  for await (const { entry, bytes } of openInputFiles(path))
    if (entry === 'last') lengths.push(Buffer.concat(await Array.fromAsync(bytes)).length);
  expect(lengths).toEqual([text.length]);
});

test('opens nested archives, and reports a nested zip', async () => {
  const inner = compressWith('gzip', createArchive('tar', { a: 'one', 'b.zip': createArchive('zip', { c: 'two' }) }));
  expect(await read(createArchive('zip', { 'n.tgz': inner }))).toMatchObject([
    { name: 'a in n.tgz in FILE', packing: 'zip,gzip,tar', text: 'one' },
    { name: 'b.zip in n.tgz in FILE', fault: 'refused', why: 'it is a zip archive: unpack it first: unzip FILE' },
  ]);
});

test('decompression is bounded', async () => {
  const deep = Array.from({ length: 9 }).reduce<Buffer>((bytes) => compressWith('gzip', bytes), Buffer.from('x'));
  expect(await read(deep)).toMatchObject([{ fault: 'refused' }]);
});

test.each([
  ['tar', () => createArchive('tar', { a: text })],
  ['tar.gz', () => compressWith('gzip', createArchive('tar', { a: text }))],
  ['zip', () => createArchive('zip', { a: text })],
])('reports a truncated %s', async (_, make) => {
  const faults = (await read(make().subarray(0, 100_000))).map(({ fault }) => fault);
  expect(new Set(faults)).toEqual(new Set(['truncated']));
});

test('reports a corrupt or password-protected zip', async () => {
  expect(await read(createArchive('zip', { a: text }, ['-0']).fill(0x55, 5000, 5001))).toMatchObject([
    { fault: 'corrupt' },
  ]);
  expect(await read(createArchive('zip', { a: text }, ['-P', 'x']))).toMatchObject([
    { fault: 'refused', why: expect.stringContaining('password') },
  ]);
});

test('an unsupported format comes with the command that opens it', async () =>
  expect(await read('age-encryption.org/v1\n')).toMatchObject([
    {
      fault: 'refused',
      why: `it is a file encrypted with age: decrypt it first: age --decrypt -i KEY -o PLAIN '${path}'`,
    },
  ]));

test.each([
  [join(directory, 'none'), 'no such file'],
  [directory, 'it is a directory'],
])('%s: %s', async (named, why) => {
  const errors: unknown[] = [];
  for await (const { bytes } of openInputFiles(named))
    await Array.fromAsync(bytes).catch((error) => errors.push(error));
  expect(errors.map(describeFileError)).toEqual([why]);
});

test('reports how much of the raw file has been read', async () => {
  const packed = compressWith('gzip', text);
  writeFileSync(path, packed);
  const reported: number[] = [];
  for await (const { bytes } of openInputFiles(path, { onRead: (count) => reported.push(count) }))
    await Array.fromAsync(bytes);
  expect(reported.at(-1)).toBe(packed.length);
});

test('an abort signal cancels reading from an idle pipe', async () => {
  const pipe = join(directory, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const reading = async () => {
    for await (const { bytes } of openInputFiles(pipe, { signal: AbortSignal.timeout(200) }))
      await Array.fromAsync(bytes);
  };
  await expect(reading()).rejects.toMatchObject({ name: 'TimeoutError' });
});

test('reading a truncated or corrupt archive always terminates with classified errors', async () => {
  const files = { a: text.slice(0, 3000), 'b.gz': compressWith('gzip', text.slice(0, 3000)) };
  const wholes = [
    createArchive('tar', files),
    createArchive('zip', files),
    compressWith('gzip', createArchive('tar', files)),
  ];
  await fc.assert(
    fc.property(fc.constantFrom(...wholes), fc.nat(), fc.option(fc.nat(255)), async (whole, place, byte) => {
      const at = place % whole.length;
      const all = await read(byte === null ? whole.subarray(0, at) : Buffer.from(whole).fill(byte, at, at + 1));
      expect(all.filter(({ why, fault }) => why !== undefined && fault === undefined)).toEqual([]);
    }),
    { numRuns: 300 },
  );
});
