import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';

/** The bytes of a string or nested message, or a varint. */
export type FieldValue = Uint8Array | number;

export const noBytes: Uint8Array = new Uint8Array();

/**
 * Visits the fields of a protobuf message in wire order without copying, so that callers can skip large or secret
 * values. Throws if the message is malformed.
 */
export function forEachField(message: Uint8Array, visit: (number: number, value: FieldValue) => void): void {
  const reader = new BinaryReader(message);
  while (reader.pos < reader.len) {
    const [number, wire] = reader.tag();
    if (wire === WireType.LengthDelimited) visit(number, reader.bytes());
    else if (wire === WireType.Varint) visit(number, Number(reader.uint64()));
    else reader.skip(wire, number);
  }
}

/** If the field is repeated, the last occurrence wins, as in the readers below. */
export function readBytesField(message: Uint8Array, field: number): Uint8Array | undefined {
  let found: Uint8Array | undefined;
  forEachField(message, (number, value) => {
    if (number === field && typeof value !== 'number') found = value;
  });
  return found;
}

/** Reads fields 1 and 2 in one pass, such as a key and its value. */
export function readFieldPair(message: Uint8Array): readonly (Uint8Array | undefined)[] {
  const pair: (Uint8Array | undefined)[] = [undefined, undefined];
  forEachField(message, (number, value) => {
    if (number <= 2 && typeof value !== 'number') pair[number - 1] = value;
  });
  return pair;
}

export function readNumberField(message: Uint8Array, field: number): number | undefined {
  let found: number | undefined;
  forEachField(message, (number, value) => {
    if (number === field && typeof value === 'number') found = value;
  });
  return found;
}

/** Reads a 64-bit field, such as an ID. Returns 0 if the field is missing. */
export function readUint64Field(message: Uint8Array, field: number): bigint {
  const reader = new BinaryReader(message);
  let found = 0n;
  while (reader.pos < reader.len) {
    const [number, wire] = reader.tag();
    if (number === field && wire === WireType.Varint) found = BigInt(reader.uint64());
    else reader.skip(wire, number);
  }
  return found;
}

/** Returns '' if the field is missing. */
export const readStringField = (message: Uint8Array, field: number): string =>
  decodeUtf8(readBytesField(message, field) ?? noBytes);

/** Returns field 1 if the message starts with it, without scanning the rest. */
export function readFirstField(message: Uint8Array): Uint8Array | undefined {
  if (message[0] !== 0x0a) return undefined;
  let length = 0;
  for (let offset = 1, shift = 0; offset <= 5; offset += 1, shift += 7) {
    const byte = message[offset] ?? 0;
    length += (byte & 127) * 2 ** shift;
    if (byte < 128) return message.subarray(offset + 1, offset + 1 + length);
  }
  return undefined;
}

const decoder = new TextDecoder();

/** Invalid bytes become replacement characters. */
export const decodeUtf8 = (bytes: Uint8Array): string => decoder.decode(bytes);
