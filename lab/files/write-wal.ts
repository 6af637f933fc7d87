import { crc32c } from '../../src/etcd/files/crc32c.ts';
import { encodeBytesField, encodeNumberField } from './protobuf-fields.ts';

export type WalRecordSpec =
  | { readonly entry: number; readonly term?: number; readonly type?: number; readonly data?: Buffer }
  | { readonly committed: number; readonly term?: number }
  | { readonly snapshot: number }
  | { readonly member: number; readonly cluster: number };

/** Encodes a WAL file, with preallocated space after the records. `crc` is the last checksum of the previous file. */
export function encodeWal(
  records: readonly WalRecordSpec[],
  crc = 0,
): { readonly bytes: Buffer; readonly crc: number } {
  const frames = [encodeFrame(4, Buffer.alloc(0), crc)];
  let lastCrc = crc;
  for (const record of records) {
    const [type, data] = encodeRecord(record);
    lastCrc = crc32c(data, lastCrc);
    frames.push(encodeFrame(type, data, lastCrc));
  }
  return { bytes: Buffer.concat([...frames, Buffer.alloc(2048)]), crc: lastCrc };
}

function encodeRecord(record: WalRecordSpec): [type: number, data: Buffer] {
  if ('entry' in record) {
    const { entry, term = 1, type = 0, data } = record;
    const numbers = [encodeNumberField(1, type), encodeNumberField(2, term), encodeNumberField(3, entry)];
    return [2, Buffer.concat([...numbers, ...(data === undefined ? [] : [encodeBytesField(4, data)])])];
  }
  if ('committed' in record)
    return [3, Buffer.concat([encodeNumberField(1, record.term ?? 1), encodeNumberField(3, record.committed)])];
  if ('snapshot' in record) return [5, encodeNumberField(1, record.snapshot)];
  return [1, Buffer.concat([encodeNumberField(1, record.member), encodeNumberField(2, record.cluster)])];
}

/**
 * A frame is the length, with the padding size in its top byte, and then the record padded to a multiple of 8 bytes.
 */
function encodeFrame(type: number, data: Buffer, crc: number): Buffer {
  const record = Buffer.concat([encodeNumberField(1, type), encodeNumberField(2, crc), encodeBytesField(3, data)]);
  const padding = (8 - (record.length % 8)) % 8;
  const header = Buffer.alloc(8);
  header.writeUInt32LE(record.length);
  header.writeUInt8(padding === 0 ? 0 : 0x80 | padding, 7);
  return Buffer.concat([header, record, Buffer.alloc(padding)]);
}

/** Encodes an InternalRaftRequest that holds a put. */
export const encodePut = (key: string, value: string): Buffer =>
  encodeBytesField(4, Buffer.concat([encodeBytesField(1, Buffer.from(key)), encodeBytesField(2, Buffer.from(value))]));
