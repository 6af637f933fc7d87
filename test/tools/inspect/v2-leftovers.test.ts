import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeMessage } from '../../../lab/clients/protobuf.ts';
import { crc32c } from '../../../src/etcd/files/crc32c.ts';
import { classifyV2Request, parseV2Store } from '../../../src/tools/inspect/upgrade/v2-leftovers.ts';

const makeDirectoryNode = (children: object = {}) => ({ Children: children });

function encodeSnapshot(children: object): Uint8Array {
  const data = encodeMessage([[1, JSON.stringify({ Root: makeDirectoryNode(children) })]]);
  return encodeMessage([
    [1, crc32c(data)],
    [2, data],
  ]);
}

test.each([
  ['members', { 0: makeDirectoryNode({ members: {} }), 1: makeDirectoryNode() }, false, false],
  ['a key', { 1: makeDirectoryNode({ key: {} }) }, true, false],
  ['a hidden key', { 1: makeDirectoryNode({ _key: {} }) }, false, false],
  ['a user', { 2: makeDirectoryNode({ users: makeDirectoryNode({ root: {} }) }) }, true, true],
  ['deleted users', { 2: makeDirectoryNode({ users: makeDirectoryNode(), enabled: { Children: null } }) }, false, true],
])('parses a v2 store with %s', (_, children, hasKeys, hasAuthDirectories) => {
  expect(parseV2Store(encodeSnapshot(children))).toEqual({ hasKeys, hasAuthDirectories });
});

test('a damaged snapshot never counts as free of keys', async () => {
  const file = encodeSnapshot({ 1: makeDirectoryNode({ key: {} }) });
  const isClean = (bytes: Uint8Array) => {
    try {
      return !parseV2Store(bytes).hasKeys;
    } catch {
      return false;
    }
  };
  await fc.assert(
    fc.property(
      fc.nat(file.length - 1),
      fc.nat(255),
      (at, byte) => !isClean(Uint8Array.from(file).with(at, byte)) && !isClean(file.subarray(0, at)),
    ),
  );
});

test('distinguishes v2 client requests from internal and v3 requests', async () => {
  const encodeV2 = (method: string, path: string) =>
    encodeMessage([
      [1, 7],
      [2, method],
      [3, path],
      [5, 1],
    ]);
  expect(classifyV2Request(encodeV2('PUT', '/0/members/8e9e/attributes'))).toBe('internal');
  await fc.assert(
    fc.property(
      fc.constantFrom('PUT', 'QGET', 'SYNC'),
      fc.string(),
      fc.integer({ min: 3, max: 11 }),
      (method, key, field) => {
        const request = encodeV2(method, `/1/${key}/0/version`);
        expect(classifyV2Request(request)).toBe('client');
        expect(classifyV2Request(encodeMessage([[2, request]]))).toBe('client');
        expect(classifyV2Request(encodeMessage([[field, request]]))).toBeUndefined();
      },
    ),
  );
});
