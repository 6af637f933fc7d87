import { closeSync, fstatSync, readdirSync, readSync } from 'node:fs';
import { openRegularFile } from '../../system/guarded-fs/direct-calls.ts';
import { forEachField, readNumberField, readUint64Field } from './protobuf-fields.ts';
import { createRecordParser, type RecordCheck, type WalRecord, walChunkBytes } from './record-parser.ts';

/** An open WAL file, which etcd can still be appending to. */
export type WalFile = {
  /** Returns undefined if there is no complete record yet. */
  readonly next: (check?: RecordCheck) => WalRecord | undefined;
  readonly getOffset: () => number;
  readonly seek: (to: number) => void;
  readonly isPartial: () => boolean;
  readonly getSize: () => number;
  /** Returns the offset of the first record that starts after `offset`. It reads all of the preallocated space. */
  readonly findRecordAfter: (offset: number) => number | undefined;
  readonly close: () => void;
};

/** Returns the file names in order. Each is `<sequence>-<first index>.wal`, with 16 hex digits per number. */
export const listWalFiles = (directory: string): string[] => readdirSync(directory).filter(isWalFile).toSorted();

export const isWalFile = (name: string): boolean => /^[0-9a-f]{16}-[0-9a-f]{16}\.wal$/.test(name);

export const parseFirstIndex = (name: string): number => Number.parseInt(name.slice(17, 33), 16);

/** Opens a WAL file for blocking reads, which only offline commands can afford. */
export function openWalFile(path: string): WalFile {
  const { fd } = openRegularFile(path);
  const parser = createRecordParser();

  const load = () => {
    // A damaged length can be any number.
    const isLargeRecord =
      parser.neededBytes() > walChunkBytes && parser.getOffset() + parser.neededBytes() <= fstatSync(fd).size;
    const buffer = parser.reserve(isLargeRecord ? parser.neededBytes() : walChunkBytes);
    parser.setFilled(readSync(fd, buffer, 0, buffer.length, parser.getOffset()));
  };

  return {
    next: (check: RecordCheck = 'verified'): WalRecord | undefined => {
      let record = parser.next(check);
      // The first read can reveal the length of a record that needs a larger buffer.
      for (let reads = 0; record === undefined && reads < 2; reads += 1) {
        load();
        record = parser.next(check);
      }
      return record;
    },
    getOffset: parser.getOffset,
    seek: parser.seek,
    isPartial: parser.isPartial,
    getSize: (): number => fstatSync(fd).size,
    findRecordAfter: (offset: number): number | undefined => findRecordStart(fd, offset),
    close: () => {
      parser.erase();
      closeSync(fd);
    },
  };
}

/** A raft entry: Type=1 (0 for a request), Term=2, Index=3, Data=4. */
export type RaftEntry = {
  readonly type: number;
  readonly term: number;
  readonly index: number;
  readonly data: Uint8Array;
};

/** Throws if the record's data is malformed. */
export function readRaftEntry(record: Uint8Array): RaftEntry {
  let [type, term, index] = [0, 0, 0];
  let data: Uint8Array = record.subarray(0, 0);
  forEachField(record, (number, value) => {
    if (typeof value !== 'number') data = value;
    else if (number === 1) type = value;
    else if (number === 2) term = value;
    else if (number === 3) index = value;
  });
  return { type, term, index, data };
}

/** The IDs are in hex, as etcd prints them. */
export type WalOwner = { readonly memberId: string; readonly clusterId: string };

/** A metadata record has node=1 and cluster=2. */
export function readWalOwner(metadata: Uint8Array): WalOwner {
  return { memberId: readUint64Field(metadata, 1).toString(16), clusterId: readUint64Field(metadata, 2).toString(16) };
}

/** A raft HardState has term=1 and commit=3. */
export const readHardState = (state: Uint8Array): { readonly term: number; readonly committed: number } => ({
  term: readNumberField(state, 1) ?? 0,
  committed: readNumberField(state, 3) ?? 0,
});

