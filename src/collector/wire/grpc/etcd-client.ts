import { knownAlarms } from '../../../model/sample/alarms.ts';
import type { StatusSample } from '../../../model/sample/sample.ts';
import { shorten, shortenAll } from '../../../text/shorten.ts';
import { overTwoConnections, SilentConnection } from '../second-connection.ts';
import type { Write } from '../write.ts';
import type { KeyValue, Member, StatusResponse, WatchResponse } from './answers.ts';
import { type Call, codes, RpcFailure } from './grpc-call.ts';
import { createMemberCaller, type MemberCaller, type MemberContext } from './member-caller.ts';
import { type KeyRange, type Range, rpcs } from './rpcs.ts';
import { hexId, senderOf } from './sender.ts';

/** A member as the member list has it; the id in lower-case hex. */
export type ListedMember = {
  readonly id: string;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly learner: boolean;
};

export type KeyWithValue = Omit<KeyValue, 'key'>;

/** A piece of a snapshot, and how many bytes of the database are still to come. */
export type SnapshotPart = { readonly bytes: Uint8Array; readonly remainingBytes: number };

/**
 * The calls that etcdoc makes to one endpoint, all read-only. Each has its own deadline and rejects with an EtcdError. The member answers
 * the member list and a `serializable` read by itself; a `linearizable` read goes through the leader.
 */
export type EtcdClient = ReturnType<typeof createEtcdClient>;

/** A client of one endpoint over gRPC. It connects at the first call. */
export function createEtcdClient(endpoint: string, context: MemberContext) {
  const caller = createMemberCaller(endpoint, context);
  const { link, ask, askMember, close } = caller;
  return {
    endpoint,
    /** Status tells whether a member is up, so it does not hang on one connection. */
    status: (deadlineMs: number, signal?: AbortSignal) => {
      const askOver = async (over: MemberCaller, withinMs: number) => {
        let connectedMono: number | undefined;
        const request: Call<StatusResponse> = (connection, options) => {
          connectedMono = options.link.connectedMono();
          return rpcs.status(connection, options);
        };
        const { message, seconds } = await over.askMember(request, withinMs, signal);
        return { from: senderOf(message.header), status: statusOf(message, seconds, connectedMono) };
      };
      const askAnew = async (withinMs: number, ended: AbortSignal) => {
        const second = createMemberCaller(endpoint, context);
        ended.addEventListener('abort', second.close);
        return askOver(second, withinMs);
      };
      const dropSilent = () => link.drop(new SilentConnection(endpoint));
      return overTwoConnections({ ask: () => askOver(caller, deadlineMs), askAnew, dropSilent }, deadlineMs);
    },
    memberList: async (deadlineMs: number, signal?: AbortSignal) => {
      const { message } = await ask(rpcs.memberList, deadlineMs, signal);
      return { from: senderOf(message.header), members: message.members.map(listedMember) };
    },
    /** The alarms, in the words of Status.errors. It changes nothing, but etcd passes the question through raft: it is never asked on a timer. */
    alarmList: async (deadlineMs: number, signal?: AbortSignal): Promise<readonly string[]> => {
      const { alarms } = (await ask(rpcs.alarmList, deadlineMs, signal)).message;
      return shortenAll(
        alarms.map(({ memberID, alarm }) => `memberID:${memberID} alarm:${knownAlarms[alarm - 1] ?? alarm}`),
      );
    },
    /** Reads the key "health", which does not exist; no value is ever read. */
    read: async (how: 'serializable' | 'linearizable', deadlineMs: number, signal?: AbortSignal) => {
      const request = { key, limit: 1n, serializable: how === 'serializable', want: 'keys' } as const;
      const { message, seconds } = await askMember(rpcs.range(request), deadlineMs, signal);
      return { seconds, revision: message.header?.revision ?? 0n };
    },
    /**
     * Keys from one up to another, from this member's own data: how many in the whole range, and of the first `limit` the key, with `sizes` also the
     * length of the value.
     */
    keys: async ({ limit, ...range }: WantedKeys, deadlineMs: number, signal?: AbortSignal) => {
      const request = { ...range, limit: BigInt(limit), serializable: true };
      const { message } = await ask(rpcs.range(request), deadlineMs, signal);
      return { count: Number(message.count), keys: message.kvs.map((kv) => ({ key: kv.key, valueBytes: kv.value })) };
    },
    /** One key with its value, from this member's own data; undefined when there is none. For what a person asks to see. */
    get: async (wanted: Uint8Array, deadlineMs: number, signal?: AbortSignal): Promise<KeyWithValue | undefined> => {
      const request = { key: wanted, limit: 1n, serializable: true, want: 'sizes' } as const;
      return (await ask(rpcs.get(request), deadlineMs, signal)).message.kvs[0];
    },
    /** Keys with their values, from this member's own data. For the nodes of Kubernetes and their leases, and for lists of keys. */
    values: async ({ limit, want = 'sizes', serializable = true, ...range }: WantedValues, deadlineMs: number) => {
      const request = { ...range, want, limit: BigInt(limit), serializable };
      const { header, count, kvs, more } = (await ask(rpcs.get(request), deadlineMs)).message;
      return { from: senderOf(header), revision: header?.revision ?? 0n, count: Number(count), kvs, more };
    },
    /** One key as the leader has it, with how many seconds it took. It goes through the leader, so it tells whether consistent reads work, too. */
    getLatest: async (wanted: Uint8Array, deadlineMs: number, signal?: AbortSignal) => {
      const request = { key: wanted, limit: 1n, serializable: false, want: 'sizes' } as const;
      const { message, seconds } = await askMember(rpcs.get(request), deadlineMs, signal);
      const found: KeyWithValue | undefined = message.kvs[0];
      return { seconds, found };
    },
    /**
     * Gives each write to these keys as it happens, with its value, until `forMs` are over. For one look: the member sends everything that is
     * written meanwhile.
     */
    watch: async (
      range: KeyRange,
      onWrites: (writes: readonly Write[]) => void,
      { forMs, deadlineMs, signal }: { forMs: number; deadlineMs: number; signal?: AbortSignal | undefined },
    ) => {
      const watch = rpcs.watch(range, forMs, (answer) => onWrites(writesOf(answer)));
      await ask(watch, forMs + deadlineMs, signal);
    },
    /**
     * Gives the database of this member piece by piece, and its SHA-256 as the last 32 bytes. The member waits while a promise of `onPart` is
     * pending, and keeps the pages of its database that are freed meanwhile. There is no deadline for the whole: only for a member that sends
     * nothing for `silenceMs`. An EtcdError of `onPart` ends it, and is passed on.
     */
    snapshot: async (
      onPart: (part: SnapshotPart) => Promise<void>,
      { silenceMs, signal }: { silenceMs: number; signal?: AbortSignal | undefined },
    ) => {
      const snapshot = rpcs.snapshot(async ({ blob: bytes, remainingBytes }, { uncounted }) => {
        // A member that cannot read on in its database sends empty parts without end: they are no sign of life.
        if (bytes.length === 0) return;
        await uncounted(() => onPart({ bytes, remainingBytes: Number(remainingBytes) }));
      });
      await askMember(snapshot, silenceMs, signal);
    },
    hashKv: async (revision: bigint, deadlineMs: number, signal?: AbortSignal) => {
      const { message } = await askMember(rpcs.hashKV({ revision }), deadlineMs, signal);
      const { hash, compactRevision, hashRevision } = message;
      return { hash, compactRevision, hashRevision };
    },
    /** When the server's certificate expires (ms since epoch); undefined before the first TLS connection. */
    servingCertNotAfter: () => {
      const date = Date.parse(link.certificate()?.validTo ?? '');
      return Number.isNaN(date) ? undefined : date;
    },
    close,
  };
}

