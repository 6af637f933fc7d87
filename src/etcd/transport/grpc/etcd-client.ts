import type { X509Certificate } from 'node:crypto';
import { Code } from '@connectrpc/connect';
import { isSocketUrl } from '../../../model/sample/client-urls.ts';
import { knownAlarms } from '../../../model/sample/field-values.ts';
import type { StatusSample } from '../../../model/sample/sample.ts';
import { memoizeRecent } from '../../../util/collections.ts';
import { shorten, shortenAll } from '../../../util/shorten.ts';
import { EtcdError } from '../etcd-error.ts';
import { StalledConnectionError, sendHedged } from '../hedged-request.ts';
import type { KeyWrite } from '../key-write.ts';
import { readCommonName } from '../tls-errors.ts';
import { callStatus } from './caller.ts';
import type { KeyValue, Member, StatusResponse, WatchResponse } from './gen/etcd_pb.ts';
import type { GrpcCall } from './grpc-call.ts';
import { createMemberCaller, type MemberCaller, type MemberContext } from './member-caller.ts';
import { type Responder, toHexId, toResponder } from './responder.ts';
import { createStatusError, isCompacted } from './rpc-errors.ts';
import { type KeyRange, type RangeRequest, rpcs } from './rpcs.ts';

/** An entry of the member list. The ID is lowercase hex. */
export type ListedMember = {
  readonly id: string;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly learner: boolean;
};

export type KeyRecord = Readonly<Omit<KeyValue, '$typeName' | '$unknown'>>;

export type KeyWithValue = Omit<KeyRecord, 'key'>;

export type SnapshotPart = { readonly bytes: Uint8Array; readonly remainingBytes: number };

/**
 * Read-only calls to one endpoint. Each has its own deadline and rejects with an EtcdError. A member serves the member
 * list and serializable reads locally, while linearizable reads go through the leader.
 */
export type EtcdClient = {
  readonly endpoint: string;
  /** Hedged, because Status decides whether a member is up and must not depend on one connection. */
  readonly status: (deadlineMs: number, signal?: AbortSignal) => Promise<{ from: Responder; status: StatusSample }>;
  readonly memberList: (
    deadlineMs: number,
    signal?: AbortSignal,
  ) => Promise<{ from: Responder; members: ListedMember[] }>;
  /** Returns alarms in the format of Status.errors. The request goes through raft, so never poll it. */
  readonly alarmList: (deadlineMs: number, signal?: AbortSignal) => Promise<readonly string[]>;
  /** Reads the nonexistent key "health", so no value is transferred. */
  readonly read: (
    mode: 'serializable' | 'linearizable',
    deadlineMs: number,
    signal?: AbortSignal,
  ) => Promise<{ seconds: number; revision: bigint }>;
  /** Counts a range and returns its first `limit` keys, with value lengths if `want` is `values`. Serializable. */
  readonly keys: (request: KeysRequest, deadlineMs: number, signal?: AbortSignal) => Promise<KeysResponse>;
  /** A serializable read of one key that the user wants to see. Returns undefined if it does not exist. */
  readonly get: (key: Uint8Array, deadlineMs: number, signal?: AbortSignal) => Promise<KeyWithValue | undefined>;
  /** Reads a range with its values, serializable by default. */
  readonly values: (request: ValuesRequest, deadlineMs: number) => Promise<ValuesResponse>;
  /** A timed linearizable read of one key, which also shows whether consistent reads work. */
  readonly getLinearizable: (
    key: Uint8Array,
    deadlineMs: number,
    signal?: AbortSignal,
  ) => Promise<{ seconds: number; found: KeyWithValue | undefined; revision: bigint }>;
  /** How many calls of `values` and `getLinearizable` have succeeded. A poll reads only with those. */
  readonly countReads: () => number;
  /** Streams the writes to a range for `durationMs`. Keep that short, because the member sends every value. */
  readonly watch: (
    range: KeyRange,
    onWrites: (writes: readonly KeyWrite[]) => void,
    options: WatchOptions,
  ) => Promise<void>;
  /**
   * Streams the member's database, followed by its 32-byte SHA-256. While `onPart` is pending, the member waits and
   * cannot reuse freed database pages. There is no overall deadline, only an idle timeout. An EtcdError from `onPart`
   * aborts the call and is rethrown.
   */
  readonly snapshot: (onPart: (part: SnapshotPart) => Promise<void>, options: SnapshotOptions) => Promise<void>;
  /**
   * Makes the member hash its database now, which blocks its clients meanwhile. For a revision that it has compacted,
   * etcd fails or returns the hash that it cached at the compaction, so the latest revision is hashed instead.
   */
  readonly hashKv: (
    wanted: bigint,
    deadlineMs: number,
    signal?: AbortSignal,
  ) => Promise<{ hash: number; compactRevision: bigint; hashRevision: bigint }>;
  /** In ms since epoch. Undefined before the first TLS connection. */
  readonly servingCertNotAfter: () => number | undefined;
  readonly servingCertName: () => string | undefined;
  readonly close: () => void;
};

