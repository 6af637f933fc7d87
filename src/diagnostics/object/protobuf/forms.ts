import { isRecord } from '../../../collector/etcd-files/object-envelope.ts';
import { readJson, writeJson } from '../json.ts';

type Fields = Readonly<Record<string, unknown>>;

/** A message that is something else in JSON: a time is a text there, and not two numbers. */
export type Form = {
  /** As in definitions.json. */
  readonly fields: string;
  /** What a person has to write. */
  readonly wanted: string;
  /** Undefined, or an error, when the fields are none of this form. */
  readonly show: (fields: Fields) => unknown;
  /** Undefined when the value is none of this form. */
  readonly store: (value: unknown) => Fields | undefined;
  /** What is stored where a document has no value. */
  readonly empty?: Fields;
};

/** In seconds, or with at least so many digits behind them. What is stored more exactly than Kubernetes shows it keeps all its digits. */
const time = (digits: 0 | 6): Form => ({
  fields: '1 seconds *int64, 2 nanos *int32',
  wanted: 'a time such as 2026-01-31T14:02:00Z',
  show: ({ seconds, nanos }) => {
    if (seconds === undefined && nanos === undefined) return null;
    const whole = new Date(Number(seconds ?? 0) * 1000).toISOString();
    const fraction = String(nanos ?? 0).padStart(9, '0');
    if (!/^\d{4}-/.test(whole) || !/^\d{9}$/.test(fraction)) return undefined;
    const shown = Number(fraction.slice(digits)) === 0 ? fraction.slice(0, digits) : fraction;
    return `${whole.slice(0, 19)}${shown && `.${shown}`}Z`;
  },
  store: (value) => {
    const [, day = '', clock, fraction = '', zone] =
      /^(\d{4}-\d\d-\d\d)(T\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/.exec(String(value)) ?? [];
    const at = Date.parse(`${day}${clock}${zone}`);
    // Date takes 30 February for a day in March.
    if (Number.isNaN(at) || !new Date(day).toISOString().startsWith(day)) return undefined;
    return { seconds: at / 1000, nanos: Number(fraction.padEnd(9, '0')) };
  },
});

const strict = new TextDecoder('utf-8', { fatal: true });

/** A text of JSON within protobuf. */
const json: Form = {
  fields: '1 raw bytes',
  wanted: 'JSON',
  show: ({ raw }) => (raw instanceof Uint8Array ? readJson(strict.decode(raw)) : null),
  store: (value) => ({ raw: Buffer.from(writeJson(value)) }),
};

const quantity: Form = {
  fields: '1 text string shown',
  wanted: 'a quantity such as 500m or 2Gi',
  empty: { text: '0' },
  show: ({ text }) => text,
  store: (value) =>
    typeof value !== 'object' && /^[+-]?(\d+\.?\d*|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d+)?$/.test(String(value))
      ? { text: String(value) }
      : undefined,
};

const intOrString: Form = {
  fields: '1 type int64, 2 number int32, 3 text string',
  wanted: 'an integer or a string',
  show: ({ type = 0, number = 0, text = '' }) => (type === 0 ? number : type === 1 ? text : undefined),
  store: (value) => {
    if (typeof value === 'string') return { type: 1, text: value };
    return Number.isInteger(value) ? { number: value } : undefined;
  },
};

const schemaOrList = (item: string): Form => ({
  fields: `1 schema *.JSONSchemaProps, 2 list []${item}`,
  wanted: 'a schema or a list',
  show: ({ schema, list }) => list ?? schema ?? null,
  store: (value) => (Array.isArray(value) ? { list: value } : isRecord(value) ? { schema: value } : undefined),
});

const schemaOrFlag: Form = {
  fields: '1 allows bool shown, 2 schema *.JSONSchemaProps',
  wanted: 'a schema, true or false',
  show: ({ allows, schema }) => schema ?? allows,
  store: (value) => {
    if (typeof value === 'boolean') return { allows: value };
    return isRecord(value) ? { allows: true, schema: value } : undefined;
  },
};

const ofSchemas = (version: string): Readonly<Record<string, Form>> => ({
  [`apiextensions.k8s.io/${version}.JSON`]: json,
  [`apiextensions.k8s.io/${version}.JSONSchemaPropsOrArray`]: schemaOrList('.JSONSchemaProps'),
  [`apiextensions.k8s.io/${version}.JSONSchemaPropsOrStringArray`]: schemaOrList('string'),
  [`apiextensions.k8s.io/${version}.JSONSchemaPropsOrBool`]: schemaOrFlag,
});

/** ★ The messages that Kubernetes turns into JSON by code of their own. */
export const forms: Readonly<Record<string, Form>> = {
  'meta.Time': time(0),
  'meta.MicroTime': time(6),
  'meta.FieldsV1': json,
  'runtime.RawExtension': json,
  'resource.Quantity': quantity,
  'intstr.IntOrString': intOrString,
  ...ofSchemas('v1'),
  ...ofSchemas('v1beta1'),
};
