import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { createAuthority } from '../../../lab/cluster/certificates.ts';
import { openHost } from '../../../src/collector/discovery/host-files.ts';
import { watchCaFile, watchStartFiles } from '../../../src/collector/host/start-files.ts';

const directory = mkdtempSync(join(tmpdir(), 'start-files-'));
afterAll(() => rmSync(directory, { recursive: true }));

const disk = '1 0 8:1 / / rw - ext4 /dev/sda1 rw';
const overlay = '2 0 0:50 / / rw - overlay overlay rw';
const buildVolumeMounts = (root: string) => `${overlay}\n3 2 8:1 ${root} /data rw - ext4 /dev/sda1 rw`;

test.each([
  [undefined, buildVolumeMounts('/var/lib/etcd'), disk, ''],
  ['overlay', overlay, disk, ''],
  ['root-overlay', overlay, overlay, ''],
  ['empty-dir', buildVolumeMounts('/pods/1/volumes/kubernetes.io~empty-dir/data'), disk, ''],
  ['memory', `${disk}\n3 1 0:9 / /data rw - tmpfs tmpfs rw`, disk, ''],
  ['deleted', disk, disk, ' (deleted)'],
])('the storage is %s', async (storage, etcdMounts, ownMounts, suffix) => {
  const host = {
    ...openHost(directory),
    list: () => ['3'],
    readLink: () => `/data/member/wal/${'0'.repeat(16)}-${'0'.repeat(16)}.wal${suffix}`,
    text: (path: string) => ({ '/proc/7/mountinfo': etcdMounts, '/proc/self/mountinfo': ownMounts })[path],
  };
  const files = await watchStartFiles(host, { pid: 7, name: 'etcd', startTicks: 0, majorFaults: 0 })();
  expect(files?.volatileFiles).toEqual(storage && [{ storage, path: '/data' }]);
});

test('a CA file has changed only if it has a new certificate', async () => {
  const [first, second] = [(await createAuthority()).pem, (await createAuthority()).pem];
  const path = join(directory, 'ca.crt');
  const watch = (uptimeDays: number) =>
    watchCaFile(openHost(), 'trusted-ca-file', path, Date.now() - uptimeDays * 86_400_000);
  const read = watch(1);
  const changes = [first, `${first}\n`, first + second, 'half written', second].map((text) => {
    writeFileSync(path, text);
    return read()?.change;
  });
  expect(changes).toEqual([undefined, undefined, 'extended', undefined, 'replaced']);
  // The lab's CAs are 30 days old.
  expect(watch(31)()?.change).toBe('replaced');
});
