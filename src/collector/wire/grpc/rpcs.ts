import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { type KnownAlarm, knownAlarms } from '../../../model/sample/alarms.ts';
import * as answers from './answers.ts';
import { type Fields, type Message, readMessage } from './answers.ts';
import {
  type Call,
  type CallOptions,
  callGrpc,
  codes,
  type GrpcCallOptions,
  RpcFailure,
  streamGrpc,
} from './grpc-call.ts';
import type { Http2Connection } from './http2-link.ts';

/** How the requests are written that have fields; a test compares them with etcd.proto. */
export const requests = {
  hashKV: ({ revision }: { readonly revision: bigint }, to: BinaryWriter) => to.tag(1, WireType.Varint).int64(revision),
  range: ({ key, end, limit, revision, serializable, want, minModRevision }: Range, to: BinaryWriter) => {
    to.tag(1, WireType.LengthDelimited).bytes(key);
    if (end !== undefined) to.tag(2, WireType.LengthDelimited).bytes(end);
    if (limit > 0n) to.tag(3, WireType.Varint).int64(limit);
    if (revision !== undefined) to.tag(4, WireType.Varint).int64(revision);
    if (serializable) to.tag(7, WireType.Varint).bool(true);
    if (want === 'keys') to.tag(8, WireType.Varint).bool(true);
    if (want === 'count') to.tag(9, WireType.Varint).bool(true);
    if (minModRevision !== undefined) to.tag(10, WireType.Varint).int64(minModRevision);
  },
  watch: ({ key, end }: KeyRange, to: BinaryWriter) => {
    to.tag(1, WireType.LengthDelimited).fork();
    to.tag(1, WireType.LengthDelimited).bytes(key);
    to.tag(2, WireType.LengthDelimited).bytes(end);
    to.tag(8, WireType.Varint).bool(true);
    to.join();
  },
  put: ({ key, value, lease }: Put, to: BinaryWriter) => {
    to.tag(1, WireType.LengthDelimited).bytes(key);
    to.tag(2, WireType.LengthDelimited).bytes(value);
    to.tag(3, WireType.Varint).int64(lease);
  },
  leaseGrant: ({ seconds }: { readonly seconds: number }, to: BinaryWriter) =>
    to.tag(1, WireType.Varint).int64(seconds),
  lease: ({ lease }: { readonly lease: bigint }, to: BinaryWriter) => to.tag(1, WireType.Varint).int64(lease),
  delete: ({ key }: Pick<Put, 'key'>, to: BinaryWriter) => to.tag(1, WireType.LengthDelimited).bytes(key),
  /** Puts a key if its mod revision is still the given one. A key that does not exist has mod revision 0. */
  putIf: ({ modRevision, ...put }: Put & { readonly modRevision: bigint }, to: BinaryWriter) => {
    to.tag(1, WireType.LengthDelimited).fork();
    // Compare.CompareTarget MOD
    to.tag(2, WireType.Varint).int32(2);
    to.tag(3, WireType.LengthDelimited).bytes(put.key);
    to.tag(6, WireType.Varint).int64(modRevision);
    to.join();
    to.tag(2, WireType.LengthDelimited).fork();
    to.tag(2, WireType.LengthDelimited).fork();
    requests.put(put, to);
    to.join().join();
  },
  /** The called member answers when it has removed the old revisions, too. */
  compact: ({ revision }: { readonly revision: bigint }, to: BinaryWriter) => {
    to.tag(1, WireType.Varint).int64(revision);
    to.tag(2, WireType.Varint).bool(true);
  },
  moveLeader: ({ to: target }: { readonly to: bigint }, to: BinaryWriter) => to.tag(1, WireType.Varint).uint64(target),
  /** Ends one alarm of one member. */
  disarm: ({ type, memberId }: { readonly type: KnownAlarm; readonly memberId: bigint }, to: BinaryWriter) => {
    // An enum of etcd: 2 is to deactivate.
    to.tag(1, WireType.Varint).int32(2);
    to.tag(2, WireType.Varint).uint64(memberId);
    to.tag(3, WireType.Varint).int32(knownAlarms.indexOf(type) + 1);
  },
  authenticate: ({ name, password }: { readonly name: string; readonly password: string }, to: BinaryWriter) => {
    to.tag(1, WireType.LengthDelimited).string(name);
    to.tag(2, WireType.LengthDelimited).string(password);
  },
};

const writeNothing = (_: Record<string, never>) => undefined;

/** Makes a unary call of its request. */
const rpc =
  <Request, Answer extends Fields>(
    method: string,
    write: (request: Request, to: BinaryWriter) => void,
    answer: Answer,
  ) =>
  (request: Request) =>
  async (connection: Http2Connection, options: GrpcCallOptions): Promise<Message<Answer>> => {
    const to = new BinaryWriter();
    write(request, to);
    return decode(answer, await callGrpc(connection, `/etcdserverpb.${method}`, to.finish(), options));
  };

