import { bytesOf } from '../../collector/etcd-files/fields.ts';
import { holdsSecret, placeOf } from '../../collector/etcd-files/key-place.ts';
import { isRecord } from '../../collector/etcd-files/object-envelope.ts';
import { metadataOf, metadataOfJson, type ObjectMetadata } from '../../collector/etcd-files/object-metadata.ts';
import { withBase64 } from './json.ts';
import { readableText } from './readable-text.ts';
import { annotationsToShow, isSecretKind, withoutSecrets } from './secrets.ts';
import { type KubernetesObject, objectIn, readValue, type StoredForm, type StoredValue } from './stored-form.ts';
import type { StoredKey } from './stored-key.ts';

/** All that is shown of a stored object, in the order in which it is shown. */
export type ObjectDescription = {
  readonly key: string | undefined;
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly createRevision: string | undefined;
  readonly modRevision: string | undefined;
  readonly version: string | undefined;
  /** In hex, as etcdctl has it. */
  readonly lease: string | undefined;
  readonly bytes: number;
  readonly encoding: StoredValue['encoding'];
  readonly encryptedBy?: { readonly provider: string; readonly key: string } | undefined;
  readonly metadata?: ObjectMetadata | undefined;
  /** Of an object what is not its kind or metadata; of another value its text. */
  readonly body?: unknown;
  /** The whole object, as kubectl shows it. */
  readonly object?: KubernetesObject | undefined;
  readonly storedAs?: StoredForm | undefined;
  /** Why there is no body. */
  readonly bodyNotShown?: string | undefined;
};

/** Describes a stored object. Its body is there only with `showValue`, and that of a Secret never. */
export function describeObject(stored: StoredKey, showValue: boolean): ObjectDescription {
  const { key, value, createRevision, modRevision, version, lease } = stored;
  const envelope = readValue(value);
  const { encoding } = envelope;
  const common = {
    key,
    ...typeOf(envelope),
    createRevision: createRevision?.toString(),
    modRevision: modRevision?.toString(),
    version: version?.toString(),
    lease: lease ? lease.toString(16) : undefined,
    bytes: value.length,
    encoding,
  };
  if (envelope.encoding === 'encrypted') {
    const { provider, keyName } = envelope;
    const bodyNotShown = 'it is encrypted, and only the API server has the key';
    return { ...common, encryptedBy: { provider, key: keyName }, bodyNotShown };
  }
  const place = key === undefined ? undefined : placeOf(key);
  const isSecret = isSecretKind(common.kind) || (key !== undefined && holdsSecret(Buffer.from(key)));
  const metadata = metadataIn(envelope);
  const annotations = annotationsToShow(metadata?.annotations, { isSecret, showValue });
  // kube-apiserver does not store it: it is the revision of the last change.
  const resourceVersion = metadata?.resourceVersion ?? common.modRevision;
  return {
    ...common,
    ...(metadata && { metadata: { ...metadata, resourceVersion, annotations } }),
    ...(isSecret
      ? { bodyNotShown: 'it is a Secret' }
      : mayHoldSecrets(envelope, value, place?.kubernetes ?? true)
        ? unreadable
        : showValue
          ? contentOf(envelope, value)
          : { bodyNotShown: 'use --show-value to see it' }),
  };
}

const unreadable = { bodyNotShown: 'it cannot be decoded, so it could be a Secret' } as const;

/** What every Secret in JSON or YAML has near its beginning. */
const partOfObject = /\b(apiVersion|kind|data|stringData)["'\\]*\s*:/;

/** A Secret that is cut short, or in another format, is not known to be one. Nor are the parts of a list in protobuf. */
function mayHoldSecrets(envelope: StoredValue, value: Uint8Array, mayBeOfKubernetes: boolean): boolean {
  if (envelope.encoding !== 'other') return envelope.encoding === 'protobuf' && envelope.kind === 'List';
  const text = readableText(value);
  return mayBeOfKubernetes && (text === undefined || partOfObject.test(text));
}

function typeOf(envelope: StoredValue): { readonly apiVersion?: string; readonly kind?: string } {
  if (envelope.encoding === 'protobuf') return { apiVersion: envelope.apiVersion, kind: envelope.kind };
  if (!('object' in envelope)) return {};
  return { apiVersion: String(envelope.object.apiVersion ?? ''), kind: String(envelope.object.kind) };
}

function metadataIn(envelope: StoredValue): ObjectMetadata | undefined {
  if ('object' in envelope)
    return isRecord(envelope.object.metadata) ? metadataOfJson(envelope.object.metadata) : undefined;
  if (envelope.encoding !== 'protobuf') return undefined;
  try {
    return metadataOf(bytesOf(envelope.raw, 1) ?? new Uint8Array());
  } catch {
    return undefined;
  }
}

function contentOf(envelope: StoredValue, value: Uint8Array): Partial<ObjectDescription> {
  if (envelope.encoding === 'other')
    return { body: withBase64(withoutSecrets(readableText(value) ?? { base64: value })) };
  const found = objectIn(envelope);
  if (found === undefined) return unreadable;
  const { object: whole, ...storedAs } = found;
  const object: KubernetesObject = Object(withBase64(withoutSecrets(whole)));
  const { apiVersion: _, kind: __, metadata: ___, ...body } = object;
  return { body, object, storedAs };
}
