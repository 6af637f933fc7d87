import { crc32c } from '../../../src/collector/etcd-files/crc32c.ts';
import { field, numberField } from './protobuf-fields.ts';

/** What one record of a log holds. */
export type LoggedRecord =
  | { readonly entry: number; readonly term?: number; readonly type?: number; readonly data?: Buffer }
  | { readonly committed: number; readonly term?: number }
  | { readonly snapshot: number }
  | { readonly member: number; readonly cluster: number };

/** A file of etcd's write-ahead log, with room for more behind the records; `crc` is the checksum that the file before ended with. */
export function logBytes(records: readonly LoggedRecord[], crc = 0): { readonly bytes: Buffer; readonly crc: number } {
  const frames = [frameOf(4, Buffer.alloc(0), crc)];
  let last = crc;
  for (const record of records) {
    const [type, data] = dataOf(record);
    last = crc32c(data, last);
    frames.push(frameOf(type, data, last));
  }
  return { bytes: Buffer.concat([...frames, Buffer.alloc(2048)]), crc: last };
}

function dataOf(record: LoggedRecord): [type: number, data: Buffer] {
  if ('entry' in record) {
    const { entry, term = 1, type = 0, data } = record;
    const numbers = [numberField(1, type), numberField(2, term), numberField(3, entry)];
    return [2, Buffer.concat([...numbers, ...(data === undefined ? [] : [field(4, data)])])];
  }
  if ('committed' in record)
    return [3, Buffer.concat([numberField(1, record.term ?? 1), numberField(3, record.committed)])];
  if ('snapshot' in record) return [5, numberField(1, record.snapshot)];
  return [1, Buffer.concat([numberField(1, record.member), numberField(2, record.cluster)])];
}

/** The length, with the number of padding bytes in its highest byte, and the record on 8 bytes. */
function frameOf(type: number, data: Buffer, crc: number): Buffer {
  const record = Buffer.concat([numberField(1, type), numberField(2, crc), field(3, data)]);
  const padding = (8 - (record.length % 8)) % 8;
  const head = Buffer.alloc(8);
  head.writeUInt32LE(record.length);
  head.writeUInt8(padding === 0 ? 0 : 0x80 | padding, 7);
  return Buffer.concat([head, record, Buffer.alloc(padding)]);
}

/** The request of a put. */
export const putRequest = (key: string, value: string): Buffer =>
  field(4, Buffer.concat([field(1, Buffer.from(key)), field(2, Buffer.from(value))]));
