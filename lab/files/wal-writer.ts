import { closeSync, ftruncateSync, mkdirSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { crc32c } from '../../src/etcd/files/crc32c.ts';
import { encodeMessage } from '../clients/protobuf.ts';

const preallocatedBytes = 256 * 1024;
const toHex = (number: number) => number.toString(16).padStart(16, '0');

/** Writes a WAL in etcd's format, for cases that etcd cannot produce on demand: truncated, corrupt or rewritten. */
export function createWalWriter(dataDir: string, clusterId = 0xc1n) {
  const directory = join(dataDir, 'member', 'wal');
  mkdirSync(directory, { recursive: true });
  let [sequence, crc, offset, handle] = [0, 0, 0, -1];

  const append = (bytes: Uint8Array) => {
    offset += writeSync(handle, bytes, 0, bytes.length, offset);
  };

  /** Returns a length-prefixed record, padded to a multiple of 8 bytes. */
  const encodeFrame = (type: number, data: Uint8Array): Buffer => {
    crc = crc32c(data, crc);
    const record = encodeMessage([
      [1, type],
      [2, crc],
      [3, data],
    ]);
    const padding = (8 - (record.length % 8)) % 8;
    const head = Buffer.alloc(8);
    head.writeUInt32LE(record.length, 0);
    head[7] = padding > 0 ? 0x80 | padding : 0;
    return Buffer.concat([head, record, Buffer.alloc(padding)]);
  };

  const close = () => {
    if (handle >= 0) closeSync(handle);
    handle = -1;
  };

  /** Starts the next segment. */
  const rotate = (firstIndex = 0) => {
    if (handle >= 0) ftruncateSync(handle, offset);
    close();
    handle = openSync(join(directory, `${toHex(sequence)}-${toHex(firstIndex)}.wal`), 'w');
    ftruncateSync(handle, preallocatedBytes);
    [sequence, offset] = [sequence + 1, 0];
    append(encodeFrame(4, new Uint8Array()));
    const metadata = [[1, 0xa1n] as const, [2, clusterId] as const];
    append(encodeFrame(1, encodeMessage(metadata)));
  };

  /** Returns the record for a put entry without writing it. */
  const encodePut = (index: number, key: string, value: string | Uint8Array = 'value'): Buffer => {
    const put = encodeMessage([
      [1, key],
      [2, value],
    ]);
    return encodeEntry(index, encodeMessage([[4, put]]));
  };

  const encodeEntry = (index: number, request: Uint8Array): Buffer => {
    const entry = encodeMessage([
      [1, 0],
      [2, 1],
      [3, index],
      [4, request],
    ]);
    return encodeFrame(2, entry);
  };

  rotate();
  return {
    append,
    encodePut,
    rotate,
    close,
    /** Writes the entry with which a member publishes its attributes, in the format of etcd 3.6. */
    announce(index: number, memberId: bigint) {
      const fields = [[100, encodeMessage([[1, 7]])] as const, [1301, encodeMessage([[1, memberId]])] as const];
      append(encodeEntry(index, encodeMessage(fields)));
    },
    put: (...entry: Parameters<typeof encodePut>) => append(encodePut(...entry)),
  };
}
