import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeProtobufObject } from '../../lab/clients/kubernetes-object.ts';
import { encodeMessage, type Field } from '../../lab/clients/protobuf.ts';
import { encodeWal, type WalRecordSpec } from '../../lab/files/write-wal.ts';
import { formatInteger } from '../../src/util/format.ts';
import { step } from '../shared/steps.ts';
import { measureRun } from './measure-run.ts';
import type { Measurement } from './measurement.ts';

/** At 4 kB each, these entries fill a 64 MB WAL segment. etcd retains five segments. */
const entriesPerSegment = 16_000;

/** Measures searches in a WAL of the default size and in one ten times as large. */
export async function* benchEntries(): AsyncGenerator<Measurement> {
  for (const files of [5, 50]) {
    const directory = mkdtempSync(join(tmpdir(), 'etcdoc-bench-'));
    const count = files * entriesPerSegment;
    const label = `${formatInteger(count)} entries in ${files} files`;
    try {
      await step(`  a log of ${label}`, async () => writeWal(directory, files));
      const deletes = ['--key', buildKey(0), '--kind', 'delete'];
      yield* await measureRun(`${label}, the deletes of one key`, ['entries', directory, ...deletes], files + 1);
      yield* await measureRun(`${label}, all as JSON`, ['entries', directory, '-o', 'json'], count);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }
}

function writeWal(directory: string, files: number): void {
  const toHex = (value: number) => value.toString(16).padStart(16, '0');
  let crc = 0;
  for (let file = 0; file < files; file += 1) {
    const first = file * entriesPerSegment + 1;
    const records = Array.from({ length: entriesPerSegment }, (_, index): WalRecordSpec[] => [
      { entry: first + index, data: Buffer.from(encodeRequest(first + index)) },
      { committed: first + index },
    ]);
    const written = encodeWal(records.flat(), crc);
    writeFileSync(join(directory, `${toHex(file)}-${toHex(first)}.wal`), written.bytes);
    crc = written.crc;
  }
}

const buildKey = (index: number): string => `/registry/pods/shop/web-${index % entriesPerSegment}`;
const message = (...fields: Field[]): Uint8Array => encodeMessage(fields);

/** Simulates twenty writes per second, one of which is a delete. */
function encodeRequest(index: number): Uint8Array {
  if (index % 20 === 0) return message([5, message([1, buildKey(index)])]);
  const managers = [{ name: 'kubelet', seconds: 1_700_000_000 + Math.floor(index / 20) }];
  const pod = encodeProtobufObject({ kind: 'Pod', name: 'web', managers, data: { filling: 'x'.repeat(3950) } });
  return message([4, message([1, buildKey(index)], [2, pod])]);
}
