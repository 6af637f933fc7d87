import { formatAlarmType, readMetaEntry, readRevision } from '../../../etcd/files/database-entries.ts';
import { formatOptionalId, pickMemberFields, pickVersion } from '../../../etcd/files/member-fields.ts';
import { readNumberField, readUint64Field } from '../../../etcd/files/protobuf-fields.ts';
import type { EntryDetails } from '../../../model/stored/entry-details.ts';
import { tryOr } from '../../../system/try-or.ts';

export const isDecodedBucket = (bucket: string): boolean => Object.hasOwn(bucketDecoders, bucket);

/** Returns undefined for an unknown or malformed entry, which can belong to another program's database. */
export function decodeBucketEntry(bucket: string, key: Buffer, value: Buffer): EntryDetails | undefined {
  return isDecodedBucket(bucket) ? tryOr(() => bucketDecoders[bucket]?.(key, value), undefined) : undefined;
}

type Decoder = (key: Buffer, value: Buffer) => EntryDetails | undefined;

const byKey =
  (decoders: Readonly<Record<string, Decoder>>): Decoder =>
  (key, value) =>
    Object.hasOwn(decoders, key.toString()) ? decoders[key.toString()]?.(key, value) : undefined;

const byMemberId =
  (decode: (value: Buffer) => EntryDetails): Decoder =>
  (key, value) =>
    /^[\da-f]{1,16}$/.test(key.toString()) ? { memberId: key.toString(), ...decode(value) } : undefined;

const decodeRevision: Decoder = (_, value) => ({ revision: readRevision(value)?.revision });
const decodeVersion: Decoder = (_, value) => ({ version: pickVersion(value.toString()) });

/** Leaves out `authUsers`, which contains password hashes. */
const bucketDecoders: Readonly<Record<string, Decoder>> = {
  meta: byKey({
    consistent_index: readMetaEntry,
    term: readMetaEntry,
    scheduledCompactRev: decodeRevision,
    finishedCompactRev: decodeRevision,
    storageVersion: decodeVersion,
    confState: (_, value) => {
      // Quotes the IDs, because a double cannot hold 64 bits.
      const { voters, learners } = JSON.parse(value.toString().replace(/\d+/g, '"$&"'));
      const toHex = (ids: readonly string[] = []) => ids.map((id) => BigInt(id).toString(16));
      return { voters: toHex(voters), learners: toHex(learners) };
    },
  }),
  cluster: byKey({
    clusterVersion: decodeVersion,
    downgrade: (_, value) => {
      const { enabled, 'target-version': version } = JSON.parse(value.toString());
      return { enabled: enabled === true, version: pickVersion(version) };
    },
  }),
  auth: byKey({
    authEnabled: (_, value) => ({ enabled: value.readUInt8() === 1 }),
    authRevision: (_, value) => ({ revision: Number(value.readBigUInt64BE()) }),
  }),
  members: byMemberId((value) => {
    const member = JSON.parse(value.toString());
    return { learner: member.isLearner === true, ...pickMemberFields(member) };
  }),
  members_removed: byMemberId(() => ({})),
  lease: (key, value) =>
    key.length === 8
      ? { ttlSeconds: readNumberField(value, 2), remainingSeconds: readNumberField(value, 3) }
      : undefined,
  alarm: (key) => {
    return {
      alarm: formatAlarmType(readNumberField(key, 2) ?? 0),
      memberId: formatOptionalId(readUint64Field(key, 1)),
    };
  },
};
