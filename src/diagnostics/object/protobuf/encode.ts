import { WireType } from '@bufbuild/protobuf/wire';
import { isRecord } from '../../../collector/etcd-files/object-envelope.ts';
import { nearest } from '../../../model/basics/did-you-mean.ts';
import { byBytes } from '../json.ts';
import { type Field, fieldsOf, isMessage, messageOfKind, newestRelease } from './definitions.ts';
import { forms } from './forms.ts';
import {
  bytesIn,
  isNumbered,
  nameOfNumber,
  numberInName,
  ofBytes,
  ofInteger,
  type Stored,
  storeNumbered,
  writeFields,
  wrong,
} from './numbered.ts';

type Fields = Readonly<Record<string, unknown>>;

/** The path in the document, and the Kubernetes minor version whose empty fields are written. */
type Scope = { readonly path: string; readonly release: number };

const descend = ({ path, release }: Scope, segment: string): Scope => ({ path: path + segment, release });

/** Encodes as the API server of that minor version would. Errors name the path of the invalid field. */
export function encodeObject(object: Fields, release: number): Uint8Array {
  const [apiVersion, kind] = [String(object.apiVersion), String(object.kind)];
  const raw = encodeMessage(messageOfKind(apiVersion, kind), object, { path: '', release });
  return Buffer.concat([Buffer.from('k8s\0'), encodeTuple(encodeTuple(apiVersion, kind), raw, '', '')]);
}

/** Encodes the values as fields 1, 2 and so on. */
const encodeTuple = (...values: readonly (string | Uint8Array)[]): Uint8Array =>
  writeFields(new Map(values.map((value, index) => [index + 1, [ofBytes(Buffer.from(value))]])));

function encodeMessage(message: string, value: unknown, scope: Scope): Uint8Array {
  const codec = forms[message];
  const isList = fieldsOf(message)[0]?.name === '=';
  if ((codec !== undefined || isList) && isNumbered(value)) return writeFields(storeNumbered(value, scope.path));
  if (isList) return encodeRecord(message, { '=': value }, scope);
  if (value === null) return encodeRecord(message, codec?.empty ?? {}, scope);
  if (codec !== undefined) return encodeRecord(message, codec.store(value) ?? wrong(scope.path, codec.wanted), scope);
  if (!isRecord(value)) return wrong(scope.path, 'a mapping of fields');
  rejectUnknownFields(message, value, scope);
  return encodeRecord(message, value, scope);
}

const listJsonNames = (message: string): readonly string[] =>
  fieldsOf(message).flatMap(({ name, type }) => (name === '...' ? listJsonNames(type) : [name]));

function rejectUnknownFields(message: string, record: Fields, { path }: Scope): void {
  const defined = listJsonNames(message);
  // Protobuf has no fields for apiVersion and kind, so they are accepted and dropped.
  const names = defined.includes('metadata') ? [...defined, 'apiVersion', 'kind'] : defined;
  const unknown = Object.keys(record).find((name) => !names.includes(name) && numberInName(name) === undefined);
  if (unknown === undefined) return;
  const suggestion = nearest(unknown, names);
  const advice =
    suggestion === undefined ? 'remove it, or store the object with --encoding json' : `did you mean ${suggestion}?`;
  throw new Error(`${`${path}.${unknown}`.slice(1)}: Kubernetes up to 1.${newestRelease} has no such field: ${advice}`);
}

function encodeRecord(message: string, record: Fields, scope: Scope): Uint8Array {
  const stored = storeNumbered(record, scope.path);
  for (const field of fieldsOf(message)) {
    const { number, name } = field;
    const value = name === '...' ? extractInlined(record, field) : (record[name] ?? null);
    if (value === null && stored.has(number)) continue;
    const inner = name === '...' || name === '=' ? scope : descend(scope, `.${name}`);
    if (name !== '...' && stored.has(number)) wrong(inner.path, `either its name or field ${number}, not both`);
    stored.set(number, encodeField(field, value, inner));
  }
  return writeFields(stored);
}

/** Collects the fields of an inlined message from its parent. Returns null if there are none. */
function extractInlined(record: Fields, { number, type }: Field): Fields | null {
  const named = listJsonNames(type).flatMap((name) => (name in record ? [[name, record[name]]] : []));
  const unknown = record[nameOfNumber(number)];
  return named.length === 0 && !isNumbered(unknown) ? null : { ...Object.fromEntries(named), ...Object(unknown) };
}

function encodeField({ type, shape, isAlwaysStored }: Field, value: unknown, scope: Scope): Stored[] {
  if (value === null) return isAlwaysStored(scope.release) ? [encodeValue(type, null, scope)] : [];
  if (shape === 'list')
    return Array.isArray(value)
      ? value.map((item, index) => encodeValue(type, item, descend(scope, `[${index}]`)))
      : wrong(scope.path, 'a list');
  if (shape !== 'map') return [encodeValue(type, value, scope)];
  if (!isRecord(value)) return wrong(scope.path, 'a mapping');
  return Object.keys(value)
    .sort(byBytes)
    .map((key) => {
      const isNil = type === 'bytes' && value[key] === null;
      const values = isNil ? [] : [encodeValue(type, value[key], descend(scope, `.${key}`))];
      const entry = new Map([[1, [ofBytes(Buffer.from(key))]]]).set(2, values);
      return ofBytes(writeFields(entry));
    });
}

/** Null is the empty value of every type. */
function encodeValue(type: string, value: unknown, scope: Scope): Stored {
  const { path } = scope;
  if (isMessage(type)) return ofBytes(encodeMessage(type, value, scope));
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
