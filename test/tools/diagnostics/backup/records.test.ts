import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { makeMember } from '../../../../lab/samples/samples.ts';
import { parseSnapshotRecord } from '../../../../src/tools/diagnostics/backup/parse-record.ts';
import { readSnapshotRecords } from '../../../../src/tools/diagnostics/backup/read-records.ts';
import { makeStoredRecord, type StoredRecord, serveRecords } from './stored-records.ts';

const parse = (text: string) => parseSnapshotRecord(Buffer.from(text));
const readReason = (error: string) => {
  const record = parse(makeStoredRecord('cp-1', 1, { s3: true, error }).value);
  return typeof record === 'object' ? record.failure : expect.fail(record);
};

describe('the parser', () => {
  test('never throws, and finds a snapshot only in an object that is ready', async () => {
    const { value } = makeStoredRecord('cp-1', 1, { s3: true, error: 'Access Denied.' });
    const fields = ['spec', 'status', 'metadata', 's3', 'nodeName', 'snapshotName', 'creationTime', 'error', 'size'];
    const changed = fc
      .tuple(fc.constantFrom(...fields, 'message'), fc.jsonValue({ maxDepth: 1 }))
      .map(([field, other]) => JSON.stringify(JSON.parse(value), (key, old) => (key === field ? other : old)));
    const cut = fc.nat(value.length).map((length) => value.slice(0, length));
    const property = fc.property(fc.oneof(changed, cut, fc.string()), (text) => {
      const record = parse(text);
      expect(JSON.stringify(record)).not.toContain('hidden');
      if (typeof record === 'object')
        expect([Number.isFinite(record.at), typeof record.failure]).toEqual([true, 'string']);
    });
    await fc.assert(property, { numRuns: 200 });
  });

  test.each([
    'Put "https://s3.example/b/k?X-Amz-Credential=hidden&X-Amz-Signature=hidden": EOF',
    'proxyconnect tcp: http://user:hidden@proxy:3128 refused',
    'failed to parse etcd-s3-proxy value as URL: parse "http://user:hidden a/hidden@proxy": invalid userinfo',
    'bad header Credential=hidden/20260101/s3, Signature=hidden',
    'The access key AKIAHIDDEN0123456789 does not exist',
    'open LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUhiddenB3akNDQVdp: no such file or directory',
    `${'word '.repeat(396)}http://user:hiddenhiddenhidden@proxy`,
  ])('drops the secret in case %#', (error) => expect(readReason(error)).not.toMatch(/hidden/i));

  test.each([
    'failed to initialize S3 client: failed to test for existence of bucket safe: Head "https://minio.example:9000/safe/": dial tcp 192.0.2.9:9000: connect: connection refused',
    'could not open /var/lib/rancher/rke2/server/db/snapshots/etcd-snapshot-cp-1-1766390400.part (write: no space left on device)',
    'Put "https://safe.s3.dualstack.us-east-1.amazonaws.com/etcd-snapshot-cp-1-1766390400.zip": x509: certificate signed by unknown authority',
  ])('keeps the harmless reason %#', (error) => expect(readReason(error)).toBe(error));
});

describe('reading', () => {
  const names = ['cp-1-ad93c807', 'a-cp-1-0badf00d', 'cp-3.example-12345678'];
  const members = names.map((name, index) => ({ ...makeMember('a', {}, 0), id: `${index}`, name }));
  const { signal } = new AbortController();
  const request = { product: 'rke2', members, localId: '0', signal } as const;
  const read = (...stored: StoredRecord[]) =>
    readSnapshotRecords({ ...request, getClient: () => serveRecords(stored) });
  /** Lists the entries that each server has. */
  const outline = async (...stored: StoredRecord[]) =>
    (await read(...stored)).servers.map(({ memberId, node, ...entries }) =>
      Object.entries(entries)
        .flatMap(([name, entry]) => (entry ? name : []))
        .join(),
    );
  const failed = { s3: true, error: 'Access Denied.' };

  test('a failure belongs to its server, and counts until a success follows', async () => {
    const unnamed = { ...failed, nodeName: 's3' };
    expect(
      await outline(
        makeStoredRecord('cp-1', 2, failed),
        makeStoredRecord('cp-1', 1, { s3: true, suffix: '.zip' }),
        makeStoredRecord('a-cp-1', 2, { s3: true }),
        makeStoredRecord('a-cp-1', 1, unnamed),
        makeStoredRecord('cp-3.example', 2),
        makeStoredRecord('cp-3.example', 2, { s3: true, nodeName: 's3' }),
        makeStoredRecord('cp-3.example', 1, { error: 'no space left on device' }),
      ),
    ).toEqual(['uploaded', 'uploaded,uploadFailure', 'saved,uploaded,saveFailure']);
  });

  test.each([
    ['a former server', makeStoredRecord('cp-9', 1)],
    ['another cluster in the bucket', makeStoredRecord('prod-cp-1', 1, { s3: true })],
    ['the same without a node', makeStoredRecord('prod-cp-1', 1, { s3: true, nodeName: 's3' })],
    ['a partial file', makeStoredRecord('cp-1', 1, { suffix: '.part' })],
    ['an empty file', makeStoredRecord('cp-1', 1, { size: '0' })],
    ['a deleted file', makeStoredRecord('cp-1', 1, { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } })],
    ['a date in the future', makeStoredRecord('cp-1', -5)],
  ])('%s is no snapshot', async (_, stored) => expect(await outline(stored)).toEqual(['', '', '']));

  test('says why the records are unreadable', async () => {
    const { key } = makeStoredRecord('cp-1', 1);
    expect((await read()).problem).toMatch(/older releases/);
    expect((await read({ key, value: 'k8s:enc:aescbc:v1:key1:x' })).problem).toMatch(/encrypted/);
    expect((await read({ key, value: 'x' }, makeStoredRecord('cp-1', 2))).problem).toMatch(/unknown format/);
    const getClient = () => expect.unreachable();
    expect((await readSnapshotRecords({ ...request, members: [], getClient })).problem).toMatch(/unreachable/);
  });

  test('reads only the newest objects, and each of them once', async () => {
    const stored = Array.from({ length: 500 }, (_, hours) => makeStoredRecord('cp-1', hours, { s3: true }));
    const values = vi.fn(serveRecords(stored.toReversed()).values);
    const cache = new Map();
    const poll = () => readSnapshotRecords({ ...request, getClient: () => ({ values }) }, cache);
    const first = await poll();
    expect(stored[0]?.key).toContain(first.servers[0]?.uploaded?.name);
    expect(await poll()).toEqual(first);
    expect(values).toHaveBeenCalledTimes(12);
  });
});
