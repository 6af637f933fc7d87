import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { type KnownAlarm, knownAlarms } from '../../../model/sample/alarms.ts';
import {
  type CallOptions,
  callGrpc,
  type GrpcCall,
  type GrpcCallOptions,
  grpcCodes,
  RpcFailure,
  streamGrpc,
} from './grpc-call.ts';
import type { Http2Connection } from './http2-link.ts';
import * as responses from './responses.ts';
import { type Decoded, decodeMessage, type MessageSchema } from './responses.ts';

/** `end` is exclusive. */
export type KeyRange = { readonly key: Uint8Array; readonly end: Uint8Array };

/** The key is deleted when its lease ends. */
export type PutRequest = { readonly key: Uint8Array; readonly value: Uint8Array; readonly lease: bigint };

export type RangeRequest = {
  readonly key: Uint8Array;
  /** Omit to read a single key. */
  readonly end?: Uint8Array | undefined;
  /** 0 means no limit. */
  readonly limit: bigint;
  /** Defaults to the latest revision. */
  readonly revision?: bigint | undefined;
  readonly serializable: boolean;
  /** Only `values` makes the member send values. */
  readonly want: 'count' | 'keys' | 'values';
  /** Keys last modified before this revision are counted but not sent. */
  readonly minModRevision?: bigint | undefined;
};

const { Varint, LengthDelimited } = WireType;

/** A test compares these encoders with etcd.proto. */
export const requestEncoders = {
  hashKV: ({ revision }: { readonly revision: bigint }, out: BinaryWriter) => out.tag(1, Varint).int64(revision),
  range: ({ key, end, limit, revision, serializable, want, minModRevision }: RangeRequest, out: BinaryWriter) => {
    out.tag(1, LengthDelimited).bytes(key);
    if (end !== undefined) out.tag(2, LengthDelimited).bytes(end);
    if (limit > 0n) out.tag(3, Varint).int64(limit);
    if (revision !== undefined) out.tag(4, Varint).int64(revision);
    if (serializable) out.tag(7, Varint).bool(true);
    if (want === 'keys') out.tag(8, Varint).bool(true);
    if (want === 'count') out.tag(9, Varint).bool(true);
    if (minModRevision !== undefined) out.tag(10, Varint).int64(minModRevision);
  },
  watch: ({ key, end }: KeyRange, out: BinaryWriter) => {
    out.tag(1, LengthDelimited).fork();
    out.tag(1, LengthDelimited).bytes(key);
    out.tag(2, LengthDelimited).bytes(end);
    out.tag(8, Varint).bool(true);
    out.join();
  },
  put: ({ key, value, lease }: PutRequest, out: BinaryWriter) => {
    out.tag(1, LengthDelimited).bytes(key);
    out.tag(2, LengthDelimited).bytes(value);
    out.tag(3, Varint).int64(lease);
  },
  leaseGrant: ({ seconds }: { readonly seconds: number }, out: BinaryWriter) => out.tag(1, Varint).int64(seconds),
  lease: ({ lease }: { readonly lease: bigint }, out: BinaryWriter) => out.tag(1, Varint).int64(lease),
  delete: ({ key }: Pick<PutRequest, 'key'>, out: BinaryWriter) => out.tag(1, LengthDelimited).bytes(key),
  /** Puts a key if its mod revision is still the given one. A key that does not exist has mod revision 0. */
  putIf: ({ modRevision, ...put }: PutRequest & { readonly modRevision: bigint }, out: BinaryWriter) => {
    out.tag(1, LengthDelimited).fork();
    // Compare.CompareTarget MOD
    out.tag(2, Varint).int32(2);
    out.tag(3, LengthDelimited).bytes(put.key);
    out.tag(6, Varint).int64(modRevision);
    out.join();
    out.tag(2, LengthDelimited).fork();
    out.tag(2, LengthDelimited).fork();
    requestEncoders.put(put, out);
    out.join().join();
  },
  /** Sets `physical`, so the member responds only after it has removed the old revisions. */
  compact: ({ revision }: { readonly revision: bigint }, out: BinaryWriter) => {
    out.tag(1, Varint).int64(revision);
    out.tag(2, Varint).bool(true);
  },
  moveLeader: ({ to }: { readonly to: bigint }, out: BinaryWriter) => out.tag(1, Varint).uint64(to),
  disarm: ({ type, memberId }: { readonly type: KnownAlarm; readonly memberId: bigint }, out: BinaryWriter) => {
    // AlarmRequest.AlarmAction DEACTIVATE
    out.tag(1, Varint).int32(2);
    out.tag(2, Varint).uint64(memberId);
    out.tag(3, Varint).int32(knownAlarms.indexOf(type) + 1);
  },
  authenticate: ({ name, password }: { readonly name: string; readonly password: string }, out: BinaryWriter) => {
    out.tag(1, LengthDelimited).string(name);
    out.tag(2, LengthDelimited).string(password);
  },
};

