import { knownAlarms } from '../../model/sample/field-values.ts';
import { escapeKey } from './keys.ts';
import { decodeUtf8, readFirstField, readNumberField } from './protobuf-fields.ts';

/** Parses a key of the `key` bucket into its main revision and tombstone flag. Returns undefined if it is malformed. */
export function readRevision(key: Buffer): { readonly revision: number; readonly isTombstone: boolean } | undefined {
  if (key.length < 17 || key.length > 18 || key[8] !== 0x5f) return undefined;
  return { revision: readBigEndian(key, 0), isTombstone: key[17] === 0x74 };
}

/** Returns the key (field 1) of a stored KeyValue without reading its value. */
export const readStoredKey = (value: Uint8Array): Uint8Array | undefined => readFirstField(value);

/** The contents of the `meta` bucket. */
export type DatabaseMeta = {
  /** The last raft index and term that the database holds. */
  index?: number;
  term?: number;
  /** The revision of the last finished compaction. */
  compacted?: number;
  /** Present since etcd 3.6. */
  storageVersion?: string;
};

const metaParsers: Readonly<Record<string, (value: Buffer) => DatabaseMeta>> = {
  consistent_index: (value) => ({ index: readBigEndian(value, 0) }),
  term: (value) => ({ term: readBigEndian(value, 0) }),
  finishedCompactRev: (value) => ({ compacted: readBigEndian(value, 0) }),
  storageVersion: (value) => ({ storageVersion: value.toString('utf8') }),
};

/** Returns an empty object for an unknown or malformed entry. */
export function readMetaEntry(key: Buffer, value: Buffer): DatabaseMeta {
  const name = key.toString('latin1');
  if (!Object.hasOwn(metaParsers, name) || (name !== 'storageVersion' && value.length < 8)) return {};
  return metaParsers[name]?.(value) ?? {};
}

export type MemberEntry = { readonly id: string; readonly name: string; readonly learner: boolean };

/** In the `members` bucket, the key is the hex ID and the value is JSON. */
export function readMember(key: Buffer, value: Buffer): MemberEntry {
  const id = key.toString('latin1');
  try {
    const { name, isLearner } = JSON.parse(value.toString('utf8')) as { name?: unknown; isLearner?: unknown };
    return { id, name: typeof name === 'string' ? name : '', learner: isLearner === true };
  } catch {
    return { id, name: '', learner: false };
  }
}

/** Returns the alarm's name. Keys of the `alarm` bucket are protobuf messages with member=1 and alarm=2. */
export function readAlarm(key: Uint8Array): string {
  let alarm = 0;
  try {
    alarm = readNumberField(key, 2) ?? 0;
  } catch {
    // An entry in an unknown format still counts as an alarm.
  }
  return formatAlarmType(alarm);
}

export const formatAlarmType = (type: number): string => knownAlarms[type - 1] ?? `alarm ${type}`;

/** Reads the version that all members have reached from an entry of the `cluster` bucket. */
export const readClusterVersion = (key: Buffer, value: Buffer): string | undefined =>
  key.toString('latin1') === 'clusterVersion' ? decodeUtf8(value) : undefined;

/** Formatters for the buckets that have binary keys. */
const keyFormatters: Readonly<Record<string, (key: Buffer) => string | undefined>> = {
  key: (key) => {
    const parsed = readRevision(key);
    return parsed && `${parsed.revision}_${readBigEndian(key, 9)}${parsed.isTombstone ? 't' : ''}`;
  },
  lease: (key) => (key.length === 8 ? key.toString('hex') : undefined),
};

/** Formats a revision as `812_0`, a lease ID as etcdctl does, and any other key as text. */
export const formatBucketKey = (bucket: string, key: Buffer): string =>
  (Object.hasOwn(keyFormatters, bucket) ? keyFormatters[bucket]?.(key) : undefined) ?? escapeKey(key);

const readBigEndian = (bytes: Buffer, offset: number): number =>
  bytes.readUInt32BE(offset) * 2 ** 32 + bytes.readUInt32BE(offset + 4);
