import { expect, test } from 'vitest';
import { encodeBytesField, encodeNumberField } from '../../../lab/files/protobuf-fields.ts';
import { encodePut } from '../../../lab/files/write-wal.ts';
import { classifyEntry } from '../../../src/etcd/files/raft-requests.ts';

/** Encodes a v2 API request, including the fields that etcd writes even when they are empty. */
const encodeV2Request = (path: string) =>
  Buffer.concat([
    encodeNumberField(1, 7),
    ...['PUT', path, '{"name":"a"}'].map((text, at) => encodeBytesField(2 + at, Buffer.from(text))),
    encodeNumberField(5, 0),
    encodeBytesField(6, Buffer.alloc(0)),
    ...[7, 9, 10].map((number) => encodeNumberField(number, 0)),
  ]);

test.each([
  ['put', encodePut('/a', 'b')],
  ['transaction', encodeBytesField(6, Buffer.alloc(0))],
  ['election', Buffer.alloc(0)],
  ['member attributes', encodeV2Request('/0/members/8e9e05c52164694d/attributes')],
  ['cluster version', encodeV2Request('/0/version')],
  ['other', encodeV2Request('/1/somebody/else')],
])('%s', (kind, data) => expect(classifyEntry({ type: 0, term: 1, index: 1, data })).toBe(kind));
