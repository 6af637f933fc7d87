import { isRecord } from '../../../util/json.ts';

// Go-compatible JSON. Integers have 64 bits, and become a bigint if a number cannot hold them.

export type FieldMap = Readonly<Record<string, unknown>>;

export const narrowBigInt = (value: bigint): number | bigint =>
  Number.isSafeInteger(Number(value)) ? Number(value) : value;

export function parseGoJson(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_, value, { source = '' }) =>
    typeof value === 'number' && /^-?\d+$/.test(source) ? narrowBigInt(BigInt(source)) : value,
  );
}

/** Produces the same text as the API server. */
export function stringifyGoJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(stringifyGoJson).join(',')}]`;
  if (isRecord(value))
    return `{${orderKeys(value).map((key) => `${stringifyGoJson(key)}:${stringifyGoJson(value[key])}`)}}`;
  if (typeof value === 'bigint') return String(value);
  if (typeof value === 'number' && !Number.isFinite(value)) throw new Error(`JSON cannot represent ${value}`);
  return JSON.stringify(value).replace(
    /[<>&\u2028\u2029]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Go's sort order for map keys. */
export const compareUtf8 = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b));

/** JavaScript moves integer keys to the front. Only Go maps have such keys, and Go sorts them. */
function orderKeys(record: object): readonly string[] {
  const keys = Object.keys(record);
  return /^\d+$/.test(keys[0] ?? '') ? keys.sort(compareUtf8) : keys;
}

function mapLeaves(value: unknown, transform: (leaf: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map((inner) => mapLeaves(inner, transform));
  if (!isRecord(value) || value instanceof Uint8Array) return transform(value);
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, mapLeaves(inner, transform)]));
}

/** Kubernetes represents bytes as base64 in JSON and YAML. */
export const encodeByteFields = (value: unknown): unknown =>
  mapLeaves(value, (leaf) => (leaf instanceof Uint8Array ? Buffer.from(leaf).toString('base64') : leaf));

/** JSON.stringify throws on a bigint. `T` is preserved as long as bigints occur only in fields of type `unknown`. */
export const wrapBigInts = <T>(value: T): T =>
  mapLeaves(value, (leaf) => (typeof leaf === 'bigint' ? JSON.rawJSON(String(leaf)) : leaf)) as T;

export const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Returns undefined for invalid UTF-8 and for control characters other than tabs and line breaks. */
export function decodePrintable(bytes: Uint8Array): string | undefined {
  try {
    const text = strictUtf8.decode(bytes);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters indicate binary data
    return /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}
