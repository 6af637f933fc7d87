import { readFileSync } from 'node:fs';
import { encode } from 'cborg';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readAuthorship } from '../../../src/etcd/files/authorship.ts';
import { cborMagic, readCborFields } from '../../../src/etcd/files/cbor-fields.ts';
import { writeCbor } from '../../../src/tools/diagnostics/object/cbor.ts';

const metadata = {
  ownerReferences: [{ kind: 'Shop', name: 'main', controller: true }],
  managedFields: [
    { manager: 'operator', time: '1970-01-01T00:00:09Z', fieldsV1: { 'f:spec': {} } },
    { manager: 'helm', time: '1970-01-01T00:00:01Z' },
  ],
};

test("reads only the selected fields from the output of Kubernetes' encoder", () => {
  const stored = readFileSync('test/fixtures/kubernetes/from-go/widget.cbor');
  const fields = readCborFields(stored, { kind: {}, metadata: { name: {} } });
  expect(fields).toEqual({ kind: 'Widget', metadata: { name: 'w1' } });
});

test('finds the writer and owner next to any spec, with byte strings or text strings', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.nat(70_000), (spec, length) => {
      const object = { kind: 'Widget', spec, status: 'x'.repeat(length), metadata };
      for (const stored of [writeCbor(object), Buffer.concat([cborMagic, encode(object)])])
        expect(readAuthorship(stored)).toEqual({ manager: 'operator', owner: 'Shop main', changedAt: 9 });
    }),
  );
});

test('a Secret and a deletion have no writer', () => {
  expect(readAuthorship(writeCbor({ kind: 'Secret', metadata }))).toEqual({});
  const deleted = { kind: 'Widget', metadata: { ...metadata, deletionTimestamp: '1970-01-01T00:01:00Z' } };
  expect(readAuthorship(writeCbor(deleted))).toEqual({ owner: 'Shop main', changedAt: 9 });
});

test('a truncated, random or deeply nested value has no writer', async () => {
  const stored = writeCbor({ kind: 'Widget', metadata });
  for (let end = 0; end < stored.length; end += 1) expect(readAuthorship(stored.subarray(0, end))).toEqual({});
  const examples: [Uint8Array][] = [[Buffer.alloc(200_000, 0x81)], [Buffer.from('9bffffffffffffffff00', 'hex')]];
  const hasNoWriter = (bytes: Uint8Array) => readAuthorship(Buffer.concat([cborMagic, bytes])).manager === undefined;
  await fc.assert(fc.property<[Uint8Array]>(fc.uint8Array(), hasNoWriter), { examples });
});
