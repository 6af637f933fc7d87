import { encodeMessage, type Field } from './protobuf.ts';

/** The parts of a Kubernetes object that the tests need. Timestamps are epoch seconds. */
export type KubernetesObject = {
  readonly apiVersion?: string | undefined;
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string | undefined;
  /** Field managers. `fields` is the manager's FieldsV1 JSON. */
  readonly managers?: readonly { readonly name: string; readonly seconds: number; readonly fields?: string }[];
  readonly owner?: { readonly kind: string; readonly name: string } | undefined;
  /** The encoded spec (field 2 of most objects). */
  readonly spec?: Uint8Array | undefined;
  /** Data of a Secret or a ConfigMap: field 2, a map of keys to values. */
  readonly data?: Readonly<Record<string, string>> | undefined;
};

/**
 * Encodes an object as kube-apiserver stores it: `k8s\0` followed by a runtime.Unknown. The field numbers are from
 * k8s.io/apimachinery and k8s.io/api.
 */
export function encodeProtobufObject(object: KubernetesObject): Uint8Array {
  const { apiVersion = 'v1', kind, spec, data = {} } = object;
  const raw = encodeMessage([
    [1, encodeMetadata(object)],
    ...(spec === undefined ? [] : ([[2, spec]] as const)),
    ...Object.entries(data).map(
      ([key, value]): Field => [
        2,
        encodeMessage([
          [1, key],
          [2, value],
        ]),
      ],
    ),
  ]);
  const typeMeta = encodeMessage([
    [1, apiVersion],
    [2, kind],
  ]);
  const unknown = encodeMessage([
    [1, typeMeta],
    [2, raw],
    [3, ''],
    [4, ''],
  ]);
  return Buffer.concat([Buffer.from('k8s\0'), unknown]);
}

function encodeMetadata({ name, namespace = '', managers = [], owner }: KubernetesObject): Uint8Array {
  return encodeMessage([
    [1, name],
    [2, ''],
    [3, namespace],
    [5, 'b2b1f1a0-0000-4000-8000-000000000000'],
    [6, ''],
    [7, 3],
    ...(owner === undefined
      ? []
      : ([
          [
            13,
            encodeMessage([
              [1, owner.kind],
              [3, owner.name],
              [5, 'apps/v1'],
              [6, true],
            ]),
          ],
        ] as const)),
    ...managers.map(
      ({ name: manager, seconds, fields = '{"f:metadata":{}}' }): Field => [
        17,
        encodeMessage([
          [1, manager],
          [2, 'Update'],
          [3, 'v1'],
          [4, encodeMessage([[1, seconds]])],
          [6, 'FieldsV1'],
          [7, encodeMessage([[1, fields]])],
        ]),
      ],
    ),
  ]);
}

/** kube-apiserver stores custom resources as JSON. */
export function encodeJsonObject(object: KubernetesObject): string {
  const { apiVersion = 'example.com/v1', kind, name, namespace, managers = [], owner } = object;
  const managedFields = managers.map(({ name: manager, seconds }) => ({
    manager,
    operation: 'Update',
    time: new Date(seconds * 1000).toISOString(),
  }));
  const ownerReferences = owner && [{ apiVersion: 'apps/v1', ...owner }];
  return JSON.stringify({ apiVersion, kind, metadata: { name, namespace, managedFields, ownerReferences } });
}

/** Imitates encryption at rest: the provider prefix followed by opaque bytes. */
export const encodeEncryptedObject = (bytes: number): Uint8Array =>
  Buffer.concat([Buffer.from('k8s:enc:aescbc:v1:key1:'), Buffer.alloc(bytes, 0xa7)]);
