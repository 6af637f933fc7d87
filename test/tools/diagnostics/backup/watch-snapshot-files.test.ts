import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { makeSample } from '../../../../lab/samples/samples.ts';
import { watchSnapshotFiles } from '../../../../src/tools/diagnostics/backup/watch-snapshot-files.ts';

const [config, snapshots] = ['etc/rancher/rke2/config.yaml', 'var/lib/rancher/rke2/server/db/snapshots'];

/** Returns the time, in Unix seconds, that the watcher reports for an RKE2 server with these files. */
async function findNewest(files: Record<string, string>): Promise<number | undefined> {
  const root = mkdtempSync(join(tmpdir(), 'etcdoc-snapshots-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content);
  }
  const location = { root, distribution: 'rke2', clientPorts: [] } as const;
  const watcher = watchSnapshotFiles(async () => [{ location, memberId: 'a' }]);
  const sample = makeSample({ seconds: 0, members: { a: {} } });
  expect(watcher.observe(sample)).toBe(true);
  await watcher.run(sample, new AbortController().signal);
  expect(watcher.observe(makeSample({ seconds: 2, members: { a: {} } }))).toBe(false);
  const at = watcher.report(sample)?.snapshotFileAt;
  return at && at / 1000;
}

const old = { [`${snapshots}/etcd-snapshot-cp-1-1790000000`]: 'x' };

test('the newest snapshot counts, but not an empty or unfinished one', async () => {
  const files = {
    ...old,
    [`${snapshots}/on-demand-cp-1-1790000100.zip`]: 'x',
    [`${snapshots}/etcd-snapshot-cp-1-1790000200`]: '',
    [`${snapshots}/etcd-snapshot-cp-1-1790000300.part`]: 'x',
  };
  expect(await findNewest(files)).toBe(1_790_000_100);
});

test('the config decides on the directory', async () => {
  const moved = { ...old, [config]: 'etcd-snapshot-dir: /backup\n' };
  expect(await findNewest({ ...moved, 'backup/etcd-snapshot-cp-1-1790000500': 'x' })).toBe(1_790_000_500);
  expect(await findNewest(moved)).toBeUndefined();
});

test('nothing is reported if the config cannot be parsed', async () => {
  expect(await findNewest({ ...old, [config]: 'etcd-snapshot-dir: [\n' })).toBeUndefined();
});
