import { messageCodecs } from './codecs.ts';
import file from './definitions.json' with { type: 'json' };

// `npm run kubernetes-definitions` generates definitions.json from Kubernetes' Go modules, one line per message. Each
// field is NUMBER NAME TYPE, optionally followed by `shown` or `omitzero` and a release range such as `17-24`. A type
// with a leading dot is in the same package.

export type FieldDefinition = {
  readonly number: number;
  /** The JSON name. `...` inlines the field into its parent, and `=` makes it replace the whole message. */
  readonly name: string;
  /** A protobuf scalar type or a message name. */
  readonly type: string;
  readonly shape: 'value' | 'pointer' | 'list' | 'map';
  /** In JSON, `shown` keeps any empty value, `omitempty` keeps only an empty message, and `omitzero` keeps none. */
  readonly whenEmpty: 'shown' | 'omitempty' | 'omitzero';
  /** Whether this Kubernetes minor version stores the field even if it is empty. */
  readonly isAlwaysStored: (minor: number) => boolean;
};

/** The Kubernetes minor versions that the definitions cover, newest first. */
export const kubernetesMinors: readonly number[] = Array.from(
  { length: file.newest - file.oldest + 1 },
  (_, index) => file.newest - index,
);

export const newestKubernetesMinor: number = file.newest;

const messages: Readonly<Record<string, string>> = file.messages;

/** For kinds without a definition, such as OpenShift's, the metadata can still be decoded. */
const fallbackMessage = 'meta.PartialObjectMetadata';

export const isKnownKind = (apiVersion: string, kind: string): boolean =>
  messages[`${apiVersion}.${kind}`]?.includes('meta.ObjectMeta') === true;

export const getMessageName = (apiVersion: string, kind: string): string =>
  isKnownKind(apiVersion, kind) ? `${apiVersion}.${kind}` : fallbackMessage;

export const isMessageType = (type: string): boolean => type.includes('.');

const fieldCache = new Map<string, readonly FieldDefinition[]>();

/** Sorted by field number. */
export function getMessageFields(message: string): readonly FieldDefinition[] {
  return fieldCache.getOrInsertComputed(message, () => {
    const line = messageCodecs[message]?.fields ?? messages[message] ?? '';
    return line === '' ? [] : line.split(', ').map((text) => parseField(text, message));
  });
}

const shapes: Readonly<Record<string, FieldDefinition['shape']>> = { '*': 'pointer', '[]': 'list', '{}': 'map' };

function parseField(text: string, message: string): FieldDefinition {
  const [, number, name = '', marker = '', type = '', whenEmpty = 'omitempty', first, last] =
    /^(\d+) (\S+) (\*|\[\]|\{\})?(\S+)(?: (shown|omitzero))?(?: (\d+)-(\d+))?$/.exec(text) ?? [];
  const shape = shapes[marker] ?? 'value';
  return {
    number: Number(number),
    name,
    type: type.startsWith('.') ? message.slice(0, message.lastIndexOf('.')) + type : type,
    shape,
    whenEmpty: whenEmpty as FieldDefinition['whenEmpty'],
    isAlwaysStored:
      first === undefined
        ? () => shape === 'value' && type !== 'bytes'
        : (minor) => minor >= Number(first) && minor <= Number(last),
  };
}
