import { setTimeout as sleep } from 'node:timers/promises';
import { etcdErrors } from '../../../model/core/etcd-errors.ts';
import type { KnownAlarm } from '../../../model/sample/alarms.ts';
import { EtcdError } from '../etcd-error.ts';
import type { GrpcCall } from './grpc-call.ts';
import type { Http2Link } from './http2-link.ts';
import { createMemberCaller, type MemberContext } from './member-caller.ts';
import { withRootHint } from './rpc-errors.ts';
import { type PutRequest, writingRpcs } from './rpcs.ts';

/**
 * Calls that write data or change a member's state, for use only after the user has confirmed. Each has its own
 * deadline and rejects with an EtcdError.
 * Every key is put with a lease, so none is left behind, even if a put arrives late or etcdoc is killed.
 */
export type WritingClient = {
  /** Returns the lease ID. */
  readonly grantLease: (seconds: number, deadlineMs: number, signal?: AbortSignal) => Promise<bigint>;
  /** Like `grantLease`, but this member itself chooses the ID. */
  readonly grantOwnLease: (seconds: number, deadlineMs: number) => Promise<bigint>;
  /** Returns the latency in seconds. */
  readonly put: (put: PutRequest, deadlineMs: number, signal?: AbortSignal) => Promise<number>;
  /** Puts a key unless it has changed since `modRevision`. Returns whether it was put. */
  readonly putIf: (put: PutRequest, modRevision: bigint, deadlineMs: number) => Promise<boolean>;
  readonly delete: (key: Uint8Array, deadlineMs: number) => Promise<void>;
  /** Returns whether the lease still existed. */
  readonly renewLease: (lease: bigint, deadlineMs: number) => Promise<boolean>;
  /**
   * Commits a raft entry through this member that changes nothing, by deleting a nonexistent key. etcd accepts this
   * with a full database, and checks permissions and the CORRUPT alarm only after the commit.
   */
  readonly commitNoop: (deadlineMs: number) => Promise<void>;
  /** Also succeeds if the lease has already expired. */
  readonly revokeLease: (lease: bigint, deadlineMs: number, signal?: AbortSignal) => Promise<void>;
  /** Resolves when this member has removed the older revisions, or if they were already compacted. */
  readonly compact: (revision: bigint, deadlineMs: number, keepAlive: KeepAlive) => Promise<void>;
  /** Blocks all other requests to the member, and continues even if the call is canceled. */
  readonly defragment: (deadlineMs: number, keepAlive: KeepAlive) => Promise<void>;
  /** Must be sent to the leader. */
  readonly moveLeader: (to: string, deadlineMs: number) => Promise<void>;
  /** Disarms one alarm of one member. ID 0 selects an alarm that belongs to no member. */
  readonly disarm: (type: KnownAlarm, id: string, deadlineMs: number) => Promise<void>;
  readonly close: () => void;
};

export function createWritingClient(endpoint: string, context: MemberContext): WritingClient {
  const { send, sendToMember, close } = createMemberCaller(endpoint, context);
  return {
    grantLease: async (seconds: number, deadlineMs: number, signal?: AbortSignal) =>
      (await send(writingRpcs.grantLease(seconds), deadlineMs, signal)).message.ID,
    grantOwnLease: async (seconds: number, deadlineMs: number) =>
      (await sendToMember(writingRpcs.grantLease(seconds), deadlineMs)).message.ID,
    put: async (put: PutRequest, deadlineMs: number, signal?: AbortSignal) =>
      (await send(writingRpcs.put(put), deadlineMs, signal)).seconds,
    putIf: async (put: PutRequest, modRevision: bigint, deadlineMs: number) =>
      (await send(writingRpcs.putIf(put, modRevision), deadlineMs)).message.succeeded,
    delete: async (key: Uint8Array, deadlineMs: number) => void (await send(writingRpcs.delete(key), deadlineMs)),
    renewLease: async (lease: bigint, deadlineMs: number) =>
      (await send(writingRpcs.keepAlive(lease), deadlineMs)).message.TTL > 0n,
    commitNoop: (deadlineMs: number) =>
      ignoreError(/permission denied|corrupt cluster/, sendToMember(writingRpcs.delete(missingKey), deadlineMs)),
    revokeLease: (lease: bigint, deadlineMs: number, signal?: AbortSignal) =>
      ignoreError(/lease not found/, send(writingRpcs.revokeLease(lease), deadlineMs, signal)),
    compact: (revision: bigint, deadlineMs: number, keepAlive: KeepAlive) => {
      const call = withKeepAlive(writingRpcs.compact(revision), keepAlive);
      return ignoreError(etcdErrors.compacted, withRootHint(sendToMember(call, deadlineMs)));
    },
    defragment: async (deadlineMs: number, keepAlive: KeepAlive) => {
      await withRootHint(sendToMember(withKeepAlive(writingRpcs.defragment, keepAlive), deadlineMs));
    },
    moveLeader: async (to: string, deadlineMs: number) => {
      await withRootHint(sendToMember(writingRpcs.moveLeader(BigInt(`0x${to}`)), deadlineMs));
    },
    disarm: async (type: KnownAlarm, id: string, deadlineMs: number) => {
      await withRootHint(send(writingRpcs.disarm(type, BigInt(`0x${id}`)), deadlineMs));
    },
    close,
  };
}

/** Longer than a jumbo frame, so the entry fails on a network that drops large packets. */
const missingKey = new TextEncoder().encode(`etcdoc/no-such-key/${'-'.repeat(10_000)}`);

async function ignoreError(pattern: RegExp, call: Promise<unknown>): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!(error instanceof EtcdError) || !pattern.test(error.message)) throw error;
  }
}

/** Ping settings that detect a dead or hung member during a long call. */
export type KeepAlive = { readonly everyMs: number; readonly timeoutMs: number };

/** etcd closes connections that ping more often than every five seconds. Go clients use at least ten. */
const minKeepAliveMs = 10_000;

/** Wraps a call so that it fails when the member misses a ping. */
const withKeepAlive =
  <T>(call: GrpcCall<T>, keepAlive: KeepAlive): GrpcCall<T> =>
  async (connection, options) => {
    const ended = new AbortController();
    const response = call(connection, options);
    try {
      return await Promise.race([response, pingUntilLost(options.link, keepAlive, ended.signal)]);
    } finally {
      ended.abort();
      // After a missed ping, the call also rejects, because its connection is dropped.
      response.catch(() => undefined);
    }
  };

async function pingUntilLost(link: Http2Link, { everyMs, timeoutMs }: KeepAlive, ended: AbortSignal): Promise<never> {
  while (true) {
    await sleep(Math.max(everyMs, minKeepAliveMs), undefined, { signal: ended });
    if (await link.ping(timeoutMs)) continue;
    const timeout = new EtcdError('timeout', `the member has not responded to a ping for ${timeoutMs} ms`);
    link.drop(timeout);
    throw timeout;
  }
}
