import { getOwn } from '../../util/json.ts';
import { hasBytePrefix } from './keys.ts';
import { decodeUtf8 } from './protobuf-fields.ts';

/** The map keys to read. A selection applies to each item of an array, and `{}` selects a string. */
export type CborSelection = { readonly [key: string]: CborSelection };

/** The self-described CBOR tag, with which the API server starts a stored object. */
export const cborMagic = Buffer.from([0xd9, 0xd9, 0xf7]);

export const isCbor = (value: Uint8Array): boolean => hasBytePrefix(value, cborMagic);

/**
 * Returns the selected strings in their maps and arrays, and skips everything else without decoding it. Throws if the
 * item is truncated or has an indefinite length, which the API server does not write.
 */
export const readCborFields = (bytes: Uint8Array, selection: CborSelection): unknown =>
  readItem({ bytes, offset: 0 }, selection);

type Cursor = { readonly bytes: Uint8Array; offset: number };

/** RFC 8949, section 3.1. The other major types have no content after their argument. */
const majorTypes = { bytes: 2, text: 3, array: 4, map: 5, tag: 6 } as const;

/** Skips the item if there is no selection. */
function readItem(cursor: Cursor, selection: CborSelection | undefined): unknown {
  const head = readByte(cursor);
  const length = readArgument(cursor, head & 31);
  switch (head >> 5) {
    case majorTypes.bytes:
    case majorTypes.text:
      advance(cursor, length);
      return selection && decodeUtf8(cursor.bytes.subarray(cursor.offset - length, cursor.offset));
    case majorTypes.array:
      return selection ? readArray(cursor, length, selection) : skipItems(cursor, length);
    case majorTypes.map:
      return selection ? readMap(cursor, length, selection) : skipItems(cursor, 2 * length);
    case majorTypes.tag:
      return readItem(cursor, selection);
    default:
      return undefined;
  }
}

function readArray(cursor: Cursor, length: number, selection: CborSelection): unknown[] {
  const items: unknown[] = [];
  while (items.length < length) items.push(readItem(cursor, selection));
  return items;
}

function readMap(cursor: Cursor, length: number, selection: CborSelection): Record<string, unknown> {
  const fields: Record<string, unknown> = {};
  for (let i = 0; i < length; i += 1) {
    const key = String(readItem(cursor, {}));
    const value = readItem(cursor, getOwn(selection, key));
    if (value !== undefined) fields[key] = value;
  }
  return fields;
}

function skipItems(cursor: Cursor, count: number): undefined {
  for (let i = 0; i < count; i += 1) readItem(cursor, undefined);
}

function readArgument(cursor: Cursor, info: number): number {
  if (info < 24) return info;
  if (info > 27) throw new RangeError('unsupported CBOR length');
  let argument = 0;
  for (let i = 0; i < 1 << (info - 24); i += 1) argument = argument * 256 + readByte(cursor);
  return argument;
}

function readByte(cursor: Cursor): number {
  advance(cursor, 1);
  return cursor.bytes[cursor.offset - 1] ?? 0;
}

function advance(cursor: Cursor, length: number): void {
  cursor.offset += length;
  if (cursor.offset > cursor.bytes.length) throw new RangeError('truncated CBOR');
}
