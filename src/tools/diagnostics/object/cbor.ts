import { decodeFirst, encode, type TagDecoder } from 'cborg';
import { cborMagic } from '../../../etcd/files/cbor-fields.ts';
import { isRecord } from '../../../util/json.ts';

// In the API server's CBOR for custom resources, all strings and keys are byte strings.

/** Tag 22 marks bytes that are base64 in JSON. */
const tags: Readonly<Record<number, TagDecoder>> = {
  22: (decode) => Buffer.from(decode() as Uint8Array).toString('base64'),
};

/** Returns the first item as a JSON value, and its length in bytes. Throws if it is malformed. */
export function readCbor(bytes: Uint8Array): { readonly value: unknown; readonly length: number } {
  const options = { useMaps: true, tags, allowUndefined: false, allowNaN: false, allowInfinity: false };
  const [value, rest] = decodeFirst(bytes.subarray(cborMagic.length), options);
  return { value: toJsonValue(value), length: bytes.length - rest.length };
}

export const writeCbor = (value: unknown): Uint8Array => Buffer.concat([cborMagic, encode(toCborValue(value))]);

function toJsonValue(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString();
  if (Array.isArray(value)) return value.map(toJsonValue);
  if (!(value instanceof Map)) return value;
  const entries = [...value].map(([key, inner]) => [String(toJsonValue(key)), toJsonValue(inner)] as const);
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

function toCborValue(value: unknown): unknown {
  if (typeof value === 'string') return Buffer.from(value);
  if (Array.isArray(value)) return value.map(toCborValue);
  if (!isRecord(value)) return value;
  return new Map(Object.entries(value).map(([key, inner]) => [Buffer.from(key), toCborValue(inner)]));
}
