import { WireType } from '@bufbuild/protobuf/wire';
import type { ProtobufObject } from '../../../../etcd/files/object-envelope.ts';
import { isRecord } from '../../../../util/json.ts';
import { type FieldMap, narrowBigInt, strictUtf8 } from '../values.ts';
import { messageCodecs } from './codecs.ts';
import {
  type FieldDefinition,
  getMessageFields,
  getMessageName,
  isMessageType,
  kubernetesMinors,
  newestKubernetesMinor,
} from './definitions.ts';
import {
  decodeNumbered,
  decodeUntyped,
  formatFieldNumber,
  parseFieldNumber,
  readWireFields,
  type WireValue,
} from './wire-format.ts';

export type DecodedObject = {
  /** As kubectl shows it, except that bytes are not yet base64. */
  readonly object: FieldMap;
  /** The newest Kubernetes minor version that stores the same empty fields as this object has. */
  readonly release: number;
};

/** The releases that could have written the fields decoded so far. */
type ReleaseGuess = { possible: readonly number[] };

/** A field that does not match its definition is shown by number. Throws on invalid protobuf. */
export function decodeProtobufObject({ apiVersion, kind, raw }: ProtobufObject): DecodedObject {
  const guess: ReleaseGuess = { possible: kubernetesMinors };
  const fields = decodeRecord(getMessageName(apiVersion, kind), raw, guess);
  return { object: sortKeys({ ...fields, apiVersion, kind }), release: guess.possible[0] ?? newestKubernetesMinor };
}

function decodeRecord(message: string, bytes: Uint8Array, guess: ReleaseGuess): Record<string, unknown> {
  const stored = new Map(readWireFields(bytes));
  const record: Record<string, unknown> = {};
  for (const field of getMessageFields(message)) {
    const values = stored.get(field.number) ?? [];
    stored.delete(field.number);
    try {
      const decoded = decodeField(field, values, guess);
      if (values.length === 0 || Object.keys(decoded).length === 0) narrowReleases(field, values.length > 0, guess);
      Object.assign(record, decoded);
    } catch {
      record[formatFieldNumber(field.number)] = decodeUntyped(values);
    }
  }
  return { ...record, ...decodeNumbered(stored) };
}

/** Releases differ in which empty fields they store. */
function narrowReleases(field: FieldDefinition, isStored: boolean, guess: ReleaseGuess): void {
  const possible = guess.possible.filter((minor) => field.isAlwaysStored(minor) === isStored);
  if (possible.length > 0) guess.possible = possible;
}

/** Returns the properties that a field adds to its message. */
function decodeField(field: FieldDefinition, values: readonly WireValue[], guess: ReleaseGuess): FieldMap {
  const { name, type, shape, whenEmpty } = field;
  if (values.length === 0)
    return whenEmpty === 'shown' && (shape !== 'value' || type === 'bytes') ? { [name]: null } : {};
  if (shape === 'list') return { [name]: values.map((item) => decodeValue(type, item, guess)) };
  if (shape === 'map') return { [name]: decodeMap(type, values, guess) };
  const value = decodeValue(type, expectOne(values), guess);
  if (name === '...' && isRecord(value)) return inlineFields(field, value);
  const isOmitted =
    shape === 'value' && (whenEmpty === 'omitzero' || (whenEmpty === 'omitempty' && !isMessageType(type)));
  return isOmitted && isEmpty(value) ? {} : { [name]: value };
}

/** Unknown fields of an inlined message stay nested, or their numbers would be read as the outer message's. */
function inlineFields({ number }: FieldDefinition, record: FieldMap): FieldMap {
  const entries = Object.entries(record);
  const unknown = entries.filter(([name]) => parseFieldNumber(name));
  const known = Object.fromEntries(entries.filter(([name]) => !parseFieldNumber(name)));
  return unknown.length === 0 ? known : { ...known, [formatFieldNumber(number)]: Object.fromEntries(unknown) };
}

const isEmpty = (value: unknown): boolean => !value || (typeof value === 'object' && !hasKeys(value));
const hasKeys = (value: object) => (value instanceof Uint8Array ? value.length : Object.keys(value).length) > 0;

function decodeMap(type: string, values: readonly WireValue[], guess: ReleaseGuess): unknown {
  const entries = values.map((item) => {
    const pair = readWireFields(expectBytes(item));
    if ([...pair.keys()].some((number) => number > 2)) throw new Error('no entry of a map');
    const key = decodeValue('string', expectOne(pair.get(1)), guess);
    const value = pair.get(2);
    return [key, value ? decodeValue(type, expectOne(value), guess) : null];
  });
  const map = Object.fromEntries(entries);
  if (Object.keys(map).length < entries.length) throw new Error('duplicate key');
  return map;
}

function decodeValue(type: string, stored: WireValue, guess: ReleaseGuess): unknown {
  if (type === 'string') return strictUtf8.decode(expectBytes(stored));
  if (type === 'bytes') return expectBytes(stored);
  if (isMessageType(type)) return decodeMessage(type, expectBytes(stored), guess);
  const { wire, value } = stored;
  if (type === 'double' && wire === WireType.Bit64) return Buffer.from(value).readDoubleLE();
  if (wire === WireType.Varint) {
    if (type === 'bool' && (value === 0n || value === 1n)) return value === 1n;
    if (type === 'int64' || (type === 'int32' && BigInt.asIntN(32, value) === value)) return narrowBigInt(value);
  }
  throw new Error(`no ${type}`);
}

function decodeMessage(type: string, bytes: Uint8Array, guess: ReleaseGuess): unknown {
  const record = decodeRecord(type, bytes, guess);
  const codec = messageCodecs[type];
  if (codec === undefined && getMessageFields(type)[0]?.name !== '=') return sortKeys(record);
  try {
    const decoded = codec === undefined ? (record['='] ?? []) : codec.decode(record);
    if (decoded !== undefined && !Object.keys(record).some(parseFieldNumber)) return decoded;
  } catch {
    // For example, a RawExtension that is not JSON.
  }
  return decodeNumbered(readWireFields(bytes));
}

function expectOne(values: readonly WireValue[] = []): WireValue {
  const [value] = values;
  if (value === undefined || values.length > 1) throw new Error('not one value');
  return value;
}

function expectBytes({ wire, value }: WireValue): Uint8Array {
  if (wire !== WireType.LengthDelimited) throw new Error('no bytes');
  return value;
}

/** Alphabetical, as in kubectl, with numbered fields last. */
function sortKeys(record: FieldMap): FieldMap {
  const rank = (name: string) => parseFieldNumber(name) ?? 0;
  return Object.fromEntries(Object.entries(record).sort(([a], [b]) => rank(a) - rank(b) || (a < b ? -1 : 1)));
}