export type WantedValues = Pick<Range, 'key' | 'end' | 'revision' | 'minModRevision'> & {
  /** With false the member first makes sure that it has all that the leader has. */
  readonly serializable?: boolean;
  readonly limit: number;
  readonly want?: Range['want'];
};

type WantedKeys = KeyRange & { readonly limit: number; readonly want: 'count' | 'keys' | 'sizes' };

function writesOf({ events, canceled, cancelReason }: WatchResponse): readonly Write[] {
  if (canceled) throw new RpcFailure(codes.unknown, cancelReason || 'the member closed the watch');
  return events.flatMap(({ type, kv }): Write[] => {
    if (kv === undefined) return [];
    const { key: written, value } = kv;
    const bytes = written.length + value.length;
    return [type === 1 ? { kind: 'delete', key: written, bytes } : { kind: 'put', key: written, value, bytes }];
  });
}

const key = new TextEncoder().encode('health');

function statusOf(answer: StatusResponse, rttSeconds: number, connectedMono: number | undefined): StatusSample {
  return {
    version: shorten(answer.version),
    leaderId: hexId(answer.leader),
    term: answer.raftTerm,
    raftIndex: answer.raftIndex,
    appliedIndex: answer.raftAppliedIndex,
    revision: answer.header?.revision ?? 0n,
    dbSizeBytes: positive(answer.dbSize) ?? 0,
    dbInUseBytes: positive(answer.dbSizeInUse),
    quotaBytes: positive(answer.dbSizeQuota),
    ...(answer.dbSizeQuota < 0n && { hasNoQuota: true }),
    storageVersion: answer.storageVersion === '' ? undefined : shorten(answer.storageVersion),
    downgradeTo: answer.downgradeInfo?.enabled ? shorten(answer.downgradeInfo.targetVersion) : undefined,
    learner: answer.isLearner,
    errors: shortenAll(answer.errors),
    rttSeconds,
    connectedMono,
  };
}

function listedMember(member: Member): ListedMember {
  const { name, peerURLs, clientURLs, isLearner } = member;
  const urls = { peerUrls: shortenAll(peerURLs), clientUrls: shortenAll(clientURLs) };
  return { id: hexId(member.ID) ?? '0', name: shorten(name), ...urls, learner: isLearner };
}

/** Zero in a protobuf answer means that this etcd version does not know the field. */
function positive(value: bigint): number | undefined {
  return value > 0n ? Math.min(Number(value), Number.MAX_SAFE_INTEGER) : undefined;
}
