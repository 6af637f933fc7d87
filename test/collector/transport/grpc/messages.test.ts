import { create, type DescField, type DescMessage, ScalarType, toBinary } from '@bufbuild/protobuf';
import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { expect, test } from 'vitest';
import * as answers from '../../../../src/collector/transport/grpc/responses.ts';
import { decodeMessage, type MessageSchema } from '../../../../src/collector/transport/grpc/responses.ts';
import { requestEncoders } from '../../../../src/collector/transport/grpc/rpcs.ts';
import * as generated from './gen/etcd_pb.ts';

// The protobuf library and the code that buf generates from etcd.proto are the reference.

test.each<[string, DescMessage, MessageSchema]>([
  ['StatusResponse', generated.StatusResponseSchema, answers.statusResponse],
  ['HashKVResponse', generated.HashKVResponseSchema, answers.hashKVResponse],
  ['AlarmResponse', generated.AlarmResponseSchema, answers.alarmResponse],
  ['SnapshotResponse', generated.SnapshotResponseSchema, answers.snapshotResponse],
  ['MemberListResponse', generated.MemberListResponseSchema, answers.memberListResponse],
  ['RangeResponse', generated.RangeResponseSchema, answers.keyResponse],
  ['PutResponse', generated.PutResponseSchema, answers.headerOnlyResponse],
  ['LeaseGrantResponse', generated.LeaseGrantResponseSchema, answers.leaseGrantResponse],
  ['LeaseRevokeResponse', generated.LeaseRevokeResponseSchema, answers.headerOnlyResponse],
  ['LeaseKeepAliveResponse', generated.LeaseKeepAliveResponseSchema, answers.leaseKeepAliveResponse],
  ['DeleteRangeResponse', generated.DeleteRangeResponseSchema, answers.headerOnlyResponse],
  ['TxnResponse', generated.TxnResponseSchema, answers.txnResponse],
  ['CompactionResponse', generated.CompactionResponseSchema, answers.headerOnlyResponse],
  ['DefragmentResponse', generated.DefragmentResponseSchema, answers.headerOnlyResponse],
  ['MoveLeaderResponse', generated.MoveLeaderResponseSchema, answers.headerOnlyResponse],
  ['AuthenticateResponse', generated.AuthenticateResponseSchema, answers.authenticateResponse],
])('every field of %s is read', (_, schema, fields) => {
  const filled = buildFullMessage(schema);
  expect(decodeMessage(fields, toBinary(schema, create(schema, filled)))).toEqual(filled);
});

test('reads only the length of range values', () => {
  const schema = generated.RangeResponseSchema;
  const kvs = [{ key: Uint8Array.of(47, 97), value: new Uint8Array(300).fill(7) }];
  const bytes = toBinary(schema, create(schema, { ...buildFullMessage(schema), kvs }));
  expect(decodeMessage(answers.rangeResponse, bytes)).toEqual({
    ...buildFullMessage(schema),
    kvs: [{ key: Uint8Array.of(47, 97), value: 300 }],
  });
});

test('reads the key and value of watch events', () => {
  const schema = generated.WatchResponseSchema;
  const filled = buildFullMessage(schema);
  const events = [{ type: 1, kv: { key: Uint8Array.of(47), value: Uint8Array.of(7) } }];
  const bytes = toBinary(schema, create(schema, { ...filled, events }));
  expect(decodeMessage(answers.watchResponse, bytes)).toEqual({ ...filled, events });
});

test('missing fields get protobuf defaults', () => {
  expect(decodeMessage(answers.statusResponse, new Uint8Array())).toMatchObject({
    header: undefined,
    version: '',
    leader: 0n,
    errors: [],
    isLearner: false,
  });
});

test('skips unknown fields and rejects malformed messages', () => {
  const range = toBinary(
    generated.RangeRequestSchema,
    create(generated.RangeRequestSchema, { limit: 5n, keysOnly: true }),
  );
  expect(decodeMessage(answers.authenticateResponse, range)).toEqual({ header: undefined, token: '' });
  const header = toBinary(
    generated.AuthenticateResponseSchema,
    create(generated.AuthenticateResponseSchema, { header: { clusterId: 7n } }),
  );
  for (const bytes of [header.subarray(0, 3), Uint8Array.of(10, 9, 8, 1), Uint8Array.of(255)])
    expect(() => decodeMessage(answers.authenticateResponse, bytes)).toThrow();
});

