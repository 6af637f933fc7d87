import type { KeyRange } from './rpcs.ts';

/** As a range end, a single zero byte means unbounded. As a range start, it is the lowest key. */
export const everything = Uint8Array.of(0);

export const bytesOf = (text: string): Uint8Array => Buffer.from(text);

export const below = (prefix: string): KeyRange => ({ key: bytesOf(prefix), end: after(bytesOf(prefix)) });

/** Returns the lowest key above all keys with this prefix. */
export function after(prefix: Uint8Array): Uint8Array {
  const end = Buffer.from(prefix);
  for (let index = end.length - 1; index >= 0; index -= 1) {
    const byte = end[index] ?? 255;
    if (byte === 255) continue;
    end[index] = byte + 1;
    return end.subarray(0, index + 1);
  }
  return everything;
}

export const isSame = (a: Uint8Array, b: Uint8Array): boolean =>
  a === b || (a !== everything && b !== everything && Buffer.compare(a, b) === 0);
