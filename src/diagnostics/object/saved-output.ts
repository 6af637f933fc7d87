import { decodeText } from '../../system/input/text.ts';
import { beginsAsObject } from './etcdctl-output.ts';

const asJson = 'run etcdctl get with -w json';

/** ★ What comes in place of keys and values, and cannot be read as them. */
const others: readonly (readonly [begins: RegExp, why: string])[] = [
  [/^"ClusterID" : /, `it is the output of etcdctl -w fields: ${asJson}`],
  [/^(?:\\x[0-9a-f]{2}){4}/, `it is the output of etcdctl --hex: ${asJson}`],
  [
    /^(?:\{"level":"\w+","ts":.*"logger":"etcd-client"|Error: (?:context |etcdserver: |open |dial ))/,
    'it is an etcdctl error, not a value: run etcdctl on its own and fix that first',
  ],
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the number with which a database of bolt begins.
  [/^.{16}\xed\xda\x0c\xed/s, 'it is a database: use diagnose object KEY --file FILE'],
];

/**
 * What etcdctl has printed, from what a person has saved of it: by a shell or an editor of Windows, or one value as base64. A value is bytes, so all
 * else stays as it is. Throws what to do for what cannot be read.
 */
export function asPrinted(saved: Buffer): Buffer {
  const output = isResaved(saved) ? Buffer.from(decodeText(saved)) : saved;
  if (output !== saved && output.includes('k8s\0'))
    throw new Error(`it was saved as text, which changed the object's bytes: ${asJson}`);
  const beginning = output.toString('latin1', 0, 200);
  const other = others.find(([begins]) => begins.test(beginning));
  if (other !== undefined) throw new Error(other[1]);
  return objectInBase64(output) ?? output;
}

/** It has a mark of the byte order, or its first line is a key or JSON and ends as on Windows. */
function isResaved(saved: Buffer): boolean {
  const beginning = saved.toString('latin1', 0, 3);
  if (/^(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)/.test(beginning)) return true;
  return /^[/{]/.test(beginning) && saved[saved.indexOf('\n') - 1] === 0x0d;
}

/** The `value` of the JSON of etcdctl, taken out with jq. */
function objectInBase64(output: Buffer): Buffer | undefined {
  const text = output.toString('latin1').trim().replace(/^"|"$/g, '');
  if (/[^A-Za-z0-9+/=\r\n]/.test(text)) return undefined;
  const value = Buffer.from(text, 'base64');
  const isOtherJson = value[0] === 0x7b && !value.includes('"apiVersion"');
  return beginsAsObject(value) && !isOtherJson ? value : undefined;
}
