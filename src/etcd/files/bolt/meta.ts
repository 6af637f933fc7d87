export type BoltMeta = {
  readonly pageBytes: number;
  readonly rootPage: number;
  /** Undefined if the freelist is not persisted, which is how etcd configures bbolt. */
  readonly freelistPage: number | undefined;
  /** The high-water mark. Pages from this ID on have never been written. */
  readonly pageCount: number;
  /** Identifies the last write transaction. */
  readonly txId: number;
};

/** A page header is id u64, flags u16, count u16, overflow u32. */
export const pageHeaderBytes = 16;

const magic = 0xed0cdaed;
const version = 2;
const minPageBytes = 1024;
const maxPageBytes = 65_536;
const pageSizes = [minPageBytes, 2048, 4096, 8192, 16_384, 32_768, maxPageBytes];
const metaFlag = 4;
const treePageFlags = [1, 2];
const noFreelist = 0xffff_ffff_ffff_ffffn;
/** The checksum covers this many bytes of the meta and follows them. */
const checkedBytes = 56;

/** Covers both meta pages at any page size. */
export const maxMetaBytes = 2 * maxPageBytes;

/** Returns the valid meta pages, newest first. If there are none, the file is corrupt or not a database. */
export function readMetas(head: Buffer): BoltMeta[] {
  const first = readMeta(head, 0);
  // If the first page is corrupt, the page size is unknown, so try each one.
  const sizes = first === undefined ? pageSizes : [first.pageBytes];
  const second = sizes
    .map((size) => readMeta(head, size))
    .find((meta, i) => meta !== undefined && meta.pageBytes === sizes[i]);
  return [first, second].filter((meta) => meta !== undefined).toSorted((a, b) => b.txId - a.txId);
}

/** Recognizes a bbolt file by its page headers, even if its meta pages are corrupt. */
export function hasBoltPages(head: Buffer): boolean {
  const readFlags = (page: number, size: number): number | undefined =>
    page * size + 10 <= head.length && readUint64(head, page * size) === page
      ? head.readUInt16LE(page * size + 8)
      : undefined;
  const hasMagic = (offset: number) =>
    offset + pageHeaderBytes + 4 <= head.length && head.readUInt32LE(offset + pageHeaderBytes) === magic;
  if (readFlags(0, 0) === metaFlag || [0, ...pageSizes].some(hasMagic)) return true;
  return pageSizes.some((size) => {
    const pages = Array.from({ length: Math.ceil(head.length / size) }, (_, page) => page).slice(2);
    // A single match could be a coincidence.
    return pages.filter((page) => treePageFlags.includes(readFlags(page, size) ?? 0)).length >= 2;
  });
}

export function readMeta(head: Buffer, offset: number): BoltMeta | undefined {
  const meta = head.subarray(offset + pageHeaderBytes, offset + pageHeaderBytes + checkedBytes + 8);
  if (meta.length < checkedBytes + 8 || meta.readUInt32LE(0) !== magic || meta.readUInt32LE(4) !== version)
    return undefined;
  const pageBytes = meta.readUInt32LE(8);
  if (pageBytes < minPageBytes || pageBytes > maxPageBytes) return undefined;
  if (meta.readBigUInt64LE(checkedBytes) !== computeChecksum(meta)) return undefined;
  const freelist = meta.readBigUInt64LE(32);
  return {
    pageBytes,
    rootPage: readUint64(meta, 16),
    freelistPage: freelist === noFreelist ? undefined : Number(freelist),
    pageCount: readUint64(meta, 40),
    txId: readUint64(meta, 48),
  };
}

/** 64-bit FNV-1a. */
function computeChecksum(meta: Buffer): bigint {
  let hash = 0xcbf2_9ce4_8422_2325n;
  for (const byte of meta.subarray(0, checkedBytes))
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100_0000_01b3n);
  return hash;
}

/** Exact up to 2^53, which no page or transaction ID reaches. */
export const readUint64 = (bytes: Buffer, offset: number): number =>
  bytes.readUInt32LE(offset) + bytes.readUInt32LE(offset + 4) * 2 ** 32;
