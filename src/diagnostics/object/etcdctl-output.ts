import { BinaryReader } from '@bufbuild/protobuf/wire';
import { isProtobufObject, isRecord } from '../../collector/etcd-files/object-envelope.ts';
import { isCbor, readCbor } from './cbor.ts';
import { readJson } from './json.ts';
import { readableText } from './readable-text.ts';
import type { StoredKey } from './stored-key.ts';

const lineBreak = 0x0a;
const slash = 0x2f;
const longestKey = 4096;

/**
 * The keys in what `etcdctl get` prints: each key and each value with a line break behind it, the values alone (`--print-value-only`), or JSON.
 * The bytes of one value, as they are, are read too.
 */
export function keysIn(output: Buffer): readonly StoredKey[] {
  const ofJson = keysInJson(output);
  if (ofJson !== undefined) return ofJson;
  const keys: StoredKey[] = [];
  const hasKeys = beginsAsKey(output);
  for (let rest = output; rest.length > 0; ) {
    const key = hasKeys ? firstLine(rest) : undefined;
    if (key !== undefined) rest = rest.subarray(key.length + 1);
    const length = lengthOfObject(rest, hasKeys) ?? lengthOfOther(rest, key?.toString());
    keys.push({ key: key?.toString(), value: rest.subarray(0, length) });
    rest = rest.subarray(length + 1);
  }
  return keys;
}

/** `-w json`; undefined for all else. */
function keysInJson(output: Buffer): readonly StoredKey[] | undefined {
  // `jq -S` puts the count first.
  const begins = /^\s*\{\s*(?:"count"\s*:\s*"?\d+"?,\s*)?"header"\s*:\s*\{\s*"cluster_id"/;
  if (!begins.test(output.toString('latin1', 0, 100))) return undefined;
  const answer = jsonIn(output);
  if (!isRecord(answer)) throw new Error('the etcdctl JSON is truncated or damaged');
  const whole = (value: unknown) => (/^-?\d+$/.test(String(value)) ? BigInt(String(value)) : 0n);
  const bytes = (value: unknown) => Buffer.from(String(value ?? ''), 'base64');
  return [answer.kvs]
    .flat()
    .filter(isRecord)
    .map((one) => ({
      key: bytes(one.key).toString(),
      value: bytes(one.value),
      createRevision: whole(one.create_revision),
      modRevision: whole(one.mod_revision),
      version: whole(one.version),
      lease: whole(one.lease),
    }));
}

function jsonIn(bytes: Buffer): unknown {
  try {
    return readJson(bytes.toString());
  } catch {
    return undefined;
  }
}

/** Whether these bytes begin as the API server stores an object, encrypted or not. */
export const beginsAsObject = (bytes: Buffer): boolean =>
  isProtobufObject(bytes) || isCbor(bytes) || /^(k8s:enc:|\{")/.test(bytes.toString('latin1', 0, 8));

const firstLine = (bytes: Buffer): Buffer =>
  bytes.includes(lineBreak) ? bytes.subarray(0, bytes.indexOf(lineBreak)) : bytes;

/** What follows the first line. */
const afterLine = (bytes: Buffer): Buffer => bytes.subarray(firstLine(bytes).length + 1);

/** A key is printed and a value is not: so a line counts as a key only when it begins with a slash, or stands before an object. */
function beginsAsKey(bytes: Buffer): boolean {
  const rest = afterLine(bytes);
  if (rest.length === 0 || bytes.length - rest.length > longestKey || beginsAsObject(bytes)) return false;
  const line = readableText(firstLine(bytes)) ?? '';
  return /^\/(?![/*])/.test(line) || (/^\w\S*$/.test(line) && beginsAsObject(rest));
}

/** An object says itself where it ends. Undefined for another value, and for an object that is damaged. */
function lengthOfObject(bytes: Buffer, hasKeys: boolean): number | undefined {
  const ifEnd = (length: number) => ((bytes[length] ?? lineBreak) === lineBreak ? length : undefined);
  try {
    if (isCbor(bytes)) return ifEnd(readCbor(bytes).length);
    return isProtobufObject(bytes) ? ifEnd(lengthOfEnvelope(bytes)) : lengthOfJson(bytes, hasKeys);
  } catch {
    return undefined;
  }
}

/** Its fields rise in number; a line break would be field 1 again. */
function lengthOfEnvelope(bytes: Buffer): number {
  const reader = new BinaryReader(bytes);
  reader.pos = 'k8s\0'.length;
  do reader.skip(reader.tag()[1]);
  while ((bytes[reader.pos] ?? lineBreak) !== lineBreak);
  return reader.pos;
}

/** One line, behind which the API server stores a line break. Without that, the next line may still belong to the value. */
function lengthOfJson(bytes: Buffer, hasKeys: boolean): number | undefined {
  const [line, rest] = [firstLine(bytes), afterLine(bytes)];
  if (!beginsAsObject(bytes) || Object(jsonIn(line)).kind === undefined) return undefined;
  if (rest[0] === lineBreak) return line.length + 1;
  return !hasKeys || beginsAsKey(rest) ? line.length : undefined;
}

/** Up to the next key that begins as this one does, or that has an object; without keys, up to the next object. */
function lengthOfOther(bytes: Buffer, key: string | undefined): number {
  const start = Buffer.from(/^\/?[^/]*\//.exec(key ?? '')?.[0] ?? '/');
  const isNext = (rest: Buffer) =>
    key === undefined
      ? rest.toString('latin1', 0, 3) === 'k8s' && beginsAsObject(rest)
      : beginsAsKey(rest) &&
        (start.equals(rest.subarray(0, start.length)) || (rest[0] === slash && beginsAsObject(afterLine(rest))));
  for (let at = bytes.indexOf(lineBreak); at >= 0; at = bytes.indexOf(lineBreak, at + 1))
    if (at === bytes.length - 1 || isNext(bytes.subarray(at + 1))) return at;
  return bytes.length;
}