/** Connects on the first call. */
export function createEtcdClient(endpoint: string, context: MemberContext): EtcdClient {
  const caller = createMemberCaller(endpoint, context);
  const { link, send, sendToMember, close } = caller;
  let readCount = 0;
  const hasRevision = async (revision: bigint, deadlineMs: number, signal?: AbortSignal): Promise<boolean> => {
    if (revision < 1n) return false;
    const request = { key: healthKey, limit: 1n, serializable: true, want: 'keys', revision } as const;
    try {
      await sendToMember(rpcs.range(request), deadlineMs, signal);
      return true;
    } catch (error) {
      if (isCompacted(error)) return false;
      throw error;
    }
  };
  return {
    endpoint,
    status: (deadlineMs: number, signal?: AbortSignal) => {
      const requestStatus = async (via: MemberCaller, timeoutMs: number) => {
        let connectedMono: number | undefined;
        const request: GrpcCall<StatusResponse> = (connection, options) => {
          connectedMono = options.link.connectedMono();
          return callStatus(connection, options);
        };
        const { message, seconds } = await via.sendToMember(request, timeoutMs, signal);
        return { from: toResponder(message.header), status: toStatusSample(message, seconds, connectedMono) };
      };
      const sendHedge = async (timeoutMs: number, ended: AbortSignal) => {
        const second = createMemberCaller(endpoint, context);
        ended.addEventListener('abort', second.close);
        return requestStatus(second, timeoutMs);
      };
      const dropStalled = () => link.drop(new StalledConnectionError(endpoint));
      return sendHedged({ send: () => requestStatus(caller, deadlineMs), sendHedge, dropStalled }, deadlineMs);
    },
    memberList: async (deadlineMs: number, signal?: AbortSignal) => {
      const { message } = await send(rpcs.memberList, deadlineMs, signal);
      return toMemberList(toResponder(message.header), message.members);
    },
    alarmList: async (deadlineMs: number, signal?: AbortSignal): Promise<readonly string[]> => {
      const { alarms } = (await send(rpcs.alarmList, deadlineMs, signal)).message;
      return shortenAll(
        alarms.map(({ memberID, alarm }) => `memberID:${memberID} alarm:${knownAlarms[alarm - 1] ?? alarm}`),
      );
    },
    read: async (mode: 'serializable' | 'linearizable', deadlineMs: number, signal?: AbortSignal) => {
      const request = { key: healthKey, limit: 1n, serializable: mode === 'serializable', want: 'keys' } as const;
      const { message, seconds } = await sendToMember(rpcs.range(request), deadlineMs, signal);
      return { seconds, revision: message.header?.revision ?? 0n };
    },
    keys: async ({ limit, ...range }: KeysRequest, deadlineMs: number, signal?: AbortSignal) => {
      const request = { ...range, limit: BigInt(limit), serializable: true };
      const { message } = await send(rpcs.range(request), deadlineMs, signal);
      return {
        count: Number(message.count),
        keys: message.kvs.map((kv) => ({ key: kv.key, valueBytes: kv.value.length })),
      };
    },
    get: async (key: Uint8Array, deadlineMs: number, signal?: AbortSignal): Promise<KeyWithValue | undefined> => {
      const request = { key, limit: 1n, serializable: true, want: 'values' } as const;
      return (await send(rpcs.range(request), deadlineMs, signal)).message.kvs[0];
    },
    values: async ({ limit, want = 'values', serializable = true, ...range }: ValuesRequest, deadlineMs: number) => {
      const request = { ...range, want, limit: BigInt(limit), serializable };
      const { header, count, kvs, more } = (await send(rpcs.range(request), deadlineMs)).message;
      readCount += 1;
      return {
        from: toResponder(header),
        revision: header?.revision ?? 0n,
        count: Number(count),
        kvs: kvs as readonly KeyRecord[],
        more,
      };
    },
    getLinearizable: async (key: Uint8Array, deadlineMs: number, signal?: AbortSignal) => {
      const request = { key, limit: 1n, serializable: false, want: 'values' } as const;
      const { message, seconds } = await sendToMember(rpcs.range(request), deadlineMs, signal, {
        keepsConnection: true,
      });
      readCount += 1;
      const found: KeyWithValue | undefined = message.kvs[0];
      return { seconds, found, revision: message.header?.revision ?? 0n };
    },
    countReads: () => readCount,
    watch: async (
      range: KeyRange,
      onWrites: (writes: readonly KeyWrite[]) => void,
      { durationMs, deadlineMs, signal }: WatchOptions,
    ) => {
      const watch = rpcs.watch(range, durationMs, (response) => onWrites(toWrites(response)));
      await send(watch, durationMs + deadlineMs, signal);
    },
    snapshot: async (onPart: (part: SnapshotPart) => Promise<void>, { idleTimeoutMs, signal }: SnapshotOptions) => {
      const snapshot = rpcs.snapshot(async ({ blob: bytes, remainingBytes }, { suspend }) => {
        // A member that cannot read its database sends empty parts forever. They must not reset the timeout.
        if (bytes.length === 0) return;
        await suspend(() => onPart({ bytes, remainingBytes: Number(remainingBytes) }));
      });
      await sendToMember(snapshot, idleTimeoutMs, signal);
    },
    hashKv: async (wanted: bigint, deadlineMs: number, signal?: AbortSignal) => {
      const revision = (await hasRevision(wanted - 1n, deadlineMs, signal)) ? wanted : latestRevision;
      const { message } = await sendToMember(rpcs.hashKV(revision), deadlineMs, signal);
      const { hash, compactRevision, header } = message;
      // Before 3.6, only the header shows which revision was the latest.
      return { hash, compactRevision, hashRevision: message.hashRevision || revision || (header?.revision ?? 0n) };
    },
    servingCertNotAfter: () => describeCertificate(link.certificate()).notAfter,
    servingCertName: () => describeCertificate(link.certificate()).name,
    close,
  };
}

