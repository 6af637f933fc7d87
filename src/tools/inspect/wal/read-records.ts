import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { WalRecord } from '../../../etcd/files/record-parser.ts';
import {
  detectTornRecord,
  openWalFile,
  parseFirstIndex,
  readHardState,
  readRaftEntry,
  type WalFile,
  walSegmentBytes,
} from '../../../etcd/files/wal-file.ts';
import { toDisposable } from '../../../system/disposable.ts';
import { tryOr } from '../../../system/try-or.ts';
import type { BrokenRecord } from '../model/wal.ts';

type BreakKind = BrokenRecord['kind'];

/** `add` returns false if a record's data does not match its type. */
export type WalVisitor = {
  readonly add: (record: WalRecord) => boolean;
  readonly onCorrupt: (file: string, offset: number, kind: BreakKind) => void;
};

type WalReadOptions = {
  /** etcd can be appending to the last file. */
  readonly isLive?: boolean | undefined;
  /** Later files can exist. */
  readonly isExcerpt?: boolean | undefined;
};

/** Yields the total bytes read after each record, and reports every break in the records. */
export function* readWalFiles(
  directory: string,
  files: readonly string[],
  visitor: WalVisitor,
  { isLive = false, isExcerpt = false }: WalReadOptions = {},
): Generator<number, number> {
  let bytes = 0;
  /** The end of the previous file, unless a break was reported there. */
  let previous: { readonly name: string; readonly offset: number; readonly crc: number } | undefined;
  for (const name of files) {
    const path = join(directory, name);
    using file = toDisposable(openWalFile(path));
    const isLast = name === files.at(-1);
    let last: WalRecord | undefined;
    let lastEntry: number | undefined;
    let hasBreak = false;
    const add = (record: WalRecord): boolean => {
      // Each file starts with the checksum of everything before it.
      if (record.offset === 0 && previous !== undefined && record.crc !== previous.crc)
        visitor.onCorrupt(previous.name, previous.offset, 'missing');
      last = record;
      if (record.type === 'entry') lastEntry = record.offset;
      return visitor.add(record);
    };
    const onCorrupt = (offset: number, kind: BreakKind): void => {
      last = undefined;
      hasBreak = true;
      // In a live WAL, the last record is still being written.
      if (!isLive || (kind !== 'torn' && kind !== 'cut')) visitor.onCorrupt(name, offset, kind);
    };
    const findBreak = () => (isLast ? findLastBreak(file, path, lastEntry) : findEarlierBreak(file));
    for (const fileBytes of readRecords(file, add, onCorrupt, findBreak)) yield bytes + fileBytes;
    const offset = file.getOffset();
    // etcd writes the header of a file before it gives the file its name.
    if (offset === 0 && !hasBreak) onCorrupt(0, 'empty');
    else if (isLast && last !== undefined && isCutOff(file, path, isExcerpt)) onCorrupt(offset, 'cut');
    previous = last && { name, offset, crc: last.crc };
    bytes += offset;
  }
  return bytes;
}

/** Whether the file lacks its preallocated space, or is full, so that another one should follow. */
function isCutOff(file: WalFile, path: string, isExcerpt: boolean): boolean {
  const freeBytes = file.getSize() - file.getOffset();
  if (freeBytes > 0) return freeBytes < 8;
  if (file.getOffset() >= walSegmentBytes) return !isExcerpt;
  // To repair a torn write, etcd truncates the file and keeps the original under this name.
  return !existsSync(`${path}.broken`);
}

/** `next` is the offset of the first record after a hole. */
type Break = { readonly kind: BreakKind; readonly next?: number };

/** Yields the offset after each record. `findBreak` returns undefined at the regular end of the file. */
function* readRecords(
  file: WalFile,
  add: (record: WalRecord) => boolean,
  onCorrupt: (offset: number, kind: BreakKind) => void,
  findBreak: () => Break | undefined,
): Generator<number, void> {
  for (;;) {
    const offset = file.getOffset();
    let record = file.next();
    const found = record === undefined ? findBreak() : undefined;
    // A running etcd can have written this record and later ones meanwhile.
    if (found !== undefined) record = file.next();
    if (record !== undefined) {
      if (!add(record)) onCorrupt(offset, 'checksum');
    } else if (found === undefined) return;
    else if (skipBreak(file, found)) onCorrupt(offset, found.kind);
    else return onCorrupt(offset, found.kind === 'checksum' ? 'end' : found.kind);
    yield file.getOffset();
  }
}

/** Later records can still be verified, because each record stores the CRC that the next one continues from. */
function skipBreak(file: WalFile, { kind, next }: Break): boolean {
  if (kind === 'hole' && next !== undefined) file.seek(next);
  else if (kind !== 'checksum') return false;
  return file.next('unverified') !== undefined;
}

function findEarlierBreak(file: WalFile): Break | undefined {
  if (file.isPartial()) return { kind: 'checksum' };
  const next = file.findRecordAfter(file.getOffset());
  return next === undefined ? undefined : { kind: 'hole', next };
}

/** etcd truncates the last file at zeros or at a torn record. That is harmless only within its last write. */
function findLastBreak(file: WalFile, path: string, lastEntry: number | undefined): Break | undefined {
  const kind = file.isPartial() ? (detectTornRecord(path, file.getOffset()) ?? 'checksum') : undefined;
  if (kind === 'checksum' || kind === 'length') return { kind };
  const next = file.findRecordAfter(file.getOffset());
  return next === undefined ? kind && { kind } : { kind: classifyRemainder(path, next, lastEntry), next };
}

/**
 * The sectors of a write reach the disk in any order, so a torn write can leave intact records behind the break. A
 * write has entries and then one hard state, which as a rule commits only entries of earlier writes. `next` and
 * `lastEntry` are the offsets of the first record after the break and of the last entry before it.
 */
function classifyRemainder(path: string, next: number, lastEntry: number | undefined): BreakKind {
  using file = toDisposable(openWalFile(path));
  const readAt = (offset: number | undefined) => {
    if (offset === undefined) return undefined;
    file.seek(offset);
    return file.next('unverified');
  };
  const entry = readAt(lastEntry);
  const lastIndex =
    entry === undefined ? parseFirstIndex(basename(path)) - 1 : tryOr(() => readRaftEntry(entry.data).index, 0);
  let [count, committed, hasEntry] = [0, 0, false];
  for (
    let record = readAt(next);
    record !== undefined;
    record = file.next('unverified') ?? readAt(file.findRecordAfter(file.getOffset()))
  ) {
    const { type, data } = record;
    count += 1;
    hasEntry ||= type === 'entry';
    if (type === 'state') committed = tryOr(() => readHardState(data).committed, 0);
    if (count > 1 && committed > lastIndex) return 'hole';
  }
  return count > 1 || hasEntry ? 'unconfirmed' : 'torn';
}
