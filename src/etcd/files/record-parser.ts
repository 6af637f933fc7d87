import { crc32c } from './crc32c.ts';
import { forEachField } from './protobuf-fields.ts';

const recordTypes = { 1: 'metadata', 2: 'entry', 3: 'state', 4: 'crc', 5: 'snapshot' } as const;

type RecordType = (typeof recordTypes)[keyof typeof recordTypes];

/** `data` is only valid until the next record is read. `crc` covers the data of all records so far. */
export type WalRecord = {
  readonly type: RecordType | 'unknown';
  readonly data: Uint8Array;
  readonly offset: number;
  readonly crc: number;
  readonly previousCrc: number;
};

/** Whether a reader verifies the checksum of a record. */
export type RecordCheck = 'verified' | 'unverified';

export const hasValidChecksum = ({ type, data, crc, previousCrc }: WalRecord): boolean =>
  type === 'crc' || crc32c(data, previousCrc) === crc;

const headerBytes = 8;
export const walChunkBytes = 256 * 1024;
/** etcd limits requests to 1.5 MiB by default, so a record longer than this is corrupt. */
const maxRecordBytes = 256 * 1024 * 1024;

/**
 * Parses the records of one WAL file without doing I/O. The caller reads the file at `getOffset()` into `reserve()`,
 * and then calls `setFilled()`.
 */
export function createRecordParser() {
  let buffer = Buffer.alloc(walChunkBytes);
  /** The file offset of the buffer, the number of valid bytes in it, and the offset of the next record. */
  let [bufferStart, buffered, offset] = [0, 0, 0];
  /** How much of the buffer has been written since it was last erased. */
  let dirtyBytes = 0;
  let crc = 0;
  let partial = false;
  let needed = 0;

  const hasBytes = (length: number): boolean => {
    needed = offset + length > bufferStart + buffered ? length : 0;
    return needed === 0;
  };

  const erase = () => {
    buffer.fill(0, 0, dirtyBytes);
    [buffered, dirtyBytes] = [0, 0];
  };

  return {
    /** Returns undefined if the buffer holds no complete, valid record. */
    next: (check: RecordCheck): WalRecord | undefined => {
      partial = false;
      if (!hasBytes(headerBytes)) return undefined;
      const start = offset - bufferStart;
      const high = buffer.readUInt32LE(start + 4);
      const length = buffer.readUInt32LE(start) + (high & 0xffffff) * 2 ** 32;
      if (length === 0) return undefined;
      partial = true;
      if (length > maxRecordBytes || !hasBytes(headerBytes + length)) return undefined;
      const record = readRecord(buffer.subarray(start + headerBytes, start + headerBytes + length), offset, crc);
      if (record === undefined || (check === 'verified' && !hasValidChecksum(record))) return undefined;
      partial = false;
      crc = record.crc;
      // If the highest bit is set, the top byte holds the length of the padding.
      const top = high >>> 24;
      offset += headerBytes + length + (top & 0x80 ? top & 7 : 0);
      return record;
    },
    /** The offset of the next record. */
    getOffset: () => offset,
    /** Continues at another record. Its checksum cannot be verified, because that needs the record before it. */
    seek: (to: number): void => {
      [offset, bufferStart, buffered] = [to, to, 0];
    },
    /** Whether `next` stopped at an incomplete record: one that is being written, or a damaged one. */
    isPartial: () => partial,
    /** The bytes needed from `getOffset()` if `next` stopped at the end of the buffer, otherwise 0. */
    neededBytes: () => needed,
    /** Discards the buffered bytes and returns space for `length` new ones. */
    reserve: (length: number): Buffer => {
      if (length > buffer.length) {
        erase();
        buffer = Buffer.alloc(length);
      }
      [bufferStart, buffered, dirtyBytes] = [offset, 0, Math.max(dirtyBytes, length)];
      return buffer.subarray(0, length);
    },
    setFilled: (count: number): void => {
      buffered = count;
    },
    /** Zeroes the buffer, because it holds cluster data. */
    erase,
  };
}

/** A record: type=1, crc=2, data=3. Returns undefined if the bytes are not a valid record. */
function readRecord(bytes: Uint8Array, offset: number, previousCrc: number): WalRecord | undefined {
  let [type, crc] = [0, 0];
  let data: Uint8Array = bytes.subarray(0, 0);
  try {
    forEachField(bytes, (number, value) => {
      if (typeof value !== 'number') data = value;
      else if (number === 1) type = value;
      else if (number === 2) crc = value;
    });
  } catch {
    return undefined;
  }
  return { type: recordTypes[type as keyof typeof recordTypes] ?? 'unknown', data, crc, previousCrc, offset };
}