/** The calls of etcd's API that etcdoc uses. None of them writes. */
export const rpcs = {
  status: rpc('Maintenance/Status', writeNothing, answers.statusResponse)({}),
  hashKV: rpc('Maintenance/HashKV', requests.hashKV, answers.hashKVResponse),
  // Without a field the alarms are listed.
  alarmList: rpc('Maintenance/Alarm', writeNothing, answers.alarmResponse)({}),
  // Without a field the member answers by itself.
  memberList: rpc('Cluster/MemberList', writeNothing, answers.memberListResponse)({}),
  range: rpc('KV/Range', requests.range, answers.rangeResponse),
  /** The same with the values. */
  get: rpc('KV/Range', requests.range, answers.keyResponse),
  authenticate: rpc('Auth/Authenticate', requests.authenticate, answers.authenticateResponse),
  /** Gives each part as it comes, and the next one when the promise that it got has settled. */
  snapshot:
    (onPart: (part: answers.SnapshotResponse, options: CallOptions) => Promise<void>): Call<void> =>
    async (connection, options) => {
      const onMessage = (bytes: Uint8Array) => onPart(decode(answers.snapshotResponse, bytes), options);
      const request = { bytes: new Uint8Array(), isLast: true };
      await streamGrpc(connection, '/etcdserverpb.Maintenance/Snapshot', request, onMessage, options);
    },
  /** Gives each answer as it comes; ends after so many ms, or when the signal of the options fires. */
  watch:
    (range: KeyRange, forMs: number, onAnswer: (answer: answers.WatchResponse) => void): Call<void> =>
    async (connection, { headers, signal }) => {
      const to = new BinaryWriter();
      requests.watch(range, to);
      const onMessage = (bytes: Uint8Array) => onAnswer(decode(answers.watchResponse, bytes));
      // A watch ends when nothing more can be asked.
      const request = { bytes: to.finish(), isLast: false };
      const options = { headers, signal: AbortSignal.any([AbortSignal.timeout(forMs), signal]) };
      const end = await streamGrpc(connection, '/etcdserverpb.Watch/Watch', request, onMessage, options);
      if (end === 'whole') throw new RpcFailure(codes.unavailable, 'the member closed the watch');
    },
};

/** The calls that write, or change what a member does. */
export const writingRpcs = {
  put: rpc('KV/Put', requests.put, answers.doneResponse),
  delete: rpc('KV/DeleteRange', requests.delete, answers.doneResponse),
  putIf: rpc('KV/Txn', requests.putIf, answers.txnResponse),
  compact: rpc('KV/Compact', requests.compact, answers.doneResponse),
  defragment: rpc('Maintenance/Defragment', writeNothing, answers.doneResponse)({}),
  moveLeader: rpc('Maintenance/MoveLeader', requests.moveLeader, answers.doneResponse),
  disarm: rpc('Maintenance/Alarm', requests.disarm, answers.doneResponse),
  grantLease: rpc('Lease/LeaseGrant', requests.leaseGrant, answers.leaseGrantResponse),
  revokeLease: rpc('Lease/LeaseRevoke', requests.lease, answers.doneResponse),
  /** A stream of etcd, used for one request and its answer. */
  keepAlive: rpc('Lease/LeaseKeepAlive', requests.lease, answers.leaseKeepAliveResponse),
};

/** The keys from `key` up to `end`, without `end`. */
export type KeyRange = { readonly key: Uint8Array; readonly end: Uint8Array };

/** The key goes with its lease. */
export type Put = { readonly key: Uint8Array; readonly value: Uint8Array; readonly lease: bigint };

export type Range = {
  readonly key: Uint8Array;
  /** Missing for one key alone. */
  readonly end?: Uint8Array | undefined;
  /** 0 for all of them. */
  readonly limit: bigint;
  /** The keys as they were at this revision; missing for the newest. */
  readonly revision?: bigint | undefined;
  readonly serializable: boolean;
  /** With `sizes` the member sends the values too, of which only the length is read. */
  readonly want: 'count' | 'keys' | 'sizes';
  /** Keys that were last changed before this revision are counted, and not sent. */
  readonly minModRevision?: bigint | undefined;
};

function decode<Answer extends Fields>(answer: Answer, bytes: Uint8Array): Message<Answer> {
  try {
    return readMessage(answer, bytes);
  } catch (error) {
    throw new RpcFailure(codes.internal, `the response cannot be decoded: ${(error as Error).message}`);
  }
}
