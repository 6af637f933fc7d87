/** The entries of each bucket, sorted by key. */
export type BoltBuckets = Readonly<Record<string, readonly (readonly [key: Buffer, value: Buffer])[]>>;

type BoltOptions = {
  readonly pageBytes?: number;
  /** The maximum number of entries in a leaf page, and of children in a branch page. */
  readonly perPage?: number;
  /** The page IDs in the freelist. By default no freelist is written, as in etcd. */
  readonly free?: readonly number[];
  /** Puts the newer meta page first, as etcd's snapshot API does. */
  readonly isSnapshot?: boolean;
};

type Element = { readonly key: Buffer; readonly value: Buffer; readonly page?: number; readonly isBucket?: boolean };

const flags = { branch: 1, leaf: 2, freelist: 16 } as const;

/**
 * Encodes a bbolt database. Buckets with up to two entries are inlined in the root page, as small buckets are in bbolt.
 */
export function encodeBolt(
  buckets: BoltBuckets,
  { pageBytes = 4096, perPage = 8, free, isSnapshot }: BoltOptions = {},
): Buffer {
  const pages: Buffer[] = [];
  /** Pages 0 and 1 are the meta pages. */
  let nextPageId = 2;

  const addPage = (kind: keyof typeof flags, elements: readonly Element[]): number => {
    const id = nextPageId;
    const page = encodePage(kind, elements, id, pageBytes);
    pages.push(page);
    nextPageId += page.length / pageBytes;
    return id;
  };

  const addTree = (elements: readonly Element[]): number => {
    let level = splitIntoGroups(elements, perPage).map((group) => ({
      key: getFirstKey(group),
      page: addPage('leaf', group),
    }));
    while (level.length > 1)
      level = splitIntoGroups(level, perPage).map((group) => ({
        key: getFirstKey(group),
        page: addPage(
          'branch',
          group.map(({ key, page }) => ({ key, page, value: Buffer.alloc(0) })),
        ),
      }));
    return level[0]?.page ?? 0;
  };

  const roots = Object.entries(buckets)
    .toSorted(([one], [other]) => (one < other ? -1 : 1))
    .map(([name, entries]): Element => {
      const elements = entries.map(([key, value]) => ({ key, value }));
      const header = Buffer.alloc(16);
      const isInline = elements.length <= 2;
      if (!isInline) header.writeUInt32LE(addTree(elements), 0);
      const value = isInline ? Buffer.concat([header, encodePage('leaf', elements, 0, 1)]) : header;
      return { key: Buffer.from(name), value, isBucket: true };
    });
  const root = addPage('leaf', roots);
  const freelist =
    free === undefined
      ? undefined
      : addPage(
          'freelist',
          free.map((page) => ({ key: Buffer.alloc(0), value: Buffer.alloc(0), page })),
        );
  const metas = [0, 1].map((id) =>
    encodeMetaPage({ id, pageBytes, root, freelist, pages: nextPageId, transaction: isSnapshot ? 11 - id : 10 + id }),
  );
  return Buffer.concat([...metas, ...pages]);
}

function splitIntoGroups<T>(items: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.max(1, Math.ceil(items.length / size)) }, (_, at) =>
    items.slice(at * size, (at + 1) * size),
  );
}

const getFirstKey = (elements: readonly { readonly key: Buffer }[]): Buffer => elements[0]?.key ?? Buffer.alloc(0);

function encodePage(kind: keyof typeof flags, elements: readonly Element[], id: number, pageBytes: number): Buffer {
  const headers: Buffer[] = [];
  const contents: Buffer[] = [];
  let at = 16 + elements.length * 16;
  for (const [index, { key, value, page, isBucket }] of elements.entries()) {
    const elementHeader = Buffer.alloc(kind === 'freelist' ? 8 : 16);
    const position = at - (16 + index * 16);
    if (kind === 'freelist') elementHeader.writeUInt32LE(page ?? 0, 0);
    else if (kind === 'branch') {
      elementHeader.writeUInt32LE(position, 0);
      elementHeader.writeUInt32LE(key.length, 4);
      elementHeader.writeUInt32LE(page ?? 0, 8);
    } else {
      elementHeader.writeUInt32LE(isBucket ? 1 : 0, 0);
      elementHeader.writeUInt32LE(position, 4);
      elementHeader.writeUInt32LE(key.length, 8);
      elementHeader.writeUInt32LE(value.length, 12);
    }
    headers.push(elementHeader);
    contents.push(key, value);
    at += key.length + value.length;
  }
  const content = Buffer.concat([Buffer.alloc(16), ...headers, ...contents]);
  const length = Math.ceil(content.length / pageBytes);
  content.writeUInt32LE(id, 0);
  content.writeUInt16LE(flags[kind], 8);
  content.writeUInt16LE(elements.length, 10);
  content.writeUInt32LE(pageBytes === 1 ? 0 : length - 1, 12);
  return Buffer.concat([content], length * pageBytes);
}

type Meta = {
  readonly id: number;
  readonly pageBytes: number;
  readonly root: number;
  readonly freelist: number | undefined;
  readonly pages: number;
  readonly transaction: number;
};

function encodeMetaPage({ id, pageBytes, root, freelist, pages, transaction }: Meta): Buffer {
  const page = Buffer.alloc(pageBytes);
  page.writeUInt32LE(id, 0);
  page.writeUInt16LE(4, 8);
  const meta = page.subarray(16);
  meta.writeUInt32LE(0xed0cdaed, 0);
  meta.writeUInt32LE(2, 4);
  meta.writeUInt32LE(pageBytes, 8);
  meta.writeUInt32LE(root, 16);
  meta.writeBigUInt64LE(freelist === undefined ? 2n ** 64n - 1n : BigInt(freelist), 32);
  meta.writeUInt32LE(pages, 40);
  meta.writeUInt32LE(transaction, 48);
  let hash = 14695981039346656037n;
  for (const byte of meta.subarray(0, 56)) hash = ((hash ^ BigInt(byte)) * 1099511628211n) % 2n ** 64n;
  meta.writeBigUInt64LE(hash, 56);
  return page;
}
