import { type BoltMeta, pageHeader, readNumber } from './meta.ts';
import { type BoltSource, readAt } from './source.ts';

/** What is wrong with one page. */
type PageFault = { readonly page: number; readonly text: string };

/** A page with all that overflows from it. Its bytes are valid until the next page is read. */
export type Page = { readonly kind: 'branch' | 'leaf' | 'freelist'; readonly count: number; readonly bytes: Buffer };

/** The pages of one file, each read once. */
export type Pages = ReturnType<typeof openPages>;

const kinds: Readonly<Record<number, Page['kind']>> = { 1: 'branch', 2: 'leaf', 16: 'freelist' };
const mostKept = 10;
/** etcd takes requests of 1.5 MiB unless it is told otherwise, and one page holds few of them. */
const longestPage = 64 * 1024 * 1024;

const mostAhead = 256 * 1024;

export function openPages(source: BoltSource, { pageBytes, pages }: BoltMeta, fileBytes: number) {
  const inFile = Math.min(pages, Math.ceil(fileBytes / pageBytes));
  /** A bit for each page that somebody refers to. */
  const claimed = new Uint8Array(Math.ceil(inFile / 8));
  const first: PageFault[] = [];
  let buffer = Buffer.alloc(mostAhead);
  /** What of the file is in the buffer, and how much is read at once. */
  let [from, held, ahead] = [0, 0, pageBytes];
  let [faults, used] = [0, 0];

  const report = (page: number, text: string): void => {
    faults += 1;
    if (first.length < mostKept) first.push({ page, text });
  };

  const claim = (page: number): boolean => {
    const [at, bit] = [Math.floor(page / 8), 1 << (page % 8)];
    const before = claimed[at] ?? 0;
    if (page < 2 || page >= pages) report(page, 'the page number is out of range');
    else if (page >= inFile) report(page, 'it is beyond the end of the file');
    else if (before & bit) report(page, 'it is referenced twice');
    else {
      claimed[at] = before | bit;
      return true;
    }
    return false;
  };

  const readBytes = (page: number, length: number): Buffer | undefined => {
    const at = page * pageBytes;
    if (at < from || at + length > from + held) {
      // Pages that lie one after the other are read together, more and more of them.
      ahead = at === from + held ? Math.min(ahead * 2, mostAhead) : pageBytes;
      const wanted = Math.max(length, ahead);
      if (wanted > buffer.length) buffer = Buffer.alloc(wanted);
      from = at;
      held = readAt(source, buffer, wanted, at);
    }
    return at + length > from + held ? undefined : buffer.subarray(at - from, at - from + length);
  };

  return {
    /** Reserves a page for whoever refers to it; false when it cannot be one or belongs to another. */
    claim,
    report,
    /** The page, or undefined when it is broken: then the fault is noted. */
    read: (page: number) => {
      const start = readBytes(page, pageBytes);
      if (start === undefined) return void report(page, 'it is truncated');
      const kind = kinds[start.readUInt16LE(8)];
      const count = start.readUInt16LE(10);
      const length = (start.readUInt32LE(12) + 1) * pageBytes;
      if (readNumber(start, 0) !== page || kind === undefined) return void report(page, 'it has an invalid header');
      if (length > longestPage) return void report(page, 'its length is invalid');
      // What overflows belongs to this page alone. So no file makes its reader read more than there is.
      for (let more = 1; more < length / pageBytes; more += 1) if (!claim(page + more)) return undefined;
      const bytes = length === pageBytes ? start : readBytes(page, length);
      if (bytes === undefined) return void report(page, 'it is truncated');
      used += length / pageBytes;
      if (kind !== 'freelist' && pageHeader + count * 16 > length)
        return void report(page, 'its entry count is invalid');
      return { kind, count, bytes };
    },
    /** All are counted, the first ones are kept. */
    faults: () => ({ count: faults, first }),
    /** How many pages were read, with those that overflow from them. */
    used: () => used,
  };
}
