import type { KeyRange } from './rpcs.ts';

/** The key of a single zero byte: as the end of a range it means that there is none, as its beginning the first key of all. */
export const everything = Uint8Array.of(0);

export const bytesOf = (text: string): Uint8Array => Buffer.from(text);

/** All keys that begin so. */
export const below = (prefix: string): KeyRange => ({ key: bytesOf(prefix), end: after(bytesOf(prefix)) });

/** The first key behind all those that begin so. */
export function after(prefix: Uint8Array): Uint8Array {
  const end = Buffer.from(prefix);
  for (let at = end.length - 1; at >= 0; at -= 1) {
    const byte = end[at] ?? 255;
    if (byte === 255) continue;
    end[at] = byte + 1;
    return end.subarray(0, at + 1);
  }
  return everything;
}

/** Whether two ranges with these ends end at the same key. */
export const isSame = (one: Uint8Array, other: Uint8Array): boolean =>
  one === other || (one !== everything && other !== everything && Buffer.compare(one, other) === 0);