test("encodes requests in etcd's wire format", () => {
  const written = <T>(write: (request: T, to: BinaryWriter) => void, request: T) => {
    const to = new BinaryWriter();
    write(request, to);
    return to.finish();
  };
  const key = new TextEncoder().encode('health');
  for (const [bytes, schema, request] of [
    [written(requestEncoders.hashKV, { revision: 9n }), generated.HashKVRequestSchema, { revision: 9n }],
    [
      written(requestEncoders.range, { key, limit: 1n, serializable: true, want: 'keys' }),
      generated.RangeRequestSchema,
      { key, limit: 1n, serializable: true, keysOnly: true },
    ],
    [
      written(requestEncoders.range, { key, end: key, limit: 0n, serializable: false, want: 'count' }),
      generated.RangeRequestSchema,
      { key, rangeEnd: key, countOnly: true },
    ],
    [
      written(requestEncoders.range, { key, end: key, limit: 9n, revision: 7n, serializable: true, want: 'values' }),
      generated.RangeRequestSchema,
      { key, rangeEnd: key, limit: 9n, revision: 7n, serializable: true },
    ],
    [
      written(requestEncoders.watch, { key, end: key }),
      generated.WatchRequestSchema,
      { createRequest: { key, rangeEnd: key, fragment: true } },
    ],
    [
      written(requestEncoders.put, { key, value: Uint8Array.of(1, 2), lease: 2n ** 62n }),
      generated.PutRequestSchema,
      { key, value: Uint8Array.of(1, 2), lease: 2n ** 62n },
    ],
    [written(requestEncoders.delete, { key }), generated.DeleteRangeRequestSchema, { key }],
    [
      written(requestEncoders.putIf, { key, value: Uint8Array.of(1), lease: 7n, modRevision: 5n }),
      generated.TxnRequestSchema,
      {
        compare: [{ target: 2, key, targetUnion: { case: 'modRevision', value: 5n } }],
        success: [{ request: { case: 'requestPut', value: { key, value: Uint8Array.of(1), lease: 7n } } }],
      },
    ],
    [written(requestEncoders.leaseGrant, { seconds: 90 }), generated.LeaseGrantRequestSchema, { TTL: 90n }],
    [written(requestEncoders.lease, { lease: 7n }), generated.LeaseRevokeRequestSchema, { ID: 7n }],
    [
      written(requestEncoders.compact, { revision: 9n }),
      generated.CompactionRequestSchema,
      { revision: 9n, physical: true },
    ],
    [
      written(requestEncoders.moveLeader, { to: 2n ** 63n + 5n }),
      generated.MoveLeaderRequestSchema,
      { targetID: 2n ** 63n + 5n },
    ],
    [
      written(requestEncoders.disarm, { type: 'NOSPACE', memberId: 2n ** 63n + 5n }),
      generated.AlarmRequestSchema,
      { action: 2, memberID: 2n ** 63n + 5n, alarm: 1 },
    ],
    [
      written(requestEncoders.authenticate, { name: 'ann', password: 'p' }),
      generated.AuthenticateRequestSchema,
      { name: 'ann', password: 'p' },
    ],
  ] as const) {
    expect(bytes).toEqual(toBinary(schema as DescMessage, create(schema as DescMessage, request)));
  }
});

/** Builds a message in which every field has a non-default value. */
function buildFullMessage(schema: DescMessage): Record<string, unknown> {
  return Object.fromEntries(schema.fields.map((field) => [field.localName, buildFieldValue(field)]));
}

function buildFieldValue(field: DescField): unknown {
  if (field.message)
    return field.fieldKind === 'list' ? [buildFullMessage(field.message)] : buildFullMessage(field.message);
  if (field.fieldKind === 'list') return ['one', 'two'];
  switch (field.scalar) {
    case ScalarType.STRING:
      return `text ${field.number}`;
    case ScalarType.BYTES:
      return Uint8Array.of(field.number);
    case ScalarType.BOOL:
      return true;
    case ScalarType.UINT32:
      return 2 ** 32 - field.number;
    case ScalarType.UINT64:
      return 2n ** 64n - BigInt(field.number);
    default:
      return 2n ** 63n - BigInt(field.number);
  }
}
