import { EtcdError } from '../../collector/wire/etcd-error.ts';
import { after, everything, isSame } from '../../collector/wire/grpc/key-ranges.ts';
import type { KeyRange } from '../../collector/wire/grpc/rpcs.ts';

type Found = { readonly key: Uint8Array; readonly value: Uint8Array };

/** The first `limit` keys of a range, whether more follow, and how many the whole range has. */
export type AskPage<Key> = (
  range: KeyRange & { readonly limit: number },
) => Promise<{ readonly kvs: readonly Key[]; readonly more: boolean; readonly count: number }>;

/** The member reads the value of each key that it names, also where it does not send it. So a page is small, and smaller where values are large. */
const page = { first: 16, most: 250, bytes: 1024 * 1024 };
/** A range with more keys than this is not asked for again. */
const mostCounted = 4000;

/** Where the next range ends: `by` values further in the byte `at` of its first key. */
type Step = { readonly at: number; readonly by: number };

/**
 * All keys of a range in their order, a page at a time. etcd counts the whole of a range for each answer, and its writes wait meanwhile: to ask
 * for "the rest" again and again takes the square of the number of keys. So each request ends soon behind its beginning, where the keys before it
 * let expect some pages. A wrong guess costs time, never a key: the ranges follow each other without a gap.
 */
export async function* walkRange<Key extends Found>(
  ask: AskPage<Key>,
  whole: KeyRange,
): AsyncGenerator<readonly Key[]> {
  let { key, end } = whole;
  let step: Step = { at: 0, by: 256 };
  let limit = page.first;
  for (;;) {
    const answer = await ask({ key, end, limit }).catch((error: unknown) => {
      if (limit === 1 || !isTooLarge(error)) throw error;
    });
    if (answer === undefined) {
      limit = 1;
      continue;
    }
    const { kvs, more, count } = answer;
    const [first, last] = [kvs[0]?.key, kvs.at(-1)?.key];
    if (last !== undefined && Buffer.compare(last, key) < 0)
      throw new Error('it returned keys outside the requested range');
    if (kvs.length > 0) yield kvs;
    limit = nextLimit(limit, kvs);
    if (more && first !== undefined && last !== undefined) {
      key = Buffer.concat([last, Buffer.of(0)]);
      if (count <= mostCounted) continue;
      step = stepOver(first, last);
    } else {
      if (isSame(end, whole.end)) return;
      key = end;
      step = widened(step, key, count);
    }
    end = earlier(endOf(key, step), whole.end);
  }
}

const isTooLarge = (error: unknown): boolean => error instanceof EtcdError && /larger than/.test(error.message);

function nextLimit(limit: number, kvs: readonly Found[]): number {
  if (kvs.length === 0) return limit;
  const bytes = kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  return Math.max(1, Math.min(2 * limit, page.most, Math.floor((page.bytes * kvs.length) / bytes)));
}

/** A step as wide as a page that had these keys at its ends. */
function stepOver(first: Uint8Array, last: Uint8Array): Step {
  const differs = last.findIndex((byte, at) => byte !== first[at]);
  const at = differs < 0 ? last.length - 1 : differs;
  return { at, by: Math.max(1, (last[at] ?? 0) - (first[at] ?? 0)) };
}

/** The step from `key` on, after a range that ended there and had `count` keys in its last answer. */
function widened({ at, by }: Step, key: Uint8Array, count: number): Step {
  // The byte has had all its values: the one before it goes on.
  if (at >= key.length) return { at: key.length - 1, by: 1 };
  if (count === 0) return { at, by: by * 16 };
  return { at, by: count < page.most / 4 ? by * 2 : by };
}

function endOf(key: Uint8Array, { at, by }: Step): Uint8Array {
  const [before, byte] = [key.subarray(0, at), (key[at] ?? 0) + by];
  return byte > 255 ? after(before) : Buffer.concat([before, Buffer.of(byte)]);
}

const earlier = (one: Uint8Array, other: Uint8Array): Uint8Array =>
  other === everything || (one !== everything && Buffer.compare(one, other) < 0) ? one : other;
