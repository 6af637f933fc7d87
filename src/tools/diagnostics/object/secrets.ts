import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '../../../util/json.ts';
import { type FieldMap, parseGoJson, stringifyGoJson } from './values.ts';

// Redacts objects for display. Only the metadata of a Secret is ever printed, regardless of flags.

/** Annotations in which tools store a copy of the whole applied object. */
const appliedConfigurations = new Set([
  'kubectl.kubernetes.io/last-applied-configuration',
  'objectset.rio.cattle.io/applied',
  'kapp.k14s.io/original',
  'banzaicloud.com/last-applied',
]);

/** The only annotations shown for a Secret. They name a service account or a certificate. */
const safeAnnotation = /^(kubernetes\.io|cert-manager\.io)\//;

export const isSecretKind = (kind: unknown): boolean => kind === 'Secret' || kind === 'SecretList';

type RedactOptions = { readonly isSecret: boolean; readonly showValue: boolean };

const toPlaceholder = (text: string) => `(${text.length} characters, not shown)`;

/** Matches a redacted value, also inside a JSON string. */
const placeholder = /(?:^|")\((?:\d+ (?:characters|bytes), )?not shown\)(?:\\*"|$)/;

/** Returns the path of the first redacted value, such as `.data.manifest`, or undefined if there is none. */
export function findRedactedPath(value: unknown): string | undefined {
  if (typeof value === 'string') return placeholder.test(value) ? '' : undefined;
  if (typeof value !== 'object' || value === null) return undefined;
  for (const [name, inner] of Object.entries(value)) {
    const path = findRedactedPath(inner);
    if (path !== undefined) return (Array.isArray(value) ? `[${name}]` : `.${name}`) + path;
  }
  return undefined;
}

/** Replaces sensitive annotations with their length. */
export function redactAnnotations(annotations: unknown, { isSecret, showValue }: RedactOptions): unknown {
  if (!isRecord(annotations)) return undefined;
  return Object.fromEntries(
    Object.entries(annotations).map(([name, value]) => {
      const text = String(value);
      if (isSecret) return [name, safeAnnotation.test(name) ? text : toPlaceholder(text)];
      if (!appliedConfigurations.has(name)) return [name, redactText(text)];
      return [name, (showValue ? redactJson(text) : undefined) ?? toPlaceholder(text)];
    }),
  );
}

/** An applied configuration can embed other objects. Returns undefined for invalid JSON. */
function redactJson(text: string): string | undefined {
  try {
    const value = parseGoJson(text);
    const redacted = redactObject(value);
    return isDeepStrictEqual(redacted, value) ? text : stringifyGoJson(redacted);
  } catch {
    return undefined;
  }
}

const secretKindField = /\bkind["'\\]*\s*:\s*["'\\]*Secret/;

/** Whether the text might embed a Secret as protobuf or CBOR. */
const hasBinarySecret = (text: string): boolean =>
  (text.includes('k8s\0') || text.includes('\xd9\xd9\xf7')) && text.includes('Secret');

/** Strings can embed objects too, such as templates or the manifests in a ConfigMap. */
function redactText(text: string): unknown {
  if (hasBinarySecret(text)) return toPlaceholder(text);
  return secretKindField.test(text) ? (redactJson(text) ?? toPlaceholder(text)) : text;
}

function redactBytes(bytes: Uint8Array): unknown {
  const text = Buffer.from(bytes).toString('latin1');
  return hasBinarySecret(text) || secretKindField.test(text) ? `(${bytes.length} bytes, not shown)` : bytes;
}

/** The fields of an object reference, such as an owner, an event's subject or a gateway's certificate. */
const referenceField =
  /^(kind|name|namespace|uid|apiVersion|apiGroup|group|resourceVersion|fieldPath|controller|blockOwnerDeletion)$/;

const isReference = (record: FieldMap): boolean =>
  Object.entries(record).every(
    ([name, value]) => referenceField.test(name) && (value === null || typeof value !== 'object'),
  );

/** Reduces every embedded Secret to its name. */
export function redactObject(value: unknown): unknown {
  if (typeof value === 'string') return redactText(value);
  if (value instanceof Uint8Array) return redactBytes(value);
  if (Array.isArray(value)) return value.map(redactObject);
  if (!isRecord(value)) return value;
  if (isSecretKind(value.kind) && !isReference(value)) {
    const { name = null, namespace = null } = isRecord(value.metadata) ? value.metadata : {};
    return { kind: value.kind, metadata: { name, namespace }, data: '(not shown)' };
  }
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [
      name,
      appliedConfigurations.has(name) && typeof inner === 'string'
        ? (redactJson(inner) ?? toPlaceholder(inner))
        : redactObject(inner),
    ]),
  );
}
