import { WireType } from '@bufbuild/protobuf/wire';
import { isRecord, type ProtobufObject } from '../../../collector/etcd-files/object-envelope.ts';
import { wholeNumber } from '../json.ts';
import { type Field, fieldsOf, isMessage, messageOfKind, newestRelease, releases } from './definitions.ts';
import { forms } from './forms.ts';
import { nameOfNumber, numberInName, readFields, type Stored, showNumbered, showValues } from './numbered.ts';

export type Decoded = {
  /** As kubectl has it, but that bytes are still bytes. */
  readonly object: Readonly<Record<string, unknown>>;
  /** The newest release of Kubernetes that stores the same empty fields as this object has. */
  readonly release: number;
};

/** The releases that could have written what was read so far. */
type Reading = { possible: readonly number[] };

/** An object with the names of its fields. A field that does not fit its definition stands by number. Throws when it is no message. */
export function decodeObject({ apiVersion, kind, raw }: ProtobufObject): Decoded {
  const reading: Reading = { possible: releases };
  const fields = recordOf(messageOfKind(apiVersion, kind), raw, reading);
  return { object: sorted({ ...fields, apiVersion, kind }), release: reading.possible[0] ?? newestRelease };
}

function recordOf(message: string, bytes: Uint8Array, reading: Reading): Record<string, unknown> {
  const stored = new Map(readFields(bytes));
  const record: Record<string, unknown> = {};
  for (const field of fieldsOf(message)) {
    const values = stored.get(field.number) ?? [];
    stored.delete(field.number);
    try {
      const shown = shownOf(field, values, reading);
      if (values.length === 0 || Object.keys(shown).length === 0) noteEmpty(field, values.length > 0, reading);
      Object.assign(record, shown);
    } catch {
      record[nameOfNumber(field.number)] = showValues(values);
    }
  }
  return { ...record, ...showNumbered(stored) };
}

/** Releases differ in which fields they store when these are empty. */
function noteEmpty(field: Field, isStored: boolean, reading: Reading): void {
  const possible = reading.possible.filter((minor) => field.isAlwaysStored(minor) === isStored);
  if (possible.length > 0) reading.possible = possible;
}

/** What a field adds to its message. */
function shownOf(field: Field, values: readonly Stored[], reading: Reading): Readonly<Record<string, unknown>> {
  const { name, type, shape, whenEmpty } = field;
  if (values.length === 0)
    return whenEmpty === 'shown' && (shape !== 'value' || type === 'bytes') ? { [name]: null } : {};
  if (shape === 'list') return { [name]: values.map((one) => shownValue(type, one, reading)) };
  if (shape === 'map') return { [name]: mapOf(type, values, reading) };
  const value = shownValue(type, only(values), reading);
  if (name === '...' && isRecord(value)) return inlined(field, value);
  const isLeftOut = shape === 'value' && (whenEmpty === 'omitzero' || (whenEmpty === 'omitempty' && !isMessage(type)));
  return isLeftOut && isEmpty(value) ? {} : { [name]: value };
}

/** Numbers of an inner message would be taken for those of the outer one: they keep the number of the inner message above them. */
function inlined({ number }: Field, record: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const entries = Object.entries(record);
  const unknown = entries.filter(([name]) => numberInName(name));
  const known = Object.fromEntries(entries.filter(([name]) => !numberInName(name)));
  return unknown.length === 0 ? known : { ...known, [nameOfNumber(number)]: Object.fromEntries(unknown) };
}

const isEmpty = (value: unknown): boolean => !value || (typeof value === 'object' && !hasKeys(value));
const hasKeys = (value: object) => (value instanceof Uint8Array ? value.length : Object.keys(value).length) > 0;

function mapOf(type: string, values: readonly Stored[], reading: Reading): unknown {
  const entries = values.map((one) => {
    const pair = readFields(bytesOf(one));
    if ([...pair.keys()].some((number) => number > 2)) throw new Error('no entry of a map');
    const value = pair.get(2);
    return [shownValue('string', only(pair.get(1)), reading), value ? shownValue(type, only(value), reading) : null];
  });
  const map = Object.fromEntries(entries);
  if (Object.keys(map).length < entries.length) throw new Error('duplicate key');
  return map;
}

const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function shownValue(type: string, stored: Stored, reading: Reading): unknown {
  if (type === 'string') return strict.decode(bytesOf(stored));
  if (type === 'bytes') return bytesOf(stored);
  if (isMessage(type)) return messageOf(type, bytesOf(stored), reading);
  const { wire, value } = stored;
  if (type === 'double' && wire === WireType.Bit64) return Buffer.from(value).readDoubleLE();
  if (wire === WireType.Varint) {
    if (type === 'bool' && (value === 0n || value === 1n)) return value === 1n;
    if (type === 'int64' || (type === 'int32' && BigInt.asIntN(32, value) === value)) return wholeNumber(value);
  }
  throw new Error(`no ${type}`);
}

function messageOf(type: string, bytes: Uint8Array, reading: Reading): unknown {
  const record = recordOf(type, bytes, reading);
  const form = forms[type];
  if (form === undefined && fieldsOf(type)[0]?.name !== '=') return sorted(record);
  try {
    const shown = form === undefined ? (record['='] ?? []) : form.show(record);
    if (shown !== undefined && !Object.keys(record).some(numberInName)) return shown;
  } catch {
    // Such as an extension that is no JSON.
  }
  return showNumbered(readFields(bytes));
}

function only(values: readonly Stored[] = []): Stored {
  const [value] = values;
  if (value === undefined || values.length > 1) throw new Error('not one value');
  return value;
}

function bytesOf({ wire, value }: Stored): Uint8Array {
  if (wire !== WireType.LengthDelimited) throw new Error('no bytes');
  return value;
}

/** By the alphabet, as kubectl has them; fields without a name last. */
function sorted(record: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const rank = (name: string) => numberInName(name) ?? 0;
  return Object.fromEntries(Object.entries(record).sort(([a], [b]) => rank(a) - rank(b) || (a < b ? -1 : 1)));
}
