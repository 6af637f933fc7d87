import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeEncryptedObject } from '../../../../lab/clients/kubernetes-object.ts';
import { parseEtcdctlOutput } from '../../../../src/tools/diagnostics/object/etcdctl-output.ts';

const objects = ['deployment.pb', 'lease.pb', 'widget.json', 'widget.cbor'].map((name) =>
  readFileSync(new URL(`../../../fixtures/kubernetes/from-go/${name}`, import.meta.url)),
);
const joinLines = (...parts: readonly (string | Uint8Array)[]) =>
  Buffer.concat(parts.flatMap((part) => [Buffer.from(part), Buffer.from('\n')]));
const runs = { numRuns: 200 };

test('separates keys from values in any order', async () => {
  const others = [encodeEncryptedObject(40), 'two\nlines', '', '{"a":1}\nmore\n/registry'].map((one) =>
    Buffer.from(one),
  );
  const key = fc.stringMatching(/^[a-z/.-]{1,20}$/).map((rest) => `/registry/${rest}`);
  const keys = fc.array(fc.record({ key, value: fc.constantFrom(...objects, ...others) }), { minLength: 1 });
  await fc.assert(
    fc.property(keys, (given) => {
      expect(parseEtcdctlOutput(joinLines(...given.flatMap(({ key, value }) => [key, value])))).toEqual(given);
    }),
    runs,
  );
});

test.each(objects)("separates other programs' keys before and after an object: %#", (value) => {
  const given = [
    { key: '/other/size', value: Buffer.from('3') },
    { key: '/registry/a', value },
    { key: 'compact_rev_key', value: Buffer.from('7') },
  ];
  expect(parseEtcdctlOutput(joinLines(...given.flatMap(({ key, value }) => [key, value])))).toEqual(given);
});

test('separates objects without keys', () =>
  fc.assert(
    fc.property(fc.array(fc.constantFrom(...objects), { minLength: 1 }), (values) => {
      expect(parseEtcdctlOutput(joinLines(...values))).toEqual(values.map((value) => ({ key: undefined, value })));
    }),
    runs,
  ));

test('preserves all bytes except line breaks', () =>
  fc.assert(
    fc.property(fc.array(fc.constantFrom('\n', '/a/', 'k8s\0', 'k8s:enc:', '{"a":1}', 'b', '\x12\x01')), (parts) => {
      const read = parseEtcdctlOutput(Buffer.from(parts.join(''))).map(
        ({ key = '', value }) => key + Buffer.from(value),
      );
      expect(read.join('').replaceAll('\n', '')).toBe(parts.join('').replaceAll('\n', ''));
    }),
    runs,
  ));

test('does not mistake the first line of a text value for a key and print it', () =>
  expect(parseEtcdctlOutput(joinLines('hunter2', 'more'))).toEqual([
    { key: undefined, value: Buffer.from('hunter2\nmore') },
  ]));

test('does not treat truncated etcdctl JSON as a value', () =>
  expect(() => parseEtcdctlOutput(Buffer.from('{"header":{"cluster_id":1},"kvs":[{"value":"aHVu'))).toThrow(
    'truncated',
  ));
