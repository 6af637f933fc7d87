import { isDeepStrictEqual } from 'node:util';
import { type BoltMeta, maxMetaBytes, pageHeaderBytes, readMeta, readMetas, readUint64 } from './meta.ts';
import { type BoltPage, type BoltPages, type BoltSource, openPages, readBoltSource } from './pages.ts';

/** Returns the visitor for a bucket's entries. The buffers are only valid during each call. */
type VisitBucket = (name: string) => (key: Buffer, value: Buffer) => void;

/** A bbolt database that is read page by page and never loaded in full. */
export type BoltFile = {
  readonly meta: BoltMeta;
  /** How many of the two meta pages are valid. */
  readonly metas: number;
  /** Whether this is a snapshot from the API that was cut or padded to whole pages, if it has no checksum. */
  readonly lacksChecksum: () => boolean;
  /** Visits every bucket in key order, and yields after each page. Call it only once. */
  readonly read: (visit: VisitBucket) => Generator<void, void>;
  /** Reads only a few pages. Returns undefined if the bucket is empty or unreadable. */
  readonly readLastKey: (bucket: string) => Generator<void, Buffer | undefined>;
  /** Reads only the pages of one bucket, and skips corrupt ones. */
  readonly readBucket: (bucket: string, visit: VisitElement, direction?: Direction) => Generator<void, void>;
  /** Reads only a few pages. Returns undefined if they are corrupt. */
  readonly readBucketNames: () => Generator<void, readonly string[] | undefined>;
  /** `usedBytes` and `faults` are only complete after `read` has finished. */
  readonly usedBytes: () => number;
  readonly faults: BoltPages['faults'];
  /** Whether a transaction has committed since the file was opened, which makes the data read inconsistent. */
  readonly hasChanged: () => boolean;
};

/** Opens the database in the first `bytes` of a source. Returns undefined if neither meta page is valid. */
export function readBoltFile(source: BoltSource, bytes: number): BoltFile | undefined {
  const metas = readMetas(readMetaRegion(source));
  const [meta] = metas;
  if (meta === undefined) return undefined;
  const pages = openPages(source, meta, bytes);
  return {
    meta,
    metas: metas.length,
    lacksChecksum: () => lacksChecksum(source, meta, bytes),
    read: (visit: VisitBucket) => readAll(pages, meta, visit),
    readLastKey: (bucket: string) => readLastKey(openPages(source, meta, bytes), meta.rootPage, bucket),
    readBucket: (bucket: string, visit: VisitElement, direction?: Direction) =>
      walkBucket(openPages(source, meta, bytes), meta.rootPage, bucket, visit, direction),
    readBucketNames: () => readNames(openPages(source, meta, bytes), meta.rootPage),
    usedBytes: () => (pages.countRead() + 2) * meta.pageBytes,
    faults: pages.faults,
    hasChanged: () => readMetas(readMetaRegion(source))[0]?.txId !== meta.txId,
  };
}

function readMetaRegion(source: BoltSource): Buffer {
  const head = Buffer.alloc(maxMetaBytes);
  return head.subarray(0, readBoltSource(source, head, maxMetaBytes, 0));
}

/**
 * A snapshot has the same meta twice, the older one second, and its checksum follows its last page. A database that
 * bbolt has grown has zeros there, or a page of an unfinished transaction.
 */
function lacksChecksum(source: BoltSource, { pageBytes, pageCount }: BoltMeta, bytes: number): boolean {
  const head = readMetaRegion(source);
  const [first, second] = [readMeta(head, 0), readMeta(head, pageBytes)];
  if (first === undefined || !isDeepStrictEqual(second, { ...first, txId: first.txId - 1 })) return false;
  if (bytes <= pageCount * pageBytes) return bytes === pageCount * pageBytes;
  const pageId = Buffer.alloc(8);
  readBoltSource(source, pageId, pageId.length, pageCount * pageBytes);
  return ![0, pageCount].includes(readUint64(pageId, 0));
}

type Bucket = { readonly name: string; readonly root: number; readonly inline: Buffer };

function* readAll(pages: BoltPages, { rootPage, freelistPage }: BoltMeta, visit: VisitBucket): Generator<void> {
  const buckets = yield* readBuckets(pages, rootPage);
  for (const { name, root: bucketRoot, inline } of buckets) {
    const visitEntry = visit(name);
    if (bucketRoot === 0) walkInline(pages, inline, rootPage, visitEntry);
    else yield* walk(pages, bucketRoot, visitEntry);
  }
  if (freelistPage !== undefined) checkFreelist(pages, freelistPage);
}

/** Each bucket value has a root page u64 and a sequence u64. If the root is 0, an inline page follows. */
function* readBuckets(pages: BoltPages, root: number): Generator<void, readonly Bucket[]> {
  const buckets: Bucket[] = [];
  yield* walk(pages, root, (key, value, isBucket) => {
    if (!isBucket || value.length < 16) pages.reportFault(root, 'it contains an entry that is not a bucket');
    else {
      const inline = Buffer.from(value.subarray(16));
      buckets.push({ name: key.toString('latin1'), root: readUint64(value, 0), inline });
    }
  });
  return buckets;
}

