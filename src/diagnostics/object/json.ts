import { isRecord } from '../../collector/etcd-files/object-envelope.ts';

// JSON as Go reads and writes it: whole numbers have 64 bits. Those that a number of JavaScript cannot hold are a bigint here.

/** Node.js and Bun have both; the types of ES2024 do not. */
const exact = JSON as unknown as {
  parse(text: string, revive: (key: string, value: unknown, context: { source?: string }) => unknown): unknown;
  rawJSON(text: string): unknown;
};

/** A whole number as a number, where that loses nothing. */
export const wholeNumber = (value: bigint): number | bigint =>
  Number.isSafeInteger(Number(value)) ? Number(value) : value;

/** Throws when the text is no JSON. */
export function readJson(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return exact.parse(text, (_, value, { source = '' }) =>
    typeof value === 'number' && /^-?\d+$/.test(source) ? wholeNumber(BigInt(source)) : value,
  );
}

/** The text that the API server would write. */
export function writeJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(writeJson).join(',')}]`;
  if (isRecord(value)) return `{${keysInOrder(value).map((key) => `${writeJson(key)}:${writeJson(value[key])}`)}}`;
  if (typeof value === 'bigint') return String(value);
  if (typeof value === 'number' && !Number.isFinite(value)) throw new Error(`JSON cannot represent ${value}`);
  return JSON.stringify(value).replace(
    /[<>&\u2028\u2029]/g,
    (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** The order of Go for the keys of a map. */
export const byBytes = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b));

/** JavaScript moves keys that are numbers to the front. Only a map has such keys, and Go sorts those. */
function keysInOrder(record: object): readonly string[] {
  const keys = Object.keys(record);
  return /^\d+$/.test(keys[0] ?? '') ? keys.sort(byBytes) : keys;
}

/** The same lists and records, with `change` made to all else. */
function mapLeaves(value: unknown, change: (leaf: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map((inner) => mapLeaves(inner, change));
  if (!isRecord(value) || value instanceof Uint8Array) return change(value);
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, mapLeaves(inner, change)]));
}

/** Bytes as Kubernetes writes them in JSON and YAML. */
export const withBase64 = (value: unknown): unknown =>
  mapLeaves(value, (leaf) => (leaf instanceof Uint8Array ? Buffer.from(leaf).toString('base64') : leaf));

/** What JSON.stringify can write: it knows no bigint. */
export const forStringify = (value: unknown): unknown =>
  mapLeaves(value, (leaf) => (typeof leaf === 'bigint' ? exact.rawJSON(String(leaf)) : leaf));
