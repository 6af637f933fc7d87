import { readdirSync, readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { load } from 'js-yaml';
import { describe, expect, test } from 'vitest';
import { encodeMessage } from '../../../../lab/clients/protobuf.ts';
import type { ObjectEncoding } from '../../../../src/model/core/diagnostic.ts';
import { formatDiagnosticJson, formatDiagnosticResult } from '../../../../src/report/diagnostic-report.ts';
import { toDiagnosticResult } from '../../../../src/tools/diagnostics/diagnostic.ts';
import { concludeObjects, reportObject } from '../../../../src/tools/diagnostics/object/conclusion.ts';
import { encodeDocument } from '../../../../src/tools/diagnostics/object/encode-document.ts';
import definitions from '../../../../src/tools/diagnostics/object/protobuf/definitions.json' with { type: 'json' };
import { getMessageFields, isMessageType } from '../../../../src/tools/diagnostics/object/protobuf/definitions.ts';
import { encodeStoredObject } from '../../../../src/tools/diagnostics/object/storage-format.ts';

const fixtures = new URL('../../../fixtures/kubernetes/', import.meta.url);
const readFixture = (path: string) => readFileSync(new URL(path, fixtures));

function makeResult(value: Uint8Array) {
  const found = concludeObjects([reportObject({ key: '/registry/a/b', value, modRevision: 7n }, true)]);
  return toDiagnosticResult('object', found);
}

/** Returns the output of `--show-value`. */
const showValue = (value: Uint8Array): string => formatDiagnosticResult(makeResult(value));
const encode = (text: string | Uint8Array, encoding?: ObjectEncoding) =>
  Buffer.from(encodeDocument(Buffer.from(text), encoding));

const encodeEnvelope = (apiVersion: string, kind: string, raw: Uint8Array) =>
  Buffer.concat([
    Buffer.from('k8s\0'),
    encodeMessage([
      [
        1,
        encodeMessage([
          [1, apiVersion],
          [2, kind],
        ]),
      ],
      [2, raw],
      [3, ''],
      [4, ''],
    ]),
  ]);

describe.each([
  ['deployment.pb', undefined],
  ['signing-request.pb', undefined],
  ['lease.pb', undefined],
  ['definition.pb', 'protobuf'],
  ['widget.json', undefined],
  ['widget.cbor', 'cbor'],
] as const)('%s, as written by Kubernetes', (name, encoding) => {
  const value = readFixture(`from-go/${name}`);
  const yaml = readFixture(`from-go/${name.replace(/\w+$/, 'yaml')}`).toString();

  test('decodes to its source YAML', () => {
    expect(showValue(value).replace(/^(#.*|---)\n/gm, '')).toBe(yaml);
    expect(makeResult(value).steps).toEqual([]);
  });
  test('encodes from its source YAML', () => expect(encode(yaml, encoding)).toEqual(value));
  test('round-trips through the printed output', () => expect(encode(showValue(value))).toEqual(value));
  test('round-trips through the JSON output', () => {
    const report = formatDiagnosticJson([makeResult(value)], 0, 0);
    const [, object = ''] = /^ {8}"object": (\{.*?^ {8}\})/ms.exec(report) ?? [];
    expect(encode(object, encoding)).toEqual(value);
  });
});

test.each(readdirSync(new URL('objects', fixtures)).filter((name) => !/cordoned|lost/.test(name)))(
  '%s from Kubernetes 1.20 round-trips byte for byte despite different empty fields',
  (name) => {
    const value = readFixture(`objects/${name}`);
    expect(makeResult(value).steps).toEqual([]);
    expect(encode(showValue(value))).toEqual(value);
  },
);

test('reports that bytes no API server wrote do not round-trip, but preserves their content', () => {
  const text = showValue(readFixture('objects/node-cp-1-cordoned.pb'));
  expect(text).toContain('does not reproduce the exact stored bytes');
  expect(load(text)).toMatchObject({ spec: { unschedulable: true } });
  expect(load(showValue(encode(text)))).toEqual(load(text));
});

test("encodes an edit, even to a field newer than the object's release", () => {
  const text = showValue(readFixture('objects/lease-cp-1.pb')).replace('leaseDurationSeconds: 40', 'strategy: Oldest');
  const { spec } = Object(load(showValue(encode(text))));
  expect(spec).toMatchObject({ strategy: 'Oldest' });
  expect(spec).not.toHaveProperty('leaseDurationSeconds');
});

const makePodYaml = (spec: string, metadata = '{name: a}') =>
  `apiVersion: v1\nkind: Pod\nmetadata: ${metadata}\nspec: ${spec}\n`;

test('the resourceVersion that kubectl shows is not stored', () =>
  expect(encode(makePodYaml('{}', '{name: a, resourceVersion: "7"}'))).toEqual(encode(makePodYaml('{}'))));

test('parses a leading-zero mode as octal and an omitted quantity as 0, like Kubernetes', () => {
  const text = makePodYaml(
    '{volumes: [{secret: {defaultMode: 0644}}], containers: [{env: [{valueFrom: {resourceFieldRef: {}}}]}]}',
  );
  expect(showValue(encode(text))).toMatch(/divisor: "0".*defaultMode: 420/s);
});

test('preserves newer Kubernetes fields by number, even in an inlined struct or a time', () => {
  const spec = {
    'field 900': { 'field 1': 'text', 'field 2': [1, -2], 'field 3': { base64: '/wA=' } },
    'field 901': { fixed32: 'AAAAAQ==' },
    volumes: [
      { name: 'a', emptyDir: {}, 'field 2': { 'field 99': 'new kind' } },
      { name: 'b', 'field 2': { 'field 99': 1 } },
    ],
  };
  const metadata = { deletionTimestamp: { 'field 1': 5, 'field 3': 1 } };
  const value = encode(makePodYaml(JSON.stringify(spec), JSON.stringify(metadata)));
  expect(load(showValue(value))).toMatchObject({ metadata, spec });
  expect(makeResult(value).steps).toEqual([expect.stringContaining('are shown by number.')]);
  expect(encode(showValue(value))).toEqual(value);
  expect(() => encode(showValue(value), 'json')).toThrow('only protobuf can store');
});

test('decodes metadata field names for a kind without a schema', () => {
  const value = encode('{apiVersion: route.openshift.io/v1, kind: Route, metadata: {name: a}, field 2: {field 1: b}}');
  expect(value.subarray(0, 4).toString()).toBe('k8s\0');
  expect(load(showValue(value))).toMatchObject({ metadata: { name: 'a' }, 'field 2': { 'field 1': 'b' } });
});

test.each([
  [makePodYaml('{nodeNam: a}'), /^spec\.nodeNam: Kubernetes up to 1\.\d+ has no such field: did you mean nodeName\?$/],
  [
    makePodYaml('{containers: [{env: [{value: 80}]}]}'),
    /^spec\.containers\[0\]\.env\[0\]\.value: expected a string \(quoted if/,
  ],
  [makePodYaml('{priority: 2147483648}'), /^spec\.priority: expected a 32-bit integer$/],
  [makePodYaml('{overhead: {cpu: much}}'), /^spec\.overhead\.cpu: expected a quantity/],
  [makePodYaml('{containers: {}}'), /^spec\.containers: expected a list$/],
  [makePodYaml('{hostPID: "true"}'), /^spec\.hostPID: expected true or false$/],
  [makePodYaml('{nodeName: a, field 10: b}'), /^spec\.nodeName: expected either its name or field 10, not both$/],
  [makePodYaml('{}', '{creationTimestamp: 2026-02-30T00:00:00Z}'), /^metadata\.creationTimestamp: expected a time/],
  ['{apiVersion: v1, kind: Secret, data: {password: hunter2!}}', /^data\.password: expected base64$/],
  [makePodYaml('{nodeName: "(12 characters, not shown)"}'), /^spec\.nodeName: this value was hidden/],
  [makePodYaml('&a {a: *a}'), /^invalid YAML on line 4: aliases expand/],
  ['{apiVersion: v1, kind: List, items: []}', /^it is a list/],
  [`${makePodYaml('{}')}---\n${makePodYaml('{}')}`, /^it has 2 documents/],
  ['name: a', /^it is not a Kubernetes/],
  [readFixture('from-go/deployment.pb'), /remove --encode to read/],
])('rejects unencodable input with its location: %#', (text, error) => expect(() => encode(text)).toThrow(error));

test('every schema field has a known type', () => {
  const plain = ['string', 'bytes', 'bool', 'int32', 'int64', 'double'];
  const isKnown = (type: string) =>
    isMessageType(type) ? type in definitions.messages || getMessageFields(type).length > 0 : plain.includes(type);
  const fields = Object.keys(definitions.messages).flatMap(getMessageFields);
  expect(fields.length).toBeGreaterThan(4000);
  expect(fields.filter(({ number, type }) => !(number > 0 && isKnown(type)))).toEqual([]);
});

describe('round trips', () => {
  const runs = { numRuns: 300 };
  const text = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.string({ unit: fc.constantFrom(...'\n\t\r #:-"\'\\0é\u0301\u00a0\u001b\u202e\ufeff🇩') }),
    fc.constantFrom(
      'yes',
      '0644',
      '08',
      '1e3',
      '~',
      '2026-01-31',
      '__proto__',
      '<<',
      '---',
      '12',
      '99999999999999999999',
    ),
  );

  test('strings round-trip and cannot inject terminal escapes', () =>
    fc.assert(
      fc.property(fc.dictionary(text, text), fc.constantFrom('protobuf', 'json', 'cbor'), (data, encoding) => {
        const value = Buffer.from(encodeStoredObject({ apiVersion: 'v1', data, kind: 'ConfigMap' }, { encoding }));
        expect(showValue(value).replaceAll('\n', '')).not.toMatch(/\p{C}/u);
        expect(Object.entries(Object(load(showValue(value))).data ?? {}).sort()).toEqual(Object.entries(data).sort());
        expect(encode(showValue(value))).toEqual(value);
      }),
      runs,
    ));

  test('any JSON round-trips', () =>
    fc.assert(
      fc.property(fc.jsonValue(), (spec) => {
        const value = Buffer.from(encodeStoredObject({ apiVersion: 'a/v1', kind: 'A', spec }, { encoding: 'json' }));
        expect(encode(showValue(value))).toEqual(value);
      }),
      runs,
    ));

  test('any protobuf fields round-trip', async () => {
    const { message } = fc.letrec<{ message: Uint8Array }>((tie) => ({
      message: fc
        .array(
          fc.tuple(
            fc.integer({ min: 2, max: 9 }),
            fc.oneof({ maxDepth: 3 }, fc.nat(), text, fc.uint8Array(), tie('message')),
          ),
          { maxLength: 4 },
        )
        .map((fields) => encodeMessage(fields.sort(([a], [b]) => a - b))),
    }));
    const empty = Buffer.from(encodeStoredObject({ apiVersion: 'a/v1', kind: 'A' }, { encoding: 'protobuf' }));
    const metadata = empty.subarray(empty.indexOf('A') + 3, -4);
    await fc.assert(
      fc.property(message, (fields) => {
        const value = encodeEnvelope('a/v1', 'A', Buffer.concat([metadata, fields]));
        expect(encode(showValue(value))).toEqual(value);
      }),
      runs,
    );
  });

  test('a corrupt object round-trips or is reported as lossy', async () => {
    const whole = readFixture('from-go/deployment.pb');
    await fc.assert(
      fc.property(fc.nat(whole.length - 1), fc.nat(255), (at, byte) => {
        const value = Buffer.from(whole).fill(byte, at, at + 1);
        const text = showValue(value);
        if (!/not shown|does not reproduce/.test(makeResult(value).steps.join())) expect(encode(text)).toEqual(value);
      }),
      runs,
    );
  });
});

test.each([
  [
    'v1',
    'PersistentVolumeClaim',
    encodeMessage([[3, encodeMessage([[1, 'gpu']])]]),
    { resources: { claims: [{ name: 'gpu' }] } },
  ],
  [
    'networking.k8s.io/v1',
    'IngressClass',
    encodeMessage([
      [2, 'Config'],
      [3, 'lb'],
    ]),
    { parameters: { kind: 'Config', name: 'lb' } },
  ],
])('decodes a %s %s that was stored before a field changed its type', (apiVersion, kind, field, spec) => {
  const value = encodeEnvelope(apiVersion, kind, encodeMessage([[2, encodeMessage([[2, field]])]]));
  expect(load(showValue(value))).toEqual({ apiVersion, kind, spec });
});
