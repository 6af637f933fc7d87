import { type BoltMeta, metaBytes, pageHeader, readMetas, readNumber } from './meta.ts';
import { openPages, type Page, type Pages } from './pages.ts';
import { type BoltSource, readAt } from './source.ts';

/** Is called for a bucket, and then with each key and its value in it. Both are valid until it returns. */
type VisitBucket = (name: string) => (key: Buffer, value: Buffer) => void;

/** A database of bbolt, read by position and never as a whole. */
export type BoltFile = NonNullable<ReturnType<typeof readBoltFile>>;

/** A database of bbolt in the first `bytes` of a source. Undefined when neither meta page is valid. */
export function readBoltFile(source: BoltSource, bytes: number) {
  const metas = readMetas(beginningOf(source));
  const [meta] = metas;
  if (meta === undefined) return undefined;
  const pages = openPages(source, meta, bytes);
  return {
    meta,
    /** How many of the two meta pages are valid. */
    metas: metas.length,
    /** Visits all buckets, each in the order of its keys, one page a step. To be called once. */
    read: (visit: VisitBucket) => readAll(pages, meta, visit),
    /** Reads a few pages and gives the last key of a bucket; undefined when there is none, or it cannot be read. */
    lastKey: (bucket: string) => readLastKey(openPages(source, meta, bytes), meta.root, bucket),
    /** Reads a few pages and gives the names of the buckets; undefined when they are broken. */
    bucketNames: () => readNames(openPages(source, meta, bytes), meta.root),
    /** The pages in use, once all was read: their bytes, and what is wrong with them. */
    usedBytes: () => (pages.used() + 2) * meta.pageBytes,
    faults: pages.faults,
    /** Whether something was written since it was opened: then what was read does not belong together. */
    hasChanged: () => readMetas(beginningOf(source))[0]?.transaction !== meta.transaction,
  };
}

/** The part of a file in which its meta pages are. */
function beginningOf(source: BoltSource): Buffer {
  const beginning = Buffer.alloc(metaBytes);
  return beginning.subarray(0, readAt(source, beginning, metaBytes, 0));
}

type Bucket = { readonly name: string; readonly root: number; readonly inline: Buffer };

function* readAll(pages: Pages, { root, freelist }: BoltMeta, visit: VisitBucket): Generator<void> {
  const buckets = yield* readBuckets(pages, root);
  for (const { name, root: first, inline } of buckets) {
    const visitOne = visit(name);
    if (first === 0) walkInline(pages, inline, root, visitOne);
    else yield* walk(pages, first, visitOne);
  }
  if (freelist !== undefined) checkFreelist(pages, freelist);
}

/** The root holds the buckets: each has its root u64 and its sequence u64, and for the root 0 its only page behind them. */
function* readBuckets(pages: Pages, root: number): Generator<void, readonly Bucket[]> {
  const buckets: Bucket[] = [];
  yield* walk(pages, root, (key, value, isBucket) => {
    if (!isBucket || value.length < 16) pages.report(root, 'it contains an entry that is not a bucket');
    else
      buckets.push({
        name: key.toString('latin1'),
        root: readNumber(value, 0),
        inline: Buffer.from(value.subarray(16)),
      });
  });
  return buckets;
}

function* readNames(pages: Pages, root: number): Generator<void, readonly string[] | undefined> {
  const buckets = yield* readBuckets(pages, root);
  return pages.faults().count > 0 ? undefined : buckets.map(({ name }) => name);
}

function* readLastKey(pages: Pages, root: number, wanted: string): Generator<void, Buffer | undefined> {
  const bucket = (yield* readBuckets(pages, root)).find(({ name }) => name === wanted);
  let last: Buffer | undefined;
  const visit = (key: Buffer) => {
    last = Buffer.from(key);
  };
  if (bucket?.root === 0) walkInline(pages, bucket.inline, root, visit);
  else if (bucket) yield* walk(pages, bucket.root, visit, 'last');
  return last;
}

/** Free pages: their ids, u64 each; from 65,535 on their number stands before them. A page cannot be free and in use. */
function checkFreelist(pages: Pages, id: number): void {
  const page = pages.claim(id) ? pages.read(id) : undefined;
  if (page === undefined) return;
  const isLong = page.count === 0xffff;
  const count = isLong ? readNumber(page.bytes, pageHeader) : page.count;
  const first = pageHeader + (isLong ? 8 : 0);
  if (page.kind !== 'freelist' || first + count * 8 > page.bytes.length) pages.report(id, 'it is not a freelist page');
  else for (let at = 0; at < count; at += 1) pages.claim(readNumber(page.bytes, first + at * 8));
}

/** An element of a leaf page: a key with its value, or a bucket inside this one. Valid until the next step. */
type VisitElement = (key: Buffer, value: Buffer, isBucket: boolean) => void;

/**
 * Visits the elements below a page in the order of their keys, one page a step; with `last` only those of the last page. What is broken is
 * reported and left out.
 */
function* walk(pages: Pages, root: number, visit: VisitElement, which: 'all' | 'last' = 'all'): Generator<void> {
  const waiting = pages.claim(root) ? [root] : [];
  const elements = visitInOrder(pages, visit);
  for (let id = waiting.pop(); id !== undefined; id = waiting.pop()) {
    const page = pages.read(id);
    if (page?.kind === 'branch') {
      const children = childrenOf(page, id, pages);
      waiting.push(...(which === 'last' ? children.slice(-1) : children.reverse()));
    } else if (page?.kind === 'leaf') elements(page, id);
    else if (page) pages.report(id, 'it has the wrong page type');
    yield;
  }
}

/** Visits the elements of a bucket so small that it lies inside the value of another one. */
function walkInline(pages: Pages, bytes: Buffer, within: number, visit: VisitElement): void {
  const count = bytes.length < pageHeader ? 0 : bytes.readUInt16LE(10);
  if (bytes.length < pageHeader + count * 16) pages.report(within, 'a bucket in it is corrupt');
  else visitInOrder(pages, visit)({ kind: 'leaf', count, bytes }, within);
}

/** Elements of a branch page: pos u32, ksize u32, page u64. Only pages that nobody else refers to. */
function childrenOf({ count, bytes }: Page, id: number, pages: Pages): number[] {
  const children: number[] = [];
  if (count === 0) pages.report(id, 'it is an empty branch page');
  for (let at = 0; at < count; at += 1) {
    const child = readNumber(bytes, pageHeader + at * 16 + 8);
    if (pages.claim(child)) children.push(child);
  }
  return children;
}

/** Elements of a leaf page: flags u32 (1 for a bucket), pos u32 from the element itself, ksize u32, vsize u32. */
function visitInOrder(pages: Pages, visit: VisitElement): (page: Page, id: number) => void {
  let last: Buffer = Buffer.alloc(0);
  return ({ count, bytes }, id) => {
    let before = last;
    for (let at = 0; at < count; at += 1) {
      const element = pageHeader + at * 16;
      const start = element + bytes.readUInt32LE(element + 4);
      const middle = start + bytes.readUInt32LE(element + 8);
      const end = middle + bytes.readUInt32LE(element + 12);
      if (end > bytes.length) {
        pages.report(id, 'an entry extends beyond the page');
        continue;
      }
      const key = bytes.subarray(start, middle);
      if (before.length > 0 && before.compare(key) >= 0) pages.report(id, 'its keys are out of order');
      before = key;
      visit(key, bytes.subarray(middle, end), (bytes.readUInt32LE(element) & 1) === 1);
    }
    last = Buffer.from(before);
  };
}
