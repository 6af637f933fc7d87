import file from './definitions.json' with { type: 'json' };
import { forms } from './forms.ts';

// definitions.json is made from Kubernetes' Go modules by `npm run kubernetes-definitions`. It has a line for each message, and in it for each field
// NUMBER NAME TYPE, and then perhaps `shown` or `omitzero`, and releases as `17-24`. A type with a dot in front lies in the same package.

export type Field = {
  readonly number: number;
  /** In JSON. `...`: its fields stand among those of the outer message. `=`: it stands for the whole message. */
  readonly name: string;
  /** A type of protobuf, or the name of a message. */
  readonly type: string;
  readonly shape: 'value' | 'pointer' | 'list' | 'map';
  /** What JSON has when it is empty: `shown` all, `omitempty` a message but no plain value, `omitzero` nothing. */
  readonly whenEmpty: 'shown' | 'omitempty' | 'omitzero';
  /** Whether Kubernetes 1.minor stores it also when it is empty. */
  readonly isAlwaysStored: (minor: number) => boolean;
};

/** The second numbers of the releases of Kubernetes that the definitions are from, the newest first. */
export const releases: readonly number[] = Array.from(
  { length: file.newest - file.oldest + 1 },
  (_, back) => file.newest - back,
);

export const newestRelease: number = file.newest;

const messages: Readonly<Record<string, string>> = file.messages;

/** Of a kind that has no definition, such as those of OpenShift, the metadata are known. */
const anyKind = 'meta.PartialObjectMetadata';

export const isKnownKind = (apiVersion: string, kind: string): boolean =>
  messages[`${apiVersion}.${kind}`]?.includes('meta.ObjectMeta') === true;

/** The name of the message that objects of a kind are stored as. */
export const messageOfKind = (apiVersion: string, kind: string): string =>
  isKnownKind(apiVersion, kind) ? `${apiVersion}.${kind}` : anyKind;

export const isMessage = (type: string): boolean => type.includes('.');

const read = new Map<string, readonly Field[]>();

/** In the order of their numbers. */
export function fieldsOf(message: string): readonly Field[] {
  const known = read.get(message);
  if (known !== undefined) return known;
  const line = forms[message]?.fields ?? messages[message] ?? '';
  const fields = line === '' ? [] : line.split(', ').map((text) => fieldOf(text, message));
  read.set(message, fields);
  return fields;
}

const shapes: Readonly<Record<string, Field['shape']>> = { '*': 'pointer', '[]': 'list', '{}': 'map' };

function fieldOf(text: string, message: string): Field {
  const [, number, name = '', sign = '', type = '', whenEmpty = 'omitempty', first, last] =
    /^(\d+) (\S+) (\*|\[\]|\{\})?(\S+)(?: (shown|omitzero))?(?: (\d+)-(\d+))?$/.exec(text) ?? [];
  const shape = shapes[sign] ?? 'value';
  return {
    number: Number(number),
    name,
    type: type.startsWith('.') ? message.slice(0, message.lastIndexOf('.')) + type : type,
    shape,
    whenEmpty: whenEmpty as Field['whenEmpty'],
    isAlwaysStored:
      first === undefined
        ? () => shape === 'value' && type !== 'bytes'
        : (minor) => minor >= Number(first) && minor <= Number(last),
  };
}
