import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { compressWith, textEncoders } from '../../../lab/files/file-formats.ts';
import { decodeText, decodeTextStream, readSmallText, splitLineBatches } from '../../../src/system/input/text.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-text-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

async function* stream<T>(pieces: readonly T[]) {
  yield* pieces;
}

const texts = fc
  .string({ unit: fc.constantFrom('a', ' ', '\n', 'µ', '€', '😀'), maxLength: 40 })
  .map((text) => `the beginning is ASCII${text}`);

test.each(Object.entries(textEncoders))('decodes %s whole and in any chunks', (_, save) =>
  fc.assert(
    fc.property(texts, fc.integer({ min: 1, max: 7 }), async (text, size) => {
      const bytes = save(text);
      const pieces = [bytes.subarray(0, 16)];
      for (let at = 16; at < bytes.length; at += size) pieces.push(bytes.subarray(at, at + size));
      expect(decodeText(bytes)).toBe(text);
      expect((await Array.fromAsync(decodeTextStream(stream(pieces)))).join('')).toBe(text);
    }),
  ),
);

test('reassembles lines from any chunks', () =>
  fc.assert(
    fc.property(fc.array(fc.string({ unit: fc.constantFrom('a', 'b', 'c', '\n') })), async (pieces) => {
      const expected = pieces.join('').split('\n');
      const last = expected.pop() ?? '';
      const lines = await Array.fromAsync(splitLineBatches(stream(pieces)));
      const selectLines = (wanted: boolean) =>
        lines.filter(({ isUnterminated }) => isUnterminated === wanted).flatMap((one) => one.lines);
      expect(selectLines(false)).toEqual(expected);
      expect(selectLines(true)).toEqual(last === '' ? [] : [last]);
    }),
  ));

test.each([
  [compressWith('gzip', 'etcd:\n'), /^it is a gzip file: unpack it first: gzip -dc \/.* > PLAIN$/],
  [Buffer.from('{\\rtf1\\ansi'), /^it is an RTF document: save it as plain text$/],
  [Buffer.from('etcd:\n  user: a', 'utf16le'), /^it is UTF-16 text without a byte order mark: save it as UTF-8$/],
  [Buffer.from([1, 0, 0, 7, 0]), /^it is not a text file$/],
])('rejects a small non-text file with the reason (%#)', (bytes, why) => {
  writeFileSync(join(directory, 'file'), bytes);
  expect(() => readSmallText(join(directory, 'file'))).toThrow(why);
});

test.each(['\n', '\r'])('refuses a config file with too many %j', (ending) => {
  const path = join(directory, 'many-lines');
  writeFileSync(path, ending.repeat(100_001));
  expect(() => readSmallText(path)).toThrow('it has more than 100000 lines');
});
