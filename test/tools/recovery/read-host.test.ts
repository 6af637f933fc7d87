import { expect, test } from 'vitest';
import { stripHostRoot } from '../../../src/tools/recovery/read-host.ts';

test.each([
  ['/host/var/lib/etcd', '/host', '/var/lib/etcd'],
  ['/backup/snapshot.db', '/host', '/backup/snapshot.db'],
  ['/mnt/backup/snapshot.db', '/mnt/host', '/mnt/backup/snapshot.db'],
  ['/var/lib/etcd', undefined, '/var/lib/etcd'],
])('%s with the host root %s is printed as %s', (path, hostRoot, printed) =>
  expect(stripHostRoot(path, hostRoot)).toBe(printed),
);
