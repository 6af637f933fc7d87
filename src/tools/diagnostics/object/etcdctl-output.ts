import { BinaryReader } from '@bufbuild/protobuf/wire';
import { isCbor } from '../../../etcd/files/cbor-fields.ts';
import { isProtobufObject } from '../../../etcd/files/object-envelope.ts';
import type { KeyWithValue } from '../../../etcd/transport/grpc/etcd-client.ts';
import { decodeText } from '../../../system/input/text.ts';
import { isRecord } from '../../../util/json.ts';
import { readCbor } from './cbor.ts';
import { decodePrintable, parseGoJson } from './values.ts';

/** `key` is undefined for a bare value. Revisions and the lease are set only if the source has them. */
export type StoredKey = Pick<KeyWithValue, 'value'> & Partial<KeyWithValue> & { readonly key: string | undefined };

const newline = 0x0a;
const slash = 0x2f;
const maxKeyBytes = 4096;

/**
 * Parses the output of `etcdctl get`: newline-terminated keys and values, values only (`--print-value-only`), or JSON.
 * Also accepts the raw bytes of a single value.
 */
export function parseEtcdctlOutput(output: Buffer): readonly StoredKey[] {
  const fromJson = parseJsonOutput(output);
  if (fromJson !== undefined) return fromJson;
  const keys: StoredKey[] = [];
  const hasKeys = isKeyStart(output);
  for (let rest = output; rest.length > 0;) {
    const key = hasKeys ? takeLine(rest) : undefined;
    if (key !== undefined) rest = rest.subarray(key.length + 1);
    const length = measureObject(rest, hasKeys) ?? measureOtherValue(rest, key?.toString());
    keys.push({ key: key?.toString(), value: rest.subarray(0, length) });
    rest = rest.subarray(length + 1);
  }
  return keys;
}

