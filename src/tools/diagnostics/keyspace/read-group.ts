import { decodeUtf8 } from '../../../etcd/files/protobuf-fields.ts';
import type { FetchKeys, KeyGroup } from '../../../etcd/keyspace/find-groups.ts';
import type { KeyRange } from '../../../etcd/transport/grpc/rpcs.ts';
import { isTooLarge, walkRange } from '../../../etcd/transport/grpc/walk-range.ts';
import { runToEnd } from '../../../system/progress.ts';
import { maskKey } from '../../../text/key-mask.ts';
import { clamp, sumBy } from '../../../util/math.ts';
import { shorten } from '../../../util/shorten.ts';

/** `isLowerBound` marks an object that is too large to receive. */
export type LargeObject = { readonly key: string; readonly bytes: number; readonly isLowerBound?: true };

/** The objects read from one group. `received` also counts the responses that were too large to use. */
export type ReadTotals = { keys: number; bytes: number; received: number; largest: LargeObject | undefined };

export const createReadTotals = (): ReadTotals => ({ keys: 0, bytes: 0, received: 0, largest: undefined });

/** etcd limits a response only by its number of keys, and any of them can have 1.5 MiB. */
const page = { firstKeys: 4, maxKeys: 32, bytes: 2 ** 20 };
/** No response below 4 MiB is dropped. Less than 1 KiB of it is metadata if it has one object. */
const oversizedBytes = 4 * 2 ** 20 - 1024;
const noValue = new Uint8Array();

/** Adds a group's objects to `totals` in key order until `shouldStop`. Returns whether it reached the last one. */
export async function readGroup(
  fetchKeys: FetchKeys,
  { ranges }: KeyGroup,
  totals: ReadTotals,
  shouldStop: () => boolean,
): Promise<boolean> {
  let limit = page.firstKeys;
  let isStopped = false;
  const fetchPage = async (range: KeyRange) => {
    isStopped ||= shouldStop();
    if (isStopped) return { kvs: [], more: false, count: 0 };
    const before = totals.received;
    const { count, keys } = await fetchSizes(fetchKeys, { ...range, limit }, totals);
    if (keys.length > 0) {
      const fitting = Math.floor((page.bytes * keys.length) / (totals.received - before));
      limit = clamp(fitting, 1, Math.min(2 * limit, page.maxKeys));
    }
    return { kvs: keys.map(({ key }) => ({ key, value: noValue })), more: count > keys.length, count };
  };
  for (const range of ranges) await runToEnd(walkRange(fetchPage, range));
  return !isStopped;
}

/** Reads up to `limit` sizes and adds them to `totals`. Falls back to one object if the response is too large. */
export async function fetchSizes(
  fetchKeys: FetchKeys,
  request: KeyRange & { readonly limit: number },
  totals: ReadTotals,
): ReturnType<FetchKeys> {
  try {
    const response = await fetchKeys({ ...request, want: 'values' });
    for (const { key, valueBytes } of response.keys) addObject(totals, key, { bytes: key.length + valueBytes });
    totals.received += sumBy(response.keys, ({ key, valueBytes }) => key.length + valueBytes);
    return response;
  } catch (error) {
    if (!isTooLarge(error)) throw error;
  }
  totals.received += oversizedBytes;
  if (request.limit > 1) return fetchSizes(fetchKeys, { ...request, limit: 1 }, totals);
  const { count, keys } = await fetchKeys({ ...request, want: 'keys' });
  for (const { key } of keys) addObject(totals, key, { bytes: oversizedBytes, isLowerBound: true });
  return { count, keys: keys.map(({ key }) => ({ key, valueBytes: oversizedBytes - key.length })) };
}

function addObject(totals: ReadTotals, key: Uint8Array, size: Omit<LargeObject, 'key'>): void {
  totals.keys += 1;
  totals.bytes += size.bytes;
  if (totals.largest?.isLowerBound) return;
  if (size.isLowerBound || size.bytes > (totals.largest?.bytes ?? 0))
    totals.largest = { key: shorten(decodeUtf8(maskKey(key))), ...size };
}
