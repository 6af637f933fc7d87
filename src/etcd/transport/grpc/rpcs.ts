import { Code } from '@connectrpc/connect';
import type { KnownAlarm } from '../../../model/sample/alarms.ts';
import { knownAlarms } from '../../../model/sample/field-values.ts';
import {
  Auth,
  Cluster,
  KV,
  Lease,
  Maintenance,
  type SnapshotResponse,
  Watch,
  type WatchResponse,
} from './gen/etcd_pb.ts';
import { bindUnary, type CallOptions, type GrpcCall, maxUnaryBytes, maxValueBytes, streamGrpc } from './grpc-call.ts';
import { createStatusError } from './rpc-errors.ts';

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

/** The read-only calls. */
export const rpcs = {
  status: bindUnary(Maintenance.method.status, {}),
  hashKV: (revision: bigint) => bindUnary(Maintenance.method.hashKV, { revision }),
  // An empty request lists the alarms.
  alarmList: bindUnary(Maintenance.method.alarm, {}),
  // An empty request is serializable.
  memberList: bindUnary(Cluster.method.memberList, {}),
  range: ({ end = new Uint8Array(), revision = 0n, minModRevision = 0n, want, ...rest }: RangeRequest) =>
    bindUnary(
      KV.method.range,
      {
        ...rest,
        rangeEnd: end,
        revision,
        minModRevision,
        keysOnly: want === 'keys',
        countOnly: want === 'count',
      },
      want === 'values' && rest.limit === 1n ? maxValueBytes : maxUnaryBytes,
    ),
  authenticate: ({ name, password }: { readonly name: string; readonly password: string }) =>
    bindUnary(Auth.method.authenticate, { name, password }),
  /** Waits for `onPart` before it reads the next part. */
  snapshot:
    (onPart: (part: SnapshotResponse, options: CallOptions) => Promise<void>): GrpcCall<void> =>
    async (connection, options) => {
      for await (const part of streamGrpc(connection, Maintenance.method.snapshot, {}, options))
        await onPart(part, options);
    },
  /** Ends after `durationMs`, or when the signal aborts. */
  watch:
    ({ key, end }: KeyRange, durationMs: number, onResponse: (response: WatchResponse) => void): GrpcCall<void> =>
    async (connection, { headers, signal: stop }) => {
      const signal = AbortSignal.any([AbortSignal.timeout(durationMs), stop]);
      const request = { createRequest: { key, rangeEnd: end, fragment: true } };
      // Closing the client's side would end the watch.
      const responses = streamGrpc(connection, Watch.method.watch, request, { headers, signal, keepsOpen: true });
      try {
        for await (const response of responses) onResponse(response);
        throw createStatusError('the member closed the watch', Code.Unavailable);
      } catch (error) {
        if (!signal.aborted) throw error;
      }
    },
};

/** Values of etcd's enums `Compare.CompareTarget` and `AlarmRequest.AlarmAction`. */
const compareModRevision = 2;
const deactivateAlarm = 2;

/** The calls that write data or change a member's state. */
export const writingRpcs = {
  put: (put: PutRequest) => bindUnary(KV.method.put, put),
  delete: (key: Uint8Array) => bindUnary(KV.method.deleteRange, { key }),
  /** Puts a key if its mod revision is still the given one. A key that does not exist has mod revision 0. */
  putIf: (put: PutRequest, modRevision: bigint) =>
    bindUnary(KV.method.txn, {
      compare: [{ target: compareModRevision, key: put.key, targetUnion: { case: 'modRevision', value: modRevision } }],
      success: [{ request: { case: 'requestPut', value: put } }],
    }),
  /** Sets `physical`, so the member responds only after it has removed the old revisions. */
  compact: (revision: bigint) => bindUnary(KV.method.compact, { revision, physical: true }),
  defragment: bindUnary(Maintenance.method.defragment, {}),
  moveLeader: (targetID: bigint) => bindUnary(Maintenance.method.moveLeader, { targetID }),
  disarm: (type: KnownAlarm, memberID: bigint) =>
    bindUnary(Maintenance.method.alarm, { action: deactivateAlarm, memberID, alarm: knownAlarms.indexOf(type) + 1 }),
  grantLease: (seconds: number) => bindUnary(Lease.method.leaseGrant, { TTL: BigInt(seconds) }),
  revokeLease: (lease: bigint) => bindUnary(Lease.method.leaseRevoke, { ID: lease }),
  keepAlive: (lease: bigint) => bindUnary(Lease.method.leaseKeepAlive, { ID: lease }),
};
