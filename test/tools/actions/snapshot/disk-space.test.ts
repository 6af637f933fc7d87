import { tmpdir } from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import { guardedFs } from '../../../../src/system/guarded-fs/guarded-fs.ts';
import { checkFreeSpace } from '../../../../src/tools/actions/disk-space.ts';

test('reserves free space on a disk that etcd uses', async () => {
  const directory = tmpdir();
  const stats = await guardedFs.statfs(directory);
  // Other tests write to the same disk, so its free space is read only once.
  const statfs = vi.spyOn(guardedFs, 'statfs').mockResolvedValue(stats);
  onTestFinished(() => statfs.mockRestore());
  const most = stats.bavail * stats.bsize - 128 * 2 ** 20;
  expect(await checkFreeSpace(directory, most, undefined)).toBeUndefined();
  expect(await checkFreeSpace(directory, most, { dataDir: '/nonexistent' })).toBeUndefined();
  expect(await checkFreeSpace(directory, most, { dataDir: directory })).toMatch(
    / free, of which etcd needs 256M: 128M short$/,
  );
  expect(await checkFreeSpace(directory, most / 2, { dataDir: directory })).toBeUndefined();
});
