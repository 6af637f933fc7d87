import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeMessage, type Field } from '../../../lab/clients/protobuf.ts';
import { decodeRequestDetails } from '../../../src/etcd/files/request-details.ts';
import { decodeBucketEntry } from '../../../src/tools/inspect/keys/bucket-details.ts';
import { formatEntryDetails } from '../../../src/tools/inspect/report/format-details.ts';

const describeEntry = (type: number, ...fields: Field[]) =>
  formatEntryDetails(decodeRequestDetails({ type, term: 1, index: 1, data: encodeMessage(fields) }));
const describeBucket = (bucket: string, key: string | Uint8Array, value: string | Uint8Array) =>
  formatEntryDetails(decodeBucketEntry(bucket, Buffer.from(key), Buffer.from(value)));
const message = (...fields: Field[]) => encodeMessage(fields);

test.each([
  [0, '{"isPromote":true,"peerURLs":null}', 'promote member a1'],
  [0, 'damaged', 'add member a1'],
  [2, '{"peerURLs":["https://ann:hidden@cp-1:2380"]}', 'update member a1, peer URLs https://cp-1:2380'],
])('a member change of type %i with %s', (type, context, text) =>
  expect(describeEntry(1, [2, type], [3, 0xa1], [4, context])).toBe(text),
);

test.each([
  ['list', 10, message()],
  ['disarm CORRUPT', 10, message([1, 2], [3, 2])],
  ['revision -1', 7, message([1, -1])],
  ['leases 00000000000000a1', 11, message([1, message([1, 0xa1], [2, 30])])],
  ['enabled, version 3.5.0', 1302, message([1, true], [2, '3.5.0'])],
  ['authenticate', 1012, message([1, 'ann'], [2, 'password'], [3, 'token'])],
])('a request: %s', (text, field, request) => expect(describeEntry(0, [field, request])).toBe(text));

test('client data, password hashes and unknown entries are not decoded', () => {
  expect(describeEntry(0, [3, '/1/0/members/a1/attributes'], [4, '{"name":"hidden"}'], [5, 0])).toBe('');
  expect(describeBucket('authUsers', 'ann', message([1, 'ann'], [2, 'hidden']))).toBe('');
  expect(describeBucket('meta', 'constructor', 'hidden')).toBe('');
  expect(describeBucket('members', 'ann', '{"name":"hidden"}')).toBe('');
});

test('member IDs keep all 64 bits', () =>
  fc.assert(
    fc.property(fc.bigInt(1n, 2n ** 64n - 1n), (id) => {
      const hex = id.toString(16);
      expect(describeEntry(1, [2, 1], [3, id])).toBe(`remove member ${hex}`);
      expect(describeBucket('meta', 'confState', `{"voters":[${id}]}`)).toBe(`voters ${hex}`);
      expect(describeBucket('alarm', message([1, id], [2, 1]), '')).toBe(`NOSPACE on member ${hex}`);
    }),
  ));

test('malformed entries neither throw nor print placeholders', () =>
  fc.assert(
    fc.property(fc.oneof(fc.uint8Array(), fc.json()), (data) => {
      const texts = [
        ...[7, 8, 10, 11, 1300, 1301, 1302].map((field) => describeEntry(0, [field, data])),
        ...['confState', 'term', 'finishedCompactRev'].map((key) => describeBucket('meta', key, data)),
        ...['members', 'lease'].map((bucket) => describeBucket(bucket, '12345678', data)),
        describeBucket('cluster', 'downgrade', data),
        describeBucket('alarm', data, ''),
        describeEntry(1, [4, data]),
      ];
      expect(texts.join()).not.toMatch(/undefined|NaN|\[object/);
    }),
  ));
