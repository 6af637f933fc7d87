import { decodeFirst, encode, type TagDecoder } from 'cborg';
import { isRecord } from '../../collector/etcd-files/object-envelope.ts';

// CBOR as the API server stores custom resources in it: every text, and every key, is a string of bytes.

/** The tag that says "this is CBOR". */
const magic = Buffer.from([0xd9, 0xd9, 0xf7]);

export const isCbor = (value: Uint8Array): boolean => magic.equals(value.subarray(0, magic.length));

/** Tag 22 stands before bytes that are base64 in JSON. */
const tags: Readonly<Record<number, TagDecoder>> = {
  22: (decode) => Buffer.from(decode() as Uint8Array).toString('base64'),
};

/** What the bytes begin with, as JSON would have it, and how many bytes that takes. Throws when it is damaged. */
export function readCbor(bytes: Uint8Array): { readonly value: unknown; readonly length: number } {
  const options = { useMaps: true, tags, allowUndefined: false, allowNaN: false, allowInfinity: false };
  const [value, rest] = decodeFirst(bytes.subarray(magic.length), options);
  return { value: asInJson(value), length: bytes.length - rest.length };
}

export const writeCbor = (value: unknown): Uint8Array => Buffer.concat([magic, encode(asInCbor(value))]);

function asInJson(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString();
  if (Array.isArray(value)) return value.map(asInJson);
  if (!(value instanceof Map)) return value;
  const entries = [...value].map(([key, inner]) => [String(asInJson(key)), asInJson(inner)] as const);
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

function asInCbor(value: unknown): unknown {
  if (typeof value === 'string') return Buffer.from(value);
  if (Array.isArray(value)) return value.map(asInCbor);
  if (!isRecord(value)) return value;
  return new Map(Object.entries(value).map(([key, inner]) => [Buffer.from(key), asInCbor(inner)]));
}
