import * as fc from 'fast-check';
import { dump } from 'js-yaml';
import { expect, test } from 'vitest';
import { YamlSyntaxError } from '../../../src/etcd/discovery/go-yaml/cursor.ts';
import { parseGoYaml } from '../../../src/etcd/discovery/go-yaml/parse.ts';

function readError(text: string): string {
  try {
    parseGoYaml(text);
    return '';
  } catch (error) {
    if (error instanceof YamlSyntaxError) return `${error.line}: ${error.message}`;
    throw error;
  }
}

test.each([
  [
    '[yes, N, "on", ~, 010, 0x1f, 1_000, 1:30, 2026-01-01]',
    [true, false, 'on', null, 8, 31, 1000, '1:30', '2026-01-01'],
  ],
  ['[!!str 1, !!int "1", !!binary eA==, b: c]', ['1', 1, 'x', { b: 'c' }]],
  ["'it''s\nfolded\n\nonce'", "it's folded\nonce"],
  ['one,\n  two#2 # comment', 'one, two#2'],
  ['>\n  b\n  c\n   d\n\n', 'b c\n d\n'],
  ['\n- b\n-\n- ? c\n  : d', ['b', null, { c: 'd' }]],
])('reads the value %j', (text, a) => expect(parseGoYaml(`a: ${text}`)).toEqual({ a }));

test.each([
  ['b: "secret\nc: d', 'a quote is not closed'],
  ['b: [secret,\nc: d\ne: f', '"[" is not closed'],
  ['b: *secret', 'an alias ("*") has no anchor'],
  ['b: &x [*x]', 'an alias ("*") has no anchor'],
  ['b: {{ secret }}', 'a key is not a string'],
  ['b: "\\secret"', 'invalid escape sequence'],
  ['b: "c" secret', 'unexpected text after a value'],
  ['\tb: secret', 'a tab is used for indentation'],
  ['  b: secret', 'wrong indentation'],
  ['B=secret\nc: d', 'expected "key: value"'],
])('names the line of the error in %j', (text, message) => expect(readError(`a: 1\n${text}`)).toBe(`2: ${message}`));

test('limits nesting and alias expansion', () => {
  expect(readError(`a: ${'['.repeat(100_000)}`)).toBe('1: nesting is too deep');
  const doubling = Array.from({ length: 40 }, (_, index) => `a: &a${index + 1} [*a${index}, *a${index}]`);
  expect(readError(['a: &a0 x', ...doubling].join('\n'))).toMatch(/aliases expand to more than 2 MiB/);
});

const syntax = fc.string({
  unit: fc.constantFrom(...'\n\t :-?[]{},"\'#&*!|>\\%', ': ', '- ', '---', 'secret'),
  maxLength: 30,
});

test('reads what YAML and JSON writers produce', async () => {
  const scalar = fc.oneof(syntax, fc.integer(), fc.boolean());
  const mapping = fc.dictionary(syntax, fc.oneof(scalar, fc.array(scalar)));
  await fc.assert(
    fc.property(fc.record({ mapping, list: fc.array(mapping, { maxLength: 2 }) }), (value) => {
      for (const text of [dump(value, { lineWidth: 20 }), JSON.stringify(value, null, 1)])
        expect(parseGoYaml(text)).toEqual(value);
    }),
  );
});

test('throws only syntax errors, which never quote the text', async () => {
  await fc.assert(
    fc.property(syntax, (text) => !readError(`a:${text}`).includes('secret')),
    { numRuns: 2000 },
  );
});
