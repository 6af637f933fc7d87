import { decodeUtf8 } from '../files/protobuf-fields.ts';
import { getNextKey, getPrefixEnd, toKeyBytes, toPrefixRange } from '../transport/grpc/key-ranges.ts';
import type { KeyRange } from '../transport/grpc/rpcs.ts';
import type { FetchKeys, KeyGroup } from './find-groups.ts';

export type NamespaceCount = { readonly namespace: string; readonly count: number };
type CountedRange = KeyRange & { readonly count: number };

export type NamespaceCounts = {
  /** The largest first. */
  readonly namespaces: readonly NamespaceCount[];
  /** The ranges whose namespaces were not looked up. */
  readonly uncounted: readonly CountedRange[];
};

/** Gets the number of keys in the largest range that is left, and in the largest namespace so far. */
export type ShouldStop = (rangeKeys: number, topKeys: number) => boolean;

const namesPerPage = 2000;
/** Each request makes etcd count the rest of its range, so a range with more keys is split before it is walked. */
const maxWalkedKeys = 10_000;
const split = { keysPerPart: 5000, maxParts: 32 };
const slash = '/'.charCodeAt(0);

/** Lists the Namespace objects. They only help to split large ranges. */
export async function listNamespaces(fetchKeys: FetchKeys, groups: readonly KeyGroup[]): Promise<readonly string[]> {
  const prefix = groups.find(({ resource }) => resource === 'namespaces')?.prefix;
  if (prefix === undefined) return [];
  const names: string[] = [];
  for (let range = toPrefixRange(prefix); ;) {
    const { keys, count } = await fetchKeys({ ...range, limit: namesPerPage, want: 'keys' });
    for (const { key } of keys) names.push(decodeUtf8(key).slice(prefix.length));
    const last = keys.at(-1);
    if (last === undefined || count <= keys.length) return names;
    range = { ...range, key: getNextKey(last.key) };
  }
}

/** Finds the namespaces of a group from its keys, starting with the ranges that hold the most. */
export async function countByNamespace(
  fetchKeys: FetchKeys,
  { prefix, count, ranges: [first] }: KeyGroup,
  names: readonly string[],
  shouldStop: ShouldStop,
): Promise<NamespaceCounts> {
  const namespaces: NamespaceCount[] = [];
  const offset = Buffer.byteLength(prefix ?? '');
  if (prefix === undefined || !first?.key.includes(slash, offset)) return { namespaces, uncounted: [] };
  const starts = names.map((name) => toKeyBytes(`${prefix}${name}/`)).sort(Buffer.compare);
  const queue: CountedRange[] = [{ ...toPrefixRange(prefix), count }];
  let topKeys = 0;

  /** Two successive counts of the remainder differ by the keys of one namespace. */
  const walk = async ({ key, end }: KeyRange): Promise<void> => {
    let page = await fetchKeys({ key, end, limit: 1, want: 'keys' });
    for (let found = page.keys[0]?.key; found !== undefined; found = page.keys[0]?.key) {
      const slashAt = found.indexOf(slash, offset);
      const next = slashAt < 0 ? getNextKey(found) : getPrefixEnd(found.subarray(0, slashAt + 1));
      const remaining = page.count;
      page = await fetchKeys({ key: next, end, limit: 1, want: 'keys' });
      const keys = Math.max(1, remaining - page.count);
      if (slashAt >= 0) namespaces.push({ namespace: decodeUtf8(found.subarray(offset, slashAt)), count: keys });
      topKeys = Math.max(topKeys, keys);
      if (page.count > 0 && shouldStop(Math.max(page.count, queue.at(-1)?.count ?? 0), topKeys))
        return void queue.push({ key: next, end, count: page.count });
    }
  };

  for (let range = queue.at(-1); range && !shouldStop(range.count, topKeys); range = queue.at(-1)) {
    queue.pop();
    const parts = range.count > maxWalkedKeys ? splitRange(range, starts) : [];
    if (parts.length < 2) await walk(range);
    else
      for (const part of parts) {
        const response = await fetchKeys({ ...part, limit: 0, want: 'count' });
        if (response.count > 0) queue.push({ ...part, count: response.count });
      }
    queue.sort((a, b) => a.count - b.count);
  }
  return { namespaces: namespaces.sort((a, b) => b.count - a.count), uncounted: queue };
}

function splitRange({ key, end, count }: CountedRange, starts: readonly Uint8Array[]): KeyRange[] {
  const inside = starts.filter((start) => Buffer.compare(start, key) > 0 && Buffer.compare(start, end) < 0);
  const step = Math.ceil(inside.length / Math.min(count / split.keysPerPart, split.maxParts));
  const keys = [key, ...inside.filter((_, index) => index % step === step - 1)];
  return keys.map((start, index) => ({ key: start, end: keys[index + 1] ?? end }));
}
