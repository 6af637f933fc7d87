import { isCbor } from '../../../etcd/files/cbor-fields.ts';
import { type ObjectEnvelope, readObjectEnvelope } from '../../../etcd/files/object-envelope.ts';
import type { ObjectEncoding } from '../../../model/core/diagnostic.ts';
import { isRecord } from '../../../util/json.ts';
import { readCbor, writeCbor } from './cbor.ts';
import { decodeProtobufObject } from './protobuf/decode.ts';
import { newestKubernetesMinor } from './protobuf/definitions.ts';
import { encodeProtobufObject } from './protobuf/encode.ts';
import { parseGoJson, stringifyGoJson } from './values.ts';

export type KubernetesObject = Readonly<Record<string, unknown>>;

export type StorageFormat = {
  readonly encoding: ObjectEncoding;
  /** For protobuf, the Kubernetes minor version that determines which empty fields are stored. */
  readonly release?: number | undefined;
};

export type StoredValue = ObjectEnvelope | { readonly encoding: 'cbor'; readonly object: KubernetesObject };

/** Extends the envelope parser that polling uses with CBOR and lossless integers. */
export function parseStoredValue(value: Uint8Array): StoredValue {
  const envelope = readObjectEnvelope(value);
  try {
    if (envelope.encoding === 'json')
      return { encoding: 'json', object: Object(parseGoJson(Buffer.from(value).toString())) };
    if (!isCbor(value)) return envelope;
    const { value: object, length } = readCbor(value);
    if (isRecord(object) && typeof object.kind === 'string' && length === value.length)
      return { encoding: 'cbor', object };
  } catch {
    // The value has the CBOR magic number, but is not valid CBOR.
  }
  return envelope;
}

/** Returns undefined if the value is not an object or is malformed. */
export function decodeStoredObject(
  stored: StoredValue,
): (StorageFormat & { readonly object: KubernetesObject }) | undefined {
  if (stored.encoding === 'json' || stored.encoding === 'cbor') return stored;
  try {
    return stored.encoding === 'protobuf' ? { encoding: 'protobuf', ...decodeProtobufObject(stored) } : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the bytes that the API server would store. Errors name the path of the invalid field. */
export function encodeStoredObject(input: KubernetesObject, format: StorageFormat): Uint8Array {
  const { encoding, release = newestKubernetesMinor } = format;
  const object = omitResourceVersion(input);
  if (encoding === 'protobuf') return encodeProtobufObject(object, release);
  return encoding === 'cbor' ? writeCbor(object) : Buffer.from(`${stringifyGoJson(object)}\n`);
}

/** kubectl shows a resourceVersion, but that is etcd's revision and is not stored in the value. */
function omitResourceVersion(object: KubernetesObject): KubernetesObject {
  if (!isRecord(object.metadata)) return object;
  const { resourceVersion: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}

export const encodingNames = { protobuf: 'protobuf', json: 'JSON', cbor: 'CBOR' } as const;

/** This YAML comment lets --encode restore the original format. */
export const toFormatComment = ({ encoding, release }: StorageFormat): string =>
  `# stored as ${encodingNames[encoding]}${release === undefined ? '' : `, with the empty fields of Kubernetes 1.${release}`}\n`;

export function parseFormatComment(text: string): StorageFormat | undefined {
  const [, name, release] =
    /^# stored as (protobuf|JSON|CBOR)(?:, with the empty fields of Kubernetes 1\.(\d+))?\r?$/m.exec(text) ?? [];
  if (name === undefined) return undefined;
  const encoding = name.toLowerCase() as ObjectEncoding;
  return { encoding, release: release === undefined ? undefined : Number(release) };
}
