import { isRecord } from '../../../../util/json.ts';
import { type FieldMap, parseGoJson, stringifyGoJson } from '../values.ts';

/** Converts a message with a custom JSON format. For example, a time is two numbers but a string in JSON. */
export type MessageCodec = {
  /** In the syntax of definitions.json. */
  readonly fields: string;
  /** Describes valid input, for error messages. */
  readonly expected: string;
  /** Returns undefined or throws if the fields are invalid. */
  readonly decode: (fields: FieldMap) => unknown;
  /** Returns undefined if the value is invalid. */
  readonly encode: (value: unknown) => FieldMap | undefined;
  /** The fields to store for null. */
  readonly empty?: FieldMap;
};

/** Shows `digits` fractional digits, or all nine if the stored value is more precise than that. */
const time = (digits: 0 | 6): MessageCodec => ({
  fields: '1 seconds *int64, 2 nanos *int32',
  expected: 'a time such as 2026-01-31T14:02:00Z',
  decode: ({ seconds, nanos }) => {
    if (seconds === undefined && nanos === undefined) return null;
    const iso = new Date(Number(seconds ?? 0) * 1000).toISOString();
    const fraction = String(nanos ?? 0).padStart(9, '0');
    if (!/^\d{4}-/.test(iso) || !/^\d{9}$/.test(fraction)) return undefined;
    const shown = Number(fraction.slice(digits)) === 0 ? fraction.slice(0, digits) : fraction;
    return `${iso.slice(0, 19)}${shown && `.${shown}`}Z`;
  },
  encode: (value) => {
    const [, day = '', clock, fraction = '', zone] =
      /^(\d{4}-\d\d-\d\d)(T\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/.exec(String(value)) ?? [];
    const at = Date.parse(`${day}${clock}${zone}`);
    // Date would roll February 30 over into March.
    if (Number.isNaN(at) || !new Date(day).toISOString().startsWith(day)) return undefined;
    return { seconds: at / 1000, nanos: Number(fraction.padEnd(9, '0')) };
  },
});

const strictUtf8 = new TextDecoder('utf-8', { fatal: true });

/** JSON embedded in protobuf. */
const json: MessageCodec = {
  fields: '1 raw bytes',
  expected: 'JSON',
  decode: ({ raw }) => (raw instanceof Uint8Array ? parseGoJson(strictUtf8.decode(raw)) : null),
  encode: (value) => ({ raw: Buffer.from(stringifyGoJson(value)) }),
};

const quantity: MessageCodec = {
  fields: '1 text string shown',
  expected: 'a quantity such as 500m or 2Gi',
  empty: { text: '0' },
  decode: ({ text }) => text,
  encode: (value) =>
    typeof value !== 'object' && /^[+-]?(\d+\.?\d*|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d+)?$/.test(String(value))
      ? { text: String(value) }
      : undefined,
};

const intOrString: MessageCodec = {
  fields: '1 type int64, 2 number int32, 3 text string',
  expected: 'an integer or a string',
  decode: ({ type = 0, number = 0, text = '' }) => {
    if (type === 0) return number;
    return type === 1 ? text : undefined;
  },
  encode: (value) => {
    if (typeof value === 'string') return { type: 1, text: value };
    return Number.isInteger(value) ? { number: value } : undefined;
  },
};

const schemaOrList = (item: string): MessageCodec => ({
  fields: `1 schema *.JSONSchemaProps, 2 list []${item}`,
  expected: 'a schema or a list',
  decode: ({ schema, list }) => list ?? schema ?? null,
  encode: (value) => {
    if (Array.isArray(value)) return { list: value };
    return isRecord(value) ? { schema: value } : undefined;
  },
});

const schemaOrBool: MessageCodec = {
  fields: '1 allows bool shown, 2 schema *.JSONSchemaProps',
  expected: 'a schema, true or false',
  decode: ({ allows, schema }) => schema ?? allows,
  encode: (value) => {
    if (typeof value === 'boolean') return { allows: value };
    return isRecord(value) ? { allows: true, schema: value } : undefined;
  },
};

const createSchemaCodecs = (version: string): Readonly<Record<string, MessageCodec>> => ({
  [`apiextensions.k8s.io/${version}.JSON`]: json,
  [`apiextensions.k8s.io/${version}.JSONSchemaPropsOrArray`]: schemaOrList('.JSONSchemaProps'),
  [`apiextensions.k8s.io/${version}.JSONSchemaPropsOrStringArray`]: schemaOrList('string'),
  [`apiextensions.k8s.io/${version}.JSONSchemaPropsOrBool`]: schemaOrBool,
});

/** The messages for which Kubernetes has a custom JSON marshaler. */
export const messageCodecs: Readonly<Record<string, MessageCodec>> = {
  'meta.Time': time(0),
  'meta.MicroTime': time(6),
  'meta.FieldsV1': json,
  'runtime.RawExtension': json,
  'resource.Quantity': quantity,
  'intstr.IntOrString': intOrString,
  ...createSchemaCodecs('v1'),
  ...createSchemaCodecs('v1beta1'),
};
