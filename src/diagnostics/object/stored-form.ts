import { type Envelope, envelopeOf, isRecord } from '../../collector/etcd-files/object-envelope.ts';
import type { ObjectEncoding } from '../../model/basics/diagnostic.ts';
import { isCbor, readCbor, writeCbor } from './cbor.ts';
import { readJson, writeJson } from './json.ts';
import { decodeObject } from './protobuf/decode.ts';
import { newestRelease } from './protobuf/definitions.ts';
import { encodeObject } from './protobuf/encode.ts';

export type KubernetesObject = Readonly<Record<string, unknown>>;

/** How an object is stored. */
export type StoredForm = {
  readonly encoding: ObjectEncoding;
  /** Of protobuf: it has the empty fields that Kubernetes 1.release stores. */
  readonly release?: number | undefined;
};

/** What a value is. */
export type StoredValue = Envelope | { readonly encoding: 'cbor'; readonly object: KubernetesObject };

/** As `envelopeOf`, which the polls use; this also knows CBOR, and loses no digit of a number. */
export function readValue(value: Uint8Array): StoredValue {
  const envelope = envelopeOf(value);
  try {
    if (envelope.encoding === 'json')
      return { encoding: 'json', object: Object(readJson(Buffer.from(value).toString())) };
    if (!isCbor(value)) return envelope;
    const { value: object, length } = readCbor(value);
    if (isRecord(object) && typeof object.kind === 'string' && length === value.length)
      return { encoding: 'cbor', object };
  } catch {
    // It only begins as CBOR does.
  }
  return envelope;
}

/** The whole object in a value; undefined when there is none, or it is damaged. */
export function objectIn(stored: StoredValue): (StoredForm & { readonly object: KubernetesObject }) | undefined {
  if (stored.encoding === 'json' || stored.encoding === 'cbor') return stored;
  try {
    return stored.encoding === 'protobuf' ? { encoding: 'protobuf', ...decodeObject(stored) } : undefined;
  } catch {
    return undefined;
  }
}

/** The bytes that the API server stores for an object. Throws with the place of what cannot be stored. */
export function storedBytes(given: KubernetesObject, { encoding, release = newestRelease }: StoredForm): Uint8Array {
  const object = withoutVersion(given);
  if (encoding === 'protobuf') return encodeObject(object, release);
  return encoding === 'cbor' ? writeCbor(object) : Buffer.from(`${writeJson(object)}\n`);
}

/** kubectl shows a resourceVersion, but that is the revision in etcd and no part of the value. */
function withoutVersion(object: KubernetesObject): KubernetesObject {
  if (!isRecord(object.metadata)) return object;
  const { resourceVersion: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}

export const encodingNames: Readonly<Record<ObjectEncoding, string>> = {
  protobuf: 'protobuf',
  json: 'JSON',
  cbor: 'CBOR',
};

/** The comment above an object by which it gets the same form again. */
export const formComment = ({ encoding, release }: StoredForm): string =>
  `# stored as ${encodingNames[encoding]}${release === undefined ? '' : `, with the empty fields of Kubernetes 1.${release}`}\n`;

/** What that comment says; undefined for a text without one. */
export function formInComment(text: string): StoredForm | undefined {
  const [, name, release] =
    /^# stored as (protobuf|JSON|CBOR)(?:, with the empty fields of Kubernetes 1\.(\d+))?\r?$/m.exec(text) ?? [];
  if (name === undefined) return undefined;
  return {
    encoding: name.toLowerCase() as ObjectEncoding,
    release: release === undefined ? undefined : Number(release),
  };
}
