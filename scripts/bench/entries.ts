import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatInteger } from '../../src/model/basics/format.ts';
import { type LoggedRecord, logBytes } from '../../test/collector/etcd-files/write-log.ts';
import { storedAsProtobuf } from '../../test/lab/kubernetes-object.ts';
import { encodeMessage, type Field } from '../../test/lab/protobuf.ts';
import { step } from '../steps.ts';
import type { Figure } from './figure.ts';
import { wholeRun } from './whole-run.ts';

/** Of 4 kB each they fill a file of 64 MB. etcd keeps five such files. */
const entriesInFile = 16_000;

/** Searches in a log of the usual size, and in one of ten times that. */
export async function* entries(): AsyncGenerator<Figure> {
  for (const files of [5, 50]) {
    const directory = mkdtempSync(join(tmpdir(), 'etcdoc-bench-'));
    const count = files * entriesInFile;
    const log = `${formatInteger(count)} entries in ${files} files`;
    try {
      await step(`  a log of ${log}`, async () => writeLog(directory, files));
      const deletes = ['--key', keyOf(0), '--kind', 'delete'];
      yield* await wholeRun(`${log}, the deletes of one key`, ['entries', directory, ...deletes], files + 1);
      yield* await wholeRun(`${log}, all as JSON`, ['entries', directory, '-o', 'json'], count);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }
}

function writeLog(directory: string, files: number): void {
  const hex = (value: number) => value.toString(16).padStart(16, '0');
  let crc = 0;
  for (let file = 0; file < files; file += 1) {
    const first = file * entriesInFile + 1;
    const records = Array.from({ length: entriesInFile }, (_, at): LoggedRecord[] => [
      { entry: first + at, data: Buffer.from(requestAt(first + at)) },
      { committed: first + at },
    ]);
    const written = logBytes(records.flat(), crc);
    writeFileSync(join(directory, `${hex(file)}-${hex(first)}.wal`), written.bytes);
    crc = written.crc;
  }
}

const keyOf = (index: number): string => `/registry/pods/shop/web-${index % entriesInFile}`;
const message = (...fields: Field[]): Uint8Array => encodeMessage(fields);

/** Twenty writes a second, of which one is a delete. */
function requestAt(index: number): Uint8Array {
  if (index % 20 === 0) return message([5, message([1, keyOf(index)])]);
  const managers = [{ name: 'kubelet', seconds: 1_700_000_000 + Math.floor(index / 20) }];
  const pod = storedAsProtobuf({ kind: 'Pod', name: 'web', managers, data: { filling: 'x'.repeat(3950) } });
  return message([4, message([1, keyOf(index)], [2, pod])]);
}
