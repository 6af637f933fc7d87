import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { whyNoRoom } from '../../../src/actions/snapshot/disk-room.ts';

test('reserves free space on a disk that etcd uses', async () => {
  const directory = tmpdir();
  const { bavail, bsize } = statfsSync(directory);
  const most = bavail * bsize - 128 * 2 ** 20;
  expect(await whyNoRoom(directory, most, undefined)).toBeUndefined();
  expect(await whyNoRoom(directory, most, { dataDir: '/nonexistent' })).toBeUndefined();
  expect(await whyNoRoom(directory, most, { dataDir: directory })).toMatch(
    / free, of which etcd needs 256M: \d+M short$/,
  );
  expect(await whyNoRoom(directory, most / 2, { dataDir: directory })).toBeUndefined();
});
