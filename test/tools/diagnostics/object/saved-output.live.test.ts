import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { compressWith, createArchive, textEncoders } from '../../../../lab/files/file-formats.ts';
import { encodeDocument } from '../../../../src/tools/diagnostics/object/encode-document.ts';
import { createEtcdctlSource } from '../../../../src/tools/diagnostics/object/source.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-saved-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const readFixture = (name: string) => readFileSync(new URL(`../../../fixtures/${name}`, import.meta.url));
const printed = readFixture('files/10-etcdctl-get.txt').toString();
const [key = '', json = ''] = printed.split('\n');
const lease = readFixture('kubernetes/from-go/lease.pb');

function read(content: Buffer | string) {
  writeFileSync(join(directory, 'saved'), content);
  return createEtcdctlSource(join(directory, 'saved'))(new AbortController().signal);
}

const answer = {
  count: 1,
  header: { cluster_id: 1 },
  kvs: [{ key: btoa(key), value: btoa(json) }],
};

test.each<[string, Buffer | string]>([
  ['as it is', printed],
  ['gzip', compressWith('gzip', printed)],
  ['zip', createArchive('zip', { printed })],
  ['CRLF', printed.replaceAll('\n', '\r\n')],
  ['UTF-16', Buffer.from(`\ufeff${printed}`, 'utf16le')],
  ['JSON with sorted keys, in UTF-16', Buffer.from(`\ufeff${JSON.stringify(answer, null, 2)}`, 'utf16le')],
])('reads etcdctl output, %s', async (_, saved) =>
  expect(await read(saved)).toMatchObject([{ key, value: Buffer.from(json) }]),
);

test.each([lease, Buffer.from(json)])('decodes a base64 value: %#', async (value) => {
  for (const text of [`${value.toString('base64')}\n`, `"${value.toString('base64')}"\n`])
    expect(await read(text)).toEqual([{ key: undefined, value }]);
});

test.each(['abcd', btoa('{"user":"x"}'), 'two\r\nlines'])(
  'leaves the non-Kubernetes value %j unchanged',
  async (text) => expect(await read(text)).toEqual([{ key: undefined, value: Buffer.from(text) }]),
);

test.each<[string, Buffer | string]>([
  ['was saved as text', Buffer.from(`\ufeff${lease.toString('latin1')}`, 'utf16le')],
  ['-w fields', '"ClusterID" : 14841639068965178418\n'],
  ['--hex', '\\x2f\\x72\\x65\\x67\\x69\n'],
  ['an etcdctl', 'Error: context deadline exceeded\n'],
  ['it is a database', readFixture('files/07-snapshot.db.gz')],
  ['several files', createArchive('tar', { a: printed, b: printed })],
])('rejects bad input with "%s"', (words, saved) => expect(read(saved)).rejects.toThrow(words));

test.each(Object.entries(textEncoders))('--encode reads %s', (_, save) => {
  const yaml = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  text: |\n    ä\n    b\n';
  expect(encodeDocument(save(yaml))).toEqual(encodeDocument(Buffer.from(yaml)));
});
