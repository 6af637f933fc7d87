import { expect, test } from 'vitest';
import { matchServerNames } from '../../../src/etcd/files/server-names.ts';
import { readCommonName } from '../../../src/etcd/transport/tls-errors.ts';

const users = ['etcd-server', 'cp-2', 'server-cp-2', 'db', 'patroni'];

test.each([
  [['db'], ['db']],
  [['cp-1'], ['cp-2']],
  [['server-cp-1'], ['server-cp-2']],
  [[''], []],
  [[], ['etcd-server', 'cp-2']],
])('the common names %j match the users %j', (known, expected) =>
  expect(users.filter(matchServerNames(known, ['cp-1', 'cp-2']))).toEqual(expected),
);

test.each([
  ['O=shop\nCN=etcd\\, main', 'etcd, main'],
  ['O=shop + CN=etcd', 'etcd'],
  ['O=shop', ''],
])('the common name of %j', (subject, name) => expect(readCommonName({ subject })).toBe(name));
