import { readSync } from 'node:fs';

/** A part of a database that is in memory, and where it begins. */
type HeldPart = { readonly at: number; readonly bytes: Buffer };

/** What a database is read from: an open file, or the parts of it that are held. */
export type BoltSource = number | readonly HeldPart[];

/** Reads up to `length` bytes from a place into the beginning of a buffer, and gives how many there were. */
export function readAt(source: BoltSource, into: Buffer, length: number, at: number): number {
  if (typeof source === 'number') return readSync(source, into, 0, length, at);
  const part = source.findLast((one) => one.at <= at);
  return part === undefined ? 0 : part.bytes.subarray(at - part.at, at - part.at + length).copy(into);
}