/** A snapshot record has index=1. */
export const readSnapshotIndex = (snapshot: Uint8Array): number => readNumberField(snapshot, 1) ?? 0;

/** Space to leave free on etcd's disk. etcd exits if it cannot write, and each new WAL file takes 64 MB. */
export const etcdReserveBytes = 256 * 1024 * 1024;

/** etcd preallocates this much. Once a file is full, etcd truncates it after its last record and starts the next. */
export const walSegmentBytes = 64_000_000;

const sectorBytes = 512;
const headerBytes = 8;
const maxScanBytes = 64 * 1024 * 1024;

/**
 * Says why etcd would treat the record as a torn write and truncate the WAL there: one of its sectors is all zeros
 * (`torn`), or the file ends inside it (`cut`). Returns `length` if such a record contains intact records, which means
 * that only its length is corrupt.
 */
export function detectTornRecord(path: string, offset: number): 'torn' | 'cut' | 'length' | undefined {
  using file = openRegularFile(path);
  const { fd, bytes } = file;
  const header = Buffer.alloc(headerBytes);
  if (readSync(fd, header, 0, headerBytes, offset) < headerBytes) return 'cut';
  const length = header.readUInt32LE(0) + (header.readUInt32LE(4) & 0xffffff) * 2 ** 32;
  const available = Math.min(length, bytes - offset - headerBytes);
  const data = Buffer.alloc(Math.min(available, maxScanBytes));
  readSync(fd, data, 0, data.length, offset + headerBytes);
  if (available === length && !hasZeroedSector(data, offset + headerBytes)) return undefined;
  if (hasIntactRecords(data)) return 'length';
  return available < length ? 'cut' : 'torn';
}

function hasZeroedSector(data: Buffer, offset: number): boolean {
  for (let from = 0; from < data.length;) {
    const to = from + sectorBytes - ((offset + from) % sectorBytes);
    if (data.subarray(from, to).every((byte) => byte === 0)) return true;
    from = to;
  }
  return false;
}

/** Looks for two consecutive records. Records are aligned to 8 bytes. */
function hasIntactRecords(data: Buffer): boolean {
  for (let offset = 0; offset + headerBytes < data.length; offset += 8) {
    const next = findRecordEnd(data, offset);
    if (next !== undefined && findRecordEnd(data, next) !== undefined) return true;
  }
  return false;
}

/** Returns undefined if no record starts at this offset. A record starts with type=1 and crc=2. */
function findRecordEnd(data: Buffer, offset: number, limit: number = data.length): number | undefined {
  if (data[offset + headerBytes] !== 0x08) return undefined;
  const [type = 0, next] = [data[offset + headerBytes + 1], data[offset + headerBytes + 2]];
  if (next !== 0x10 || type < 1 || type > 5 || data.readUIntLE(offset + 4, 3) !== 0) return undefined;
  const length = data.readUInt32LE(offset);
  const padding = (data[offset + 7] ?? 0) & 7;
  const end = offset + headerBytes + length + padding;
  return length > 0 && end % 8 === 0 && end <= limit ? end : undefined;
}

function findRecordStart(fd: number, after: number): number | undefined {
  const { size } = fstatSync(fd);
  // Chunks overlap, so that one of them has the start of a record in full.
  const chunk = Buffer.alloc(walChunkBytes + 2 * headerBytes);
  const zeros = Buffer.alloc(chunk.length);
  for (let from = after - (after % 8) + 8; from < Math.min(size, after + maxScanBytes); from += walChunkBytes) {
    const data = chunk.subarray(0, readSync(fd, chunk, 0, chunk.length, from));
    if (data.equals(zeros)) continue;
    for (let offset = 0; offset < Math.min(data.length, walChunkBytes); offset += 8)
      if (findRecordEnd(data, offset, size - from) !== undefined) return from + offset;
  }
  return undefined;
}
