import { closeSync, fstatSync, readdirSync, readSync } from 'node:fs';
import { openRegular } from '../../system/regular-file.ts';
import { readMessage, unsigned64 } from '../wire/grpc/answers.ts';
import { crc32c } from './crc32c.ts';
import { eachField, numberOf } from './fields.ts';

/** ★ What the records of etcd's log are, by their type. */
const recordTypes = { 1: 'metadata', 2: 'entry', 3: 'state', 4: 'crc', 5: 'snapshot' } as const;

type RecordType = (typeof recordTypes)[keyof typeof recordTypes];

/** One record. `data` is valid until the next one is read. */
export type LogRecord = { readonly type: RecordType | 'unknown'; readonly data: Uint8Array; readonly at: number };

/** A file of etcd's write-ahead log, which may still be written. */
export type LogFile = ReturnType<typeof openLogFile>;

const head = 8;
const chunkBytes = 256 * 1024;
/** etcd refuses requests of more than 1.5 MiB unless it is told otherwise. A longer record is a broken one. */
const longestRecord = 256 * 1024 * 1024;

/** The files of a log in their order: `<number>-<first index>.wal`, 16 hex digits each. */
export const logFilesIn = (directory: string): string[] => readdirSync(directory).filter(isLogFile).toSorted();

export const isLogFile = (name: string): boolean => /^[0-9a-f]{16}-[0-9a-f]{16}\.wal$/.test(name);

/** The index with which a file of this name begins. */
export const firstIndexOf = (name: string): number => Number.parseInt(name.slice(17, 33), 16);

/** Opens a log file for reading. Throws when it cannot be opened. */
export function openLogFile(path: string) {
  const { handle } = openRegular(path);
  let buffer = Buffer.alloc(chunkBytes);
  /** What of the file is in the buffer, and the place of the next record. */
  let [from, held, at] = [0, 0, 0];
  let crc = 0;
  let partial = false;

  /** The bytes at the next place, when the file has so many. What was read at the end of the file is read anew: it may have been written since. */
  const peek = (length: number, anew: boolean): Buffer | undefined => {
    if (anew || at < from || at + length > from + held) {
      if (length > buffer.length) {
        // A broken length may be any number.
        if (at + length > fstatSync(handle).size) return undefined;
        forget();
        buffer = Buffer.alloc(length);
      }
      from = at;
      held = readSync(handle, buffer, 0, buffer.length, at);
    }
    return at + length > from + held ? undefined : buffer.subarray(at - from, at - from + length);
  };

  const forget = () => {
    // Beyond what is held, there may be more from before.
    buffer.fill(0);
    held = 0;
  };

  const readAt = (anew: boolean, verify: boolean): LogRecord | undefined => {
    const start = peek(head, anew);
    const high = start?.readUInt32LE(4) ?? 0;
    const length = (start?.readUInt32LE(0) ?? 0) + (high & 0xffffff) * 2 ** 32;
    if (length === 0) return undefined;
    partial = true;
    const frame = length > longestRecord ? undefined : peek(head + length, false);
    const record = frame && readRecord(frame.subarray(head), at);
    if (record === undefined || (verify && record.type !== 'crc' && crc32c(record.data, crc) !== record.crc))
      return undefined;
    partial = false;
    crc = record.crc;
    // The top byte has its highest bit set when so many bytes of padding follow.
    const top = high >>> 24;
    at += head + length + (top & 0x80 ? top & 7 : 0);
    return record;
  };

  return {
    /**
     * The next record; undefined where there is none yet. A record that is there in part, as while etcd writes it, is tried again the next time.
     * Without `verify` its checksum is not computed.
     */
    next: (verify: boolean = true) => {
      partial = false;
      return readAt(false, verify) ?? readAt(true, verify);
    },
    /** The place of the next record. */
    at: () => at,
    /** Whether something stands there that is no whole record: one that is being written, or a broken one. */
    isPartial: () => partial,
    /** Whether `path` still leads to this file. */
    file: { inode: fstatSync(handle).ino, size: () => fstatSync(handle).size },
    /** Overwrites what of the file is in memory: values of the cluster are in it. */
    forget,
    close: () => {
      forget();
      closeSync(handle);
    },
  };
}

/** A record: type=1, crc=2, data=3. Undefined when these bytes are none. */
function readRecord(bytes: Uint8Array, at: number): (LogRecord & { readonly crc: number }) | undefined {
  let [type, crc] = [0, 0];
  let data: Uint8Array = bytes.subarray(0, 0);
  try {
    eachField(bytes, (number, value) => {
      if (typeof value !== 'number') data = value;
      else if (number === 1) type = value;
      else if (number === 2) crc = value;
    });
  } catch {
    return undefined;
  }
  return { type: recordTypes[type as keyof typeof recordTypes] ?? 'unknown', data, crc, at };
}

/** A raft entry: Type=1 (0 for a request), Term=2, Index=3, Data=4. */
export type Entry = { readonly type: number; readonly term: number; readonly index: number; readonly data: Uint8Array };

/** The entry in the data of a record. Throws when it is none. */
export function readEntry(record: Uint8Array): Entry {
  let [type, term, index] = [0, 0, 0];
  let data: Uint8Array = record.subarray(0, 0);
  eachField(record, (number, value) => {
    if (typeof value !== 'number') data = value;
    else if (number === 1) type = value;
    else if (number === 2) term = value;
    else if (number === 3) index = value;
  });
  return { type, term, index, data };
}

/** Whose log it is: the ids of the member and of its cluster, in hex as etcd prints them. */
export type LogOwner = { readonly memberId: string; readonly clusterId: string };

/** The owner in the data of a metadata record: node=1, cluster=2. */
export function readLogOwner(metadata: Uint8Array): LogOwner {
  const { node, cluster } = readMessage({ node: unsigned64(1), cluster: unsigned64(2) }, metadata);
  return { memberId: node.toString(16), clusterId: cluster.toString(16) };
}

/** The state of raft: term=1, commit=3. */
export const readState = (state: Uint8Array): { readonly term: number; readonly committed: number } => ({
  term: numberOf(state, 1) ?? 0,
  committed: numberOf(state, 3) ?? 0,
});

/** The snapshot that a record of the log names: index=1. */
export const readSnapshotIndex = (snapshot: Uint8Array): number => numberOf(snapshot, 1) ?? 0;
