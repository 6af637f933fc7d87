import { dump, load } from 'js-yaml';
import { describe, expect, test } from 'vitest';
import {
  encodeEncryptedObject,
  encodeJsonObject,
  encodeProtobufObject,
} from '../../../../lab/clients/kubernetes-object.ts';
import { encodeMessage, type Field } from '../../../../lab/clients/protobuf.ts';
import { makeHealthyView } from '../../../../lab/samples/views.ts';
import { formatDiagnosticJson, formatDiagnosticResult } from '../../../../src/report/diagnostic-report.ts';
import { writeCbor } from '../../../../src/tools/diagnostics/object/cbor.ts';
import { describeObject } from '../../../../src/tools/diagnostics/object/conclusion.ts';
import { encodeDocument } from '../../../../src/tools/diagnostics/object/encode-document.ts';
import { diagnoseOfflineObject } from '../../../../src/tools/diagnostics/object/object.ts';
import { encodeStoredObject } from '../../../../src/tools/diagnostics/object/storage-format.ts';
import { makeFakeContext, runToCompletion } from '../fake-context.ts';

const planted = 'hunter2-planted';
const applied = 'kubectl.kubernetes.io/last-applied-configuration';
const base64 = Buffer.from(planted).toString('base64');

/** Returns the output for an object in every format. */
async function printObject(value: Uint8Array | string, showValue: boolean, key = '-') {
  const source = async () => [{ key: key === '-' ? undefined : key, value: Buffer.from(value), modRevision: 42n }];
  const { report, result } = await runToCompletion(
    diagnoseOfflineObject(source, key, showValue),
    makeFakeContext(makeHealthyView()),
  );
  if (report === undefined || result === undefined) throw new Error('no result');
  return {
    result,
    text: formatDiagnosticResult(report),
    all: formatDiagnosticResult(report) + formatDiagnosticJson([report], 0, 0),
  };
}

const encodeAsProtobuf = (object: object) =>
  encodeStoredObject({ apiVersion: 'v1', ...object }, { encoding: 'protobuf' });

const encodePair = (key: string, value: string) =>
  encodeMessage([
    [1, key],
    [2, value],
  ]);

/** An object with every field of ObjectMeta. */
function encodeFullObject(kind: string): Uint8Array {
  const time = (seconds: number) => encodeMessage([[1, seconds]]);
  const metadata = encodeMessage([
    ...([
      [1, 'web'],
      [2, 'web-'],
      [3, 'shop'],
      [5, 'uid-1'],
      [7, 9],
      [8, time(1_790_000_000)],
      [9, time(1_790_000_060)],
      [10, 30],
    ] as Field[]),
    [11, encodePair('app', 'web')],
    [11, encodePair('tier', 'front')],
    [12, encodePair('note', planted)],
    [12, encodePair(applied, JSON.stringify({ kind, data: { password: base64 }, spec: { replicas: 3 } }))],
    [12, encodePair('kubernetes.io/service-account.name', 'builder')],
    [
      13,
      encodeMessage([
        [1, 'ReplicaSet'],
        [3, 'web-5d9c7'],
        [4, 'uid-2'],
        [5, 'apps/v1'],
        [6, true],
        [7, true],
      ]),
    ],
    [14, 'example.com/wait'],
    [
      17,
      encodeMessage([
        [1, 'kubelet'],
        [2, 'Update'],
        [3, 'v1'],
        [4, time(1_790_000_010)],
        [6, 'FieldsV1'],
        [7, encodeMessage([[1, '{"f:x":{}}']])],
        [8, 'status'],
      ]),
    ],
  ]);
  const raw = encodeMessage([
    [1, metadata],
    [2, encodePair('password', planted)],
    [3, 'Opaque'],
  ]);
  return Buffer.concat([
    Buffer.from('k8s\0'),
    encodeMessage([
      [
        1,
        encodeMessage([
          [1, 'v1'],
          [2, kind],
        ]),
      ],
      [2, raw],
      [3, ''],
      [4, ''],
    ]),
  ]);
}