export type ValuesRequest = Pick<RangeRequest, 'key' | 'end' | 'revision' | 'minModRevision'> & {
  /** If false, the read is linearizable. */
  readonly serializable?: boolean;
  readonly limit: number;
  readonly want?: RangeRequest['want'];
};

type WatchOptions = { durationMs: number; deadlineMs: number; signal?: AbortSignal | undefined };
type SnapshotOptions = { idleTimeoutMs: number; signal?: AbortSignal | undefined };
type KeysRequest = KeyRange & { readonly limit: number; readonly want: RangeRequest['want'] };
type KeysResponse = { count: number; keys: { key: Uint8Array; valueBytes: number }[] };
type ValuesResponse = { from: Responder; revision: bigint; count: number; kvs: readonly KeyRecord[]; more: boolean };

function toWrites({ events, canceled, cancelReason }: WatchResponse): readonly KeyWrite[] {
  if (canceled) throw createStatusError(cancelReason || 'the member closed the watch', Code.Unknown);
  return events.flatMap(({ type, kv }): KeyWrite[] => {
    if (kv === undefined) return [];
    const { key, value } = kv;
    const bytes = key.length + value.length;
    return [type === 1 ? { kind: 'delete', key, bytes } : { kind: 'put', key, value, bytes }];
  });
}

const healthKey = new TextEncoder().encode('health');
const latestRevision = 0n;

function toStatusSample(response: StatusResponse, rttSeconds: number, connectedMono: number | undefined): StatusSample {
  return {
    version: shorten(response.version),
    leaderId: toHexId(response.leader),
    term: response.raftTerm,
    raftIndex: response.raftIndex,
    appliedIndex: response.raftAppliedIndex,
    revision: response.header?.revision ?? 0n,
    dbSizeBytes: toPositive(response.dbSize) ?? 0,
    dbInUseBytes: toPositive(response.dbSizeInUse),
    quotaBytes: toPositive(response.dbSizeQuota),
    ...(response.dbSizeQuota < 0n && { hasNoQuota: true }),
    storageVersion: response.storageVersion === '' ? undefined : shorten(response.storageVersion),
    downgradeTo: response.downgradeInfo?.enabled ? shorten(response.downgradeInfo.targetVersion) : undefined,
    learner: response.isLearner,
    errors: shortenAll(response.errors),
    rttSeconds,
    connectedMono,
  };
}

/** Every member list passes through here, so the rest of etcdoc can rely on its IDs and URLs. */
function toMemberList(from: Responder, members: readonly Member[]) {
  if (members.some(({ ID }) => ID === 0n) || from.clusterId === '0')
    throw new EtcdError('address', 'it is a gRPC proxy, which hides the members', {
      code: 'grpc-proxy',
    });
  return { from, members: members.map(toListedMember) };
}

function toListedMember(member: Member): ListedMember {
  const { name, peerURLs, clientURLs, isLearner } = member;
  // A member without any client URL would seem never to have joined.
  const network = clientURLs.filter((url) => !isSocketUrl(url));
  const urls = { peerUrls: shortenAll(peerURLs), clientUrls: shortenAll(network.length > 0 ? network : clientURLs) };
  return { id: toHexId(member.ID) ?? '0', name: shorten(name), ...urls, learner: isLearner };
}

/** Zero means that this etcd version does not have the field. */
function toPositive(value: bigint): number | undefined {
  return value > 0n ? Math.min(Number(value), Number.MAX_SAFE_INTEGER) : undefined;
}

/** Every poll asks, and the certificate changes only with the connection. */
const describeCertificate = memoizeRecent((certificate: X509Certificate | undefined) => {
  const date = Date.parse(certificate?.validTo ?? '');
  return { notAfter: Number.isNaN(date) ? undefined : date, name: certificate && readCommonName(certificate) };
}, 16);