const writeNothing = (_: Record<string, never>) => undefined;

const unary =
  <Request, Schema extends MessageSchema>(
    method: string,
    write: (request: Request, out: BinaryWriter) => void,
    schema: Schema,
  ) =>
  (request: Request) =>
  async (connection: Http2Connection, options: GrpcCallOptions): Promise<Decoded<Schema>> => {
    const out = new BinaryWriter();
    write(request, out);
    return decode(schema, await callGrpc(connection, `/etcdserverpb.${method}`, out.finish(), options));
  };

/** The read-only calls. */
export const rpcs = {
  status: unary('Maintenance/Status', writeNothing, responses.statusResponse)({}),
  hashKV: unary('Maintenance/HashKV', requestEncoders.hashKV, responses.hashKVResponse),
  // An empty request lists the alarms.
  alarmList: unary('Maintenance/Alarm', writeNothing, responses.alarmResponse)({}),
  // An empty request is serializable.
  memberList: unary('Cluster/MemberList', writeNothing, responses.memberListResponse)({}),
  range: unary('KV/Range', requestEncoders.range, responses.rangeResponse),
  /** Like `range`, but decodes the values. */
  get: unary('KV/Range', requestEncoders.range, responses.keyResponse),
  authenticate: unary('Auth/Authenticate', requestEncoders.authenticate, responses.authenticateResponse),
  /** Waits for `onPart` before it reads the next part. */
  snapshot:
    (onPart: (part: responses.SnapshotResponse, options: CallOptions) => Promise<void>): GrpcCall<void> =>
    async (connection, options) => {
      const onMessage = (bytes: Uint8Array) => onPart(decode(responses.snapshotResponse, bytes), options);
      const request = { bytes: new Uint8Array(), isLast: true };
      await streamGrpc(connection, '/etcdserverpb.Maintenance/Snapshot', request, onMessage, options);
    },
  /** Ends after `durationMs`, or when the signal aborts. */
  watch:
    (range: KeyRange, durationMs: number, onResponse: (response: responses.WatchResponse) => void): GrpcCall<void> =>
    async (connection, { headers, signal }) => {
      const out = new BinaryWriter();
      requestEncoders.watch(range, out);
      const onMessage = (bytes: Uint8Array) => onResponse(decode(responses.watchResponse, bytes));
      // Closing the client's side would end the watch.
      const request = { bytes: out.finish(), isLast: false };
      const options = { headers, signal: AbortSignal.any([AbortSignal.timeout(durationMs), signal]) };
      const end = await streamGrpc(connection, '/etcdserverpb.Watch/Watch', request, onMessage, options);
      if (end === 'complete') throw new RpcFailure(grpcCodes.unavailable, 'the member closed the watch');
    },
};

/** The calls that write data or change a member's state. */
export const writingRpcs = {
  put: unary('KV/Put', requestEncoders.put, responses.headerOnlyResponse),
  delete: unary('KV/DeleteRange', requestEncoders.delete, responses.headerOnlyResponse),
  putIf: unary('KV/Txn', requestEncoders.putIf, responses.txnResponse),
  compact: unary('KV/Compact', requestEncoders.compact, responses.headerOnlyResponse),
  defragment: unary('Maintenance/Defragment', writeNothing, responses.headerOnlyResponse)({}),
  moveLeader: unary('Maintenance/MoveLeader', requestEncoders.moveLeader, responses.headerOnlyResponse),
  disarm: unary('Maintenance/Alarm', requestEncoders.disarm, responses.headerOnlyResponse),
  grantLease: unary('Lease/LeaseGrant', requestEncoders.leaseGrant, responses.leaseGrantResponse),
  revokeLease: unary('Lease/LeaseRevoke', requestEncoders.lease, responses.headerOnlyResponse),
  /** A streaming method, used here for a single request and response. */
  keepAlive: unary('Lease/LeaseKeepAlive', requestEncoders.lease, responses.leaseKeepAliveResponse),
};

function decode<Schema extends MessageSchema>(schema: Schema, bytes: Uint8Array): Decoded<Schema> {
  try {
    return decodeMessage(schema, bytes);
  } catch (error) {
    throw new RpcFailure(grpcCodes.internal, `the response cannot be decoded: ${(error as Error).message}`);
  }
}