test('prints valid YAML with all metadata except managed field lists', async () => {
  const { text } = await printObject(encodeFullObject('ConfigMap'), false, '/registry/configmaps/shop/web');
  expect(text).toMatch(/^# OK object: ConfigMap shop\/web, /);
  expect(load(text)).toMatchObject({
    key: '/registry/configmaps/shop/web',
    apiVersion: 'v1',
    kind: 'ConfigMap',
    modRevision: '42',
    encoding: 'protobuf',
    metadata: {
      name: 'web',
      generateName: 'web-',
      namespace: 'shop',
      uid: 'uid-1',
      resourceVersion: '42',
      generation: 9,
      creationTimestamp: expect.anything(),
      deletionTimestamp: expect.anything(),
      deletionGracePeriodSeconds: 30,
      labels: { app: 'web', tier: 'front' },
      ownerReferences: [
        {
          apiVersion: 'apps/v1',
          kind: 'ReplicaSet',
          name: 'web-5d9c7',
          uid: 'uid-2',
          controller: true,
          blockOwnerDeletion: true,
        },
      ],
      finalizers: ['example.com/wait'],
    },
  });
  expect(text).toContain('manager: kubelet');
  expect(text).not.toContain('f:x');
  expect(text).not.toContain('body:');
  expect(text).not.toContain('replicas');
});

test('--show-value shows named fields, mismatched ones by number, and the applied configuration', async () => {
  const { text, result } = await printObject(encodeFullObject('ConfigMap'), true);
  expect(result.data).toMatchObject({
    body: { data: { password: planted }, 'field 3': 'Opaque' },
  });
  expect(load(text)).toMatchObject({ apiVersion: 'v1', kind: 'ConfigMap', data: { password: planted } });
  expect(text).toContain('replicas');
  expect(text).toContain('f:x');
  expect(result.notes.join()).toContain('are shown by number.');
});

describe('a planted secret never appears in output', () => {
  const secretJson = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'db', annotations: { [applied]: base64, note: planted } },
    data: { password: base64 },
    stringData: { password: planted },
  };
  const forms: [string, Uint8Array | string, string][] = [
    ['protobuf', encodeFullObject('Secret'), '/registry/secrets/shop/web'],
    ['protobuf from standard input', encodeFullObject('Secret'), '-'],
    ['an object of the lab', encodeProtobufObject({ kind: 'Secret', name: 'db', data: { password: planted } }), '-'],
    ['a key of a Secret that says it is something else', encodeFullObject('ConfigMap'), '/registry/secrets/shop/web'],
    ['the same below another prefix', encodeFullObject('ConfigMap'), '/tenant-7/registry/secrets/shop/web'],
    ['no object under the key of a Secret', planted, '/registry/secrets/shop/web'],
    ['JSON', JSON.stringify(secretJson), '-'],
    ['JSON that is cut short', JSON.stringify(secretJson).slice(0, -3), '-'],
    ['YAML of kubectl', dump(secretJson), '-'],
    ['a JSON array', JSON.stringify([secretJson]), '-'],
    ['protobuf that is cut short', encodeFullObject('Secret').subarray(0, -9), '-'],
    ['a list of kubectl', JSON.stringify({ kind: 'List', items: [secretJson] }), '-'],
    [
      'another object that holds one',
      JSON.stringify({
        kind: 'Bundle',
        metadata: { name: 'b', annotations: { [applied]: JSON.stringify({ spec: [secretJson] }) } },
        spec: { template: secretJson },
      }),
      '-',
    ],
  ];
  const inText = (name: string, text: string): [string, Uint8Array, string] => {
    const raw = encodeMessage([
      [1, encodeMessage([[1, 'web']])],
      [3, encodeMessage([[1, text]])],
    ]);
    const type = encodeMessage([[2, 'Template']]);
    const envelope = encodeMessage([
      [1, type],
      [2, raw],
    ]);
    return [name, Buffer.concat([Buffer.from('k8s\0'), envelope]), '-'];
  };
  forms.push(
    inText('a template in protobuf with objects in JSON', JSON.stringify(secretJson)),
    inText('manifests in YAML', `apiVersion: v1\n---\n${dump(secretJson)}`),
    inText('JSON in JSON', JSON.stringify({ manifest: JSON.stringify([secretJson]) })),
    inText('a whole object within another', Buffer.from(encodeFullObject('Secret')).toString('latin1')),
    ['CBOR', writeCbor(secretJson), '-'],
    ['CBOR that is cut short', writeCbor(secretJson).subarray(0, -3), '-'],
    ['CBOR that holds one', writeCbor({ kind: 'Bundle', spec: [secretJson] }), '-'],
    [
      'bytes of a ConfigMap',
      encodeAsProtobuf({ kind: 'ConfigMap', binaryData: { a: Buffer.from(dump(secretJson)) } }),
      '-',
    ],
    [
      'a stored one in bytes',
      encodeAsProtobuf({ kind: 'ConfigMap', binaryData: { a: encodeFullObject('Secret') } }),
      '-',
    ],
    ['an extension', encodeAsProtobuf({ apiVersion: 'apps/v1', kind: 'ControllerRevision', data: secretJson }), '-'],
    [
      'a stored one under the key of another program',
      Buffer.concat([Buffer.of(0), encodeFullObject('Secret')]),
      '/backup/1',
    ],
    ['a text of another program', JSON.stringify([secretJson]), '/service/size'],
  );
  test.each(forms)('%s', async (_, value, key) => {
    for (const showValue of [false, true]) {
      const { all, text } = await printObject(value, showValue, key);
      expect(all).not.toContain(planted);
      expect(all).not.toContain(base64);
      const decoded = (all.match(/[A-Za-z0-9+/]{24,}/g) ?? []).map((word) => Buffer.from(word, 'base64'));
      expect(decoded.filter((bytes) => bytes.includes(planted))).toEqual([]);
      // The output is redacted, so encoding it back into an object must fail.
      expect(() => encodeDocument(Buffer.from(text))).toThrow(/was hidden|not the whole object/);
    }
  });

  test('but its non-sensitive metadata does', async () => {
    const { text } = await printObject(encodeFullObject('Secret'), true);
    expect(text).toContain('# - The content is not shown: it is a Secret.');
    expect(text).toContain('kubernetes.io/service-account.name: builder');
    expect(text).toMatch(/last-applied-configuration: \(\d+ characters, not shown\)/);
  });
});

