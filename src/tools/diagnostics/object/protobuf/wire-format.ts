import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { isProtobufObject } from '../../../../etcd/files/object-envelope.ts';
import { isRecord } from '../../../../util/json.ts';
import { decodePrintable, type FieldMap, narrowBigInt } from '../values.ts';

// The protobuf wire format. A field without a definition is shown by number (`field 7`) and can be re-encoded.

export type WireValue =
  | { readonly wire: WireType.Varint; readonly value: bigint }
  | { readonly wire: WireType.LengthDelimited | WireType.Bit32 | WireType.Bit64; readonly value: Uint8Array };

/** Keyed by field number. */
export type WireFields = ReadonlyMap<number, readonly WireValue[]>;

/** Throws on invalid protobuf. */
export function readWireFields(message: Uint8Array): WireFields {
  const fields = new Map<number, WireValue[]>();
  const reader = new BinaryReader(message);
  while (reader.pos < reader.len) {
    const [number, wire] = reader.tag();
    if (wire === WireType.StartGroup || wire === WireType.EndGroup) throw new Error('Kubernetes writes no groups');
    const values = fields.get(number) ?? [];
    fields.set(number, values);
    if (wire === WireType.Varint) values.push({ wire, value: BigInt(reader.int64()) });
    else values.push({ wire, value: wire === WireType.LengthDelimited ? reader.bytes() : reader.skip(wire) });
  }
  return fields;
}

/** Writes in field number order, as Kubernetes does. */
export function writeWireFields(fields: WireFields): Uint8Array {
  const writer = new BinaryWriter();
  for (const [number, values] of [...fields].sort(([a], [b]) => a - b))
    for (const { wire, value } of values) {
      writer.tag(number, wire);
      if (wire === WireType.Varint) writer.int64(value);
      else if (wire === WireType.LengthDelimited) writer.bytes(value);
      else writer.raw(value);
    }
  return writer.finish();
}

export const toWireBytes = (value: Uint8Array): WireValue => ({ wire: WireType.LengthDelimited, value });

export const formatFieldNumber = (number: number): string => `field ${number}`;

export function parseFieldNumber(name: string): number | undefined {
  const number = Number(/^field ([1-9]\d*)$/.exec(name)?.[1]);
  return number < 2 ** 29 ? number : undefined;
}

export const isNumberedMessage = (value: unknown): value is FieldMap =>
  isRecord(value) && Object.keys(value).length > 0 && Object.keys(value).every(parseFieldNumber);

export const hasNumberedField = (value: unknown): boolean =>
  Array.isArray(value)
    ? value.some(hasNumberedField)
    : isRecord(value) &&
      Object.entries(value).some(([name, inner]) => parseFieldNumber(name) || hasNumberedField(inner));

const maxDepth = 16;

export const decodeNumbered = (fields: WireFields, depth = 0): FieldMap =>
  Object.fromEntries([...fields].map(([number, values]) => [formatFieldNumber(number), decodeUntyped(values, depth)]));

/** Recognizes integers, strings and messages. Other bytes become `base64`, `fixed32` or `fixed64`. */
export function decodeUntyped(values: readonly WireValue[], depth = 0): unknown {
  const decoded = values.map(({ wire, value }) => {
    if (wire === WireType.Varint) return narrowBigInt(value);
    if (wire !== WireType.LengthDelimited) return { [wire === WireType.Bit32 ? 'fixed32' : 'fixed64']: value };
    if (value.length === 0) return '';
    // An embedded object could be a Secret, so it stays in one piece for redaction.
    if (isProtobufObject(value)) return { base64: value };
    const text = decodePrintable(value);
    // Most messages start with a control character, and strings rarely do.
    if (text !== undefined && (value[0] ?? 0) >= 0x20) return text;
    return (depth < maxDepth ? tryDecodeMessage(value, depth + 1) : undefined) ?? text ?? { base64: value };
  });
  return decoded.length === 1 ? decoded[0] : decoded;
}

function tryDecodeMessage(bytes: Uint8Array, depth: number): unknown {
  try {
    const fields = readWireFields(bytes);
    return Buffer.compare(writeWireFields(fields), bytes) === 0 ? decodeNumbered(fields, depth) : undefined;
  } catch {
    return undefined;
  }
}

/** Skips the named fields of the record. */
export const encodeNumbered = (record: FieldMap, path: string): Map<number, WireValue[]> =>
  new Map(
    Object.entries(record).flatMap(([name, value]) => {
      const number = parseFieldNumber(name);
      if (number === undefined) return [];
      return [[number, [value].flat().map((item) => encodeUntyped(item, `${path}.${name}`))]];
    }),
  );

function encodeUntyped(value: unknown, path: string): WireValue {
  if (typeof value === 'string') return toWireBytes(Buffer.from(value));
  if (typeof value === 'bigint' || typeof value === 'number') return toWireInteger(value, 64, path);
  if (isNumberedMessage(value)) return toWireBytes(writeWireFields(encodeNumbered(value, path)));
  const [[format, text] = [], ...extra] = isRecord(value) ? Object.entries(value) : [];
  const bytes = format === undefined || extra.length > 0 ? undefined : parseBytesField(text, path);
  if (format === 'base64' && bytes !== undefined) return toWireBytes(bytes);
  if (format === 'fixed32' && bytes?.length === 4) return { wire: WireType.Bit32, value: bytes };
  if (format === 'fixed64' && bytes?.length === 8) return { wire: WireType.Bit64, value: bytes };
  return throwExpected(path, 'an integer, a string or numbered fields');
}

export function toWireInteger(input: unknown, bits: 32 | 64, path: string): WireValue {
  const value = toBigInt(input);
  if (value === undefined || BigInt.asIntN(bits, value) !== value) return throwExpected(path, `a ${bits}-bit integer`);
  return { wire: WireType.Varint, value };
}

/** The error never includes the actual value, which could be secret. */
export function throwExpected(path: string, expected: string): never {
  throw new Error(`${path.slice(1)}: expected ${expected}`);
}

export function parseBytesField(value: unknown, path: string): Uint8Array {
  if (value instanceof Uint8Array) return value;
  const text = typeof value === 'string' ? value.replace(/[\r\n]/g, '') : '?';
  return text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text)
    ? Buffer.from(text, 'base64')
    : throwExpected(path, 'base64');
}

function toBigInt(input: unknown): bigint | undefined {
  if (typeof input === 'bigint') return input;
  return Number.isSafeInteger(input) ? BigInt(Number(input)) : undefined;
}
