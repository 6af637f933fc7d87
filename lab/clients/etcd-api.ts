import type { Channel } from './grpc.ts';
import {
  decodeMessage,
  encodeMessage,
  type Field,
  getInteger,
  getMessages,
  getString,
  getStrings,
  type Message,
} from './protobuf.ts';

/** A Status response. IDs are in hex, as etcd prints them. */
export type LabStatus = {
  readonly clusterId: string;
  readonly memberId: string;
  readonly version: string;
  readonly leader: string | undefined;
  readonly term: bigint;
  readonly raftIndex: bigint;
  readonly dbSize: bigint;
  readonly revision: bigint;
  readonly errors: readonly string[];
  readonly isLearner: boolean;
};

export type LabListedMember = {
  readonly id: string;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
};

export type EtcdApi = ReturnType<typeof createEtcdApi>;
export type Alarm = 'NOSPACE' | 'CORRUPT';

const alarmNumbers: Record<Alarm, number> = { NOSPACE: 1, CORRUPT: 2 };

/** Creates the lab's read-write client for one member. `getToken` returns undefined unless auth is enabled. */
export function createEtcdApi(channel: Channel, getToken: () => string | undefined) {
  const call = async (method: string, fields: readonly Field[] = [], deadlineMs?: number): Promise<Message> =>
    decodeMessage(
      await channel.call(`etcdserverpb.${method}`, encodeMessage(fields), { deadlineMs, token: getToken() }),
    );
  const callAlarm = (action: number, member: string, kind: Alarm) =>
    call('Maintenance/Alarm', [
      [1, action],
      [2, BigInt(`0x${member}`)],
      [3, alarmNumbers[kind]],
    ]);
  return {
    status: async (deadlineMs?: number): Promise<LabStatus> =>
      decodeStatus(await call('Maintenance/Status', [], deadlineMs)),
    memberList: async (): Promise<LabListedMember[]> =>
      getMessages(await call('Cluster/MemberList'), 2).map(decodeMember),
    memberAdd: async (peerUrl: string, learner: boolean): Promise<LabListedMember> => {
      const added = getMessages(
        await call('Cluster/MemberAdd', [
          [1, peerUrl],
          [2, learner],
        ]),
        2,
      )[0];
      if (added === undefined) throw new Error('lab: the MemberAdd response has no member');
      return decodeMember(added);
    },
    memberRemove: (id: string) => call('Cluster/MemberRemove', [[1, BigInt(`0x${id}`)]]),
    memberPromote: (id: string) => call('Cluster/MemberPromote', [[1, BigInt(`0x${id}`)]]),
    moveLeader: (id: string) => call('Maintenance/MoveLeader', [[1, BigInt(`0x${id}`)]]),
    raiseAlarm: (member: string, kind: Alarm) => callAlarm(1, member, kind),
    disarmAlarm: (member: string, kind: Alarm) => callAlarm(2, member, kind),
    put: (key: string, value: string | Uint8Array, deadlineMs?: number) =>
      call(
        'KV/Put',
        [
          [1, key],
          [2, value],
        ],
        deadlineMs,
      ),
    /** Writes up to 128 keys in one transaction. */
    putAll: (puts: readonly (readonly [key: string | Uint8Array, value: string | Uint8Array])[]) =>
      call(
        'KV/Txn',
        puts.map(([key, value]): Field => {
          const put = encodeMessage([
            [1, key],
            [2, value],
          ]);
          return [2, encodeMessage([[2, put]])];
        }),
        20_000,
      ),
    /** Reads one key or, with `prefix`, up to 100 keys that start with it. */
    range: (key: string, options: { readonly prefix?: boolean; readonly serializable?: boolean } = {}) =>
      call('KV/Range', [
        [1, key],
        ...(options.prefix === true ? ([[2, toRangeEnd(key)]] as const) : []),
        [3, 100],
        [7, options.serializable ?? false],
      ]),
    /** Calls `onResponse` whenever the member sends something about the key. Resolves when the watch ends. */
    watch: (key: string, onResponse: () => void) =>
      channel.stream('etcdserverpb.Watch/Watch', encodeMessage([[1, encodeMessage([[1, key]])]]), onResponse),
    delete: (key: string) => call('KV/DeleteRange', [[1, key]]),
    deleteRange: (prefix: string) =>
      call('KV/DeleteRange', [
        [1, prefix],
        [2, toRangeEnd(prefix)],
      ]),
    leaseGrant: async (seconds: number): Promise<bigint> =>
      getInteger(await call('Lease/LeaseGrant', [[1, seconds]]), 2),
    /** Renews a lease once. A follower forwards the request to the leader. */
    leaseKeepAlive: (lease: bigint, deadlineMs?: number) => call('Lease/LeaseKeepAlive', [[1, lease]], deadlineMs),
    compact: (revision: bigint) =>
      call(
        'KV/Compact',
        [
          [1, revision],
          [2, true],
        ],
        10_000,
      ),
    /** Forces a backend commit, because etcd commits pending writes before it computes the hash. */
    hash: () => call('Maintenance/Hash', [], 20_000),
    defragment: () => call('Maintenance/Defragment', [], 20_000),
    authenticate: async (user: string, password: string) =>
      getString(
        await call('Auth/Authenticate', [
          [1, user],
          [2, password],
        ]),
        2,
      ),
    userAdd: (user: string, password: string) =>
      call('Auth/UserAdd', [
        [1, user],
        [2, password],
      ]),
    roleAdd: (role: string) => call('Auth/RoleAdd', [[1, role]]),
    grantRole: (user: string, role: string) =>
      call('Auth/UserGrantRole', [
        [1, user],
        [2, role],
      ]),
    /** Lets a role read and write the keys that begin with `prefix`. */
    grantKeys: (role: string, prefix: string) => {
      const permission = encodeMessage([
        [1, 2],
        [2, prefix],
        [3, toRangeEnd(prefix)],
      ]);
      return call('Auth/RoleGrantPermission', [
        [1, role],
        [2, permission],
      ]);
    },
    authEnable: () => call('Auth/AuthEnable'),
    authDisable: () => call('Auth/AuthDisable'),
    close: () => channel.close(),
  };
}

function decodeStatus(message: Message): LabStatus {
  const header = getMessages(message, 1)[0] ?? new Map();
  const leader = getInteger(message, 4);
  return {
    clusterId: toHex(getInteger(header, 1)),
    memberId: toHex(getInteger(header, 2)),
    revision: getInteger(header, 3),
    version: getString(message, 2),
    dbSize: getInteger(message, 3),
    leader: leader === 0n ? undefined : toHex(leader),
    raftIndex: getInteger(message, 5),
    term: getInteger(message, 6),
    errors: getStrings(message, 8),
    isLearner: getInteger(message, 10) === 1n,
  };
}

function decodeMember(message: Message): LabListedMember {
  return {
    id: toHex(getInteger(message, 1)),
    name: getString(message, 2),
    peerUrls: getStrings(message, 3),
    clientUrls: getStrings(message, 4),
    isLearner: getInteger(message, 5) === 1n,
  };
}

function toHex(id: bigint): string {
  return id.toString(16);
}

/** Returns the range end for a prefix, whose last byte must not be 0xff. */
function toRangeEnd(prefix: string): Uint8Array {
  const bytes = Buffer.from(prefix);
  const last = bytes.length - 1;
  bytes[last] = (bytes[last] ?? 0) + 1;
  return bytes;
}
