import { shorten } from '../../text/shorten.ts';
import { eachField, type FieldValue, numberOf, textOf } from './fields.ts';
import { envelopeOf, isRecord } from './object-envelope.ts';

/** A part of an object of Kubernetes, read in one way whether it is stored as protobuf or as JSON. */
export type Part = unknown;

/** What a field is called in JSON, and its number in protobuf. */
type FieldName = readonly [name: string, number: number];

/** What `read` makes of a stored object of this kind; undefined when it is another one, encrypted or damaged. */
export function readObject<T>(value: Uint8Array, kind: string, read: (object: Part) => T): T | undefined {
  const stored = envelopeOf(value);
  try {
    if (stored.encoding === 'protobuf' && stored.kind === kind) return read(stored.raw);
    return stored.encoding === 'json' && stored.object.kind === kind ? read(stored.object) : undefined;
  } catch {
    return undefined;
  }
}

/** The entries of a list. */
export function partsAt(part: Part, ...[name, number]: FieldName): readonly Part[] {
  if (!(part instanceof Uint8Array)) return isRecord(part) ? [part[name] ?? []].flat() : [];
  const values: FieldValue[] = [];
  eachField(part, (found, value) => {
    if (found === number) values.push(value);
  });
  return values;
}

export const partAt = (part: Part, ...field: FieldName): Part => partsAt(part, ...field).at(-1);

/** '' for a field that is not there; of a message all the texts in it. */
export function textAt(part: Part, ...field: FieldName): string {
  const value = partAt(part, ...field) ?? '';
  if (value instanceof Uint8Array) return textOf(value);
  return typeof value === 'string' ? value : JSON.stringify(value);
}

export function flagAt(part: Part, ...field: FieldName): boolean {
  const value = partAt(part, ...field);
  return value === true || value === 1;
}

/** What a Date, and so a recording, can hold. */
const latestTime = 8.64e15;

/** Wall ms. In protobuf a time has seconds=1 and nanos=2. */
export function timeAt(part: Part, ...field: FieldName): number | undefined {
  const value = partAt(part, ...field);
  const at =
    value instanceof Uint8Array
      ? (numberOf(value, 1) ?? 0) * 1000 + Math.floor((numberOf(value, 2) ?? 0) / 1e6)
      : Date.parse(typeof value === 'string' ? value : '');
  return at > 0 && at <= latestTime ? at : undefined;
}

/** In protobuf a map is a list of entries with key=1 and value=2. */
export function labelsOf(object: Part): ReadonlyMap<string, string> {
  const entries = partsAt(partAt(object, 'metadata', 1), 'labels', 11).flatMap((part): [string, unknown][] => {
    if (part instanceof Uint8Array) return [[textAt(part, 'key', 1), textAt(part, 'value', 2)]];
    return isRecord(part) ? Object.entries(part) : [];
  });
  return new Map(entries.map(([name, value]) => [shorten(name), shorten(String(value))]));
}
