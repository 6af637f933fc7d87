import { clean } from '../../text/clean.ts';
import { textOf } from './fields.ts';

/** A key as a text that can be printed, and that `keyBytes` turns into the same key. Of a key that is no plain text, bytes stand as `\xff`. */
export function keyText(key: Uint8Array): string {
  const bytes = Buffer.from(key.buffer, key.byteOffset, key.length);
  const single = bytes.toString('latin1');
  if (plain.test(single)) return single;
  const text = textOf(key);
  if (clean(text) === text && bytes.equals(keyBytes(text))) return text;
  return single.replace(/[^ -[\]-~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

/** ASCII without a backslash. */
const plain = /^[ -[\]-~]*$/;

/** The key that a person has written; `\xff` is one byte. */
export const keyBytes = (text: string): Buffer =>
  Buffer.concat(text.split(/\\x([\da-f]{2})/).map((part, at) => Buffer.from(part, at % 2 === 1 ? 'hex' : 'utf8')));

/** Whether a key begins so. */
export function beginsWith(key: Uint8Array, prefix: Uint8Array): boolean {
  for (let at = 0; at < prefix.length; at += 1) if (key[at] !== prefix[at]) return false;
  return true;
}
