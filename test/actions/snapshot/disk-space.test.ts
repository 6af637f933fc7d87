import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { checkFreeSpace } from '../../../src/actions/disk-space.ts';

test('reserves free space on a disk that etcd uses', async () => {
  const directory = tmpdir();
  const { bavail, bsize } = statfsSync(directory);
  const most = bavail * bsize - 128 * 2 ** 20;
  expect(await checkFreeSpace(directory, most, undefined)).toBeUndefined();
  expect(await checkFreeSpace(directory, most, { dataDir: '/nonexistent' })).toBeUndefined();
  expect(await checkFreeSpace(directory, most, { dataDir: directory })).toMatch(
    / free, of which etcd needs 256M: \d+M short$/,
  );
  expect(await checkFreeSpace(directory, most / 2, { dataDir: directory })).toBeUndefined();
});
