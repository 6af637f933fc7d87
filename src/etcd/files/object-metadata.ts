import { decodeUtf8, type FieldValue, forEachField, readNumberField, readStringField } from './protobuf-fields.ts';

/** An ObjectMeta with its JSON field names. Unset fields are omitted. */
export type ObjectMetadata = Readonly<Record<string, unknown>>;

type FieldReader = (value: FieldValue) => unknown;
type MessageSchema = Readonly<
  Record<number, { readonly name: string; readonly read: FieldReader; readonly as?: 'list' | 'map' }>
>;

const text: FieldReader = (value) => (typeof value === 'number' ? undefined : decodeUtf8(value) || undefined);
const integer: FieldReader = (value) => (typeof value === 'number' ? value : undefined);
const flag: FieldReader = (value) => (typeof value === 'number' ? value !== 0 : undefined);
const message =
  (fields: MessageSchema): FieldReader =>
  (value) =>
    typeof value === 'number' ? undefined : readFields(value, fields);
/** metav1.Time: seconds=1 */
const time: FieldReader = (value) => {
  const date = new Date((typeof value === 'number' ? Number.NaN : (readNumberField(value, 1) ?? Number.NaN)) * 1000);
  return Number.isNaN(date.getTime()) ? undefined : date.toISOString().replace('.000Z', 'Z');
};
/** An entry of a map: key=1, value=2. */
const pair: FieldReader = (value) =>
  typeof value === 'number' ? undefined : [readStringField(value, 1), readStringField(value, 2)];

// Field numbers come from k8s.io/apimachinery/pkg/apis/meta/v1/generated.proto.
const ownerSchema: MessageSchema = {
  5: { name: 'apiVersion', read: text },
  1: { name: 'kind', read: text },
  3: { name: 'name', read: text },
  4: { name: 'uid', read: text },
  6: { name: 'controller', read: flag },
  7: { name: 'blockOwnerDeletion', read: flag },
};
/** Omits fieldsV1=7, the list of owned fields. */
const managedFieldsSchema: MessageSchema = {
  1: { name: 'manager', read: text },
  2: { name: 'operation', read: text },
  3: { name: 'apiVersion', read: text },
  4: { name: 'time', read: time },
  8: { name: 'subresource', read: text },
};
const metadataSchema: MessageSchema = {
  1: { name: 'name', read: text },
  2: { name: 'generateName', read: text },
  3: { name: 'namespace', read: text },
  4: { name: 'selfLink', read: text },
  5: { name: 'uid', read: text },
  6: { name: 'resourceVersion', read: text },
  7: { name: 'generation', read: integer },
  8: { name: 'creationTimestamp', read: time },
  9: { name: 'deletionTimestamp', read: time },
  10: { name: 'deletionGracePeriodSeconds', read: integer },
  11: { name: 'labels', read: pair, as: 'map' },
  12: { name: 'annotations', read: pair, as: 'map' },
  13: { name: 'ownerReferences', read: message(ownerSchema), as: 'list' },
  14: { name: 'finalizers', read: text, as: 'list' },
  17: { name: 'managedFields', read: message(managedFieldsSchema), as: 'list' },
};

export const readProtobufMetadata = (bytes: Uint8Array): ObjectMetadata => readFields(bytes, metadataSchema);

/** Keeps the same fields as `readProtobufMetadata`. */
export function readJsonMetadata(json: Readonly<Record<string, unknown>>): ObjectMetadata {
  const knownFields = Object.values(metadataSchema).flatMap(({ name }) =>
    json[name] === undefined ? [] : [[name, json[name]]],
  );
  const names = Object.values(managedFieldsSchema).map(({ name }) => name);
  const { managedFields, ...others } = Object.fromEntries(knownFields);
  if (!Array.isArray(managedFields)) return others;
  const trimmed = managedFields.map((entry: unknown) =>
    Object.fromEntries(Object.entries(Object(entry)).filter(([name]) => names.includes(name))),
  );
  return { ...others, managedFields: trimmed };
}

function readFields(bytes: Uint8Array, fields: MessageSchema): Record<string, unknown> {
  const valuesByName = new Map<string, unknown[]>();
  forEachField(bytes, (number, value) => {
    const field = fields[number];
    const decoded = field?.read(value);
    if (field === undefined || decoded === undefined) return;
    valuesByName.getOrInsert(field.name, []).push(decoded);
  });
  return Object.fromEntries(
    Object.values(fields).flatMap(({ name, as }) => {
      const values = valuesByName.get(name);
      if (values === undefined) return [];
      if (as === 'map') return [[name, Object.fromEntries(values as [string, string][])]];
      return [[name, as === 'list' ? values : values.at(-1)]];
    }),
  );
}
