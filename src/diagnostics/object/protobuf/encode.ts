import { WireType } from '@bufbuild/protobuf/wire';
import { isRecord } from '../../../collector/etcd-files/object-envelope.ts';
import { nearest } from '../../../model/basics/did-you-mean.ts';
import { byBytes } from '../json.ts';
import { type Field, fieldsOf, isMessage, messageOfKind, newestRelease } from './definitions.ts';
import { forms } from './forms.ts';
import {
  isNumbered,
  nameOfNumber,
  numberInName,
  ofBytes,
  ofInteger,
  type Stored,
  storeNumbered,
  writeFields,
} from './numbered.ts';
import { bytesIn, wrong } from './wrong-value.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Where in the document a value stands, and the release of Kubernetes whose empty fields are written. */
type Place = { readonly path: string; readonly release: number };

const below = ({ path, release }: Place, step: string): Place => ({ path: path + step, release });

/** The bytes that an API server of Kubernetes 1.release stores. Throws with the place of what does not fit the definition. */
export function encodeObject(object: Fields, release: number): Uint8Array {
  const [apiVersion, kind] = [String(object.apiVersion), String(object.kind)];
  const raw = messageBytes(messageOfKind(apiVersion, kind), object, { path: '', release });
  return Buffer.concat([Buffer.from('k8s\0'), inOrder(inOrder(apiVersion, kind), raw, '', '')]);
}

/** A message with these values as its fields 1, 2 and so on. */
const inOrder = (...values: readonly (string | Uint8Array)[]): Uint8Array =>
  writeFields(new Map(values.map((value, at) => [at + 1, [ofBytes(Buffer.from(value))]])));

function messageBytes(message: string, value: unknown, place: Place): Uint8Array {
  const form = forms[message];
  const isList = fieldsOf(message)[0]?.name === '=';
  if ((form !== undefined || isList) && isNumbered(value)) return writeFields(storeNumbered(value, place.path));
  if (isList) return recordBytes(message, { '=': value }, place);
  if (value === null) return recordBytes(message, form?.empty ?? {}, place);
  if (form !== undefined) return recordBytes(message, form.store(value) ?? wrong(place.path, form.wanted), place);
  if (!isRecord(value)) return wrong(place.path, 'a mapping of fields');
  refuseUnknown(message, value, place);
  return recordBytes(message, value, place);
}

/** The names that a message has in JSON. */
const namesOf = (message: string): readonly string[] =>
  fieldsOf(message).flatMap(({ name, type }) => (name === '...' ? namesOf(type) : [name]));

function refuseUnknown(message: string, record: Fields, { path }: Place): void {
  const known = namesOf(message);
  // Protobuf has no place for the kind of an object within another.
  const names = known.includes('metadata') ? [...known, 'apiVersion', 'kind'] : known;
  const unknown = Object.keys(record).find((name) => !names.includes(name) && numberInName(name) === undefined);
  if (unknown === undefined) return;
  const meant = nearest(unknown, names);
  const advice = meant === undefined ? 'remove it, or store the object with --encoding json' : `did you mean ${meant}?`;
  throw new Error(`${`${path}.${unknown}`.slice(1)}: Kubernetes up to 1.${newestRelease} has no such field: ${advice}`);
}

function recordBytes(message: string, record: Fields, place: Place): Uint8Array {
  const stored = storeNumbered(record, place.path);
  for (const field of fieldsOf(message)) {
    const { number, name } = field;
    const value = name === '...' ? inlinedIn(record, field) : (record[name] ?? null);
    if (value === null && stored.has(number)) continue;
    const at = name === '...' || name === '=' ? place : below(place, `.${name}`);
    if (name !== '...' && stored.has(number)) wrong(at.path, `either its name or field ${number}, not both`);
    stored.set(number, valuesOf(field, value, at));
  }
  return writeFields(stored);
}

/** The fields of an inner message that stand in this record; null when there are none with a name. */
function inlinedIn(record: Fields, { number, type }: Field): Fields | null {
  const named = namesOf(type).flatMap((name) => (name in record ? [[name, record[name]]] : []));
  const unknown = record[nameOfNumber(number)];
  return named.length === 0 && !isNumbered(unknown) ? null : { ...Object.fromEntries(named), ...Object(unknown) };
}

function valuesOf({ type, shape, isAlwaysStored }: Field, value: unknown, place: Place): Stored[] {
  if (value === null) return isAlwaysStored(place.release) ? [storedOf(type, null, place)] : [];
  if (shape === 'list')
    return Array.isArray(value)
      ? value.map((one, at) => storedOf(type, one, below(place, `[${at}]`)))
      : wrong(place.path, 'a list');
  if (shape !== 'map') return [storedOf(type, value, place)];
  if (!isRecord(value)) return wrong(place.path, 'a mapping');
  return Object.keys(value)
    .sort(byBytes)
    .map((key) => {
      const isNil = type === 'bytes' && value[key] === null;
      const values = isNil ? [] : [storedOf(type, value[key], below(place, `.${key}`))];
      const entry = new Map([[1, [ofBytes(Buffer.from(key))]]]).set(2, values);
      return ofBytes(writeFields(entry));
    });
}

/** Null is the empty value of every type. */
function storedOf(type: string, value: unknown, place: Place): Stored {
  const { path } = place;
  if (isMessage(type)) return ofBytes(messageBytes(type, value, place));
  if (type === 'bytes') return ofBytes(bytesIn(value ?? '', path));
  if (type === 'string')
    return typeof value === 'string' || value === null
      ? ofBytes(Buffer.from(value ?? ''))
      : wrong(path, 'a string (quoted if it looks like a number, true or false)');
  if (type === 'bool')
    return typeof value === 'boolean' || value === null
      ? ofInteger(Number(value), 32, path)
      : wrong(path, 'true or false');
  if (type !== 'double') return ofInteger(value ?? 0, type === 'int32' ? 32 : 64, path);
  if (typeof value !== 'number' && typeof value !== 'bigint' && value !== null) return wrong(path, 'a number');
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleLE(Number(value));
  return { wire: WireType.Bit64, value: bytes };
}
