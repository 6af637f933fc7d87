import type { EntryDetails } from '../../model/stored/entry-details.ts';
import { getNested, tryParseJson } from '../../util/json.ts';
import { formatAlarmType } from './database-entries.ts';
import { formatOptionalId, pickMemberFields, pickVersion } from './member-fields.ts';
import {
  decodeUtf8,
  forEachField,
  readBytesField,
  readNumberField,
  readStringField,
  readUint64Field,
} from './protobuf-fields.ts';
import type { RaftEntry } from './wal-file.ts';

/** Decodes an entry that writes no key. Returns undefined if it has no details or is malformed. */
export function decodeRequestDetails({ type, term, data }: RaftEntry): EntryDetails | undefined {
  try {
    // etcd never proposes a ConfChangeV2, which has type 2.
    if (type !== 0) return type === 1 ? decodeMemberChange(data) : undefined;
    if (data.length === 0) return { term };
    // Only in a v2 request is field 5 a number.
    if (readNumberField(data, 5) !== undefined) return decodeV2Request(data);
    let details: EntryDetails | undefined;
    forEachField(data, (field, request) => {
      const action = authActions[field];
      if (typeof request !== 'number') details ??= action ? { action } : requestDecoders[field]?.(request);
    });
    return details;
  } catch {
    return undefined;
  }
}

/** Matches the output of etcdctl. */
export const formatLeaseId = (id: bigint): string | undefined => formatOptionalId(id)?.padStart(16, '0');

/** In the order of raft's ConfChangeType. The last one adds a learner. */
const memberActions = ['add', 'remove', 'update', 'add'];

/** A ConfChange has type=2, member=3 and context=4. Only the context distinguishes a promotion from an addition. */
function decodeMemberChange(change: Uint8Array): EntryDetails {
  const type = readNumberField(change, 2) ?? 0;
  const context = tryParseJson(readStringField(change, 4));
  const action = getNested(context, 'isPromote') === true ? 'promote' : memberActions[type];
  const learner = action === 'add' ? type === 3 : undefined;
  return { action, memberId: formatOptionalId(readUint64Field(change, 3)), learner, ...pickMemberFields(context) };
}

/** A v2 request has path=3 and value=4. Other paths hold client data. */
function decodeV2Request(request: Uint8Array): EntryDetails | undefined {
  const path = readStringField(request, 3);
  if (path === '/0/version') return { version: pickVersion(readStringField(request, 4)) };
  const [, memberId] = /^\/0\/members\/([\da-f]{1,16})\/attributes$/.exec(path) ?? [];
  return memberId ? { memberId, ...pickMemberFields(tryParseJson(readStringField(request, 4))) } : undefined;
}

/** By field number in InternalRaftRequest. */
const requestDecoders: Readonly<Record<number, (request: Uint8Array) => EntryDetails>> = {
  7: (compaction) => ({ revision: readSigned(compaction, 1) }),
  8: (grant) => ({ ttlSeconds: readSigned(grant, 1) }),
  10: (alarm) => {
    const type = readNumberField(alarm, 3);
    return {
      action: ['list', 'raise', 'disarm'][readNumberField(alarm, 1) ?? 0],
      alarm: type ? formatAlarmType(type) : undefined,
      memberId: formatOptionalId(readUint64Field(alarm, 2)),
    };
  },
  11: (checkpoints) => ({
    leases: readRepeated(checkpoints, 1).flatMap((checkpoint) => formatLeaseId(readUint64Field(checkpoint, 1)) ?? []),
  }),
  1300: (cluster) => ({ version: pickVersion(readStringField(cluster, 1)) }),
  1301: (member) => {
    const attributes = readBytesField(member, 2) ?? new Uint8Array();
    const [name, clientURLs] = [readStringField(attributes, 1), readRepeated(attributes, 2).map(decodeUtf8)];
    return { memberId: formatOptionalId(readUint64Field(member, 1)), ...pickMemberFields({ name, clientURLs }) };
  },
  1302: (downgrade) => ({
    enabled: readNumberField(downgrade, 1) === 1,
    version: pickVersion(readStringField(downgrade, 2)),
  }),
};

/** Auth requests contain passwords and tokens, so only their field number is read. */
const authActions: Readonly<Record<number, string>> = {
  1000: 'auth enable',
  1011: 'auth disable',
  1012: 'authenticate',
  1013: 'auth status',
  1100: 'user add',
  1101: 'user delete',
  1102: 'user get',
  1103: 'user passwd',
  1104: 'user grant-role',
  1105: 'user revoke-role',
  1106: 'user list',
  1107: 'role list',
  1200: 'role add',
  1201: 'role delete',
  1202: 'role get',
  1203: 'role grant-permission',
  1204: 'role revoke-permission',
};

const readSigned = (message: Uint8Array, field: number): number =>
  Number(BigInt.asIntN(64, readUint64Field(message, field)));

function readRepeated(message: Uint8Array, field: number): Uint8Array[] {
  const values: Uint8Array[] = [];
  forEachField(message, (number, value) => {
    if (number === field && typeof value !== 'number') values.push(value);
  });
  return values;
}
