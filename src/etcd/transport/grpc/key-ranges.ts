import type { KeyRange } from './rpcs.ts';

/** As a range end, a single zero byte means unbounded. As a range start, it is the lowest key. */
export const unboundedKey = Uint8Array.of(0);

export const toKeyBytes = (text: string): Uint8Array => Buffer.from(text);

export const toPrefixRange = (prefix: string): KeyRange => ({
  key: toKeyBytes(prefix),
  end: getPrefixEnd(toKeyBytes(prefix)),
});

/** Returns the lowest key above this one. */
export const getNextKey = (key: Uint8Array): Buffer => Buffer.concat([key, Buffer.of(0)]);

/** Returns the lowest key above all keys with this prefix. */
export function getPrefixEnd(prefix: Uint8Array): Uint8Array {
  const end = Buffer.from(prefix);
  for (let index = end.length - 1; index >= 0; index -= 1) {
    const byte = end[index] ?? 255;
    if (byte === 255) continue;
    end[index] = byte + 1;
    return end.subarray(0, index + 1);
  }
  return unboundedKey;
}

export const isSameRangeEnd = (a: Uint8Array, b: Uint8Array): boolean =>
  a === b || (a !== unboundedKey && b !== unboundedKey && Buffer.compare(a, b) === 0);
