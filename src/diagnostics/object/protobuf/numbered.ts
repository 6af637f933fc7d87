import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { isProtobufObject, isRecord } from '../../../collector/etcd-files/object-envelope.ts';
import { wholeNumber } from '../json.ts';
import { readableText } from '../readable-text.ts';
import { bytesIn, wrong } from './wrong-value.ts';

// Fields that have no definition stand as `field 7`, in a form from which their bytes can be made again.

/** One value of a field as it is stored. */
export type Stored =
  | { readonly wire: WireType.Varint; readonly value: bigint }
  | { readonly wire: WireType.LengthDelimited | WireType.Bit32 | WireType.Bit64; readonly value: Uint8Array };

/** The values of a message by the numbers of their fields. */
export type StoredFields = ReadonlyMap<number, readonly Stored[]>;

/** Throws when the bytes are no message. */
export function readFields(message: Uint8Array): StoredFields {
  const fields = new Map<number, Stored[]>();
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

/** In the order of their numbers, as Kubernetes writes them. */
export function writeFields(fields: StoredFields): Uint8Array {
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

export const ofBytes = (value: Uint8Array): Stored => ({ wire: WireType.LengthDelimited, value });

export const nameOfNumber = (number: number): string => `field ${number}`;

/** Undefined for the name of a field that is known. */
export function numberInName(name: string): number | undefined {
  const number = Number(/^field ([1-9]\d*)$/.exec(name)?.[1]);
  return number < 2 ** 29 ? number : undefined;
}

/** Whether a value is a message of which no field has a name. */
export const isNumbered = (value: unknown): value is Readonly<Record<string, unknown>> =>
  isRecord(value) && Object.keys(value).length > 0 && Object.keys(value).every(numberInName);

/** Whether a field without a name stands anywhere in a value. */
export const hasNumbered = (value: unknown): boolean =>
  Array.isArray(value)
    ? value.some(hasNumbered)
    : isRecord(value) && Object.entries(value).some(([name, inner]) => numberInName(name) || hasNumbered(inner));

const deepest = 16;

export const showNumbered = (fields: StoredFields, depth = 0): Readonly<Record<string, unknown>> =>
  Object.fromEntries([...fields].map(([number, values]) => [nameOfNumber(number), showValues(values, depth)]));

/** Numbers, texts and messages as such; other bytes as `base64`, `fixed32` or `fixed64`. */
export function showValues(values: readonly Stored[], depth = 0): unknown {
  const shown = values.map(({ wire, value }) => {
    if (wire === WireType.Varint) return wholeNumber(value);
    if (wire !== WireType.LengthDelimited) return { [wire === WireType.Bit32 ? 'fixed32' : 'fixed64']: value };
    if (value.length === 0) return '';
    // A whole object inside another one could be a Secret: it stays in one piece, to be hidden.
    if (isProtobufObject(value)) return { base64: value };
    const text = readableText(value);
    // The first byte of most messages is a control character, that of a text hardly ever.
    if (text !== undefined && (value[0] ?? 0) >= 0x20) return text;
    return (depth < deepest ? messageIn(value, depth + 1) : undefined) ?? text ?? { base64: value };
  });
  return shown.length === 1 ? shown[0] : shown;
}

function messageIn(bytes: Uint8Array, depth: number): unknown {
  try {
    const fields = readFields(bytes);
    return Buffer.compare(writeFields(fields), bytes) === 0 ? showNumbered(fields, depth) : undefined;
  } catch {
    return undefined;
  }
}

/** The fields of a record that stand by number. */
export const storeNumbered = (record: Readonly<Record<string, unknown>>, path: string): Map<number, Stored[]> =>
  new Map(
    Object.entries(record).flatMap(([name, value]) => {
      const number = numberInName(name);
      if (number === undefined) return [];
      return [[number, [value].flat().map((one) => storeValue(one, `${path}.${name}`))]];
    }),
  );

function storeValue(value: unknown, path: string): Stored {
  if (typeof value === 'string') return ofBytes(Buffer.from(value));
  if (typeof value === 'bigint' || typeof value === 'number') return ofInteger(value, 64, path);
  if (isNumbered(value)) return ofBytes(writeFields(storeNumbered(value, path)));
  const [[form, text] = [], ...more] = isRecord(value) ? Object.entries(value) : [];
  const bytes = form === undefined || more.length > 0 ? undefined : bytesIn(text, path);
  if (form === 'base64' && bytes !== undefined) return ofBytes(bytes);
  if (form === 'fixed32' && bytes?.length === 4) return { wire: WireType.Bit32, value: bytes };
  if (form === 'fixed64' && bytes?.length === 8) return { wire: WireType.Bit64, value: bytes };
  return wrong(path, 'an integer, a string or numbered fields');
}

export function ofInteger(given: unknown, bits: 32 | 64, path: string): Stored {
  const value = typeof given === 'bigint' ? given : Number.isSafeInteger(given) ? BigInt(Number(given)) : undefined;
  if (value === undefined || BigInt.asIntN(bits, value) !== value) return wrong(path, `a ${bits}-bit integer`);
  return { wire: WireType.Varint, value };
}
