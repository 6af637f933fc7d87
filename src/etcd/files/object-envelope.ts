import { isRecord } from '../../util/json.ts';
import { hasBytePrefix } from './keys.ts';
import { decodeUtf8, noBytes, readFieldPair } from './protobuf-fields.ts';

/** An object as kube-apiserver stores it; the first field of `raw` is its metadata. */
export type ProtobufObject = { readonly apiVersion: string; readonly kind: string; readonly raw: Uint8Array };

/** The storage format that kube-apiserver wraps around an object. */
export type ObjectEnvelope =
  | ({ readonly encoding: 'protobuf' } & ProtobufObject)
  | { readonly encoding: 'json'; readonly object: Readonly<Record<string, unknown>> }
  | { readonly encoding: 'encrypted'; readonly provider: string; readonly keyName: string }
  /** Not a Kubernetes object. */
  | { readonly encoding: 'other' };

const magic = Buffer.from('k8s\0');
/** The name of the encryption provider follows this prefix. */
const encryptedPrefix = Buffer.from('k8s:enc:');
const openBrace = 0x7b;
const maxPrefixBytes = 512;

/** Returns `other` for an unreadable value. */
export function readObjectEnvelope(value: Uint8Array): ObjectEnvelope {
  if (hasBytePrefix(value, encryptedPrefix)) {
    const start = Buffer.from(value.subarray(0, maxPrefixBytes)).toString('latin1');
    // For example, `k8s:enc:aescbc:v1:key1:` precedes the ciphertext.
    const [, provider = 'unknown', keyName = ''] = /^k8s:enc:([\w.-]+):v\d+:([^:\0]*):/.exec(start) ?? [];
    return { encoding: 'encrypted', provider, keyName };
  }
  try {
    const stored = readProtobufObject(value);
    if (stored !== undefined) return { encoding: 'protobuf', ...stored };
    if (value[0] === openBrace) {
      const object: unknown = JSON.parse(decodeUtf8(value));
      if (isRecord(object) && typeof object.kind === 'string') return { encoding: 'json', object };
    }
  } catch {
    // A non-Kubernetes value that happens to start like an object.
  }
  return { encoding: 'other' };
}

export const isProtobufObject = (value: Uint8Array): boolean => hasBytePrefix(value, magic);

/**
 * Reads a runtime.Unknown, which has typeMeta=1 (apiVersion=1, kind=2) and raw=2. Returns undefined for any other
 * value, and throws if it is corrupt.
 */
export function readProtobufObject(value: Uint8Array): ProtobufObject | undefined {
  if (!isProtobufObject(value)) return undefined;
  const [type, raw] = readFieldPair(value.subarray(magic.length));
  if (type === undefined) return undefined;
  const [apiVersion = noBytes, kindBytes = noBytes] = readFieldPair(type);
  const kind = decodeUtf8(kindBytes);
  return raw === undefined || kind === '' ? undefined : { apiVersion: decodeUtf8(apiVersion), kind, raw };
}
