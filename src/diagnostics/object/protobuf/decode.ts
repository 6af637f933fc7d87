import { WireType } from '@bufbuild/protobuf/wire';
import { isRecord, type ProtobufObject } from '../../../collector/etcd-files/object-envelope.ts';
import { strictUtf8, wholeNumber } from '../json.ts';
import { type Field, fieldsOf, isMessage, messageOfKind, newestRelease, releases } from './definitions.ts';
import { forms } from './forms.ts';
import { nameOfNumber, numberInName, readFields, type Stored, showNumbered, showValues } from './numbered.ts';

export type Decoded = {
  /** As kubectl shows it, except that bytes are not yet base64. */
  readonly object: Readonly<Record<string, unknown>>;
  /** The newest Kubernetes minor version that stores the same empty fields as this object has. */
  readonly release: number;
};

/** The releases that could have written the fields decoded so far. */
type ReleaseGuess = { possible: readonly number[] };

/** A field that does not match its definition is shown by number. Throws on invalid protobuf. */
export function decodeObject({ apiVersion, kind, raw }: ProtobufObject): Decoded {
  const guess: ReleaseGuess = { possible: releases };
  const fields = decodeRecord(messageOfKind(apiVersion, kind), raw, guess);
  return { object: sortKeys({ ...fields, apiVersion, kind }), release: guess.possible[0] ?? newestRelease };
}

function decodeRecord(message: string, bytes: Uint8Array, guess: ReleaseGuess): Record<string, unknown> {
  const stored = new Map(readFields(bytes));
  const record: Record<string, unknown> = {};
  for (const field of fieldsOf(message)) {
    const values = stored.get(field.number) ?? [];
    stored.delete(field.number);
    try {
      const decoded = decodeField(field, values, guess);
      if (values.length === 0 || Object.keys(decoded).length === 0) narrowReleases(field, values.length > 0, guess);
      Object.assign(record, decoded);
    } catch {
      record[nameOfNumber(field.number)] = showValues(values);
    }
  }
  return { ...record, ...showNumbered(stored) };
}

/** Releases differ in which empty fields they store. */
function narrowReleases(field: Field, isStored: boolean, guess: ReleaseGuess): void {
  const possible = guess.possible.filter((minor) => field.isAlwaysStored(minor) === isStored);
  if (possible.length > 0) guess.possible = possible;
}

/** Returns the properties that a field adds to its message. */
function decodeField(field: Field, values: readonly Stored[], guess: ReleaseGuess): Readonly<Record<string, unknown>> {
  const { name, type, shape, whenEmpty } = field;
  if (values.length === 0)
    return whenEmpty === 'shown' && (shape !== 'value' || type === 'bytes') ? { [name]: null } : {};
  if (shape === 'list') return { [name]: values.map((item) => decodeValue(type, item, guess)) };
  if (shape === 'map') return { [name]: decodeMap(type, values, guess) };
  const value = decodeValue(type, expectOne(values), guess);
  if (name === '...' && isRecord(value)) return inlineFields(field, value);
  const isOmitted = shape === 'value' && (whenEmpty === 'omitzero' || (whenEmpty === 'omitempty' && !isMessage(type)));
  return isOmitted && isEmpty(value) ? {} : { [name]: value };
}

/** Unknown fields of an inlined message stay nested, or their numbers would be read as the outer message's. */
function inlineFields({ number }: Field, record: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const entries = Object.entries(record);
  const unknown = entries.filter(([name]) => numberInName(name));
  const known = Object.fromEntries(entries.filter(([name]) => !numberInName(name)));
  return unknown.length === 0 ? known : { ...known, [nameOfNumber(number)]: Object.fromEntries(unknown) };
}

const isEmpty = (value: unknown): boolean => !value || (typeof value === 'object' && !hasKeys(value));
const hasKeys = (value: object) => (value instanceof Uint8Array ? value.length : Object.keys(value).length) > 0;

function decodeMap(type: string, values: readonly Stored[], guess: ReleaseGuess): unknown {
  const entries = values.map((item) => {
    const pair = readFields(expectBytes(item));
    if ([...pair.keys()].some((number) => number > 2)) throw new Error('no entry of a map');
    const value = pair.get(2);
    return [
      decodeValue('string', expectOne(pair.get(1)), guess),
      value ? decodeValue(type, expectOne(value), guess) : null,
    ];
  });
  const map = Object.fromEntries(entries);
  if (Object.keys(map).length < entries.length) throw new Error('duplicate key');
  return map;
}

function decodeValue(type: string, stored: Stored, guess: ReleaseGuess): unknown {
  if (type === 'string') return strictUtf8.decode(expectBytes(stored));
  if (type === 'bytes') return expectBytes(stored);
  if (isMessage(type)) return decodeMessage(type, expectBytes(stored), guess);
  const { wire, value } = stored;
  if (type === 'double' && wire === WireType.Bit64) return Buffer.from(value).readDoubleLE();
  if (wire === WireType.Varint) {
    if (type === 'bool' && (value === 0n || value === 1n)) return value === 1n;
    if (type === 'int64' || (type === 'int32' && BigInt.asIntN(32, value) === value)) return wholeNumber(value);
  }
  throw new Error(`no ${type}`);
}

function decodeMessage(type: string, bytes: Uint8Array, guess: ReleaseGuess): unknown {
  const record = decodeRecord(type, bytes, guess);
  const codec = forms[type];
  if (codec === undefined && fieldsOf(type)[0]?.name !== '=') return sortKeys(record);
  try {
    const decoded = codec === undefined ? (record['='] ?? []) : codec.show(record);
    if (decoded !== undefined && !Object.keys(record).some(numberInName)) return decoded;
  } catch {
    // For example, a RawExtension that is not JSON.
  }
  return showNumbered(readFields(bytes));
}

function expectOne(values: readonly Stored[] = []): Stored {
  const [value] = values;
  if (value === undefined || values.length > 1) throw new Error('not one value');
  return value;
}

function expectBytes({ wire, value }: Stored): Uint8Array {
  if (wire !== WireType.LengthDelimited) throw new Error('no bytes');
  return value;
}

/** Alphabetical, as in kubectl, with numbered fields last. */
function sortKeys(record: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const rank = (name: string) => numberInName(name) ?? 0;
  return Object.fromEntries(Object.entries(record).sort(([a], [b]) => rank(a) - rank(b) || (a < b ? -1 : 1)));
}