/** Returns undefined unless the output comes from `-w json`. */
function parseJsonOutput(output: Buffer): readonly StoredKey[] | undefined {
  // `jq -S` puts the count first.
  const header = /^\s*\{\s*(?:"count"\s*:\s*"?\d+"?,\s*)?"header"\s*:\s*\{\s*"cluster_id"/;
  if (!header.test(output.toString('latin1', 0, 100))) return undefined;
  const response = tryParseGoJson(output);
  if (!isRecord(response)) throw new Error('the etcdctl JSON is truncated or damaged');
  const toBigInt = (value: unknown) => (/^-?\d+$/.test(String(value)) ? BigInt(String(value)) : 0n);
  const fromBase64 = (value: unknown) => Buffer.from(String(value ?? ''), 'base64');
  return [response.kvs]
    .flat()
    .filter(isRecord)
    .map((kv) => ({
      key: fromBase64(kv.key).toString(),
      value: fromBase64(kv.value),
      createRevision: toBigInt(kv.create_revision),
      modRevision: toBigInt(kv.mod_revision),
      version: toBigInt(kv.version),
      lease: toBigInt(kv.lease),
    }));
}

function tryParseGoJson(bytes: Buffer): unknown {
  try {
    return parseGoJson(bytes.toString());
  } catch {
    return undefined;
  }
}

/** Encrypted objects count too. */
const isObjectStart = (bytes: Buffer): boolean =>
  isProtobufObject(bytes) || isCbor(bytes) || /^(k8s:enc:|\{")/.test(bytes.toString('latin1', 0, 8));

const takeLine = (bytes: Buffer): Buffer =>
  bytes.includes(newline) ? bytes.subarray(0, bytes.indexOf(newline)) : bytes;

const skipLine = (bytes: Buffer): Buffer => bytes.subarray(takeLine(bytes).length + 1);

/** Keys are printed but values can be secret, so a key must start with a slash or precede an object. */
function isKeyStart(bytes: Buffer): boolean {
  const rest = skipLine(bytes);
  if (rest.length === 0 || bytes.length - rest.length > maxKeyBytes || isObjectStart(bytes)) return false;
  const line = decodePrintable(takeLine(bytes)) ?? '';
  return /^\/(?![/*])/.test(line) || (/^\w\S*$/.test(line) && isObjectStart(rest));
}

/** Objects are self-delimiting. Returns undefined for other values and for malformed objects. */
function measureObject(bytes: Buffer, hasKeys: boolean): number | undefined {
  const checkEnd = (length: number) => ((bytes[length] ?? newline) === newline ? length : undefined);
  try {
    if (isCbor(bytes)) return checkEnd(readCbor(bytes).length);
    return isProtobufObject(bytes) ? checkEnd(measureEnvelope(bytes)) : measureJson(bytes, hasKeys);
  } catch {
    return undefined;
  }
}

/** Field numbers ascend, and a newline is the tag of field 1, so it marks the end. */
function measureEnvelope(bytes: Buffer): number {
  const reader = new BinaryReader(bytes);
  reader.pos = 'k8s\0'.length;
  do reader.skip(reader.tag()[1]);
  while ((bytes[reader.pos] ?? newline) !== newline);
  return reader.pos;
}

/** The API server stores JSON as one line plus a newline. Without that newline, the value might continue. */
function measureJson(bytes: Buffer, hasKeys: boolean): number | undefined {
  const [line, rest] = [takeLine(bytes), skipLine(bytes)];
  if (!isObjectStart(bytes) || Object(tryParseGoJson(line)).kind === undefined) return undefined;
  if (rest[0] === newline) return line.length + 1;
  return !hasKeys || isKeyStart(rest) ? line.length : undefined;
}

/** Ends at the next key that has the same root or holds an object. Without keys, ends at the next object. */
function measureOtherValue(bytes: Buffer, key: string | undefined): number {
  const root = Buffer.from(/^\/?[^/]*\//.exec(key ?? '')?.[0] ?? '/');
  const isNext = (rest: Buffer) =>
    key === undefined
      ? rest.toString('latin1', 0, 3) === 'k8s' && isObjectStart(rest)
      : isKeyStart(rest) &&
        (root.equals(rest.subarray(0, root.length)) || (rest[0] === slash && isObjectStart(skipLine(rest))));
  for (let end = bytes.indexOf(newline); end >= 0; end = bytes.indexOf(newline, end + 1))
    if (end === bytes.length - 1 || isNext(bytes.subarray(end + 1))) return end;
  return bytes.length;
}

const jsonAdvice = 'run etcdctl get with -w json';

/** Inputs that users pass by mistake. */
const unsupportedInputs: readonly (readonly [regex: RegExp, message: string])[] = [
  [/^"ClusterID" : /, `it is the output of etcdctl -w fields: ${jsonAdvice}`],
  [/^(?:\\x[0-9a-f]{2}){4}/, `it is the output of etcdctl --hex: ${jsonAdvice}`],
  [
    /^(?:\{"level":"\w+","ts":.*"logger":"etcd-client"|Error: (?:context |etcdserver: |open |dial ))/,
    'it is an etcdctl error, not a value: run etcdctl on its own and fix that first',
  ],
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the magic number of a bbolt database
  [/^.{16}\xed\xda\x0c\xed/s, 'it is a database: use diagnose object KEY --file FILE'],
];

/**
 * Restores etcdctl output that a Windows shell or editor re-encoded, and decodes a single base64 value. Anything else
 * stays unchanged, because values are binary. Throws with advice for unsupported input.
 */
export function restoreEtcdctlOutput(saved: Buffer): Buffer {
  const output = isReencoded(saved) ? Buffer.from(decodeText(saved)) : saved;
  if (output !== saved && output.includes('k8s\0'))
    throw new Error(`it was saved as text, which changed the object's bytes: ${jsonAdvice}`);
  const head = output.toString('latin1', 0, 200);
  const unsupported = unsupportedInputs.find(([regex]) => regex.test(head));
  if (unsupported !== undefined) throw new Error(unsupported[1]);
  return decodeBase64Object(output) ?? output;
}

/** Detects a BOM, or a first line that is a key or JSON and ends in CRLF. */
function isReencoded(saved: Buffer): boolean {
  const head = saved.toString('latin1', 0, 3);
  if (/^(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)/.test(head)) return true;
  return /^[/{]/.test(head) && saved[saved.indexOf('\n') - 1] === 0x0d;
}

/** Handles a `value` that was extracted from etcdctl's JSON with jq. */
function decodeBase64Object(output: Buffer): Buffer | undefined {
  const text = output.toString('latin1').trim().replace(/^"|"$/g, '');
  if (/[^A-Za-z0-9+/=\r\n]/.test(text)) return undefined;
  const value = Buffer.from(text, 'base64');
  const isOtherJson = value[0] === 0x7b && !value.includes('"apiVersion"');
  return isObjectStart(value) && !isOtherJson ? value : undefined;
}
