import { WireType } from '@bufbuild/protobuf/wire';
import { isRecord } from '../../../../util/json.ts';
import { findClosestMatch } from '../../../../util/strings.ts';
import { compareUtf8, type FieldMap } from '../values.ts';
import { messageCodecs } from './codecs.ts';
import {
  type FieldDefinition,
  getMessageFields,
  getMessageName,
  isMessageType,
  newestKubernetesMinor,
} from './definitions.ts';
import {
  encodeNumbered,
  formatFieldNumber,
  isNumberedMessage,
  parseBytesField,
  parseFieldNumber,
  throwExpected,
  toWireBytes,
  toWireInteger,
  type WireValue,
  writeWireFields,
} from './wire-format.ts';

/** The path in the document, and the Kubernetes minor version whose empty fields are written. */
type Scope = { readonly path: string; readonly release: number };

const descend = ({ path, release }: Scope, segment: string): Scope => ({ path: path + segment, release });

/** Encodes as the API server of that minor version would. Errors name the path of the invalid field. */
export function encodeProtobufObject(object: FieldMap, release: number): Uint8Array {
  const [apiVersion, kind] = [String(object.apiVersion), String(object.kind)];
  const raw = encodeMessage(getMessageName(apiVersion, kind), object, { path: '', release });
  return Buffer.concat([Buffer.from('k8s\0'), encodeTuple(encodeTuple(apiVersion, kind), raw, '', '')]);
}

/** Encodes the values as fields 1, 2 and so on. */
const encodeTuple = (...values: readonly (string | Uint8Array)[]): Uint8Array =>
  writeWireFields(new Map(values.map((value, index) => [index + 1, [toWireBytes(Buffer.from(value))]])));

function encodeMessage(message: string, value: unknown, scope: Scope): Uint8Array {
  const codec = messageCodecs[message];
  const isList = getMessageFields(message)[0]?.name === '=';
  if ((codec !== undefined || isList) && isNumberedMessage(value))
    return writeWireFields(encodeNumbered(value, scope.path));
  if (isList) return encodeRecord(message, { '=': value }, scope);
  if (value === null) return encodeRecord(message, codec?.empty ?? {}, scope);
  if (codec !== undefined)
    return encodeRecord(message, codec.encode(value) ?? throwExpected(scope.path, codec.expected), scope);
  if (!isRecord(value)) return throwExpected(scope.path, 'a mapping of fields');
  rejectUnknownFields(message, value, scope);
  return encodeRecord(message, value, scope);
}

const listJsonNames = (message: string): readonly string[] =>
  getMessageFields(message).flatMap(({ name, type }) => (name === '...' ? listJsonNames(type) : [name]));

function rejectUnknownFields(message: string, record: FieldMap, { path }: Scope): void {
  const defined = listJsonNames(message);
  // Protobuf has no fields for apiVersion and kind, so they are accepted and dropped.
  const names = defined.includes('metadata') ? [...defined, 'apiVersion', 'kind'] : defined;
  const unknown = Object.keys(record).find((name) => !names.includes(name) && parseFieldNumber(name) === undefined);
  if (unknown === undefined) return;
  const suggestion = findClosestMatch(unknown, names);
  const advice =
    suggestion === undefined ? 'remove it, or store the object with --encoding json' : `did you mean ${suggestion}?`;
  throw new Error(
    `${`${path}.${unknown}`.slice(1)}: Kubernetes up to 1.${newestKubernetesMinor} has no such field: ${advice}`,
  );
}

function encodeRecord(message: string, record: FieldMap, scope: Scope): Uint8Array {
  const stored = encodeNumbered(record, scope.path);
  for (const field of getMessageFields(message)) {
    const { number, name } = field;
    const value = name === '...' ? extractInlined(record, field) : (record[name] ?? null);
    if (value === null && stored.has(number)) continue;
    const inner = name === '...' || name === '=' ? scope : descend(scope, `.${name}`);
    if (name !== '...' && stored.has(number)) throwExpected(inner.path, `either its name or field ${number}, not both`);
    stored.set(number, encodeField(field, value, inner));
  }
  return writeWireFields(stored);
}

/** Collects the fields of an inlined message from its parent. Returns null if there are none. */
function extractInlined(record: FieldMap, { number, type }: FieldDefinition): FieldMap | null {
  const named = listJsonNames(type).flatMap((name) => (name in record ? [[name, record[name]]] : []));
  const unknown = record[formatFieldNumber(number)];
  return named.length === 0 && !isNumberedMessage(unknown)
    ? null
    : { ...Object.fromEntries(named), ...Object(unknown) };
}

function encodeField({ type, shape, isAlwaysStored }: FieldDefinition, value: unknown, scope: Scope): WireValue[] {
  if (value === null) return isAlwaysStored(scope.release) ? [encodeValue(type, null, scope)] : [];
  if (shape === 'list')
    return Array.isArray(value)
      ? value.map((item, index) => encodeValue(type, item, descend(scope, `[${index}]`)))
      : throwExpected(scope.path, 'a list');
  if (shape !== 'map') return [encodeValue(type, value, scope)];
  if (!isRecord(value)) return throwExpected(scope.path, 'a mapping');
  return Object.keys(value)
    .sort(compareUtf8)
    .map((key) => {
      const isNil = type === 'bytes' && value[key] === null;
      const values = isNil ? [] : [encodeValue(type, value[key], descend(scope, `.${key}`))];
      const entry = new Map([[1, [toWireBytes(Buffer.from(key))]]]).set(2, values);
      return toWireBytes(writeWireFields(entry));
    });
}

/** Null is the empty value of every type. */
function encodeValue(type: string, value: unknown, scope: Scope): WireValue {
  const { path } = scope;
  if (isMessageType(type)) return toWireBytes(encodeMessage(type, value, scope));
  if (type === 'bytes') return toWireBytes(parseBytesField(value ?? '', path));
  if (type === 'string')
    return typeof value === 'string' || value === null
      ? toWireBytes(Buffer.from(value ?? ''))
      : throwExpected(path, 'a string (quoted if it looks like a number, true or false)');
  if (type === 'bool')
    return typeof value === 'boolean' || value === null
      ? toWireInteger(Number(value), 32, path)
      : throwExpected(path, 'true or false');
  if (type !== 'double') return toWireInteger(value ?? 0, type === 'int32' ? 32 : 64, path);
  if (typeof value !== 'number' && typeof value !== 'bigint' && value !== null) return throwExpected(path, 'a number');
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleLE(Number(value));
  return { wire: WireType.Bit64, value: bytes };
}
