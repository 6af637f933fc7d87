import { knownAlarms } from '../../model/sample/alarms.ts';
import { firstField, numberOf, textOf } from './fields.ts';
import { keyText } from './key-text.ts';

/** A revision as the key of an entry in the bucket `key`: its main number, and whether it deletes. Others are no revision. */
export function readRevision(key: Buffer): { readonly revision: number; readonly deletes: boolean } | undefined {
  if (key.length < 17 || key.length > 18 || key[8] !== 0x5f) return undefined;
  return { revision: readBigEndian(key, 0), deletes: key[17] === 0x74 };
}

/** The key that a revision belongs to: field 1 of its value, which comes first. The value itself is not looked at. */
export const keyOfRevision = (value: Uint8Array): Uint8Array | undefined => firstField(value);

/** What the bucket `meta` says, by the name of its entry. */
export type DatabaseMeta = {
  /** The last raft index and term that the database holds. */
  index?: number;
  term?: number;
  /** The revision up to which a compaction has ended. */
  compacted?: number;
  /** From 3.6 on. */
  storageVersion?: string;
};

/** ★ The entries of the bucket `meta`. */
const metaEntries: Readonly<Record<string, (value: Buffer) => DatabaseMeta>> = {
  consistent_index: (value) => ({ index: readBigEndian(value, 0) }),
  term: (value) => ({ term: readBigEndian(value, 0) }),
  finishedCompactRev: (value) => ({ compacted: readBigEndian(value, 0) }),
  storageVersion: (value) => ({ storageVersion: value.toString('utf8') }),
};

/** What one entry of the bucket `meta` says; nothing for an unknown or a broken one. */
export function readMetaEntry(key: Buffer, value: Buffer): DatabaseMeta {
  const name = key.toString('latin1');
  if (!Object.hasOwn(metaEntries, name) || (name !== 'storageVersion' && value.length < 8)) return {};
  return metaEntries[name]?.(value) ?? {};
}

export type StoredMember = { readonly id: string; readonly name: string; readonly learner: boolean };

/** An entry of the bucket `members`: its id in hex, and the member as JSON. */
export function readMember(key: Buffer, value: Buffer): StoredMember {
  const id = key.toString('latin1');
  try {
    const { name, isLearner } = JSON.parse(value.toString('utf8')) as { name?: unknown; isLearner?: unknown };
    return { id, name: typeof name === 'string' ? name : '', learner: isLearner === true };
  } catch {
    return { id, name: '', learner: false };
  }
}

/** The name of an alarm in the bucket `alarm`, whose keys are messages: member=1, alarm=2. */
export function readAlarm(key: Uint8Array): string {
  let alarm = 0;
  try {
    alarm = numberOf(key, 2) ?? 0;
  } catch {
    // An entry of another version: it is an alarm all the same.
  }
  return knownAlarms[alarm - 1] ?? `alarm ${alarm}`;
}

/** What the bucket `cluster` says: the version that all members have reached. */
export const readClusterVersion = (key: Buffer, value: Buffer): string | undefined =>
  key.toString('latin1') === 'clusterVersion' ? textOf(value) : undefined;

/** ★ Buckets whose keys are no text, and how each is named. */
const entryNames: Readonly<Record<string, (key: Buffer) => string | undefined>> = {
  key: (key) => {
    const stands = readRevision(key);
    return stands && `${stands.revision}_${readBigEndian(key, 9)}${stands.deletes ? 't' : ''}`;
  },
  lease: (key) => (key.length === 8 ? key.toString('hex') : undefined),
};

/** The name of an entry of any bucket, from its key alone: a revision as `812_0`, a lease as etcdctl prints it. */
export const entryName = (bucket: string, key: Buffer): string =>
  (Object.hasOwn(entryNames, bucket) ? entryNames[bucket]?.(key) : undefined) ?? keyText(key);

const readBigEndian = (bytes: Buffer, at: number): number =>
  bytes.readUInt32BE(at) * 2 ** 32 + bytes.readUInt32BE(at + 4);
