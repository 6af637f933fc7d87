import type { FetchKeys } from '../../../../src/etcd/keyspace/find-groups.ts';
import { EtcdError } from '../../../../src/etcd/transport/etcd-error.ts';
import { sumBy } from '../../../../src/util/math.ts';

export type StoredObject = { readonly key: Buffer; readonly valueBytes: number };

export const sumSizes = (objects: readonly StoredObject[]) =>
  sumBy(objects, ({ key, valueBytes }) => key.length + valueBytes);

const maxResponseBytes = 4 * 2 ** 20;

/** Serves bounded ranges of these objects, and records the cost of the requests for values. */
export function createFakeMember(objects: readonly StoredObject[]) {
  // Latin-1 strings sort like their bytes, without a native call for each comparison.
  const sorted = objects
    .map((object) => ({ object, text: object.key.toString('latin1') }))
    .sort((a, b) => (a.text < b.text ? -1 : 1))
    .map(({ object }) => object);
  const findIndex = (key: Uint8Array) => {
    let [low, high] = [0, sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (Buffer.compare(sorted[middle]?.key ?? Buffer.alloc(0), key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  const cost = { bytes: 0, maxKeys: 0 };
  const fetchKeys: FetchKeys = async ({ key, end, limit, want }) => {
    const [from, to] = [findIndex(key), findIndex(end)];
    const count = Math.max(0, to - from);
    const keys = want === 'count' ? [] : sorted.slice(from, Math.min(to, from + (limit || count)));
    if (want !== 'values') return { count, keys: keys.map((entry) => ({ ...entry, valueBytes: 0 })) };
    cost.bytes += Math.min(sumSizes(keys), maxResponseBytes);
    cost.maxKeys = Math.max(cost.maxKeys, keys.length);
    if (sumSizes(keys) > maxResponseBytes) throw new EtcdError('too-large', 'the response is larger than 4 MiB');
    return { count, keys };
  };
  return { fetchKeys, cost };
}
