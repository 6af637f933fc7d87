import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeProtobufObject } from '../../../lab/clients/kubernetes-object.ts';
import { encodeMessage, type Field } from '../../../lab/clients/protobuf.ts';
import { encodeWal, type WalRecordSpec } from '../../../lab/files/write-wal.ts';

/** At 4 kB each, these entries fill a 64 MB WAL segment. etcd retains five segments. */
export const entriesPerSegment = 16_000;

/** Writes `count` entries of 4 kB, in files of the size that etcd uses. */
export function writeWal(directory: string, count: number): void {
  const toHex = (value: number) => value.toString(16).padStart(16, '0');
  let crc = 0;
  for (let file = 0; file * entriesPerSegment < count; file += 1) {
    const first = file * entriesPerSegment + 1;
    const records = Array.from(
      { length: Math.min(entriesPerSegment, count - first + 1) },
      (_, index): WalRecordSpec[] => [
        { entry: first + index, data: Buffer.from(encodeRequest(first + index)) },
        { committed: first + index },
      ],
    );
    const written = encodeWal(records.flat(), crc);
    writeFileSync(join(directory, `${toHex(file)}-${toHex(first)}.wal`), written.bytes);
    crc = written.crc;
  }
}

export const buildPodKey = (index: number): string => `/registry/pods/shop/web-${index % entriesPerSegment}`;
const message = (...fields: Field[]): Uint8Array => encodeMessage(fields);

export const getEntrySeconds = (index: number): number => 1_700_000_000 + Math.floor(index / 20);

/** Simulates twenty writes per second, one of which is a delete. */
function encodeRequest(index: number): Uint8Array {
  if (index % 20 === 0) return message([5, message([1, buildPodKey(index)])]);
  const managers = [{ name: 'kubelet', seconds: getEntrySeconds(index) }];
  const pod = encodeProtobufObject({ kind: 'Pod', name: 'web', managers, data: { filling: 'x'.repeat(3950) } });
  return message([4, message([1, buildPodKey(index)], [2, pod])]);
}
