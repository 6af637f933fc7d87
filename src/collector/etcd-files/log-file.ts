import { closeSync, fstatSync, readdirSync, readSync } from 'node:fs';
import { openRegular } from '../../system/regular-file.ts';
import { readMessage, unsigned64 } from '../wire/grpc/answers.ts';
import { eachField, numberOf } from './fields.ts';
import { chunkBytes, createRecordParser, type LogRecord } from './record-parser.ts';

/** A file of etcd's write-ahead log, which may still be written. */
export type LogFile = ReturnType<typeof openLogFile>;

/** The files of a log in their order: `<number>-<first index>.wal`, 16 hex digits each. */
export const logFilesIn = (directory: string): string[] => readdirSync(directory).filter(isLogFile).toSorted();

export const isLogFile = (name: string): boolean => /^[0-9a-f]{16}-[0-9a-f]{16}\.wal$/.test(name);

/** The index with which a file of this name begins. */
export const firstIndexOf = (name: string): number => Number.parseInt(name.slice(17, 33), 16);

/** Opens a WAL file for blocking reads, which only offline commands can afford. Throws when it cannot be opened. */
export function openLogFile(path: string) {
  const { handle } = openRegular(path);
  const parser = createRecordParser();

  const load = () => {
    // A damaged length can be any number.
    const isPossible = parser.needed() > chunkBytes && parser.at() + parser.needed() <= fstatSync(handle).size;
    const buffer = parser.reserve(isPossible ? parser.needed() : chunkBytes);
    parser.filled(readSync(handle, buffer, 0, buffer.length, parser.at()));
  };

  return {
    /** The next record; undefined if there is no complete one yet. Without `verify`, its checksum is not computed. */
    next: (verify: boolean = true): LogRecord | undefined => {
      let record = parser.next(verify);
      // The first read can reveal the length of a record that needs a larger buffer.
      for (let reads = 0; record === undefined && reads < 2; reads += 1) {
        load();
        record = parser.next(verify);
      }
      return record;
    },
    at: parser.at,
    isPartial: parser.isPartial,
    close: () => {
      parser.forget();
      closeSync(handle);
    },
  };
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
