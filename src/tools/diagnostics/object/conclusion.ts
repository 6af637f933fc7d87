import { isSecretKey, parseKeyScope } from '../../../etcd/files/keys.ts';
import { type ObjectMetadata, readJsonMetadata, readProtobufMetadata } from '../../../etcd/files/object-metadata.ts';
import { readBytesField } from '../../../etcd/files/protobuf-fields.ts';
import { formatBytes, formatInteger } from '../../../util/format.ts';
import { isRecord } from '../../../util/json.ts';
import { sumBy } from '../../../util/math.ts';
import type { ArgumentOptions, Conclusion } from '../diagnostic.ts';
import type { StoredKey } from './etcdctl-output.ts';
import { newestKubernetesMinor } from './protobuf/definitions.ts';
import { hasNumberedField } from './protobuf/wire-format.ts';
import { findRedactedPath, isSecretKind, redactAnnotations, redactObject } from './secrets.ts';
import {
  decodeStoredObject,
  encodeStoredObject,
  encodingNames,
  type KubernetesObject,
  parseStoredValue,
  type StorageFormat,
  type StoredValue,
  toFormatComment,
} from './storage-format.ts';
import { decodePrintable, encodeByteFields, wrapBigInts } from './values.ts';
import { formatObjectYaml } from './yaml.ts';

export type ObjectReport = {
  readonly description: ObjectDescription;
  readonly notes: readonly string[];
  /** YAML. */
  readonly document: string;
};

/** The fields are in display order. */
export type ObjectDescription = {
  readonly key: string | undefined;
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly createRevision: string | undefined;
  readonly modRevision: string | undefined;
  readonly version: string | undefined;
  /** In hex, as in etcdctl. */
  readonly lease: string | undefined;
  readonly bytes: number;
  readonly encoding: StoredValue['encoding'];
  readonly encryptedBy?: { readonly provider: string; readonly key: string } | undefined;
  readonly metadata?: ObjectMetadata | undefined;
  /** An object without its type and metadata, or the text of any other value. */
  readonly body?: unknown;
  /** The whole object, as kubectl shows it. */
  readonly object?: KubernetesObject | undefined;
  readonly storedAs?: StorageFormat | undefined;
  /** The reason why `body` is omitted. */
  readonly bodyNotShown?: string | undefined;
};

export type ObjectData =
  ObjectDescription | { readonly objects: readonly (ObjectDescription & Pick<ObjectReport, 'notes'>)[] };

export function reportObject(stored: StoredKey, showValue: boolean): ObjectReport {
  const description = describeObject(stored, { showValue });
  return { description, notes: buildNotes(description, stored.value), document: formatDocument(description) };
}

/** With several keys, each key's notes become comments above its document. */
export function concludeObjects(reports: readonly ObjectReport[]): Conclusion<ObjectData> {
  const [first] = reports;
  const isIncomplete = reports.some(({ description }) => isUnreadable(description));
  if (first !== undefined && reports.length === 1) {
    const { description, notes, document } = first;
    return {
      level: 'ok',
      isIncomplete,
      headline: summarize(description),
      steps: notes,
      document,
      data: wrapBigInts(description),
    };
  }
  const bytes = sumBy(reports, ({ description }) => description.bytes);
  return {
    level: 'ok',
    isIncomplete,
    headline: `${formatInteger(reports.length)} values, ${formatBytes(bytes)}`,
    steps: [],
    document: reports
      .map(({ notes, document }) => notes.map((note) => `# ${note}\n`).join('') + document)
      .join('---\n'),
    data: { objects: reports.map(({ description, notes }) => wrapBigInts({ ...description, notes })) },
  };
}

/** The owner and the writers of such a value are unknown. */
const isUnreadable = ({ encoding, metadata }: ObjectDescription): boolean =>
  encoding === 'encrypted' || (encoding === 'protobuf' && metadata === undefined);

/** For a full object, etcd's metadata goes into comments, so that the document can be encoded again. */
function formatDocument({ object, storedAs, bodyNotShown: _, ...description }: ObjectDescription): string {
  if (object === undefined || storedAs === undefined) return formatObjectYaml(description);
  const { key, createRevision, modRevision, version, lease } = description;
  const fields = Object.entries({ key, createRevision, modRevision, version, lease }).filter(([, value]) => value);
  const comments = fields.length === 0 ? '' : formatObjectYaml(Object.fromEntries(fields)).replace(/^(?=.)/gm, '# ');
  return comments + toFormatComment(storedAs) + formatObjectYaml(object);
}

function buildNotes(description: ObjectDescription, value: Uint8Array): readonly string[] {
  const { bodyNotShown, object, storedAs } = description;
  if (bodyNotShown !== undefined) return [`The content is not shown: ${bodyNotShown}.`];
  if (object === undefined || storedAs === undefined) return [];
  const isComplete = findRedactedPath(object) === undefined;
  return [
    storedAs.encoding === 'protobuf' &&
      hasNumberedField(object) &&
      `Fields that Kubernetes up to 1.${newestKubernetesMinor} does not define are shown by number. --encode preserves them.`,
    !isComplete && 'Parts that could contain a Secret are hidden. --encode rejects the object without them.',
    isComplete &&
      !canRoundTrip(description, value) &&
      '--encode does not reproduce the exact stored bytes from this text.',
  ].filter((note) => note !== false);
}

