import { expect, test } from 'vitest';
import { parseSlowRequest } from '../../src/logs/slow-requests.ts';
import { parseOneLine } from './parse/entries.ts';

const parseRequest = (text: string) => {
  const line = parseOneLine(text);
  return line && parseSlowRequest(line);
};
const makeZapLine = (fields: object) => JSON.stringify({ level: 'warn', ts: '2026-12-22T07:19:52.265Z', ...fields });

test('extracts the client from a 3.5 "request stats" line', () => {
  const fields = {
    msg: 'request stats',
    'start time': '2026-12-22T07:19:50.264849Z',
    'time spent': '1.999976261s',
    remote: '[::1]:55514',
    'response type': '/etcdserverpb.KV/Range',
    'request count': 0,
    'request size': 30,
    'response count': 5000,
    'response size': 73400320,
    'request content': 'key:"/registry/pods/" range_end:"/registry/pods0" limit:10000 ',
  };
  expect(parseRequest(makeZapLine(fields))).toEqual({
    at: Date.parse('2026-12-22T07:19:52.265Z'),
    from: { address: '::1', port: 55514 },
    method: 'Range',
    key: '/registry/pods/',
    resource: 'pods',
    seconds: 1.999976261,
    count: 5000,
    bytes: 73400320,
  });
});

test.each([
  [
    'Range',
    makeZapLine({
      msg: 'apply request took too long',
      took: '1.25s',
      prefix: 'read-only range ',
      request: 'key:"/registry/secrets/" range_end:"/registry/secrets0" ',
      response: 'range_response_count:12 size:685',
    }),
  ],
  [
    'Range',
    '2026-12-22 07:19:52.265000 W | etcdserver: read-only range request "key:\\"/registry/secrets/\\" range_end:\\"/registry/secrets0\\" " with result "range_response_count:12 size:685" took too long (1.25s) to execute',
  ],
])('parses a slow apply of %s in both log formats', (method, text) => {
  expect(parseRequest(text)).toMatchObject({ method, resource: 'secrets', seconds: 1.25, count: 12, bytes: 685 });
});

test('distinguishes kinds of writes', () => {
  const apply = (request: string) =>
    parseRequest(
      makeZapLine({
        msg: 'apply request took too long',
        took: '1s',
        request: `header:<ID:1 > ${request}`,
        response: 'size:4',
      }),
    );
  expect(apply('put:<key:"/a/b/c" value_size:256 >')).toMatchObject({ method: 'Put', resource: '/a/b/' });
  const txn =
    'txn:<compare:<target:MOD key:"/registry/leases/kube-node-lease/n" mod_revision:4 > success:<request_put:<key:"x" value_size:4 >> >';
  expect(apply(txn)).toMatchObject({ method: 'Txn', resource: 'leases' });
});

test('other lines yield no request', () =>
  expect(parseRequest(makeZapLine({ msg: 'slow fdatasync', took: '1s' }))).toBeUndefined());
