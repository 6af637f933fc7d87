import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { escapeKey, expandKeyPrefixes, unescapeKey } from '../../../src/etcd/files/keys.ts';
import { clean } from '../../../src/text/clean.ts';

test('any key round-trips through printable text', async () => {
  const pieces = fc.array(fc.constantFrom('\\', 'x', '41', 'é', 'e\u0301', '\ufeff', '\n', '\u202e', '鍵'));
  const keys = fc.oneof(
    fc.uint8Array(),
    pieces.map((some) => Buffer.from(some.join(''))),
  );
  const property = fc.property(keys, (key) => {
    const text = escapeKey(key);
    expect(clean(text)).toBe(text);
    expect([...unescapeKey(text)]).toEqual([...key]);
  });
  await fc.assert(property, { numRuns: 500 });
});

test('plain text is unchanged', () => {
  for (const text of ['/registry/pods/a b', '/größe/鍵', 'C:\\data']) expect(escapeKey(Buffer.from(text))).toBe(text);
});

test.each([
  ['namespaces', '/registry/namespaces/'],
  ['deployments/shop', '/registry/deployments/shop/'],
  ['deployments.apps', '/registry/deployments/'],
  ['nodes', '/registry/minions/'],
  ['services', '/registry/services/specs/'],
  ['certificates.cert-manager.io/shop', '/registry/cert-manager.io/certificates/shop/'],
  ['constructor', '/registry/constructor/'],
])('the argument %s matches itself and %s', (word, prefix) => {
  expect(expandKeyPrefixes(word)).toEqual(expect.arrayContaining([word, prefix]));
});

test('a path matches only itself', () => {
  for (const text of ['/pods', 'pods/', '']) expect(expandKeyPrefixes(text)).toEqual([text]);
});