function canRoundTrip({ object, storedAs }: ObjectDescription, value: Uint8Array): boolean {
  try {
    const bytes = Buffer.from(object && storedAs ? encodeStoredObject(object, storedAs) : []);
    // Piped input does not reveal whether the newline after JSON was stored.
    return bytes.equals(value) || (storedAs?.encoding === 'json' && bytes.subarray(0, -1).equals(value));
  } catch {
    return false;
  }
}

function summarize({ kind, metadata, encryptedBy, bytes, encoding }: ObjectDescription): string {
  const size = formatBytes(bytes);
  if (encryptedBy !== undefined) return `encrypted by the API server's ${encryptedBy.provider} provider, ${size}`;
  if (encoding === 'other' || encoding === 'encrypted') return `not a Kubernetes object, ${size}`;
  const name = [metadata?.namespace, metadata?.name].filter((part) => part !== undefined).join('/');
  return `${`${kind} ${name}`.trim()}, ${size} as ${encodingNames[encoding]}`;
}

/** Includes the body only with `showValue`, and never for a Secret. */
export function describeObject(
  stored: StoredKey,
  { showValue }: Pick<ArgumentOptions, 'showValue'>,
): ObjectDescription {
  const { key, value, createRevision, modRevision, version, lease } = stored;
  const envelope = parseStoredValue(value);
  const { encoding } = envelope;
  const common = {
    key,
    ...readTypeMeta(envelope),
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
  const parsedKey = key === undefined ? undefined : parseKeyScope(key);
  const isSecret = isSecretKind(common.kind) || (key !== undefined && isSecretKey(Buffer.from(key)));
  const metadata = extractMetadata(envelope);
  const annotations = redactAnnotations(metadata?.annotations, { isSecret, showValue });
  // kube-apiserver does not store resourceVersion, but derives it from the mod revision.
  const resourceVersion = metadata?.resourceVersion ?? common.modRevision;
  const describeBody = () => {
    if (isSecret) return { bodyNotShown: 'it is a Secret' };
    if (canHoldSecrets(envelope, value, parsedKey?.kubernetes ?? true)) return unreadable;
    return showValue ? describeContent(envelope, value) : { bodyNotShown: 'use --show-value to see it' };
  };
  return {
    ...common,
    ...(metadata && { metadata: { ...metadata, resourceVersion, annotations } }),
    ...describeBody(),
  };
}

/** Returns why a value's exact bytes cannot be printed, or undefined if `--show-value` would hide no part of it. */
export function explainHiddenValue(key: string, value: Uint8Array): string | undefined {
  try {
    const { bodyNotShown, object, body } = describeObject({ key, value }, { showValue: true });
    return findRedactedPath(object ?? body) === undefined ? bodyNotShown : 'parts of it could contain a Secret';
  } catch {
    return unreadable.bodyNotShown;
  }
}

const unreadable = { bodyNotShown: 'it cannot be decoded, so it could be a Secret' } as const;

/** Every Secret in JSON or YAML has one of these fields near its start. */
const objectField = /\b(apiVersion|kind|data|stringData)["'\\]*\s*:/;

/** A Secret cannot be recognized if it is truncated, in an unknown format, or inside a protobuf List. */
function canHoldSecrets(envelope: StoredValue, value: Uint8Array, canBeKubernetes: boolean): boolean {
  if (envelope.encoding !== 'other') return envelope.encoding === 'protobuf' && envelope.kind === 'List';
  const text = decodePrintable(value);
  return canBeKubernetes && (text === undefined || objectField.test(text));
}

function readTypeMeta(envelope: StoredValue): { readonly apiVersion?: string; readonly kind?: string } {
  if (envelope.encoding === 'protobuf') return { apiVersion: envelope.apiVersion, kind: envelope.kind };
  if (!('object' in envelope)) return {};
  return { apiVersion: String(envelope.object.apiVersion ?? ''), kind: String(envelope.object.kind) };
}

function extractMetadata(envelope: StoredValue): ObjectMetadata | undefined {
  if ('object' in envelope)
    return isRecord(envelope.object.metadata) ? readJsonMetadata(envelope.object.metadata) : undefined;
  if (envelope.encoding !== 'protobuf') return undefined;
  try {
    return readProtobufMetadata(readBytesField(envelope.raw, 1) ?? new Uint8Array());
  } catch {
    return undefined;
  }
}

function describeContent(envelope: StoredValue, value: Uint8Array): Partial<ObjectDescription> {
  if (envelope.encoding === 'other')
    return { body: encodeByteFields(redactObject(decodePrintable(value) ?? { base64: value })) };
  const decoded = decodeStoredObject(envelope);
  if (decoded === undefined) return unreadable;
  const { object: unredacted, ...storedAs } = decoded;
  const object: KubernetesObject = Object(encodeByteFields(redactObject(unredacted)));
  const { apiVersion: _, kind: __, metadata: ___, ...body } = object;
  return { body, object, storedAs };
}
