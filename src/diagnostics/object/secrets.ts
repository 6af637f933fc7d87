import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '../../collector/etcd-files/object-envelope.ts';
import { readJson, writeJson } from './json.ts';

// What of an object may be printed. Of a Secret that is its metadata, whatever a person asks for.

/** Annotations in which tools keep the whole object as it was applied. */
const appliedConfigurations = new Set([
  'kubectl.kubernetes.io/last-applied-configuration',
  'objectset.rio.cattle.io/applied',
  'kapp.k14s.io/original',
  'banzaicloud.com/last-applied',
]);

/** Of the annotations of a Secret only these are shown: they name a service account, a certificate. */
const harmless = /^(kubernetes\.io|cert-manager\.io)\//;

export const isSecretKind = (kind: unknown): boolean => kind === 'Secret' || kind === 'SecretList';

type Shown = { readonly isSecret: boolean; readonly showValue: boolean };

const cut = (text: string) => `(${text.length} characters, not shown)`;

/** What stands in the place of something hidden: as a value, or as one in a text of JSON. */
const placeholder = /(?:^|")\((?:\d+ (?:characters|bytes), )?not shown\)(?:\\*"|$)/;

/** Where in a value something was hidden, as `.data.manifest`; undefined when it is whole. */
export function hiddenPlace(value: unknown): string | undefined {
  if (typeof value === 'string') return placeholder.test(value) ? '' : undefined;
  if (typeof value !== 'object' || value === null) return undefined;
  for (const [name, inner] of Object.entries(value)) {
    const place = hiddenPlace(inner);
    if (place !== undefined) return (Array.isArray(value) ? `[${name}]` : `.${name}`) + place;
  }
  return undefined;
}

/** The annotations that may be shown; in place of the others stands how long they are. */
export function annotationsToShow(annotations: unknown, { isSecret, showValue }: Shown): unknown {
  if (!isRecord(annotations)) return undefined;
  return Object.fromEntries(
    Object.entries(annotations).map(([name, value]) => {
      const text = String(value);
      if (isSecret) return [name, harmless.test(name) ? text : cut(text)];
      if (!appliedConfigurations.has(name)) return [name, textWithoutSecrets(text)];
      return [name, (showValue ? jsonWithoutSecrets(text) : undefined) ?? cut(text)];
    }),
  );
}

/** An applied configuration can hold other objects, too. Undefined when it is no JSON. */
function jsonWithoutSecrets(text: string): string | undefined {
  try {
    const value = readJson(text);
    const shown = withoutSecrets(value);
    return isDeepStrictEqual(shown, value) ? text : writeJson(shown);
  } catch {
    return undefined;
  }
}

/** What JSON and YAML have where a text is a Secret. */
const namesSecret = /\bkind["'\\]*\s*:\s*["'\\]*Secret/;

/** Whether a Secret may stand in it as protobuf or CBOR. */
const holdsStoredSecret = (text: string): boolean =>
  (text.includes('k8s\0') || text.includes('\xd9\xd9\xf7')) && text.includes('Secret');

/** A text, too, can hold objects: those of a template, the manifests in a ConfigMap. */
function textWithoutSecrets(text: string): unknown {
  if (holdsStoredSecret(text)) return cut(text);
  return namesSecret.test(text) ? (jsonWithoutSecrets(text) ?? cut(text)) : text;
}

function bytesWithoutSecrets(bytes: Uint8Array): unknown {
  const text = Buffer.from(bytes).toString('latin1');
  return holdsStoredSecret(text) || namesSecret.test(text) ? `(${bytes.length} bytes, not shown)` : bytes;
}

/** The fields by which one object names another: an owner, what an event is about, the certificate of a gateway. */
const ofReference =
  /^(kind|name|namespace|uid|apiVersion|apiGroup|group|resourceVersion|fieldPath|controller|blockOwnerDeletion)$/;

const isReference = (record: Readonly<Record<string, unknown>>): boolean =>
  Object.entries(record).every(
    ([name, value]) => ofReference.test(name) && (value === null || typeof value !== 'object'),
  );

/** The same value, in which each Secret has lost all but its name. */
export function withoutSecrets(value: unknown): unknown {
  if (typeof value === 'string') return textWithoutSecrets(value);
  if (value instanceof Uint8Array) return bytesWithoutSecrets(value);
  if (Array.isArray(value)) return value.map(withoutSecrets);
  if (!isRecord(value)) return value;
  if (isSecretKind(value.kind) && !isReference(value)) {
    const { name = null, namespace = null } = isRecord(value.metadata) ? value.metadata : {};
    return { kind: value.kind, metadata: { name, namespace }, data: '(not shown)' };
  }
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [
      name,
      appliedConfigurations.has(name) && typeof inner === 'string'
        ? (jsonWithoutSecrets(inner) ?? cut(inner))
        : withoutSecrets(inner),
    ]),
  );
}
