import { crc32c } from './crc32c.ts';
import { eachField } from './fields.ts';

/** ★ The record types of etcd's WAL. */
const recordTypes = { 1: 'metadata', 2: 'entry', 3: 'state', 4: 'crc', 5: 'snapshot' } as const;

type RecordType = (typeof recordTypes)[keyof typeof recordTypes];

/** One record. `data` is valid until the next one is read. */
export type LogRecord = { readonly type: RecordType | 'unknown'; readonly data: Uint8Array; readonly at: number };

const head = 8;
export const chunkBytes = 256 * 1024;
/** etcd refuses requests of more than 1.5 MiB unless it is told otherwise. A longer record is a broken one. */
const longestRecord = 256 * 1024 * 1024;

/** Parses the records of one WAL file. It does no I/O: the caller reads the file at `at()` into `reserve()`, and then calls `filled()`. */
export function createRecordParser() {
  let buffer = Buffer.alloc(chunkBytes);
  /** The file offset of the buffer, the number of valid bytes in it, and the offset of the next record. */
  let [from, held, at] = [0, 0, 0];
  /** How much of the buffer has been written since it was last erased. */
  let used = 0;
  let crc = 0;
  let partial = false;
  let needed = 0;

  const hasBytes = (length: number): boolean => {
    needed = at + length > from + held ? length : 0;
    return needed === 0;
  };

  const forget = () => {
    buffer.fill(0, 0, used);
    [held, used] = [0, 0];
  };

  return {
    /** The next record; undefined if the buffer holds no complete and valid one. Without `verify`, its checksum is not computed. */
    next: (verify: boolean): LogRecord | undefined => {
      partial = false;
      if (!hasBytes(head)) return undefined;
      const start = at - from;
      const high = buffer.readUInt32LE(start + 4);
      const length = buffer.readUInt32LE(start) + (high & 0xffffff) * 2 ** 32;
      if (length === 0) return undefined;
      partial = true;
      if (length > longestRecord || !hasBytes(head + length)) return undefined;
      const record = readRecord(buffer.subarray(start + head, start + head + length), at);
      if (record === undefined || (verify && record.type !== 'crc' && crc32c(record.data, crc) !== record.crc))
        return undefined;
      partial = false;
      crc = record.crc;
      // If the highest bit is set, the top byte holds the length of the padding.
      const top = high >>> 24;
      at += head + length + (top & 0x80 ? top & 7 : 0);
      return record;
    },
    /** The offset of the next record. */
    at: () => at,
    /** Whether `next` stopped at an incomplete record: one that is being written, or a damaged one. */
    isPartial: () => partial,
    /** If `next` stopped at the end of the buffer, the number of bytes that it needs from `at()` on. Otherwise 0. */
    needed: () => needed,
    /** Discards the buffered bytes and returns room for `length` new ones. */
    reserve: (length: number): Buffer => {
      if (length > buffer.length) {
        forget();
        buffer = Buffer.alloc(length);
      }
      [from, held, used] = [at, 0, Math.max(used, length)];
      return buffer.subarray(0, length);
    },
    filled: (count: number): void => {
      held = count;
    },
    /** Erases the buffer, because it holds values of the cluster. */
    forget,
  };
}

/** A record: type=1, crc=2, data=3. Returns undefined if the bytes are not a valid record. */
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