function* readNames(pages: BoltPages, root: number): Generator<void, readonly string[] | undefined> {
  const buckets = yield* readBuckets(pages, root);
  return pages.faults().count > 0 ? undefined : buckets.map(({ name }) => name);
}

function* readLastKey(pages: BoltPages, root: number, bucketName: string): Generator<void, Buffer | undefined> {
  let last: Buffer | undefined;
  const visit = (key: Buffer) => {
    last = Buffer.from(key);
  };
  for (const _ of walkBucket(pages, root, bucketName, visit, 'backward')) {
    if (last !== undefined || pages.faults().count > 0) break;
    yield;
  }
  return last;
}

function* walkBucket(pages: BoltPages, root: number, bucketName: string, visit: VisitElement, direction?: Direction) {
  const bucket = (yield* readBuckets(pages, root)).find(({ name }) => name === bucketName);
  if (bucket?.root === 0) walkInline(pages, bucket.inline, root, visit);
  else if (bucket) yield* walk(pages, bucket.root, visit, direction);
}

/** Checks that no page is both free and in use. IDs are u64, preceded by their count if it is 65,535 or more. */
function checkFreelist(pages: BoltPages, id: number): void {
  const page = pages.claim(id) ? pages.read(id) : undefined;
  if (page === undefined) return;
  const isLong = page.count === 0xffff;
  const count = isLong ? readUint64(page.bytes, pageHeaderBytes) : page.count;
  const idsOffset = pageHeaderBytes + (isLong ? 8 : 0);
  if (page.kind !== 'freelist' || idsOffset + count * 8 > page.bytes.length)
    pages.reportFault(id, 'it is not a freelist page');
  else for (let i = 0; i < count; i += 1) pages.claim(readUint64(page.bytes, idsOffset + i * 8));
}

/** Visits a key-value pair or nested bucket of a leaf page. The buffers are valid until the next page is read. */
type VisitElement = (key: Buffer, value: Buffer, isBucket: boolean) => void;

/** The order of the leaf pages. The keys of one page are always visited in ascending order. */
type Direction = 'forward' | 'backward';

/** Visits a subtree. Yields per page, and reports and skips corrupt ones. */
function* walk(pages: BoltPages, root: number, visit: VisitElement, direction: Direction = 'forward'): Generator<void> {
  const stack = pages.claim(root) ? [root] : [];
  const visitLeaf = createLeafVisitor(pages, visit);
  for (let id = stack.pop(); id !== undefined; id = stack.pop()) {
    const page = pages.read(id);
    if (page?.kind === 'branch') {
      const children = claimChildren(page, id, pages);
      stack.push(...(direction === 'forward' ? children.reverse() : children));
    } else if (page?.kind === 'leaf') visitLeaf(page, id);
    else if (page) pages.reportFault(id, 'it has the wrong page type');
    yield;
  }
}

/** Visits a small bucket that is stored inline in its parent's value. */
function walkInline(pages: BoltPages, bytes: Buffer, parentPage: number, visit: VisitElement): void {
  const count = bytes.length < pageHeaderBytes ? 0 : bytes.readUInt16LE(10);
  if (bytes.length < pageHeaderBytes + count * 16) pages.reportFault(parentPage, 'a bucket in it is corrupt');
  else createLeafVisitor(pages, visit)({ kind: 'leaf', count, bytes }, parentPage);
}

/** A branch element is pos u32, ksize u32, page u64. Skips pages that are already referenced. */
function claimChildren({ count, bytes }: BoltPage, id: number, pages: BoltPages): number[] {
  const children: number[] = [];
  if (count === 0) pages.reportFault(id, 'it is an empty branch page');
  for (let i = 0; i < count; i += 1) {
    const child = readUint64(bytes, pageHeaderBytes + i * 16 + 8);
    if (pages.claim(child)) children.push(child);
  }
  return children;
}

/** A leaf element is flags u32 (1 for a bucket), pos u32 (relative to the element), ksize u32, vsize u32. */
function createLeafVisitor(pages: BoltPages, visit: VisitElement): (page: BoltPage, id: number) => void {
  let last: Buffer = Buffer.alloc(0);
  return ({ count, bytes }, id) => {
    let previous = last;
    for (let i = 0; i < count; i += 1) {
      const element = pageHeaderBytes + i * 16;
      const start = element + bytes.readUInt32LE(element + 4);
      const keyEnd = start + bytes.readUInt32LE(element + 8);
      const end = keyEnd + bytes.readUInt32LE(element + 12);
      if (end > bytes.length) {
        pages.reportFault(id, 'an entry extends beyond the page');
        continue;
      }
      const key = bytes.subarray(start, keyEnd);
      if (previous.length > 0 && previous.compare(key) >= 0) pages.reportFault(id, 'its keys are out of order');
      previous = key;
      visit(key, bytes.subarray(keyEnd, end), (bytes.readUInt32LE(element) & 1) === 1);
    }
    last = Buffer.from(previous);
  };
}
