import { readSync } from 'node:fs';
import { type BoltMeta, pageHeaderBytes, readUint64 } from './meta.ts';

/** An in-memory part of a database. */
type BufferedPart = { readonly offset: number; readonly bytes: Buffer };

/** A file descriptor, the parts of a database that are in memory, or a function like `readBoltSource`. */
export type BoltSource = number | readonly BufferedPart[] | ((into: Buffer, length: number, offset: number) => number);

type PageFault = { readonly page: number; readonly text: string };

/** A page including its overflow pages. `bytes` is valid until the next page is read. */
export type BoltPage = {
  readonly kind: 'branch' | 'leaf' | 'freelist';
  readonly count: number;
  readonly bytes: Buffer;
};

/** Reads each page of a file at most once. */
export type BoltPages = {
  /** Marks a page as referenced. Returns false if it is out of range or already referenced. */
  readonly claim: (page: number) => boolean;
  readonly reportFault: (page: number, text: string) => void;
  /** Reports a fault and returns undefined if the page is corrupt. */
  readonly read: (page: number) => BoltPage | undefined;
  /** Counts every fault, but retains only the first few. */
  readonly faults: () => { count: number; first: PageFault[] };
  /** The number of pages read, including overflow pages. */
  readonly countRead: () => number;
};

const kindsByFlag: Readonly<Record<number, BoltPage['kind']>> = { 1: 'branch', 2: 'leaf', 16: 'freelist' };
const maxRetainedFaults = 10;
/** etcd limits requests to 1.5 MiB by default, and a page holds only a few values of that size. */
const maxOverflowBytes = 64 * 1024 * 1024;

const maxReadAheadBytes = 256 * 1024;

export function openPages(source: BoltSource, { pageBytes, pageCount }: BoltMeta, fileBytes: number): BoltPages {
  const pagesInFile = Math.min(pageCount, Math.ceil(fileBytes / pageBytes));
  /** One bit per referenced page. */
  const claimed = new Uint8Array(Math.ceil(pagesInFile / 8));
  const firstFaults: PageFault[] = [];
  let buffer = Buffer.alloc(maxReadAheadBytes);
  /** The file offset of the buffer, the number of valid bytes in it, and the size of the next read. */
  let [bufferStart, buffered, readAhead] = [0, 0, pageBytes];
  let [faultCount, pagesRead] = [0, 0];

  const reportFault = (page: number, text: string): void => {
    faultCount += 1;
    if (firstFaults.length < maxRetainedFaults) firstFaults.push({ page, text });
  };

  const claim = (page: number): boolean => {
    const [offset, bit] = [Math.floor(page / 8), 1 << (page % 8)];
    const bits = claimed[offset] ?? 0;
    if (page < 2 || page >= pageCount) reportFault(page, 'the page number is out of range');
    else if (page >= pagesInFile) reportFault(page, 'it is beyond the end of the file');
    else if (bits & bit) reportFault(page, 'it is referenced twice');
    else {
      claimed[offset] = bits | bit;
      return true;
    }
    return false;
  };

  const readBytes = (page: number, length: number): Buffer | undefined => {
    const offset = page * pageBytes;
    if (offset < bufferStart || offset + length > bufferStart + buffered) {
      // Double the read-ahead while access is sequential.
      readAhead = offset === bufferStart + buffered ? Math.min(readAhead * 2, maxReadAheadBytes) : pageBytes;
      const readLength = Math.max(length, readAhead);
      if (readLength > buffer.length) buffer = Buffer.alloc(readLength);
      bufferStart = offset;
      buffered = readBoltSource(source, buffer, readLength, offset);
    }
    return offset + length > bufferStart + buffered
      ? undefined
      : buffer.subarray(offset - bufferStart, offset - bufferStart + length);
  };

  return {
    claim,
    reportFault,
    read: (page: number) => {
      const start = readBytes(page, pageBytes);
      if (start === undefined) return void reportFault(page, 'it is truncated');
      const kind = kindsByFlag[start.readUInt16LE(8)];
      const count = start.readUInt16LE(10);
      const length = (start.readUInt32LE(12) + 1) * pageBytes;
      if (readUint64(start, 0) !== page || kind === undefined)
        return void reportFault(page, 'it has an invalid header');
      if (length > maxOverflowBytes) return void reportFault(page, 'its length is invalid');
      // Claiming overflow pages ensures that a corrupt file cannot make us read more than its size.
      for (let i = 1; i < length / pageBytes; i += 1) if (!claim(page + i)) return undefined;
      const bytes = length === pageBytes ? start : readBytes(page, length);
      if (bytes === undefined) return void reportFault(page, 'it is truncated');
      pagesRead += length / pageBytes;
      if (kind !== 'freelist' && pageHeaderBytes + count * 16 > length)
        return void reportFault(page, 'its entry count is invalid');
      return { kind, count, bytes };
    },
    faults: () => ({ count: faultCount, first: firstFaults }),
    countRead: () => pagesRead,
  };
}

/** Returns the number of bytes read. */
export function readBoltSource(source: BoltSource, into: Buffer, length: number, offset: number): number {
  if (typeof source === 'number') return readSync(source, into, 0, length, offset);
  if (typeof source === 'function') return source(into, length, offset);
  const part = source.findLast((candidate) => candidate.offset <= offset);
  return part === undefined ? 0 : part.bytes.subarray(offset - part.offset, offset - part.offset + length).copy(into);
}
