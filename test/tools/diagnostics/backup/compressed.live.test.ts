import { join } from 'node:path';
import { expect, test } from 'vitest';
import { compressors, compressWith, createArchive } from '../../../../lab/files/file-formats.ts';
import { createSnapshotHost, flipBit, intact } from './snapshot-host.ts';

const { root, write, run } = createSnapshotHost();

test('zipped snapshots are decompressed as far as the checksum requires', async () => {
  const snapshots = 'var/lib/rancher/rke2/server/db/snapshots';
  const makeZip = (mine: Buffer) => createArchive('zip', { mine });
  write(`${snapshots}/mine-cp-1-1766390400.zip`, makeZip(intact), 1);
  write(`${snapshots}/mine-cp-1-1766380400.zip`, makeZip(flipBit(intact)), 2);
  write(`${snapshots}/mine-cp-1-1766370400.zip`, makeZip(intact).subarray(0, 200), 3);
  expect((await run({ distribution: 'rke2' })).states).toEqual(['intact', 'damaged', 'damaged']);
});

test.each(compressors)('a snapshot from %s is detected by its content', async (program) => {
  write('mine/snapshot.db', compressWith(program, intact));
  expect(await run({}, join(root, 'mine'))).toMatchObject({ verdict: 'ok', states: ['intact'] });
});
