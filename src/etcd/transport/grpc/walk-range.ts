import { clamp, sumBy } from '../../../util/math.ts';
import { EtcdError } from '../etcd-error.ts';
import { getNextKey, getPrefixEnd, isSameRangeEnd, unboundedKey } from './key-ranges.ts';
import type { KeyRange } from './rpcs.ts';

type KeyValuePair = { readonly key: Uint8Array; readonly value: Uint8Array };

/** Returns the first `limit` keys. `count` is the number of keys in the whole range. */
export type FetchPage<Key> = (
  range: KeyRange & { readonly limit: number },
) => Promise<{ readonly kvs: readonly Key[]; readonly more: boolean; readonly count: number }>;

/** etcd reads the values even for a keys-only request, so pages are small, and shrink for large values. */
const pageSize = { first: 16, max: 250, bytes: 1024 * 1024 };
/** A range with more keys is narrowed before the next request. */
const maxRangeKeys = 4000;

/** The next range ends at its first key with `delta` added to the byte at `index`. */
type Stride = { readonly index: number; readonly delta: number };

/**
 * Pages through a range in key order. For every response, etcd counts the whole requested range and blocks writes
 * meanwhile, so repeatedly requesting the remainder takes quadratic time. Each request therefore covers only a few
 * pages, estimated from the previous keys. The ranges are contiguous, so a bad estimate costs time but never skips a
 * key.
 */
export async function* walkRange<Key extends KeyValuePair>(
  fetchPage: FetchPage<Key>,
  range: KeyRange,
  maxPageKeys: number = pageSize.max,
): AsyncGenerator<readonly Key[]> {
  let { key, end } = range;
  let stride: Stride = { index: 0, delta: 256 };
  let limit = pageSize.first;
  for (;;) {
    const response = await fetchPage({ key, end, limit }).catch((error: unknown) => {
      if (limit === 1 || !isTooLarge(error)) throw error;
    });
    if (response === undefined) {
      limit = 1;
      continue;
    }
    const { kvs, more, count } = response;
    const [first, last] = [kvs[0]?.key, kvs.at(-1)?.key];
    if (last !== undefined && Buffer.compare(last, key) < 0)
      throw new Error('it returned keys outside the requested range');
    if (kvs.length > 0) yield kvs;
    limit = Math.min(maxPageKeys, adaptLimit(limit, kvs));
    if (more && first !== undefined && last !== undefined) {
      key = getNextKey(last);
      if (count <= maxRangeKeys) continue;
      stride = measureStride(first, last);
    } else {
      if (isSameRangeEnd(end, range.end)) return;
      key = end;
      stride = widenStride(stride, key, count / maxPageKeys);
    }
    end = pickLowerEnd(advanceKey(key, stride), range.end);
  }
}

/** Whether a response exceeded the limit of etcdoc, or that of the server. */
export const isTooLarge = (error: unknown): boolean =>
  error instanceof EtcdError && (error.kind === 'too-large' || /larger than max/.test(error.message));

function adaptLimit(limit: number, kvs: readonly KeyValuePair[]): number {
  if (kvs.length === 0) return limit;
  const bytes = sumBy(kvs, ({ key, value }) => key.length + value.length);
  return clamp(Math.floor((pageSize.bytes * kvs.length) / bytes), 1, 2 * limit);
}

/** Returns the stride that spans a page with these first and last keys. */
function measureStride(first: Uint8Array, last: Uint8Array): Stride {
  const mismatch = last.findIndex((byte, index) => byte !== first[index]);
  const index = mismatch < 0 ? last.length - 1 : mismatch;
  return { index, delta: Math.max(1, (last[index] ?? 0) - (first[index] ?? 0)) };
}

/** Adapts the stride after a range that ended at `key` and filled this `share` of a page in its last response. */
function widenStride({ index, delta }: Stride, key: Uint8Array, share: number): Stride {
  // This byte has overflowed, so carry into the previous one.
  if (index >= key.length) return { index: key.length - 1, delta: 1 };
  if (share === 0) return { index, delta: delta * 16 };
  return { index, delta: share < 1 / 4 ? delta * 2 : delta };
}

function advanceKey(key: Uint8Array, { index, delta }: Stride): Uint8Array {
  const [prefix, byte] = [key.subarray(0, index), (key[index] ?? 0) + delta];
  return byte > 255 ? getPrefixEnd(prefix) : Buffer.concat([prefix, Buffer.of(byte)]);
}

const pickLowerEnd = (a: Uint8Array, b: Uint8Array): Uint8Array =>
  b === unboundedKey || (a !== unboundedKey && Buffer.compare(a, b) < 0) ? a : b;
