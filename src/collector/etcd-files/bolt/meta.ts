/** What a meta page of a bbolt file says. */
export type BoltMeta = {
  readonly pageBytes: number;
  /** The page of the bucket that holds all others. */
  readonly root: number;
  /** Undefined when the free pages are not written down, as etcd has it. */
  readonly freelist: number | undefined;
  /** The number of pages in use so far: a page of this number or a higher one was never written. */
  readonly pages: number;
  /** Counts the transactions that wrote. */
  readonly transaction: number;
};

/** Bytes of a page before its content: id u64, flags u16, count u16, overflow u32. */
export const pageHeader = 16;

const magic = 0xed0cdaed;
const version = 2;
const smallestPage = 1024;
const largestPage = 65_536;
/** The checksum stands behind these bytes of the meta and is made of them. */
const checkedBytes = 56;

/** As much of the beginning of a file as the two meta pages can need. */
export const metaBytes = 2 * largestPage;

/** The valid metas among the first two pages, the newest first. Two are usual; none means that the file is no database, or broken at its beginning. */
export function readMetas(beginning: Buffer): BoltMeta[] {
  const first = readMeta(beginning, 0);
  // Where the first page is broken, the second one can begin at any size of a page.
  const sizes = first === undefined ? pageSizes : [first.pageBytes];
  const second = sizes
    .map((size) => readMeta(beginning, size))
    .find((meta, at) => meta !== undefined && meta.pageBytes === sizes[at]);
  return [first, second]
    .filter((meta) => meta !== undefined)
    .toSorted((one, other) => other.transaction - one.transaction);
}

/** Whether these bytes begin as a database does, or have its pages in their places: so also one whose metas are broken. */
export function hasBoltPages(beginning: Buffer): boolean {
  const flagsOf = (page: number, size: number): number | undefined =>
    page * size + 10 <= beginning.length && readNumber(beginning, page * size) === page
      ? beginning.readUInt16LE(page * size + 8)
      : undefined;
  const hasMagic = (at: number) =>
    at + pageHeader + 4 <= beginning.length && beginning.readUInt32LE(at + pageHeader) === magic;
  if (flagsOf(0, 0) === metaFlag || [0, ...pageSizes].some(hasMagic)) return true;
  return pageSizes.some((size) => {
    const pages = Array.from({ length: Math.ceil(beginning.length / size) }, (_, page) => page).slice(2);
    // One alone may be chance.
    return pages.filter((page) => branchAndLeaf.includes(flagsOf(page, size) ?? 0)).length >= 2;
  });
}

const metaFlag = 4;
const branchAndLeaf = [1, 2];

const pageSizes = [1024, 2048, 4096, 8192, 16_384, 32_768, largestPage];

function readMeta(beginning: Buffer, at: number): BoltMeta | undefined {
  const meta = beginning.subarray(at + pageHeader, at + pageHeader + checkedBytes + 8);
  if (meta.length < checkedBytes + 8 || meta.readUInt32LE(0) !== magic || meta.readUInt32LE(4) !== version)
    return undefined;
  const pageBytes = meta.readUInt32LE(8);
  if (pageBytes < smallestPage || pageBytes > largestPage || meta.readBigUInt64LE(checkedBytes) !== checksum(meta))
    return undefined;
  const freelist = meta.readBigUInt64LE(32);
  return {
    pageBytes,
    root: readNumber(meta, 16),
    freelist: freelist === unwritten ? undefined : Number(freelist),
    pages: readNumber(meta, 40),
    transaction: readNumber(meta, 48),
  };
}

const unwritten = 0xffff_ffff_ffff_ffffn;

/** FNV-1a of 64 bits. */
function checksum(meta: Buffer): bigint {
  let hash = 0xcbf2_9ce4_8422_2325n;
  for (const byte of meta.subarray(0, checkedBytes))
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100_0000_01b3n);
  return hash;
}

/** A u64 as a number: exact up to 2^53, which no page and no transaction reaches. */
export const readNumber = (bytes: Buffer, at: number): number =>
  bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;