test('reports the provider of an encrypted object', async () => {
  const { text } = await printObject(encodeEncryptedObject(40), true, '/registry/configmaps/a/b');
  expect(text).toMatch(/^# UNKNOWN object: encrypted by the API server's aescbc provider/);
  expect(load(text)).toMatchObject({ encoding: 'encrypted', encryptedBy: { provider: 'aescbc', key: 'key1' } });
});

test('shows a non-Kubernetes value on request', async () => {
  expect((await printObject('three', false, '/service/size')).all).not.toContain('three');
  expect(load((await printObject('three', true, '/service/size')).text)).toMatchObject({
    encoding: 'other',
    body: 'three',
  });
});

test.each([
  ['a text without its key', Buffer.from('three'), '-', 'three'],
  ['a text among the keys of Kubernetes', Buffer.from('{"health":"true"}'), '/registry/health', '{"health":"true"}'],
  ['bytes', Buffer.of(0, 255, 7), '/service/blob', { base64: 'AP8H' }],
])('shows %s on request', async (_, value, key, body) => {
  expect(load((await printObject(value, false, key)).text)).not.toHaveProperty('body');
  expect(load((await printObject(value, true, key)).text)).toMatchObject({ body });
});

test('does not redact an object that only references a Secret', async () => {
  const refs = [{ group: '', kind: 'Secret', name: 'tls' }];
  const annotations = { [applied]: `${JSON.stringify({ refs })}\n` };
  const object = { apiVersion: 'example.com/v1', kind: 'Gateway', metadata: { annotations }, spec: { refs } };
  expect(load((await printObject(JSON.stringify(object), true)).text)).toEqual(object);
});

test('a custom resource shows its body as YAML', () => {
  const value = Buffer.from(
    encodeJsonObject({ kind: 'Widget', name: 'w', managers: [{ name: 'ctl', seconds: 9 }] }).replace(
      /}$/,
      ',"spec":{"size":3}}',
    ),
  );
  expect(describeObject({ key: undefined, value }, { showValue: true })).toMatchObject({
    kind: 'Widget',
    metadata: { name: 'w', managedFields: [{ manager: 'ctl', operation: 'Update' }] },
    body: { spec: { size: 3 } },
  });
});

test.each(['k8s\0\xff\xff', '{"kind":', '', 'plain'])('describes a non-object without an error: %j', (text) => {
  const value = Buffer.from(text, 'latin1');
  expect(describeObject({ key: '/x', value }, { showValue: false })).toMatchObject({
    encoding: 'other',
    bytes: value.length,
  });
});

test('gives a clear message for an object that is nested too deeply', async () => {
  const spec = `${'{"a":'.repeat(10_000)}1${'}'.repeat(10_000)}`;
  const { text } = await printObject(`{"apiVersion":"x/v1","kind":"Foo","metadata":{"name":"a"},"spec":${spec}}`, true);
  expect(text).toContain('nested too deeply');
});
